"""What the queues of jobs and of messages share: priorities, leases, and claiming the most urgent rows."""

from collections.abc import Callable, Mapping
from datetime import datetime, timedelta
from typing import Any, override

import sqlalchemy as sa
from sqlmodel import func, select

from bot.ports.queues import QueuePriority


class StoredPriority(sa.TypeDecorator[QueuePriority]):
    """A priority that is stored as its number."""

    impl = sa.Integer
    cache_ok = True

    @override
    def process_bind_param(self, value: QueuePriority | None, dialect: sa.Dialect) -> int | None:
        """Return a priority's number."""
        return None if value is None else int(value)

    @override
    def process_result_value(self, value: int | None, dialect: sa.Dialect) -> QueuePriority | None:
        """Return the priority with a stored number."""
        return None if value is None else QueuePriority(value)


LEASE_DURATION = timedelta(seconds=60)
"""How long an instance may work on a job or message before another can claim it."""


def select_per_priority(
    column: sa.SQLColumnExpression[Any],
    priority: sa.SQLColumnExpression[QueuePriority],
    *conditions: sa.ColumnElement[bool],
) -> sa.Select[*tuple[Any, ...]]:
    """Select the smallest value of a column for each priority: one index lookup each, where GROUP BY would scan."""
    earliest = select(func.min(column)).where(*conditions)
    return sa.select(*(earliest.where(priority == level).scalar_subquery() for level in QueuePriority))


def index_by_priority(*times: datetime | None) -> dict[QueuePriority, datetime]:
    """Map each priority to its time in a row of `select_per_priority`, unless it has none."""
    return {priority: time for priority, time in zip(QueuePriority, times, strict=True) if time is not None}


def claim_most_urgent[Claimed](
    due_times: Mapping[QueuePriority, datetime],
    now: datetime,
    limits: Mapping[QueuePriority, int],
    claim: Callable[[QueuePriority, int], list[Claimed]],
) -> list[Claimed]:
    """Call `claim` with each due priority and its limit, most urgent first, until it returns something."""
    for priority, due_at in due_times.items():
        if due_at <= now and limits.get(priority, 0) > 0 and (claimed := claim(priority, limits[priority])):
            return claimed
    return []
