"""Build a large installation quickly by duplicating one group's rows in SQL."""

from collections.abc import Iterable
from typing import Any, Final

import sqlalchemy as sa
from sqlmodel import AutoString

from storage.account.delivery_log import DeliveryLogEntry
from storage.db.base import SerializedAddress, get_table
from storage.db.database import Database
from storage.db.registry import metadata
from storage.engine.outbox import OutboxEntry
from storage.engine.scheduled_jobs import JobEntry
from storage.polls.polls import PollPosting

_REFERENCE_COLUMNS: Final = {
    get_table(DeliveryLogEntry).c.entity_key,
    get_table(OutboxEntry).c.subject,
    get_table(OutboxEntry).c.address,
    get_table(PollPosting).c.result_message_subject,
}
"""Columns that hold the key or address of something that is also copied."""
_DUE_COLUMNS: Final = {get_table(JobEntry).c.due_at, get_table(JobEntry).c.available_at}
_FAR_FUTURE: Final = "9999-12-31 00:00:00.000000+00:00"


def duplicate_rows(url: str, times: int, tables: Iterable[sa.Table] = metadata.sorted_tables) -> None:
    """Insert `times` copies of all rows in the given tables.

    Each copy of a group has its own members, channels and cards. Its jobs never become due.
    """
    database = Database(url)
    numbers = sa.select(sa.literal(1).label("copy")).cte("numbers", recursive=True)
    numbers = numbers.union_all(sa.select(numbers.c.copy + 1).where(numbers.c.copy < times))
    with database.begin_schema_change() as connection:
        if not database.is_sqlite:
            connection.execute(sa.text("SET LOCAL session_replication_role = replica"))  # Disable foreign key checks.
        id_offset = max(_get_max_id(connection, table) for table in metadata.sorted_tables)
        for table in tables:
            values = {column.name: _make_copy_expression(column, numbers.c.copy * id_offset) for column in table.c}
            copied = sa.select(*values.values()).select_from(table.join(numbers, sa.true()))
            connection.execute(sa.insert(table).from_select(list(values), copied, include_defaults=False))
            if not database.is_sqlite and "id" in table.c and _is_id(table.c.id):
                last = _get_max_id(connection, table)
                connection.execute(sa.select(sa.func.setval(f'"{table.name}_id_seq"', last + 1)))
    database.engine.dispose()


def _get_max_id(connection: sa.Connection, table: sa.Table) -> int:
    if "id" not in table.c or not _is_id(table.c.id):
        return 0
    return connection.execute(sa.select(sa.func.max(table.c.id))).scalar() or 0


def _make_copy_expression(column: sa.Column[Any], offset: sa.ColumnElement[int]) -> sa.ColumnElement[Any]:
    if column in _DUE_COLUMNS:
        return sa.literal_column(f"'{_FAR_FUTURE}'").label(column.name)
    if column is get_table(JobEntry).c.subject:  # Two jobs may have differed only in their time.
        offset += column.table.c.id
    if _is_id(column):
        return (column + offset).label(column.name)
    if column in _REFERENCE_COLUMNS or _needs_unique_suffix(column):
        return (column + "~" + sa.cast(offset, sa.String)).label(column.name)
    return column


def _is_id(column: sa.Column[Any]) -> bool:
    names = (column.name, *(key.column.name for key in column.foreign_keys))
    return isinstance(column.type, sa.Integer) and any(name == "id" or name.endswith("_id") for name in names)


def _needs_unique_suffix(column: sa.Column[Any]) -> bool:
    """Return whether a column is the last text column of a unique constraint that contains no id."""
    constraints: list[Any] = [column.table.primary_key]
    constraints += [candidate for candidate in column.table.constraints if isinstance(candidate, sa.UniqueConstraint)]
    constraints += [candidate for candidate in column.table.indexes if candidate.unique]
    for constraint in constraints:
        text_columns = [
            candidate
            for candidate in constraint.columns
            if isinstance(candidate.type, sa.String | AutoString | SerializedAddress)
        ]
        if text_columns and text_columns[-1] is column and not any(map(_is_id, constraint.columns)):
            return True
    return False
