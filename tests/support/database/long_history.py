"""Build an old group quickly by copying one week of activity into earlier weeks."""

import sqlite3
from contextlib import closing
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any, Final

import sqlalchemy as sa

from storage.account.change_notices import ChangeNotice
from storage.account.notifications import NotifiedItemEntry
from storage.audit_tables import AuditEntry
from storage.db.base import UtcDateTime, get_table
from storage.db.registry import metadata
from storage.engine.outbox import OutboxEntry
from storage.engine.scheduled_jobs import JobEntry
from storage.rotation.turns import Turn, TurnAssignment

PrimaryKeys = dict[sa.Table, set[tuple[Any, ...]]]
"""The primary keys of rows, by table."""
_SCENARIO_WEEKS: Final = 20
"""An upper bound on the length of the scenario. The copies are placed before it."""
_ID_OFFSET: Final = 10_000
"""Larger than any id or number in the original week. Copies count downwards, so their ids are older too."""
_SHORT_LIVED_TABLES: Final = (get_table(JobEntry), get_table(ChangeNotice), get_table(NotifiedItemEntry))
"""A job is deleted when it has run, and expired notices and items when the next one is added."""


def read_primary_keys(path: Path) -> PrimaryKeys:
    """Return the primary keys of all rows in an SQLite file."""
    with closing(sqlite3.connect(path)) as database:
        return {
            table: set(database.execute(str(sa.select(*table.primary_key).compile())))
            for table in metadata.sorted_tables
        }


def copy_into_past_weeks(path: Path, before: PrimaryKeys, after: PrimaryKeys, weeks: int) -> None:
    """Copy the rows that were added between `before` and `after`, in their current state, into past weeks."""
    added = {table: after[table] - before[table] for table in after if table not in _SHORT_LIVED_TABLES}
    with closing(sqlite3.connect(path)) as database, database:
        database.row_factory = sqlite3.Row
        for table, keys in added.items():
            insert = f'INSERT INTO "{table.name}" VALUES ({", ".join("?" * len(table.c))})'
            for row in database.execute(f'SELECT * FROM "{table.name}"').fetchall():
                if tuple(row[column.name] for column in table.primary_key) not in keys:
                    continue
                if table is get_table(TurnAssignment) and (row["turn_id"],) not in added[get_table(Turn)]:
                    continue  # Otherwise one turn would have hundreds of holders.
                changed = _list_changing_columns(table, row, added)
                columns = [
                    _list_past_values(table.c[name], value, weeks) if table.c[name] in changed else [value] * weeks
                    for name, value in dict(row).items()
                ]
                database.executemany(insert, zip(*columns, strict=True))


def _list_changing_columns(table: sa.Table, row: sqlite3.Row, added: PrimaryKeys) -> set[sa.Column[Any]]:
    """Return the columns that differ between copies: times, ids of copied rows, and unique values."""
    changed = {get_table(OutboxEntry).c.subject, get_table(AuditEntry).c.subject}
    for column in table.c:
        # The `group_id` of a composite key is not the id of the row to which that key refers.
        targets = [key.column.table for key in column.foreign_keys if key.column.name != "group_id"]
        targets = targets or [table] * (column.name == "id")
        if isinstance(column.type, UtcDateTime) or any((row[column.name],) in added[target] for target in targets):
            changed.add(column)
    constraints: list[Any] = [index for index in table.indexes if index.unique]
    constraints += [
        candidate
        for candidate in table.constraints
        if isinstance(candidate, sa.UniqueConstraint | sa.PrimaryKeyConstraint)
    ]
    for constraint in sorted(constraints, key=lambda candidate: len(candidate.columns)):
        if changed.isdisjoint(constraint.columns):
            changed.add(min(constraint.columns, key=lambda column: bool(column.foreign_keys)))
    return changed


def _list_past_values(column: sa.Column[Any], value: Any, weeks: int) -> list[Any]:
    """Return a column's value in each copy."""
    weeks_ago = range(_SCENARIO_WEEKS, _SCENARIO_WEEKS + weeks)
    if value is None:
        return [None] * weeks
    if isinstance(column.type, UtcDateTime):
        return _list_past_times(value, weeks_ago)
    return [value - week * _ID_OFFSET if isinstance(value, int) else f"{value}~{week}" for week in weeks_ago]


@cache  # Most rows share a few timestamps.
def _list_past_times(value: str, weeks_ago: range) -> list[str]:
    original = datetime.fromisoformat(value)
    return [(original - timedelta(weeks=week)).isoformat(" ", "microseconds") for week in weeks_ago]
