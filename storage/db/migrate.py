"""Brings a database to this version, in one transaction, after a backup.

Only this module loads Alembic. The only way back is the backup.
"""

from __future__ import annotations

from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

import sqlalchemy as sa

from bot.frozen import frozen
from storage.db.backup import copy
from storage.db.database import MIGRATIONS, Database, head_version, newer
from storage.db.errors import StorageError, StorageErrorKind

if TYPE_CHECKING:
    from alembic.config import Config

FIRST = "0028"
"""The oldest version that we can migrate."""
_ANEW = "_alembic_tmp_"
"""How the name of a table begins that Alembic makes anew."""


@frozen
class Migrated:
    """The versions before and after, and the copy from before. `before` is None for an empty database,
    `backup` if nothing changed or on PostgreSQL."""

    before: str | None
    now: str
    backup: Path | None = None


def migrate(database: Database, at: datetime) -> Migrated:
    """Brings the database to this version. Needs its lock (`Database.take`). `at`: now. Raises StorageError, and then
    nothing changed."""
    before, head = database.version(), head_version()
    if before is not None and before > head:
        raise newer(before)
    if before is not None and before < FIRST:
        raise StorageError(
            StorageErrorKind.OLDER,
            f"This database is from before the first release (its version is {before}), and cannot be migrated."
            " Start with a new database.",
        )
    if before is None:
        database.prepare()
    if before in (None, head):
        return Migrated(before, head)
    backup = back_up(database, at)
    upgrade(database, at=at)
    return Migrated(before, head, backup)


def back_up(database: Database, at: datetime) -> Path | None:
    """Copies an SQLite database to a file beside it."""
    path = database.path
    if path is None:
        return None
    to = _unused(path.with_name(f"{path.stem}-{database.version()}-{at:%Y%m%d-%H%M%S}.backup{path.suffix}"))
    copy(database, to, at, secrets=True)
    return to


def _unused(path: Path) -> Path:
    number = 1
    while path.exists():
        number += 1
        path = path.with_name(f"{path.stem.partition('~')[0]}~{number}{path.suffix}")
    return path


def upgrade(database: Database, to: str = "head", at: datetime | None = None) -> None:
    """Runs the migrations up to a version, in one transaction. They find `at`, now, in the attributes of their
    configuration. Raises StorageError."""
    from alembic import command

    with database.schema_change() as connection:
        config = configured(connection)
        config.attributes["at"] = at
        command.upgrade(config, to)
        if database.sqlite and (torn := connection.execute(sa.text("PRAGMA foreign_key_check")).all()):
            tables = ", ".join(sorted({row[0] for row in torn}))
            raise StorageError(
                StorageErrorKind.DAMAGED,
                f"Rows in {tables} would refer to nothing after the migration, so nothing was changed."
                " Run: convenor check",
            )


@sa.event.listens_for(sa.Table, "before_create")
def _keep_counting(table: sa.Table, connection: sa.Connection, **_options: object) -> None:
    """SQLite cannot change a column, so Alembic fills a new table and gives it the old name. Without this it would give
    ids of deleted rows again."""
    old = table.name.removeprefix(_ANEW)
    if old == table.name or connection.dialect.name != "sqlite":
        return
    made = connection.execute(
        sa.text("SELECT sql FROM sqlite_master WHERE name = :old"), {"old": old}
    ).scalar()
    if "AUTOINCREMENT" in str(made):
        table.dialect_options["sqlite"]["autoincrement"] = True
        names = {"old": old, "new": table.name}
        connection.execute(
            sa.text("INSERT INTO sqlite_sequence SELECT :new, seq FROM sqlite_sequence WHERE name = :old"),
            names,
        )


def configured(connection: sa.Connection) -> Config:
    """Alembic's settings."""
    from alembic.config import Config

    config = Config()
    config.set_main_option("script_location", str(MIGRATIONS.parent).replace("%", "%%"))
    config.set_main_option("path_separator", "os")
    config.set_main_option("file_template", "%%(rev)s_%%(slug)s")
    config.attributes["connection"] = connection
    return config
