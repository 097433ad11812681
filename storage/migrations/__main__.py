"""Generation of migrations from the models.

    python -m storage.migrations "Add rotations"

Review the new migration, because a renamed column looks like one that was dropped and one that was added.
"""

import subprocess
import sys
import tempfile
from argparse import ArgumentParser, Namespace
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
    CreateTableOp,
    MigrateOperation,
    MigrationScript,
    ModifyTableOps,
)
from sqlalchemy.dialects.sqlite.base import SQLiteDialect

from storage.db.base import EPOCH
from storage.db.database import MIGRATIONS_DIR, Database, get_latest_schema_version
from storage.services.migrate import make_alembic_config, upgrade_schema


def add_migration(message: str) -> Path:
    """Write a migration with the differences between the models and the newest migration, and return its path."""
    number = f"{int(get_latest_schema_version()) + 1:04}"
    with tempfile.TemporaryDirectory() as folder:
        database = Database(f"sqlite:///{Path(folder) / 'migrated.db'}")
        upgrade_schema(database)
        with database.begin_schema_change() as connection:
            config = make_alembic_config(connection)
            config.cmd_opts = Namespace(quiet=True)
            command.revision(
                config, message, autogenerate=True, rev_id=number, process_revision_directives=_adjust_operations
            )
    return next(MIGRATIONS_DIR.glob(f"{number}_*.py"))


def _adjust_operations(_context: object, _revision: object, scripts: list[MigrationScript]) -> None:
    for script in scripts:
        changes = script.upgrade_ops
        assert changes is not None
        for operation in changes.ops:
            if isinstance(operation, CreateTableOp):
                operation.info = {}  # It is not part of the schema, and can hold functions, which Alembic cannot write.
        changes.ops = [step for operation in changes.ops for step in _add_temporary_defaults(operation)]


def _add_temporary_defaults(change: MigrateOperation) -> Iterator[MigrateOperation]:
    """Give each new column a default for the existing rows, and drop it again: the program supplies later values."""
    yield change
    if not isinstance(change, ModifyTableOps):
        return
    cleanup: list[MigrateOperation] = []
    for operation in change.ops:
        if (
            isinstance(operation, AddColumnOp)
            and not operation.column.nullable
            and operation.column.server_default is None
        ):
            operation.column.server_default = sa.DefaultClause(_get_default(operation.column, change))
            cleanup.append(AlterColumnOp(operation.table_name, operation.column.name, modify_server_default=None))
    if cleanup:
        yield ModifyTableOps(change.table_name, cleanup)


_EMPTY_VALUES: Mapping[type, Any] = {str: "", int: 0, float: 0.0, bool: False, datetime: EPOCH}


def _get_default(column: sa.Column[Any], change: ModifyTableOps) -> str | sa.TextClause:
    """Return the model's default for a column, or else the empty value of its type."""
    name = f"{change.table_name}.{column.name}"
    keys = [operation for operation in change.ops if isinstance(operation, CreateForeignKeyOp)]
    if any(column.name in key.local_cols for key in keys):
        sys.exit(f"{name} refers to another table, so existing rows have no valid value. Make it nullable.")
    default = column.default
    value = default.arg if isinstance(default, sa.ColumnDefault) and default.is_scalar else None
    if value is None:
        stored_type = column.type.impl_instance if isinstance(column.type, sa.TypeDecorator) else column.type
        value = _EMPTY_VALUES.get(stored_type.python_type)
    if value is None:
        sys.exit(f"{name}: older rows need a value. Give it a default in the model.")
    if isinstance(value, bool | int | float):
        return sa.text(str(value).lower())
    dialect = SQLiteDialect()
    processor = column.type.dialect_impl(dialect).bind_processor(dialect)
    return str(processor(value) if processor else value)


def main() -> None:
    """Write the migration that the command line asks for, format it, and print its path."""
    parser = ArgumentParser(prog="python -m storage.migrations", description="Generate a migration from the models.")
    parser.add_argument("message", help='what the migration does, such as "Add rotations"')
    path = add_migration(parser.parse_args().message)
    subprocess.run([sys.executable, "-m", "ruff", "format", "--quiet", path], check=True)  # noqa: S603 - our own file
    sys.stdout.write(f"Wrote {path}\n")


if __name__ == "__main__":
    main()
