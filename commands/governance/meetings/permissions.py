"""Guards for meetings, and the rules on who may chair one."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.members import Role
from bot.rendering.phrases import name_or_erased
from commands.governance.meetings.commands import Decide, Next, TakeUpItem
from commands.governance.meetings.lookup import turn_of
from commands.governance.meetings.models import OVER
from commands.governance.meetings.views import minutes_text
from storage import audit
from storage.meetings import meetings
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import memberships
from storage.rotation.turns import Assignee, AssigneeStatus
from storage.session import UnitOfWork

LATE: Final = timedelta(minutes=5)
"""The time after which the backup can chair a meeting if the facilitator has not arrived."""
LEADING: Final = (Next.path, TakeUpItem.path, Decide.path)
NOT_YOURS: Final = Text("Only who planned this meeting or a facilitator can change it.")
_NOT_AHEAD: Final = {
    MeetingStatus.RUNNING: Text("This meeting has begun."),
    MeetingStatus.ENDED: Text("This meeting is over."),
    MeetingStatus.CANCELLED: Text("This meeting was cancelled."),
}


def changes(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> bool:
    """Return whether the caller scheduled the meeting, or is at least a facilitator."""
    membership = ctx.membership_or_none
    return membership is not None and (
        membership.number == meeting.opened_by or membership.acts_as.rank >= Role.FACILITATOR.rank
    )


def may_change(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Check that the caller manages the meeting, and that it has neither begun nor been cancelled."""
    if not changes(ctx, meeting):
        raise permission_denied(NOT_YOURS)
    if meeting.state in _NOT_AHEAD:
        raise CommandError(_NOT_AHEAD[meeting.state])


def may_edit(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Check that the caller may edit the meeting.

    The link, title and duration can still be changed while it is in progress.
    """
    if meeting.state != MeetingStatus.RUNNING or not changes(ctx, meeting):
        may_change(ctx, meeting)


def may_add(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Check that the meeting is planned or in progress, so that agenda items can be added."""
    if meeting.state not in (MeetingStatus.PLANNED, MeetingStatus.RUNNING):
        raise CommandError(Text("This meeting is over. Add it to the next one."))


def may_remove(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Check that the meeting is still planned, so that agenda items can be edited or removed."""
    if meeting.state == MeetingStatus.RUNNING:
        raise CommandError(Text("This meeting has begun. A facilitator can skip the topic."))
    may_add(ctx, meeting)


def may_come(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Check that attendance can still be recorded for the meeting."""
    must_be_open(meeting)


def may_note(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Check that the meeting has begun and that its minutes are not yet approved."""
    if meeting.state == MeetingStatus.PLANNED:
        raise CommandError(Text("This meeting has not begun. You can add a topic."))
    must_be_open(meeting)


def must_be_open(meeting: Meeting) -> None:
    """Check that the meeting is not cancelled and that its minutes are not yet approved."""
    if meeting.state == MeetingStatus.CANCELLED:
        raise CommandError(Text("This meeting was cancelled."))
    if meeting.approved_at is not None:
        raise CommandError(Text("These minutes are approved. Add a topic to the next meeting."))


def must_run(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    """Check that the meeting is in progress."""
    if meeting.state == MeetingStatus.PLANNED:
        raise CommandError(Text("This meeting has not begun."))
    if meeting.state != MeetingStatus.RUNNING:
        raise make_meeting_over_error(ctx, meeting)


def make_meeting_over_error(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> CommandError:
    """Make the error for a meeting that is cancelled or over, naming anyone else who adjourned it."""
    if meeting.state == MeetingStatus.CANCELLED:
        return CommandError(Text("This meeting was cancelled."))
    entry = audit.latest_of_kind(ctx.tx, meeting.group_id, meeting.short, OVER)
    membership = (
        memberships.find_latest_by_number(ctx.tx, meeting.group_id, entry.by) if entry and entry.by else None
    )
    text = Text("This meeting is over.")
    if membership is not None and membership.person_id != ctx.person.id:
        text = Text("This meeting is over. {name} ended it.", name=name_or_erased(membership.name))
    return CommandError(text, buttons=(minutes_text.read(meeting),))


def is_chair(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> bool:
    """Return whether the caller may chair the meeting, as a facilitator or as the acting backup."""
    membership = ctx.membership_or_none
    return membership is not None and (
        membership.acts_as.rank >= Role.FACILITATOR.rank
        or stands_in(ctx.tx, meeting, membership.number, ctx.now)
    )


def stands_in(tx: UnitOfWork, meeting: Meeting, number: int, at: datetime) -> bool:
    """Return whether a participant is the backup, and everyone assigned to facilitate is away or late."""
    turn = turn_of(tx, meeting)
    return (
        turn is not None
        and turn.deputy == number
        and all(_is_away(tx, meeting, assignee, at) for assignee in turn.holders)
    )


def _is_away(tx: UnitOfWork, meeting: Meeting, holder: Assignee, at: datetime) -> bool:
    membership = memberships.find_by_number(tx, meeting.group_id, holder.participant)
    if (
        holder.state == AssigneeStatus.AWAY
        or membership is None
        or membership.id in memberships.away_now(tx, meeting.group_id, at)
    ):
        return True
    present = {
        attendee.participant for attendee in meetings.list_attendance(tx, meeting.id) if attendee.here_at
    }
    began_at = meeting.began_at or at
    return holder.participant not in present and at - began_at >= LATE


def lets_backup_lead(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """Return whether the caller may use a chair's command because they are a meeting's acting backup."""
    if path not in LEADING or ctx.membership_or_none is None:
        return False
    recent = (
        *meetings.running(ctx.tx, ctx.group.id),
        *meetings.list_past(ctx.tx, ctx.group.id, 1),
    )  # The last meeting counts too, so that adjourning it can be undone.
    return any(stands_in(ctx.tx, meeting, ctx.membership.number, ctx.now) for meeting in recent)
