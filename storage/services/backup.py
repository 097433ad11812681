"""Online backups of an SQLite database. Each is checked, and marked for `storage.services.restore_check`."""

import sqlite3
from contextlib import closing
from datetime import datetime
from pathlib import Path

from storage.db.database import (
    PRIVATE_FILE_MODE,
    Database,
    ProgressCallback,
    require_supported_schema_version,
    translate_driver_errors,
)
from storage.db.errors import StorageError, StorageErrorKind
from storage.services import restore_check

SECRET_BALLOT_TABLES = ("poll_secret", "secret_ballot")
"""The tables with the keys and ballots of open secret polls."""
_PAGES_PER_STEP = 1000


def create_backup(
    database: Database,
    destination: Path,
    now: datetime,
    *,
    on_progress: ProgressCallback = lambda done, total: None,
) -> int:
    """Copy the database to a file that only its owner can read, and return the number of groups in it.

    Open secret ballots are left out. A restore starts them again.

    Args:
        database: The SQLite database.
        destination: The path of the backup.
        now: The time with which the backup is marked.
        on_progress: Receives the numbers of pages.

    Raises:
        StorageError: The database is missing, is not SQLite or has an unknown schema, or the copy is damaged.
            No file is left behind.
    """
    path = database.path
    if path is None:
        raise StorageError(
            StorageErrorKind.FOREIGN_DATABASE,
            "This is a PostgreSQL database. Back it up with: pg_dump --format=custom --no-unlogged-table-data",
        )
    if not path.exists() or (version := database.read_schema_version()) is None:
        raise StorageError(
            StorageErrorKind.UNREACHABLE, f"There is no database at {path}, so there is nothing to back up."
        )
    require_supported_schema_version(version)  # Otherwise the tables with secrets are not known.
    partial_file = destination.with_name(f"{destination.name}.part")
    partial_file.unlink(missing_ok=True)
    partial_file.touch(PRIVATE_FILE_MODE)
    try:
        with (
            translate_driver_errors(),
            closing(sqlite3.connect(path, timeout=5)) as source,
            closing(sqlite3.connect(partial_file, isolation_level=None)) as target,
        ):
            # Without a snapshot, each commit of a running instance would restart the backup.
            source.execute("BEGIN")
            source.execute("SELECT count(*) FROM sqlite_master").fetchall()
            source.backup(
                target,
                pages=_PAGES_PER_STEP,
                progress=lambda _, remaining, total: on_progress(total - remaining, total),
            )
            target.execute("PRAGMA journal_mode=DELETE")  # A backup must be a single file.
            restore_check.mark_as_backup(target, now)
            target.execute("PRAGMA secure_delete=ON")
            for table in SECRET_BALLOT_TABLES:
                target.execute(f"DELETE FROM {table}")  # noqa: S608 - the table name is a constant
            if target.execute("SELECT 1 FROM sqlite_master WHERE name = 'saved_change'").fetchone():
                target.execute("DELETE FROM saved_change")  # An erasure would not reach them here.
            check_result = target.execute("PRAGMA quick_check(1)").fetchone()[0]
            if check_result != "ok":
                raise StorageError(
                    StorageErrorKind.DAMAGED,
                    f"The backup failed its integrity check and was deleted: {check_result}",
                )
            (group_count,) = target.execute('SELECT count(*) FROM "group"').fetchone()
        partial_file.replace(destination)
    finally:
        partial_file.unlink(missing_ok=True)
    return int(group_count)
