"""Detection of a restored backup, on which outdated votes would otherwise decide.

There are two signs. Each backup that Convenor makes is marked. A checkpoint file beside the database also
names the newest audit entry for which a reply was sent, so a database without that entry is out of date.
"""

from __future__ import annotations

import sqlite3
from contextlib import closing, suppress
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING

import sqlalchemy as sa

from storage.audit import ENTRY, RESTORED
from storage.db.database import PRIVATE, as_trouble
from storage.db.errors import StorageError, StorageErrorKind
from storage.groups.tables import GROUP

if TYPE_CHECKING:
    from storage.db.database import Database

NEWEST = ".newest"
"""The suffix of the checkpoint file. Its one line is `entry GROUP SEQ HASH TIME`, or `copy TIME` during a restore."""
NOTED, COPY = "entry", "copy"
LENGTH = 160
"""The line is padded to this length, because it is overwritten in place."""
_UNIT = timedelta(minutes=1)
"""The mark is the user version in the header of an SQLite file, which has 31 bits."""
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def mark(copy: sqlite3.Connection, at: datetime) -> None:
    """Mark a backup with the time at which it was made. A backup of a backup keeps the first mark."""
    if not copy.execute("PRAGMA user_version").fetchone()[0]:
        copy.execute(f"PRAGMA user_version = {(at - _EPOCH) // _UNIT}")


def lost_since(database: Database) -> datetime | None:
    """Return the time after which data is missing, or None if the database appears to be up to date.

    Raises:
        StorageError: The database cannot be read.
    """
    line = line_beside(database)
    if line[:1] == [COPY]:
        return datetime.fromisoformat(line[1])
    if marked_at := _marked(database):
        return marked_at
    if line[:1] != [NOTED]:
        return None
    _, group_id, seq, head, created_at = line
    in_group = ENTRY.c.group_id == int(group_id)
    entry = sa.select(ENTRY.c.hash).where(in_group, ENTRY.c.seq == int(seq))
    # Another instance may have restored it since.
    restored = sa.select(ENTRY.c.at).where(in_group, ENTRY.c.kind == RESTORED).order_by(ENTRY.c.seq.desc())
    with as_trouble(), database.engine.connect() as connection:
        restored_at = connection.scalar(restored.limit(1))
        if connection.scalar(entry) == head or (
            restored_at is not None and restored_at > datetime.fromisoformat(created_at)
        ):
            return None
    return last_moment(database)  # None if the database was started afresh.


def last_moment(database: Database) -> datetime | None:
    """Return the time of the newest audit entry of any group, or None if there are no groups."""
    with as_trouble(), database.engine.connect() as connection:
        times = connection.execute(sa.select(GROUP.c.last_at)).scalars()
        return max(times, default=None)


def refuse(database: Database) -> None:
    """Check that the database is not a backup that has yet to be restored.

    Raises:
        StorageError: It is one.
    """
    since = lost_since(database)
    if since is not None:
        raise StorageError(
            StorageErrorKind.COPY, f"This is a copy of {named(since)}. To go on from it: convenor restore"
        )


def named(at: datetime) -> str:
    """Format a time for operators: `Tue 1 Dec 2026, 14:00 UTC`."""
    at = at.astimezone(UTC)
    return f"{at:%a} {at.day} {at:%b %Y, %H:%M} UTC"


def line_beside(database: Database) -> list[str]:
    """Return the words of the checkpoint file, or an empty list if it is missing or unreadable."""
    try:
        return database.beside(NEWEST).read_text(encoding="ascii").split()
    except (OSError, ValueError):
        return []


def _marked(database: Database) -> datetime | None:
    if database.path is None or not database.path.exists():
        return None
    with as_trouble(), closing(database.connect(writes=False)) as connection:
        minutes = connection.execute("PRAGMA user_version").fetchone()[0]
    return _EPOCH + minutes * _UNIT if minutes else None


# Restoring


def begin(database: Database, since: datetime) -> None:
    """Mark the database as a backup until `finish_restore`, even if the process dies meanwhile."""
    file = database.beside(NEWEST)
    file.touch(PRIVATE)
    file.write_text(f"{COPY} {since.isoformat()}".ljust(LENGTH), encoding="ascii")


def settle(database: Database) -> None:
    """Remove the backup mark and the checkpoint file."""
    if database.path is not None:
        with as_trouble(), closing(database.connect(writes=True)) as connection:
            connection.execute("PRAGMA user_version = 0")
    with suppress(FileNotFoundError):
        database.beside(NEWEST).unlink()
