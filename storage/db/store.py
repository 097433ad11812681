"""Transactions: one writer thread that commits in groups, and readers that cannot write.

Only this module begins, commits and rolls back. Those who wait are taken together: one BEGIN, each command in turn,
one COMMIT, and then the answers. If a command raises after it wrote, the batch is rolled back and repeated one by one.
So commands decide first, and write last.
"""

from __future__ import annotations

import asyncio
import logging
import os
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import takewhile
from queue import Empty, SimpleQueue
from typing import Any, TypeVar

import sqlalchemy as sa

from bot.models.interactions import CapabilityRegistry
from bot.ports import CommitUnknownError, UnavailableError
from storage import audit
from storage.db import restore_check
from storage.db.database import PRIVATE, Database
from storage.db.errors import StorageError, StorageErrorKind, of_driver, trouble_of, try_again
from storage.db.listener import Listener
from storage.polls import secret_keys
from storage.session import UnitOfWork

R = TypeVar("R")
log = logging.getLogger(__name__)

READERS = 2
"""Threads for short reads. More of them would only take Python's lock from each other, at each statement."""
BATCH = 64
"""Commands that share one transaction, at most."""
CLEAN_AGAIN = 5.0
"""Seconds after which deleted secrets are looked for again in the files, where somebody was in the way."""
REPLAYS = 5
"""Times that PostgreSQL may ask us to try a transaction again (40001, 40P01)."""


@dataclass(slots=True)
class _Work:
    act: Callable[[UnitOfWork], Any]
    loop: asyncio.AbstractEventLoop
    answer: asyncio.Future[Any]
    lane: str
    long: bool


_Queue = SimpleQueue[_Work | None]
"""None is the end. It stays there, because several threads may serve a queue."""


@dataclass(slots=True)
class _Outcome:
    work: _Work
    value: Any = None
    fault: BaseException | None = None


class _Replay(Exception):
    """The batch has to be tried again, one command at a time. `doubtful`: the connection broke during the commit, so
    nobody knows whether it was done. If it was, the next try finds the answer that was stored with it."""

    def __init__(self, fault: BaseException, *, doubtful: bool = False) -> None:
        super().__init__(fault)
        self.fault = fault
        self.doubtful = doubtful


class _CannotBegin(Exception):
    """No transaction can begin, so all who wait are told at once."""

    def __init__(self, fault: BaseException) -> None:
        super().__init__(fault)
        self.fault = fault


