"""Detection of a restored backup, on which outdated votes would otherwise decide.

There are two signs. Each backup that Convenor makes is marked. A checkpoint file beside the database also
names the newest audit entry for which a reply was sent, so a database without that entry is out of date.
A dump or a snapshot may show neither sign, so the guides tell operators always to run `convenor restore`.
"""

from __future__ import annotations

import sqlite3
from contextlib import closing, suppress
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING

from sqlmodel import func, select

from storage.audit import AuditEntry
from storage.audit_kinds import LogAudit
from storage.db.base import EPOCH
from storage.db.database import PRIVATE_FILE_MODE, translate_driver_errors
from storage.db.errors import StorageError, StorageErrorKind
from storage.groups.tables import Group

if TYPE_CHECKING:
    from storage.db.database import Database

CHECKPOINT_SUFFIX = ".newest"
"""The suffix of the checkpoint file. Its one line is `entry GROUP SEQ HASH TIME`, or `copy TIME` during a restore."""
CHECKPOINT_ENTRY_TAG = "entry"
CHECKPOINT_BACKUP_TAG = "copy"
CHECKPOINT_LINE_LENGTH = 160
"""The line is padded to this length, because it is overwritten in place."""
_MARK_RESOLUTION = timedelta(minutes=1)
"""The mark is the user version in the header of an SQLite file, which has 31 bits."""


def mark_as_backup(backup: sqlite3.Connection, now: datetime) -> None:
    """Mark a backup with the time at which it was made. A backup of a backup keeps the first mark."""
    if not backup.execute("PRAGMA user_version").fetchone()[0]:
        backup.execute(f"PRAGMA user_version = {(now - EPOCH) // _MARK_RESOLUTION}")


def find_backup_time(database: Database) -> datetime | None:
    """Return the time after which data is missing, or None if the database appears to be up to date.

    Raises:
        StorageError: The database cannot be read.
    """
    line = read_checkpoint(database)
    if line[:1] == [CHECKPOINT_BACKUP_TAG]:
        return datetime.fromisoformat(line[1])
    if marked_at := _read_backup_mark(database):
        return marked_at
    if line[:1] != [CHECKPOINT_ENTRY_TAG]:
        return None
    _, group_id, seq, head, created_at = line
    entry = select(AuditEntry.hash).where(AuditEntry.group_id == int(group_id), AuditEntry.seq == int(seq))
    # Another instance may have restored it since. That is logged in every group, but the checkpoint's may be lost.
    later_restore = select(AuditEntry.seq).where(
        AuditEntry.group_id == select(func.min(Group.id)).scalar_subquery(),
        AuditEntry.kind == LogAudit.BACKUP_RESTORED,
        AuditEntry.created_at > datetime.fromisoformat(created_at),
    )
    with translate_driver_errors(), database.engine.connect() as connection:
        if connection.scalar(entry) == head or connection.scalar(later_restore.limit(1)) is not None:
            return None
    return find_last_audit_entry_time(database)  # None if the database was started afresh.


def find_last_audit_entry_time(database: Database) -> datetime | None:
    """Return the time of the newest audit entry of any group, or None if there are no groups."""
    with translate_driver_errors(), database.engine.connect() as connection:
        times = connection.execute(select(Group.last_entry_at)).scalars()
        return max(times, default=None)


def require_not_backup(database: Database) -> None:
    """Check that the database is not a backup that has yet to be restored.

    Raises:
        StorageError: It is a backup, or `find_backup_time` finds that data is missing.
    """
    since = find_backup_time(database)
    if since is not None:
        raise StorageError(
            StorageErrorKind.UNRESTORED_BACKUP,
            f"This database is a backup from {format_utc(since)}. To resume from it, run: convenor restore",
        )


def format_utc(time: datetime) -> str:
    """Format a time for operators: `Tue 1 Dec 2026, 14:00 UTC`."""
    time = time.astimezone(UTC)
    return f"{time:%a} {time.day} {time:%b %Y, %H:%M} UTC"


def read_checkpoint(database: Database) -> list[str]:
    """Return the words of the checkpoint file, or an empty list if it is missing or unreadable."""
    try:
        return database.get_sidecar_path(CHECKPOINT_SUFFIX).read_text(encoding="ascii").split()
    except (OSError, ValueError):
        return []


def _read_backup_mark(database: Database) -> datetime | None:
    if database.path is None or not database.path.exists():
        return None
    with translate_driver_errors(), closing(database.connect(writes=False)) as connection:
        minutes = connection.execute("PRAGMA user_version").fetchone()[0]
    return EPOCH + minutes * _MARK_RESOLUTION if minutes else None


# Restoring


def begin_restore(database: Database, since: datetime) -> None:
    """Mark the database as a backup until `finish_restore`, even if the process dies meanwhile."""
    file = database.get_sidecar_path(CHECKPOINT_SUFFIX)
    file.touch(PRIVATE_FILE_MODE)
    file.write_text(f"{CHECKPOINT_BACKUP_TAG} {since.isoformat()}".ljust(CHECKPOINT_LINE_LENGTH), encoding="ascii")


def finish_restore(database: Database) -> None:
    """Remove the backup mark and the checkpoint file."""
    if database.path is not None:
        with translate_driver_errors(), closing(database.connect(writes=True)) as connection:
            connection.execute("PRAGMA user_version = 0")
    with suppress(FileNotFoundError):
        database.get_sidecar_path(CHECKPOINT_SUFFIX).unlink()
