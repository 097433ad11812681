"""Breaks as plain sets of days, for oracles."""

from datetime import date, timedelta

from bot.dates.series import Breaks


def expand_breaks(breaks: Breaks) -> frozenset[date]:
    """Return every day that is in a break."""
    return frozenset(
        days.first + timedelta(days=offset) for days in breaks for offset in range((days.last - days.first).days + 1)
    )
