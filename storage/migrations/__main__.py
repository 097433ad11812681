"""Writes the next migration: what the models have and the newest migration has not.

    python -m storage.migrations "Rotas and turns"

Read it, mend it (a renamed column looks like one that went and one that came), and put it into the
one style: `make format`.
"""

from __future__ import annotations

import sys
import tempfile
from collections.abc import Iterator, Mapping
from datetime import datetime
from pathlib import Path
from typing import Any

import sqlalchemy as sa
from alembic import command
from alembic.operations.ops import (
    AddColumnOp,
    AlterColumnOp,
    CreateForeignKeyOp,
    MigrateOperation,
    MigrationScript,
    ModifyTableOps,
)
from sqlalchemy.dialects.sqlite.base import SQLiteDialect

from storage.db.base import ALWAYS
from storage.db.database import Database, head_version
from storage.db.migrate import configured, upgrade


def main(message: str) -> None:
    number = f"{int(head_version()) + 1:04}"
    with tempfile.TemporaryDirectory() as folder:
        database = Database(f"sqlite:///{Path(folder) / 'migrated.db'}")
        upgrade(database)
        with database.schema_change() as connection:
            command.revision(
                configured(connection),
                message,
                autogenerate=True,
                rev_id=number,
                process_revision_directives=_fill_new_columns,
            )


def _fill_new_columns(_context: object, _revision: object, scripts: list[MigrationScript]) -> None:
    """Rows that are there need a value in a new column, so it gets a default. The next step takes the default away:
    the program gives new rows their values."""
    for script in scripts:
        changes = script.upgrade_ops
        assert changes is not None
        changes.ops = [step for each in changes.ops for step in _in_two_steps(each)]


def _in_two_steps(change: MigrateOperation) -> Iterator[MigrateOperation]:
    yield change
    if not isinstance(change, ModifyTableOps):
        return
    filled: list[MigrateOperation] = []
    for each in change.ops:
        if isinstance(each, AddColumnOp) and not each.column.nullable and each.column.server_default is None:
            each.column.server_default = sa.DefaultClause(_default(each.column, change))
            filled.append(AlterColumnOp(each.table_name, each.column.name, modify_server_default=None))
    if filled:
        yield ModifyTableOps(change.table_name, filled)


_EMPTY: Mapping[type, Any] = {str: "", int: 0, float: 0.0, bool: False, datetime: ALWAYS}


def _default(column: sa.Column[Any], change: ModifyTableOps) -> str | sa.TextClause:
    """What the model gives new rows; if that is nothing, the empty value of its type."""
    name = f"{change.table_name}.{column.name}"
    keys = [each for each in change.ops if isinstance(each, CreateForeignKeyOp)]
    if any(column.name in key.local_cols for key in keys):
        sys.exit(f"{name} refers to another table, and older rows refer to nothing there. Let it be None.")
    given = column.default
    value = given.arg if isinstance(given, sa.ColumnDefault) and given.is_scalar else None
    if value is None:
        kept_as = column.type.impl_instance if isinstance(column.type, sa.TypeDecorator) else column.type
        value = _EMPTY.get(kept_as.python_type)
    if value is None:
        sys.exit(f"{name}: older rows need a value. Give it a default in the model.")
    if isinstance(value, bool | int | float):
        return sa.text(str(value).lower())
    dialect = SQLiteDialect()
    stored = column.type.dialect_impl(dialect).bind_processor(dialect)
    return str(stored(value) if stored else value)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit('Say what changes: python -m storage.migrations "Rotas and turns"')
    main(sys.argv[1])
