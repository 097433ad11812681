"""Tells an old copy of a database from the database that people used last: on a copy old votes would decide.

Two things tell it. Each copy that we make is marked. And beside a database lies a file with the newest entry that
somebody got an answer for: a database without this entry is older than what people know.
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
"""How the name of that file ends. Its one line is `ENTRY GROUP SEQ HASH MOMENT`. While a copy is restored, it is
`COPY MOMENT`."""
NOTED, COPY = "entry", "copy"
LENGTH = 160
"""Characters of the line: it is written over again and again."""
_UNIT = timedelta(minutes=1)
"""Of the mark: the user version in the header of an SQLite file, which has 31 bits."""
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def mark(copy: sqlite3.Connection, at: datetime) -> None:
    """Marks a copy with the moment when it was made. A copy of a copy keeps the mark of the first."""
    if not copy.execute("PRAGMA user_version").fetchone()[0]:
        copy.execute(f"PRAGMA user_version = {(at - _EPOCH) // _UNIT}")


def lost_since(database: Database) -> datetime | None:
    """Since when things are lost that people know of. None: this is the database that they used last, as far as we can
    see. Raises StorageError."""
    line = line_beside(database)
    if line[:1] == [COPY]:
        return datetime.fromisoformat(line[1])
    if marked := _marked(database):
        return marked
    if line[:1] != [NOTED]:
        return None
    _, group_id, seq, head, at = line
    of_group = ENTRY.c.group_id == int(group_id)
    entry = sa.select(ENTRY.c.hash).where(of_group, ENTRY.c.seq == int(seq))
    # Another instance may have restored it since.
    restored = sa.select(ENTRY.c.at).where(of_group, ENTRY.c.kind == RESTORED).order_by(ENTRY.c.seq.desc())
    with as_trouble(), database.engine.connect() as connection:
        last = connection.scalar(restored.limit(1))
        if connection.scalar(entry) == head or (last is not None and last > datetime.fromisoformat(at)):
            return None
    return last_moment(database)  # None: it was begun anew.


def last_moment(database: Database) -> datetime | None:
    """When the newest entry was written. None: there are no groups."""
    with as_trouble(), database.engine.connect() as connection:
        moments = connection.execute(sa.select(GROUP.c.last_at)).scalars()
        return max(moments, default=None)


def refuse(database: Database) -> None:
    """Raises StorageError for a copy."""
    since = lost_since(database)
    if since is not None:
        raise StorageError(
            StorageErrorKind.COPY, f"This is a copy of {named(since)}. To go on from it: convenor restore"
        )


def named(at: datetime) -> str:
    """For operators: `Tue 1 Dec 2026, 14:00 UTC`."""
    at = at.astimezone(UTC)
    return f"{at:%a} {at.day} {at:%b %Y, %H:%M} UTC"


def line_beside(database: Database) -> list[str]:
    """The words in the file beside the database, if there are any."""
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
    """From here on it is a copy, until `settle`: also if we die meanwhile."""
    file = database.beside(NEWEST)
    file.touch(PRIVATE)
    file.write_text(f"{COPY} {since.isoformat()}".ljust(LENGTH), encoding="ascii")


def settle(database: Database) -> None:
    """It is no copy any more."""
    if database.path is not None:
        with as_trouble(), closing(database.connect(writes=True)) as connection:
            connection.execute("PRAGMA user_version = 0")
    with suppress(FileNotFoundError):
        database.beside(NEWEST).unlink()
