"""The effect of a group's holidays and time zone on its polls."""

from __future__ import annotations

from collections.abc import Iterator

from bot.domain.members import GroupProfile
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged
from bot.framework.series import format_ended_by_holiday
from bot.framework.summaries import GroupSeries
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.services import series
from storage.polls import poll_series
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> Text | None:
    """Move the scheduled rounds, and name those that had to be cancelled."""
    return format_ended_by_holiday(series.move_rounds_for_holiday(ctx))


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
