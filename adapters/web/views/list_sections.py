"""The division of long lists into sections with headings. Rows keep their order."""

from collections.abc import Iterable
from datetime import datetime
from itertools import groupby
from typing import Protocol

from bot.dates.timezones import get_timezone


class _Task(Protocol):
    def get_list_urgency(self, now: datetime) -> str: ...


class _Entry(Protocol):
    @property
    def created_at(self) -> datetime: ...


def group_by_urgency(tasks: Iterable[_Task], now: datetime) -> list[tuple[str, list[_Task]]]:
    """Group consecutive tasks of the same urgency, as pairs of that urgency and the tasks."""
    return [(urgency, list(rows)) for urgency, rows in groupby(tasks, lambda task: task.get_list_urgency(now))]


def group_by_day(entries: Iterable[_Entry], timezone: str) -> list[list[_Entry]]:
    """Group consecutive entries that were created on the same day in a time zone."""
    zone = get_timezone(timezone)
    return [list(rows) for _, rows in groupby(entries, lambda entry: entry.created_at.astimezone(zone).date())]
