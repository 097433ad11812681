"""The coming dates of a series, and which of them a change reaches."""

from collections.abc import Iterator
from datetime import datetime
from itertools import islice

from bot.domain.members import GroupProfile, GroupStatus
from bot.framework.series import Occurrence, PartReach, Reach
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.optional.meetings.commands import CancelMeeting, EditMeeting
from commands.optional.meetings.domain import series_dates
from commands.optional.meetings.domain.series_dates import LaterDate
from storage.optional.meetings import meetings
from storage.optional.meetings import series as stored_series
from storage.optional.meetings.meetings import Meeting, MeetingStatus, MeetingTemplate
from storage.session import UnitOfWork


def iter_unplanned_dates(
    tx: UnitOfWork, group: GroupProfile, template: MeetingTemplate, after: datetime
) -> Iterator[datetime]:
    """Yield a series' dates after an instant that have no row. A meeting with its title at that very time is one."""
    if template.series is None:
        return
    others = meetings.list_starting_after(tx, group.id, after)
    taken = {row.starts_at for row in others if row.usual_title == template.title and _stands_in(row, template)}
    rows = stored_series.list_current(tx, template, after)
    yield from (at for at in series_dates.iter_free_dates(template.series, rows, group, after) if at not in taken)


def _stands_in(meeting: Meeting, template: MeetingTemplate) -> bool:
    is_own_cancellation = meeting.template_id == template.id and series_dates.is_cancelled_by_hand(meeting)
    return meeting.state != MeetingStatus.CANCELLED or is_own_cancellation


def list_later_dates(tx: UnitOfWork, group: GroupProfile, count: int) -> list[LaterDate]:
    """List those of the next `count` dates of each series that have no row, earliest first.

    A series' earliest date always has one, so these all follow its next meeting.
    """
    dates: dict[tuple[datetime, str], LaterDate] = {}
    for template in stored_series.list_series(tx, group.id) if group.status is not GroupStatus.CLOSED else ():
        if planned := stored_series.list_planned(tx, template):
            unplanned = [*islice(iter_unplanned_dates(tx, group, template, planned[0].starts_at), count)]
            last = sorted([*unplanned, *(row.starts_at for row in planned)])[:count][-1]
            for starts_at in unplanned:
                if starts_at <= last:
                    dates.setdefault((starts_at, template.title), LaterDate(starts_at, template, planned[0]))
    return sorted(dates.values(), key=lambda date: date.starts_at)


def list_visible_later_dates(ctx: Context, count: int) -> list[LaterDate]:
    """List the later dates that the caller may see, as `list_later_dates` does."""
    dates = list_later_dates(ctx.tx, ctx.group, count)
    return [date for date in dates if date.next_meeting.planned_at >= ctx.visible_since]


def find_following_start(tx: UnitOfWork, group: GroupProfile, meeting: Meeting, after: datetime) -> datetime | None:
    """Return the first start after an instant in a meeting's series, other than its own, or None."""
    if meeting.template is None:
        return None
    starts = [row.starts_at for row in stored_series.list_planned(tx, meeting.template) if row.id != meeting.id]
    starts += islice(iter_unplanned_dates(tx, group, meeting.template, after), 1)
    return min((start for start in starts if start > after), default=None)


def has_other_dates(ctx: Context, meeting: Meeting) -> bool:
    """Return whether a meeting is planned or in progress, and its series has other dates to come."""
    is_open = meeting.state in (MeetingStatus.PLANNED, MeetingStatus.RUNNING)
    return is_open and meeting.series is not None and bool(find_following_start(ctx.tx, ctx.group, meeting, ctx.now))


def find_occurrence(ctx: Context, meeting: Meeting) -> Occurrence | None:
    """Return the date of a meeting, if a change to it might be meant for other dates too."""
    return Occurrence(ShortDay(meeting.starts_at)) if has_other_dates(ctx, meeting) else None


def _get_reach(ctx: Context, meeting: Meeting) -> Reach:
    return Reach.THIS_ONE if stored_series.is_later_date(ctx.tx, meeting) else Reach.EITHER


def list_edit_reach(ctx: Context, command: EditMeeting) -> Iterator[PartReach]:
    """Yield what an edit changes. A new schedule takes the new details along."""
    when = command.when
    reach = Reach.ALL_LATER if when and when.series else _get_reach(ctx, command.meeting)
    if when and (when.series or when.due_at != command.meeting.starts_at):
        yield Text("Date and time"), reach
    if command.about_ or command.link or command.duration or (when and when.duration_minutes):
        yield Text("Details"), reach
    if command.chair or command.notes:
        yield Text("Chair and note-taker"), Reach.THIS_ONE


def list_cancellation_reach(ctx: Context, command: CancelMeeting) -> Iterator[PartReach]:
    """Yield which dates can be cancelled together with a meeting."""
    yield Text("Date"), _get_reach(ctx, command.meeting)
