"""The effect on recurring polls when a group's holiday changes."""

from __future__ import annotations

from collections.abc import Iterator

from bot.domain.members import GroupProfile
from bot.framework.events import GroupHolidayChanged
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


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield the recurring polls."""
    scheduled = poll_series.list_scheduled_recurrences(tx, group.id)
    for recurrence in scheduled + poll_series.list_interrupted_recurrences(tx, group.id):
        poll = tx.get_one(Poll, recurrence.poll_id)
        label = Text("Poll {id}", id=poll.short_id)
        yield GroupSeries(label=label, title=poll.question, series=recurrence.series, timezone=recurrence.timezone)
