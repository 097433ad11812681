"""One SQLite file, and its connections, for one story after the other.

A new connection reads the schema and compiles each statement anew: a third of a story's work. Here closing a
connection hands it back, and the rows of a story are deleted before the next one begins.
"""

from __future__ import annotations

import shutil
import sqlite3
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial, partialmethod
from pathlib import Path
from typing import Any

import pytest
import sqlalchemy as sa

from bot.app import bootstrap
from storage.db.database import Database
from tests.support.inline_store import SameThreadStore

_CONNECT, _VERSION = Database.connect, Database.version
_NO_POWER_CUT = "PRAGMA synchronous=OFF"
_NUMBERS = "sqlite_sequence"
Rows = Mapping[str, Sequence[tuple[object, ...]]]
"""By table. Empty tables are left out."""
IN_USE: dict[str, KeptFile] = {}
"""The files in which a story is being told, by its URL."""


_SESSION_ENGINE = Database.session_engine
_ENGINES: dict[tuple[sa.URL, bool], sa.Engine] = {}


def kept_engine(database: Database, *, writes: bool) -> sa.Engine:
    """The engine of the story before: a new one would compile each statement anew."""
    if (database.url, writes) not in _ENGINES:
        _ENGINES[database.url, writes] = _SESSION_ENGINE(database, writes=writes)
    return _ENGINES[database.url, writes]


class _Lent:
    """The driver's own connection, which goes back when it is closed."""

    def __init__(self, connection: sqlite3.Connection, back: list[sqlite3.Connection]) -> None:
        self._connection, self._back = connection, back
        self.execute, self.cursor = connection.execute, connection.cursor

    def __getattr__(self, name: str) -> Any:
        return getattr(self._connection, name)

    def close(self) -> None:
        self._connection.rollback()
        self._back.append(self._connection)


class KeptFile:
    """Each story begins with the rows of `template`. Copies of it are made beside it."""

    def __init__(self, template: Path) -> None:
        self._template = template
        self._version_as_made = Database(f"sqlite:///{template}").version()
        self._begin()

    def _begin(self) -> None:
        self._path = Path(tempfile.mkdtemp(dir=self._template.parent)) / "convenor.db"
        shutil.copyfile(self._template, self._path)
        self._opened: list[sqlite3.Connection] = []
        self._resting: dict[bool, list[sqlite3.Connection]] = {True: [], False: []}
        """By whether they write."""
        self._own = sqlite3.connect(self._path, isolation_level=None, cached_statements=512)
        self._own.execute(_NO_POWER_CUT)
        self._first_state = self._state()
        tables = self._own.execute("SELECT name FROM sqlite_master WHERE type = 'table'")
        names = sorted({name for (name,) in tables} - {"alembic_version", _NUMBERS})
        self._with_rows = " UNION ALL ".join(
            f"""SELECT '{name}' WHERE EXISTS (SELECT 1 FROM "{name}")""" for name in (*names, _NUMBERS)
        )
        self._rows_version: object = None
        self.as_made = self.rows()

    def rows(self) -> Rows:
        read = self._own.execute
        version = read("PRAGMA data_version").fetchone()  # It changes when another connection commits.
        if version != self._rows_version:
            self._rows_version = version
            self._rows: Rows = {
                name: read(f'SELECT * FROM "{name}" NOT INDEXED').fetchall()
                for (name,) in read(self._with_rows).fetchall()
            }
        return self._rows

    def fill(self, rows: Rows) -> None:
        """From now on it has these rows, and no others."""
        now = self.rows()
        changed = {name for name in (*now, *rows) if now.get(name) != rows.get(name)}
        if not changed:
            return
        self._own.execute("BEGIN")
        for name in (*changed - {_NUMBERS}, _NUMBERS):  # New rows change the last one.
            self._own.execute(f'DELETE FROM "{name}"')
            if name in rows:
                places = ", ".join("?" * len(rows[name][0]))
                self._own.executemany(f'INSERT INTO "{name}" VALUES ({places})', rows[name])
        self._own.execute("COMMIT")
        self._rows = rows

    def _state(self) -> tuple[object, ...]:
        """What deleting rows does not set back."""
        asked = ("PRAGMA schema_version", "PRAGMA user_version", "SELECT * FROM alembic_version")
        return self._path.stat().st_ino, *(self._own.execute(each).fetchall() for each in asked)

    @contextmanager
    def story(self) -> Iterator[str]:
        """The URL for one story. Meanwhile its connections are kept, and its store has no threads."""
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(
                Database, "connect", lambda database, writes: self._connect(database, writes=writes)
            )
            patch.setattr(Database, "version", partialmethod(partial(self._version)))
            patch.setattr(Database, "session_engine", kept_engine)
            patch.setattr(bootstrap, "Store", SameThreadStore)
            url = self._fresh()
            patch.setitem(IN_USE, url, self)
            yield url

    def _fresh(self) -> str:
        """It is a new file if the last story changed more than rows."""
        are_back = sum(map(len, self._resting.values())) == len(self._opened)
        if are_back and self._path.exists() and self._state() == self._first_state:
            self.fill(self.as_made)
            for file in self._path.parent.iterdir():
                if file.suffix not in (".db", ".db-wal", ".db-shm"):
                    file.unlink()
        else:
            self.close()
            self._begin()
        return f"sqlite:///{self._path}"

    def _version(self, database: Database) -> str | None:
        """What `Database.version` does, which reads the whole schema on a new connection."""
        if database.path == self._path and self._path.exists() and self._state() == self._first_state:
            return self._version_as_made
        return _VERSION(database)

    def _connect(self, database: Database, *, writes: bool) -> Any:
        """What `Database.connect` does."""
        if database.path != self._path:
            return _CONNECT(database, writes=writes)
        resting = self._resting[writes]
        try:
            connection = resting.pop()
        except IndexError:
            self._opened.append(connection := _CONNECT(database, writes=writes))
            connection.execute(_NO_POWER_CUT)
        return _Lent(connection, resting)

    def close(self) -> None:
        for connection in (self._own, *self._resting[True], *self._resting[False]):
            connection.close()
