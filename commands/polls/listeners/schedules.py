"""The effect of a group's holidays and time zone on its polls."""

from collections.abc import Iterator

from bot.dates.series import find_break
from bot.dates.timezones import to_local_date
from bot.domain.members import GroupProfile
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged
from bot.framework.series import format_ended_by_holiday
from bot.framework.summaries import GroupSeries
from bot.i18n import LazyText, Text
from commands.common.context import Context
from commands.polls.selectors.finding import list_open_votable_polls
from commands.polls.selectors.working_days import (
    find_deadline_after_holiday,
    make_calendar_with_late_holidays,
)
from commands.polls.services import series
from commands.polls.views.consensus import format_holiday_deadlines
from storage.polls import poll_series
from storage.polls.interruptions import RESUME_POLL_JOB
from storage.polls.polls import Poll
from storage.services import projections
from storage.session import UnitOfWork


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> Text | None:
    """Move the scheduled rounds, and name those that had to be cancelled."""
    return format_ended_by_holiday(series.move_rounds_for_holiday(ctx))


def postpone_for_holiday(ctx: Context, event: GroupHolidayChanged) -> LazyText | None:
    """Have the polls in which silence agrees postponed for a new holiday, and name their deadlines.

    A job moves them, so that **Undo** of the holiday shortens no deadline that was announced.
    """
    postponed = []
    unchanged = []
    for poll in reversed(list_open_votable_polls(ctx.tx, ctx.group.id)):
        projections.refresh_cards(ctx.tx, poll)  # A holiday can put off a notice until its reader is away.
        if make_calendar_with_late_holidays(ctx.group, poll).holidays != poll.holidays:
            RESUME_POLL_JOB.schedule(ctx.tx, poll, ctx.now)
        if until := find_deadline_after_holiday(ctx.group, poll):
            postponed.append((poll, until))
        elif not event.added_days and _skips_former_holiday(ctx, poll):
            unchanged.append((poll, poll.closes_at))
    if postponed:
        return format_holiday_deadlines(postponed, is_new=True)
    return format_holiday_deadlines(unchanged, is_new=False) if unchanged else None


def _skips_former_holiday(ctx: Context, poll: Poll) -> bool:
    today, last_day = (to_local_date(time, ctx.group.timezone) for time in (ctx.now, poll.closes_at))
    return any(today <= day <= last_day and not find_break(ctx.group.holidays, day) for day in poll.holidays)


def follow_timezone(ctx: Context, event: GroupTimezoneChanged) -> None:
    """Move the recurring polls to the group's new time zone. Open rounds keep their deadlines."""
    scheduled = poll_series.list_scheduled_recurrences(ctx.tx, ctx.group.id)
    for recurrence in scheduled + poll_series.list_interrupted_recurrences(ctx.tx, ctx.group.id):
        series.move_to_timezone(ctx, recurrence, event.timezone)


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield the recurring polls."""
    scheduled = poll_series.list_scheduled_recurrences(tx, group.id)
    for recurrence in scheduled + poll_series.list_interrupted_recurrences(tx, group.id):
        poll = tx.get_one(Poll, recurrence.poll_id)
        label = Text("Poll {id}", id=poll.short_id)
        yield GroupSeries(label=label, title=poll.question, series=recurrence.series, timezone=recurrence.timezone)
