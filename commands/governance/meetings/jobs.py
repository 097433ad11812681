"""Scheduled work for meetings."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.models.members import GroupStatus
from commands.governance.meetings.handlers.proceedings import approve_minutes, begin_meeting, end_meeting
from commands.governance.meetings.handlers.scheduling import post_when_near
from commands.governance.meetings.notifications import tell_channel
from commands.governance.meetings.rules.timing import SOON, next_step
from storage.account import delivery_log
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import people
from storage.session import UnitOfWork


def advance_meeting(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Announce, begin or adjourn a meeting, or approve its minutes, whichever is due.

    After downtime, the missed steps run in order.
    """
    tx = ctx.tx
    people.lock_group(tx, meeting.group_id)
    tx.refresh(meeting)  # The meeting may have changed while this job waited for the lock.
    group, due = people.get_group(tx, meeting.group_id), next_step(meeting)
    if due is None or due > ctx.now or group.stage is GroupStatus.CLOSED:
        return
    match meeting.state:
        case MeetingStatus.PLANNED if not meeting.is_posted:
            post_when_near(ctx, meeting)
        case MeetingStatus.PLANNED:
            begin_meeting(ctx, group, meeting)
        case MeetingStatus.RUNNING:
            end_meeting(ctx, meeting)
        case _:
            approve_minutes(ctx, group, meeting)


def send_meeting_reminders(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Remind each member on the day before a meeting, in their own time zone, and the channel just before it."""
    tx = ctx.tx
    group = people.get_group(tx, meeting.group_id)
    if (
        meeting.state != MeetingStatus.PLANNED
        or meeting.starts_at <= ctx.now
        or group.stage is GroupStatus.CLOSED
    ):
        return
    if meeting.starts_at - ctx.now <= SOON:
        tell_channel(ctx, meeting)
    else:
        delivery_log.wake_members(tx, meeting.group_id, ctx.now)
