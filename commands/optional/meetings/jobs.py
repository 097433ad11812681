"""Scheduled work for meetings."""

from bot.domain.members import GroupStatus
from commands.common.context import Context
from commands.optional.meetings import notifications
from commands.optional.meetings.domain import timing
from commands.optional.meetings.services import proceedings, scheduling, series
from storage.account import planner_jobs
from storage.groups import group_locks
from storage.members import people
from storage.optional.meetings.meetings import Meeting, MeetingStatus


def run_due_meeting_transition(ctx: Context, meeting: Meeting) -> None:
    """Announce, begin or adjourn a meeting, whichever is due.

    Nothing happens if no step is due or the group is closed. After downtime, the missed steps run in order.
    """
    tx = ctx.tx
    group_locks.lock_group_and_refresh(tx, meeting.group_id, meeting)
    group = people.get_group(tx, meeting.group_id)
    if group.status is GroupStatus.CLOSED:
        return
    if meeting.state == MeetingStatus.PLANNED and meeting.starts_at != meeting.occurrence_at:
        series.plan_next_dates(ctx, group)  # A stored series can lack the date that follows a moved meeting.
    due = timing.find_next_status_transition_time(meeting)
    if due is None or due > ctx.now:
        return
    match meeting.state:
        case MeetingStatus.PLANNED if not meeting.is_agenda_posted:
            scheduling.announce_meeting_if_due(ctx, meeting)
        case MeetingStatus.PLANNED:
            proceedings.begin_meeting(ctx, group, meeting)
        case _:
            proceedings.adjourn_meeting(ctx, meeting)


def send_meeting_reminders(ctx: Context, meeting: Meeting) -> None:
    """Remind each member on the day before a meeting, in their own time zone, and the channel just before it.

    Each run does one of the two, depending on how near the start is. Nothing is sent if the meeting has
    started or is no longer planned, or if the group is closed.
    """
    tx = ctx.tx
    group = people.get_group(tx, meeting.group_id)
    if meeting.state != MeetingStatus.PLANNED or meeting.starts_at <= ctx.now or group.status is GroupStatus.CLOSED:
        return
    if meeting.starts_at - ctx.now <= timing.FINAL_REMINDER_LEAD_TIME:
        notifications.repost_meeting_card_if_start_is_near(ctx, meeting)
    else:
        planner_jobs.schedule_member_notification_planning(tx, meeting.group_id, ctx.now)
