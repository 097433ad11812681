"""A pool of PostgreSQL connections that consecutive tests reuse.

A new connection needs a new server process, which must load the catalogue of eighty tables and plan each
statement again. That costs more than most tests do. Here, closing a connection returns it to the pool with
its prepared statements. Connections remain real psycopg connections throughout.
"""

from __future__ import annotations

import select
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psycopg
import pytest
from psycopg.pq import TransactionStatus

from storage.db.database import Database, head_version
from tests.support.sqlite_pool import kept_engine

_CONNECT, _VERSION = Database.connect, Database.version


def cut(connection: psycopg.Connection[Any]) -> bool:
    """Return whether the server has closed an idle connection, the only reason for it to be readable."""
    return connection.pgconn.socket < 0 or bool(select.select([connection.pgconn.socket], [], [], 0)[0])


class _Kept(psycopg.Connection[Any]):
    back: list[_Kept] | None = None
    """The list of idle connections to return to, or None to close normally."""
    lent = True

    @property
    def closed(self) -> bool:
        return not self.lent or super().closed

    def rollback(self) -> None:
        """Roll back without discarding prepared statements, which is safe because tests create no tables."""
        if self.pgconn.transaction_status in (TransactionStatus.INTRANS, TransactionStatus.INERROR):
            self.pgconn.exec_(b"ROLLBACK")
        super().rollback()

    def close(self) -> None:
        """Return to the pool, unless the connection is broken or is a listener (the only user of autocommit)."""
        if not self.lent:
            return
        if self.back is None or self.autocommit or self.pgconn.transaction_status != TransactionStatus.IDLE:
            super().close()
        else:
            self.lent = False
            self.back.append(self)

    def end(self) -> None:
        super().close()


class Kept:
    """Pooled connections to one database."""

    def __init__(self) -> None:
        self._resting: dict[bool, list[_Kept]] = {True: [], False: []}
        """Idle connections, by whether they are writers."""

    @contextmanager
    def story(self, url: str) -> Iterator[None]:
        """Pool the connections to a migrated database within this context."""
        pooled_url = Database(url).url

        def connect(database: Database, *, writes: bool) -> Any:
            return (
                self._connect(database, writes)
                if database.url == pooled_url
                else _CONNECT(database, writes=writes)
            )

        def version(database: Database) -> str | None:
            return head_version() if database.url == pooled_url else _VERSION(database)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(psycopg, "connect", _Kept.connect)
            patch.setattr(Database, "connect", connect)
            patch.setattr(Database, "session_engine", kept_engine)
            patch.setattr(Database, "version", version)
            yield

    def _connect(self, database: Database, writes: bool) -> _Kept:
        idle = self._resting[writes]
        while True:
            try:
                connection = idle.pop()
            except IndexError:  # Checking for emptiness first would race with other threads.
                created: _Kept = _CONNECT(database, writes=writes)
                created.back = idle
                return created
            if not cut(connection):
                connection.lent = True
                return connection
            connection.end()

    def resting(self) -> list[int]:
        """List the server process ids of the idle connections."""
        return [connection.pgconn.backend_pid for idle in self._resting.values() for connection in idle]

    def end(self) -> None:
        """Close all idle connections."""
        for idle in self._resting.values():
            while idle:
                idle.pop().end()