class Store:
    """The transactions of one database. `write` and `read` raise StorageTrouble when it cannot be used."""

    def __init__(self, database: Database, capabilities: CapabilityRegistry | None = None) -> None:
        self.database = database
        self.capabilities = capabilities or CapabilityRegistry()
        self.on_promise: Callable[[], None] = lambda: None
        """Called after each commit with a new timer or message, in the loop of the one who wrote."""
        self._writes, self._reads, self._long_reads = _Queue(), _Queue(), _Queue()
        self._closed = False
        self._listener: Listener | None = None
        self._newest = _Newest(database)
        self._connection = Connection(database, self.capabilities, writes=True)
        self._connection.open()
        self._threads = self._start()

    def _start(self) -> list[threading.Thread]:
        reads = (*[self._reads] * READERS, self._long_reads)
        served = [(self._writes, self._connection)]
        served += [(queue, Connection(self.database, self.capabilities, writes=False)) for queue in reads]
        threads = [threading.Thread(target=self._serve, args=each, daemon=True) for each in served]
        for thread in threads:
            thread.start()
        return threads

    async def write(self, work: Callable[[UnitOfWork], R], *, lane: str = "", long: bool = False) -> R:
        """Runs `work` in a transaction and returns after its commit. It may run more than once."""
        return await self._ask(self._writes, work, lane, long)

    async def read(self, work: Callable[[UnitOfWork], R], *, long: bool = False) -> R:
        """Runs `work` on one consistent state of the database, on a connection that cannot write. What is `long` runs
        one after the other: nobody else has to wait for it."""
        return await self._ask(self._long_reads if long else self._reads, work, long=long)

    def _ask(
        self,
        queue: _Queue,
        work: Callable[[UnitOfWork], R],
        lane: str = "",
        long: bool = False,
    ) -> asyncio.Future[R]:
        if self._closed:
            raise StorageError(StorageErrorKind.UNREACHABLE, "Convenor is stopping. Start it again first.")
        loop = asyncio.get_running_loop()
        answer: asyncio.Future[R] = loop.create_future()
        queue.put(_Work(work, loop, answer, lane, long))
        return answer

    def reconnected(self) -> bool:
        """Whether the connection was opened since this was last asked: the server may have lost secrets."""
        is_new, self._connection.is_new = self._connection.is_new, False
        return is_new

    def listen(self) -> None:
        """From now on `on_promise` is called, in the present loop, for what other instances promise too.
        On SQLite there are no others."""
        if not self.database.sqlite and self._listener is None:
            self._listener = Listener(self.database, asyncio.get_running_loop(), self._on_notice)

    def _on_notice(self, by: int | None) -> None:
        """Another instance promised something; `by` is its backend, None when some may have been missed."""
        if by is None or by != self._connection.backend:
            self.on_promise()

    def close(self) -> None:
        """Finishes what was accepted, then lets go of the database. Closing twice is closing once."""
        if self._closed:
            return
        self._closed = True
        if self._listener is not None:
            self._listener.close()
        for queue in (self._writes, self._reads, self._long_reads):
            queue.put(None)
        for thread in self._threads:
            thread.join()
        self._newest.close()

    # The threads, each with a connection of its own

    def _serve(self, queue: _Queue, connection: Connection) -> None:
        while waiting := _next(queue, connection):
            self._run(queue, connection, waiting)
        connection.close()

    def _run(self, queue: _Queue, connection: Connection, waiting: list[_Work]) -> None:
        while waiting:
            batch = self._batch(waiting)
            del waiting[: len(batch)]
            try:
                self._settle(connection, batch)
            except _CannotBegin as refused:
                everybody = (*batch, *waiting, *_waiting(queue))
                self._give([_Outcome(work, fault=_as_trouble(refused.fault)) for work in everybody])
                break
        if connection.clean_at is not None:
            connection.clean()

    def _batch(self, waiting: Sequence[_Work]) -> Sequence[_Work]:
        """The first of them, and those behind it who can share its transaction."""
        first = waiting[0]
        if first.long:
            return [first]

        def joins(work: _Work) -> bool:
            return not work.long and (self.database.sqlite or work.lane == first.lane)

        return list(takewhile(joins, waiting[:BATCH]))

    def _settle(self, connection: Connection, batch: Sequence[_Work]) -> None:
        """Raises _CannotBegin."""
        try:
            outcomes, promised = self._attempt(connection, batch)
        except _Replay as replay:
            alone = [self._alone(connection, work, doubtful=replay.doubtful) for work in batch]
            outcomes = [outcome for outcome, _ in alone]
            promised = any(also for _, also in alone)
        self._give(outcomes, promised)

    def _give(self, outcomes: Sequence[_Outcome], promised: bool = False) -> None:
        """Gives the answers back to the loops that wait for them."""
        by_loop: dict[asyncio.AbstractEventLoop, list[_Outcome]] = {}
        for outcome in outcomes:
            by_loop.setdefault(outcome.work.loop, []).append(outcome)
        for loop, settled in by_loop.items():
            try:
                loop.call_soon_threadsafe(self._answer, settled, promised)
            except RuntimeError:  # The loop is closed: nobody waits for these answers any more.
                log.debug("answers dropped", extra={"action": "answers_dropped", "count": len(settled)})

    def _answer(self, outcomes: Sequence[_Outcome], promised: bool) -> None:
        for outcome in outcomes:
            if outcome.work.answer.done():
                continue
            if outcome.fault is not None:
                outcome.work.answer.set_exception(outcome.fault)
            else:
                outcome.work.answer.set_result(outcome.value)
        if promised:
            self.on_promise()

    def _alone(self, connection: Connection, work: _Work, *, doubtful: bool = False) -> tuple[_Outcome, bool]:
        """One command in a transaction of its own, tried again where that may help. Returns as `_attempt`."""
        fault: BaseException | None = None
        for _ in range(REPLAYS):
            try:
                (outcome,), promised = self._attempt(connection, [work])
            except _Replay as replay:
                fault, doubtful = replay.fault, doubtful or replay.doubtful
            except _CannotBegin as refused:
                fault = refused.fault
                break
            else:
                return outcome, promised
        known = fault and _as_trouble(fault)
        if doubtful and isinstance(known, UnavailableError):
            known = CommitUnknownError(str(known))
        return _Outcome(work, fault=known), False

    def _attempt(self, connection: Connection, batch: Sequence[_Work]) -> tuple[list[_Outcome], bool]:
        """The outcomes after the commit, and whether there is a new timer or message. Raises _Replay and
        _CannotBegin."""
        outcomes: list[_Outcome] = []
        wrote = committing = False
        try:
            tx = connection.begin()
        except Exception as fault:
            connection.rollback()
            raise _CannotBegin(fault) from fault
        try:
            for work in batch:
                tx.next_command()
                try:
                    value = work.act(tx)
                    tx.flush()
                    outcomes.append(_Outcome(work, value))
                except BaseException as fault:
                    # A statement that failed spoils the whole transaction on PostgreSQL.
                    if tx.wrote or of_driver(fault):
                        raise
                    outcomes.append(_Outcome(work, fault=_as_trouble(fault)))
                wrote = wrote or tx.wrote
            tx.next_command()
            if not (wrote or tx.changes_secrets):
                connection.end()
                return outcomes, False
            assert tx.writes
            tx.write_deferred()
            committing = True
            connection.commit(notify=tx.promised)
            if tx.changes_secrets:
                connection.change_secrets()
            self._newest.note(tx)
        except BaseException as fault:
            wrote = wrote or tx.wrote
            connection.rollback()
            if len(batch) > 1 or try_again(fault):
                raise _Replay(fault, doubtful=committing and of_driver(fault)) from fault
            if wrote and not tx.writes:
                fault = RuntimeError("something that declared to read only has tried to write")
            return [_Outcome(batch[0], fault=_as_trouble(fault))], False
        for callback in tx.after_commit:
            callback()
        return outcomes, tx.promised


