"""The effect of a group's holidays and time zone on its polls."""

from __future__ import annotations

from collections.abc import Iterator

from bot.dates.series import find_break
from bot.dates.timezones import to_local_date
from bot.domain.members import GroupProfile
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged
from bot.framework.series import format_ended_by_holiday
from bot.framework.summaries import GroupSeries
from bot.i18n import LazyText, Text
from commands.common.context import Context
from commands.polls.domain.counting.silence import LAST_CALL_PERIOD
from commands.polls.selectors.finding import list_open_votable_polls
from commands.polls.selectors.projections import find_projection
from commands.polls.selectors.working_days import get_poll_calendar
from commands.polls.services import series
from commands.polls.views.consensus import format_holiday_warning
from storage.polls import poll_series
from storage.polls.polls import Poll
from storage.services import projections
from storage.session import UnitOfWork


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> Text | None:
    """Move the scheduled rounds, and name those that had to be cancelled."""
    return format_ended_by_holiday(series.move_rounds_for_holiday(ctx))


def warn_of_decisions_in_holiday(ctx: Context, event: GroupHolidayChanged) -> LazyText | None:
    """Name the consensus polls and records that will pass during a new holiday, which does not move their deadlines."""
    passing = []
    for poll in reversed(list_open_votable_polls(ctx.tx, ctx.group.id)):
        projections.refresh_cards(ctx.tx, poll)  # A holiday can put off a notice until its reader is away.
        projection = find_projection(ctx.tx, poll, ctx.now) if poll.is_proposal and event.added_days else None
        if projection is None or projection.is_blocked or projection.lacks_support or projection.needs_determination:
            continue
        ends_at = poll.closes_at
        if projection.expects_last_call:
            ends_at = get_poll_calendar(ctx.group, poll).add(ends_at, LAST_CALL_PERIOD)
        if find_break(event.added_days, to_local_date(ends_at, ctx.group.timezone)):
            passing.append((poll, ends_at))
    return format_holiday_warning(passing) if passing else None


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
