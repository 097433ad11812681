"""A pool of PostgreSQL connections that consecutive tests reuse.

A new connection needs a new server process, which must load the catalogue of eighty tables and plan each
statement again. That costs more than most tests do. Here, closing a connection returns it to the pool with
its prepared statements. Connections remain real psycopg connections throughout.
"""

import select
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, override

import psycopg
import pytest
from psycopg.pq import TransactionStatus

from storage.db.database import Database, get_latest_schema_version

_CONNECT, _VERSION = Database.connect, Database.read_schema_version


def is_disconnected(connection: psycopg.Connection[Any]) -> bool:
    """Return whether the server has closed an idle connection, the only reason for it to be readable."""
    return connection.pgconn.socket < 0 or bool(select.select([connection.pgconn.socket], [], [], 0)[0])


class _PooledConnection(psycopg.Connection[Any]):
    pool: list[_PooledConnection] | None = None
    """The list of idle connections to return to, or None to close normally."""
    is_checked_out = True
    is_listening = False

    @property
    @override
    def closed(self) -> bool:
        return not self.is_checked_out or super().closed

    @override
    def execute(self, query: Any, *arguments: Any, **options: Any) -> psycopg.Cursor[Any]:
        self.is_listening = self.is_listening or query == "LISTEN convenor"
        return super().execute(query, *arguments, **options)

    @override
    def rollback(self) -> None:
        """Roll back without discarding prepared statements, which is safe because tests create no tables."""
        if self.pgconn.transaction_status in (TransactionStatus.INTRANS, TransactionStatus.INERROR):
            self.pgconn.exec_(b"ROLLBACK")
        super().rollback()

    @override
    def close(self) -> None:
        """Return to the pool, unless the connection is broken or is a listener."""
        if not self.is_checked_out:
            return
        if self.pool is None or self.is_listening or self.pgconn.transaction_status != TransactionStatus.IDLE:
            super().close()
        else:
            self.autocommit = False
            self.is_checked_out = False
            self.pool.append(self)

    def disconnect(self) -> None:
        super().close()


class PostgresPool:
    """Pooled connections to one database."""

    def __init__(self) -> None:
        self._idle: dict[bool, list[_PooledConnection]] = {True: [], False: []}
        """Idle connections, by whether they are writers."""

    @contextmanager
    def activate(self, url: str) -> Iterator[None]:
        """Pool the connections to a migrated database within this context."""
        pooled_url = Database(url).url

        def connect(database: Database, *, writes: bool) -> Any:
            return (
                self._connect(database, writes=writes)
                if database.url == pooled_url
                else _CONNECT(database, writes=writes)
            )

        def version(database: Database) -> str | None:
            return get_latest_schema_version() if database.url == pooled_url else _VERSION(database)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(psycopg, "connect", _PooledConnection.connect)
            patch.setattr(Database, "connect", connect)
            patch.setattr(Database, "read_schema_version", version)
            yield

    def _connect(self, database: Database, *, writes: bool) -> _PooledConnection:
        idle = self._idle[writes]
        while True:
            try:
                connection = idle.pop()
            except IndexError:  # Checking for emptiness first would race with other threads.
                created: _PooledConnection = _CONNECT(database, writes=writes)
                created.pool = idle
                return created
            if not is_disconnected(connection):
                connection.is_checked_out = True
                return connection
            connection.disconnect()

    def list_idle_pids(self) -> list[int]:
        """List the server process ids of the idle connections."""
        return [connection.pgconn.backend_pid for idle in self._idle.values() for connection in idle]

    def close(self) -> None:
        """Close all idle connections."""
        for idle in self._idle.values():
            while idle:
                idle.pop().disconnect()
