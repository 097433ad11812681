"""Copies an SQLite database while the bot runs, checks the copy, and marks it (storage/db/restore_check.py)."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from datetime import datetime
from pathlib import Path

from storage.db import restore_check
from storage.db.database import PRIVATE, Database, as_trouble
from storage.db.errors import StorageError, StorageErrorKind

SECRETS = ("poll_secret", "secret_ballot")
"""Tables with the keys and votes of secret polls that are open."""


def copy(database: Database, to: Path, at: datetime, *, secrets: bool = False) -> int:
    """Copies the database to a file that only its owner can read. `at`: now. With `secrets` also secret votes: only to
    go back to an older version. Returns the number of groups in the copy. Raises StorageError, and then there is no
    copy."""
    path = database.path
    if path is None:
        raise StorageError(
            StorageErrorKind.FOREIGN,
            "This is a PostgreSQL database. Its own tool makes copies: pg_dump --format=custom",
        )
    if not path.exists():
        raise StorageError(
            StorageErrorKind.UNREACHABLE, f"There is no database at {path}, so there is nothing to copy."
        )
    begun = to.with_name(f"{to.name}.part")
    begun.unlink(missing_ok=True)
    begun.touch(PRIVATE)
    try:
        with (
            as_trouble(),
            closing(sqlite3.connect(path, timeout=5)) as source,
            closing(sqlite3.connect(begun, isolation_level=None)) as target,
        ):
            source.backup(target)
            target.execute("PRAGMA journal_mode=DELETE")  # All of it in one file.
            restore_check.mark(target, at)
            if not secrets:
                target.execute("PRAGMA secure_delete=ON")
                for table in SECRETS:
                    target.execute(f"DELETE FROM {table}")  # noqa: S608 - one of ours
            faults = target.execute("PRAGMA quick_check(1)").fetchone()[0]
            if faults != "ok":
                raise StorageError(
                    StorageErrorKind.DAMAGED, f"The copy is not whole, so it was thrown away: {faults}"
                )
            (groups,) = target.execute('SELECT count(*) FROM "group"').fetchone()
        begun.replace(to)
    finally:
        begun.unlink(missing_ok=True)
    return int(groups)
