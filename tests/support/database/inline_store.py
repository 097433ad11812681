"""A store without threads, for tests whose steps run one after another.

Waking another thread for each transaction took two fifths of a typical test's time. Batching, commits and
rollbacks are those of the real store. The threads are still exercised by tests marked `threads` and by
every program that a test starts.
"""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Callable, Sequence
from typing import TypeVar

import sqlalchemy as sa

from storage.db.database import Database
from storage.services.store import ReconnectingConnection, Store, _Outcome
from storage.services.work_queue import WorkQueue
from storage.session import UnitOfWork

R = TypeVar("R")


class _SharedReadConnection(ReconnectingConnection):
    """A reader that shares the writer's SQLite connection, to avoid reloading all pages after each commit."""

    def __init__(self, database: Database, writer: ReconnectingConnection) -> None:
        super().__init__(database, writer._capabilities, writes=False)
        self._writer, self._changes = writer, 0

    def open(self) -> sa.Connection:
        connection = self._writer.open()
        self._driver = self._writer._driver
        self._changes = self._driver.total_changes
        return connection

    def end_transaction(self) -> None:
        assert self._driver.total_changes == self._changes, "SQLite would not let a reader write"
        super().end_transaction()

    def close(self) -> None:
        self._driver = None


class SameThreadStore(Store):
    """A store that runs transactions in the event loop, after the callbacks that are already ready."""

    def _start_threads(self) -> list[threading.Thread]:
        self._reader = ReconnectingConnection(self.database, self.capabilities, writes=False)
        if self.database.is_sqlite:
            self._reader = _SharedReadConnection(self.database, self._writers[0])
        return []

    def _submit(
        self, queue: WorkQueue, work: Callable[[UnitOfWork], R], lane: str = "", *, runs_alone: bool
    ) -> asyncio.Future[R]:
        future = super()._submit(queue, work, lane, runs_alone=runs_alone)
        loop = future.get_loop()
        if getattr(loop, "_ready", True):
            loop.call_soon(self._drain, queue)
        else:  # Nothing else is ready, and a loop iteration costs as much as a short transaction.
            self._drain(queue)
        return future

    def _drain(self, queue: WorkQueue) -> None:
        while batch := queue.take(0):
            self._process(queue, self._writers[0] if queue is self._writes else self._reader, batch)

    def _deliver(self, outcomes: Sequence[_Outcome], *, wakes_scheduler: bool = False) -> None:
        if not outcomes[0].work.future.get_loop().is_closed():
            self._resolve_futures(outcomes, wakes_scheduler=wakes_scheduler)

    def close(self) -> None:
        """Run the remaining transactions and close the connections."""
        for queue in (self._writes, self._reads, self._long_reads):
            self._drain(queue)
        super().close()
        self._writers[0].close()
        self._reader.close()
