"""An old group, made in a moment: people do the work of one week, and it is copied into each week before."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any, Final

import sqlalchemy as sa

from storage.audit import ENTRY
from storage.db.base import UtcDateTime
from storage.db.registry import metadata
from storage.engine.outbox import OUTBOX, TIMER
from storage.rotation.turns import HOLDER, TURN

Keys = dict[sa.Table, set[tuple[Any, ...]]]
"""The primary keys of rows, by their table."""
_PLAYED: Final = 20
"""Weeks that the story takes at most. Copies lie before them."""
_APART: Final = 10_000
"""More than any id or number of the week. Copies count down, so they are older by their ids, too."""


def keys_in(path: Path) -> Keys:
    """Of all rows that there are now."""
    with closing(sqlite3.connect(path)) as database:
        return {
            table: set(database.execute(str(sa.select(*table.primary_key).compile())))
            for table in metadata.sorted_tables
        }


def repeat(path: Path, before: Keys, after: Keys, weeks: int) -> None:
    """Copies the rows that came between `before` and `after`, as they are now, into so many earlier weeks."""
    added = {table: after[table] - before[table] for table in after if table is not TIMER}
    with closing(sqlite3.connect(path)) as database, database:
        database.row_factory = sqlite3.Row
        for table, keys in added.items():
            insert = f'INSERT INTO "{table.name}" VALUES ({", ".join("?" * len(table.c))})'
            for row in database.execute(f'SELECT * FROM "{table.name}"').fetchall():
                if tuple(row[each.name] for each in table.primary_key) not in keys:
                    continue
                if table is HOLDER and (row["turn_id"],) not in added[TURN]:
                    continue  # Else one turn would have hundreds of people.
                changed = _changed(table, row, added)
                columns = [
                    _earlier(table.c[name], value, weeks) if table.c[name] in changed else [value] * weeks
                    for name, value in dict(row).items()
                ]
                database.executemany(insert, zip(*columns, strict=True))


def _changed(table: sa.Table, row: sqlite3.Row, added: Keys) -> set[sa.Column[Any]]:
    """The columns in which copies of a row differ: times, ids of what is copied, and what must be unique."""
    changed = {OUTBOX.c.subject, ENTRY.c.subject}
    for column in table.c:
        targets = [key.column.table for key in column.foreign_keys] or [table] * (column.name == "id")
        if isinstance(column.type, UtcDateTime) or any(
            (row[column.name],) in added[each] for each in targets
        ):
            changed.add(column)
    rules: list[Any] = [each for each in table.indexes if each.unique]
    rules += [
        each for each in table.constraints if isinstance(each, sa.UniqueConstraint | sa.PrimaryKeyConstraint)
    ]
    for rule in sorted(rules, key=lambda each: len(each.columns)):
        if changed.isdisjoint(rule.columns):
            changed.add(min(rule.columns, key=lambda each: bool(each.foreign_keys)))
    return changed


def _earlier(column: sa.Column[Any], value: Any, weeks: int) -> list[Any]:
    """The value in each of the copies."""
    ago = range(_PLAYED, _PLAYED + weeks)
    if value is None:
        return [None] * weeks
    if isinstance(column.type, UtcDateTime):
        return _earlier_moments(value, ago)
    return [value - week * _APART if isinstance(value, int) else f"{value}~{week}" for week in ago]


@cache  # Most rows have the same few moments.
def _earlier_moments(value: str, ago: range) -> list[str]:
    moment = datetime.fromisoformat(value)
    return [(moment - timedelta(weeks=week)).isoformat(" ", "microseconds") for week in ago]
