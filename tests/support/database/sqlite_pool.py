"""One SQLite file and its connections, reused by consecutive tests.

A new connection must read the schema and compile each statement again, which is a third of a typical test's
work. Here, closing a connection returns it to the pool, and each test's rows are deleted before the next
test begins.
"""

import shutil
import sqlite3
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial, partialmethod
from pathlib import Path
from typing import Any
from weakref import WeakSet

import pytest

from bot.app import bootstrap
from storage.db.database import Database
from tests.support.database.inline_store import SameThreadStore

_CONNECT, _VERSION = Database.connect, Database.read_schema_version
_DISABLE_SYNC = "PRAGMA synchronous=OFF"
_SEQUENCE_TABLE = "sqlite_sequence"
TableRows = Mapping[str, Sequence[tuple[object, ...]]]
"""Rows by table name. Empty tables are omitted."""
ACTIVE_POOLS: dict[str, SqlitePool] = {}
"""The pools that a test is currently using, by database URL."""


class _PooledConnection:
    """A proxy for a sqlite3 connection that returns it to the pool on `close`."""

    def __init__(self, connection: sqlite3.Connection, pool: list[_PooledConnection]) -> None:
        self._connection, self._pool = connection, pool
        self._cursors = WeakSet[sqlite3.Cursor]()
        self._function_names = set[str]()

    def __getattr__(self, name: str) -> Any:
        return getattr(self._connection, name)

    def create_function(self, name: str, *arguments: Any, **options: Any) -> None:
        # Each engine defines the same functions, and redefining one makes SQLite discard all compiled statements.
        if name not in self._function_names:
            self._connection.create_function(name, *arguments, **options)
            self._function_names.add(name)

    def cursor(self) -> sqlite3.Cursor:
        cursor = self._connection.cursor()
        self._cursors.add(cursor)
        return cursor

    def execute(self, *arguments: Any) -> sqlite3.Cursor:
        return self.cursor().execute(*arguments)

    def close(self) -> None:
        # A failure's traceback can keep a half-read cursor alive, and a rollback does not end its statement.
        for cursor in self._cursors:
            cursor.close()
        self._connection.rollback()
        self._pool.append(self)

    def disconnect(self) -> None:
        self._connection.close()


class SqlitePool:
    """A copy of a template database, created next to it and reset to its rows before each test."""

    def __init__(self, template: Path) -> None:
        self._template = template
        self._template_version = Database(f"sqlite:///{template}").read_schema_version()
        self._create_file()

    def _create_file(self) -> None:
        self._path = Path(tempfile.mkdtemp(dir=self._template.parent)) / "convenor.db"
        shutil.copyfile(self._template, self._path)
        self._opened: list[sqlite3.Connection] = []
        self._idle: dict[bool, list[_PooledConnection]] = {True: [], False: []}
        """Idle connections, by whether they are writers."""
        self._admin = sqlite3.connect(self._path, isolation_level=None, cached_statements=512)
        self._admin.execute(_DISABLE_SYNC)
        self._initial_state = self._read_state()
        tables = self._admin.execute("SELECT name FROM sqlite_master WHERE type = 'table'")
        names = sorted({name for (name,) in tables} - {"alembic_version", _SEQUENCE_TABLE})
        self._select_nonempty_tables = " UNION ALL ".join(
            f"""SELECT '{name}' WHERE EXISTS (SELECT 1 FROM "{name}")""" for name in (*names, _SEQUENCE_TABLE)
        )
        self._rows_version: object = None
        self.initial_rows = self.read_rows()

    def read_rows(self) -> TableRows:
        """Return all rows, from a cache unless the database has changed."""
        execute = self._admin.execute
        # The data version changes when another connection commits.
        version = execute("PRAGMA data_version").fetchone()
        if version != self._rows_version:
            self._rows_version = version
            self._rows: TableRows = {
                name: execute(f'SELECT * FROM "{name}" NOT INDEXED').fetchall()
                for (name,) in execute(self._select_nonempty_tables).fetchall()
            }
        return self._rows

    def replace_rows(self, rows: TableRows) -> None:
        """Replace the contents of the database with the given rows."""
        current = self.read_rows()
        changed = {name for name in (*current, *rows) if current.get(name) != rows.get(name)}
        if not changed:
            return
        self._admin.execute("BEGIN")
        # Restore the sequences last, because inserts change them.
        for name in (*changed - {_SEQUENCE_TABLE}, _SEQUENCE_TABLE):
            self._admin.execute(f'DELETE FROM "{name}"')
            if name in rows:
                placeholders = ", ".join("?" * len(rows[name][0]))
                self._admin.executemany(f'INSERT INTO "{name}" VALUES ({placeholders})', rows[name])
        self._admin.execute("COMMIT")
        self._rows = rows

    def _read_state(self) -> tuple[object, ...]:
        """Return the state that deleting rows does not reset: the file's inode and the schema versions."""
        queries = ("PRAGMA schema_version", "PRAGMA user_version", "SELECT * FROM alembic_version")
        return self._path.stat().st_ino, *(self._admin.execute(query).fetchall() for query in queries)

    @contextmanager
    def activate(self) -> Iterator[str]:
        """Yield the URL of a clean database for one test, with pooled connections and a store without threads."""
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(Database, "connect", lambda database, writes: self._connect(database, writes=writes))
            patch.setattr(Database, "read_schema_version", partialmethod(partial(self._version)))
            patch.setattr(bootstrap, "Store", SameThreadStore)
            url = self._reset()
            patch.setitem(ACTIVE_POOLS, url, self)
            yield url

    def _reset(self) -> str:
        """Reset the rows and return the URL. Use a new file if the last test changed more than rows."""
        are_all_idle = sum(map(len, self._idle.values())) == len(self._opened) and not self._admin.in_transaction
        if are_all_idle and self._path.exists() and self._read_state() == self._initial_state:
            self.replace_rows(self.initial_rows)
            for file in self._path.parent.iterdir():
                if file.suffix not in (".db", ".db-wal", ".db-shm"):
                    file.unlink()
        else:
            self.close()
            self._create_file()
        return f"sqlite:///{self._path}"

    def _version(self, database: Database) -> str | None:
        """Replace `Database.read_schema_version`, which would read the whole schema on a new connection."""
        if database.path == self._path and self._path.exists() and self._read_state() == self._initial_state:
            return self._template_version
        return _VERSION(database)

    def _connect(self, database: Database, *, writes: bool) -> Any:
        """Replace `Database.connect` with a version that uses the pool."""
        if database.path != self._path:
            return _CONNECT(database, writes=writes)
        idle = self._idle[writes]
        try:
            return idle.pop()
        except IndexError:
            self._opened.append(connection := _CONNECT(database, writes=writes))
            connection.execute(_DISABLE_SYNC)
        return _PooledConnection(connection, idle)

    def close(self) -> None:
        """Close the pool's own connection and all idle ones."""
        self._admin.close()
        for connection in (*self._idle[True], *self._idle[False]):
            connection.disconnect()
