"""Connections to PostgreSQL that one story after the other uses, as through a pooler.

A new connection costs a new process of the server, which has to read the catalogue of our eighty
tables and to plan each statement anew: more than most stories cost themselves. Here closing a
connection hands it back, and the next story gets it with its plans. It is the driver's own connection all the time.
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
    """Whether the server has let go of a connection that nobody uses: nothing else does it say unasked."""
    return connection.pgconn.socket < 0 or bool(select.select([connection.pgconn.socket], [], [], 0)[0])


class _Kept(psycopg.Connection[Any]):
    back: list[_Kept] | None = None
    """Where it rests. None: it is closed like any other."""
    lent = True

    @property
    def closed(self) -> bool:
        return not self.lent or super().closed

    def rollback(self) -> None:
        """The driver would forget all plans, since a table might be gone now. Stories make no tables."""
        if self.pgconn.transaction_status in (TransactionStatus.INTRANS, TransactionStatus.INERROR):
            self.pgconn.exec_(b"ROLLBACK")
        super().rollback()

    def close(self) -> None:
        """One that broke cannot be used again, nor one that hears notifications (which alone commits by itself)."""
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
    """Connections to one database."""

    def __init__(self) -> None:
        self._resting: dict[bool, list[_Kept]] = {True: [], False: []}
        """By whether they write."""

    @contextmanager
    def story(self, url: str) -> Iterator[None]:
        """Meanwhile the connections to this database are kept. It has our tables."""
        ours = Database(url).url

        def connect(database: Database, *, writes: bool) -> Any:
            return (
                self._connect(database, writes) if database.url == ours else _CONNECT(database, writes=writes)
            )

        def version(database: Database) -> str | None:
            return head_version() if database.url == ours else _VERSION(database)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(psycopg, "connect", _Kept.connect)
            patch.setattr(Database, "connect", connect)
            patch.setattr(Database, "session_engine", kept_engine)
            patch.setattr(Database, "version", version)
            yield

    def _connect(self, database: Database, writes: bool) -> _Kept:
        resting = self._resting[writes]
        while True:
            try:
                known = resting.pop()
            except IndexError:  # Threads ask at once.
                made: _Kept = _CONNECT(database, writes=writes)
                made.back = resting
                return made
            if not cut(known):
                known.lent = True
                return known
            known.end()

    def resting(self) -> list[int]:
        """The server's processes behind the connections that nobody uses."""
        return [each.pgconn.backend_pid for resting in self._resting.values() for each in resting]

    def end(self) -> None:
        for resting in self._resting.values():
            while resting:
                resting.pop().end()
