"""The effect on recurring polls when a group's holiday changes."""

from __future__ import annotations

from bot.framework.events import GroupHolidayChanged
from bot.framework.series import format_ended_by_holiday
from bot.i18n import Text
from commands.context import Context
from commands.polls.services import series


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> Text | None:
    """Move the scheduled rounds, and name those that had to be cancelled."""
    return format_ended_by_holiday(series.move_rounds_for_holiday(ctx))