class _Newest:
    """Notes the newest entry beside the database, before anybody gets an answer (storage/db/restore_check.py)."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._file: int | None = None
        self._restores = restore_check.line_beside(database)[:1] == [restore_check.COPY]

    def note(self, tx: UnitOfWork) -> None:
        if self._restores or (entry := audit.newest(tx)) is None:
            return
        try:
            if self._file is None:
                file = self._database.beside(restore_check.NEWEST)
                self._file = os.open(file, os.O_WRONLY | os.O_CREAT, PRIVATE)
            group_id, seq, head, at = entry
            line = f"{restore_check.NOTED} {group_id} {seq} {head} {at.isoformat()}"
            os.pwrite(self._file, line.ljust(restore_check.LENGTH).encode(), 0)
        except OSError:  # What was noted before is as good, but for the very last entries.
            log.warning(
                "the newest entry cannot be noted", exc_info=True, extra={"action": "newest_not_noted"}
            )

    def close(self) -> None:
        if self._file is not None:
            os.close(self._file)
            self._file = None


class Connection:
    """A connection to the database that is opened when it is needed, and anew after it broke."""

    def __init__(self, database: Database, capabilities: CapabilityRegistry, *, writes: bool) -> None:
        self._capabilities = capabilities
        self._database = database
        self._writes = writes
        self._connection: sa.Connection | None = None
        self._driver: Any = None
        self._session: UnitOfWork | None = None
        self._keeps_keys = True
        self.is_new = False
        """It was opened since `Store.reconnected` was asked."""
        self.clean_at: float | None = 0.0 if writes else None
        """When to look for secrets that were deleted, and are still in the files: also at the start, since we may have
        been killed. None: there are none."""

    @property
    def backend(self) -> int | None:
        """The number of the server's process for it, on PostgreSQL; None while it is not open."""
        driver = self._driver  # The writer's thread may be opening another one.
        return None if driver is None or driver.closed else driver.info.backend_pid

    @property
    def pause(self) -> float | None:
        """Seconds until it wants to clean up. None: it need not."""
        return None if self.clean_at is None else max(self.clean_at - time.monotonic(), 0.0)

    def open(self) -> sa.Connection:
        if self._connection is not None and (
            self._connection.invalidated or (not self._database.sqlite and self._driver.closed)
        ):
            self.close()
        if self._connection is None:
            self._connection = self._database.session_engine(writes=self._writes).connect()
            self._driver = self._connection.connection.driver_connection
            self.is_new = True
            if self._writes and not self._database.sqlite:
                self._keep_keys()
        return self._connection

    def _keep_keys(self) -> bool:
        """Returns whether there were other ones than before."""
        self._driver.autocommit = True
        try:
            changed, self._keeps_keys = secret_keys.keep(self._database, self._driver), True
        except OSError:
            if self._keeps_keys:  # Once is enough.
                log.warning(
                    "the keys of secret polls cannot be kept",
                    exc_info=True,
                    extra={"action": "keys_not_kept"},
                )
            changed = self._keeps_keys = False
        self._driver.autocommit = False
        return changed

    def begin(self) -> UnitOfWork:
        self._session = UnitOfWork(self.open(), writes=self._writes, capabilities=self._capabilities)
        self._session.connection()
        if self._database.sqlite:
            self._driver.execute("BEGIN IMMEDIATE" if self._writes else "BEGIN")
        return self._session

    def commit(self, *, notify: bool) -> None:
        """With `notify` other instances hear of it."""
        if self._database.sqlite:
            self._driver.execute("COMMIT")  # Unlike `commit()`, it fails if SQLite has rolled back by itself.
        elif notify:
            self._driver.execute("NOTIFY convenor")
        self.end()

    def end(self) -> None:
        """Ends a transaction, also one that changed nothing: after a rollback, psycopg forgets all statements that
        PostgreSQL has prepared."""
        assert self._session is not None
        self._session.commit()
        self._session = None

    def change_secrets(self) -> None:
        """Before anybody reads that a secret poll is over, nobody can read its votes any more."""
        if self._database.sqlite or self._keep_keys():
            self.clean_at = 0.0
            self.clean()

    def clean(self) -> None:
        """Takes deleted secrets out of the files, too. While somebody reads, that may have to wait."""
        if self.clean_at is None or time.monotonic() < self.clean_at:
            return
        self.clean_at = time.monotonic() + CLEAN_AGAIN
        try:
            self.open()  # It is closed when this failed before.
            if self._database.sqlite:
                self._driver.execute("PRAGMA busy_timeout=50")
                busy, *_ = self._driver.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()
                self._driver.execute(f"PRAGMA busy_timeout={self._database.patience * 1000:.0f}")
                if busy:
                    return
            else:
                # What is deleted stays in the pages of a table until the table is written anew.
                self._driver.autocommit = True
                self._driver.execute("SET lock_timeout = '1s'")
                self._driver.execute("VACUUM FULL poll_secret")
                self._driver.execute("RESET lock_timeout")
                self._driver.autocommit = False
            self.clean_at = None
        except Exception:
            log.warning(
                "deleted secrets are still in the files", exc_info=True, extra={"action": "not_cleaned"}
            )
            self.close()

    def rollback(self) -> None:
        session, self._session = self._session, None
        if session is None:
            return
        try:
            session.close()
            session.get_bind().rollback()  # After a failed commit, closing leaves the connection unusable.
        except Exception:
            # What was not committed is gone with the connection; the next transaction opens a new one.
            log.warning("connection given up", exc_info=True, extra={"action": "connection_given_up"})
            self.close()

    def close(self) -> None:
        connection, self._connection, self._driver = self._connection, None, None
        if connection is not None:
            connection.invalidate()  # It closes the driver's connection, and asks nothing of one that is broken.
            connection.close()


def _next(queue: _Queue, connection: Connection) -> list[_Work]:
    """Waits for work, and takes all that there is. Empty: the store is closed."""
    while True:
        try:
            first = queue.get(timeout=connection.pause)
        except Empty:
            connection.clean()
            continue
        if first is None:
            queue.put(None)
            return []
        return [first, *_waiting(queue)]


def _waiting(queue: _Queue) -> list[_Work]:
    """All who wait by now."""
    waiting: list[_Work] = []
    try:
        while (work := queue.get_nowait()) is not None:
            waiting.append(work)
        queue.put(None)
    except Empty:
        pass
    return waiting


def _as_trouble(fault: BaseException) -> BaseException:
    """The fault as a StorageTrouble, if an operator can mend it."""
    return trouble_of(fault) or fault
