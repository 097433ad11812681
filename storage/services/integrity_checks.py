"""The verifications that people ask a running server for, with a bound on the work that they can cause.

A request verifies a limited number of entries itself. A longer check runs in the background, one at a time, and its
result is reused. Results stay in memory: a stored one could be forged by whoever has tampered with the database. Each
instance therefore checks for itself, and again after a restart.
"""

import threading
import time
from collections.abc import Callable
from concurrent.futures import Executor, Future
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Final

from bot.domain.audit_chain import ValidChain
from bot.domain.audit_report import AuditLogDamage, VerificationReport
from bot.frozen import frozen
from bot.ports.clock import Clock
from storage import audit_queries
from storage.db.database import Database
from storage.db.errors import StorageError, StorageErrorKind
from storage.db.session import Session
from storage.services import verification

MAX_ENTRIES_PER_REQUEST: Final = 1000
MAX_CHANGES_LENGTH_PER_REQUEST: Final = 300_000
"""How much a request verifies itself. One entry can change thousands of rows, so their characters are counted too."""
FULL_CHECK_INTERVAL: Final = timedelta(minutes=10)
"""How long after a check in the background a request can start the next. Until then, only new entries are verified."""
_WORK_SECONDS: Final = 0.002
_PAUSE_SECONDS: Final = 0.01
"""How a check alternates while other transactions run. Each of their statements needs the interpreter's lock again."""


@dataclass(slots=True)
class RunningCheck:
    """A full check that is queued or under way."""

    entry_count: int
    checked_entry_count: int = 0
    """When it reaches `entry_count`, the tables are still to be compared."""
    finished: Future[None] = field(default_factory=Future)


class CheckPendingError(Exception):
    """The signal with which a read ends its transaction, to be repeated by the store once a check has finished."""

    def __init__(self, check: RunningCheck) -> None:
        super().__init__()
        self.finished = check.finished


@frozen
class IntegrityCheck:
    """What is known about a group's audit log and tables."""

    report: VerificationReport | None
    """It covers the newest entry, unless the log is damaged. None until the running check has finished."""
    reused_from: datetime | None = None
    """The time of the full check on which the report builds, or None if the request itself has made one."""
    running: RunningCheck | None = None


@dataclass(slots=True)
class _GroupState:
    report: VerificationReport | None = None
    checked_at: datetime | None = None
    finished_at: datetime | None = None
    running: RunningCheck | None = None
    failure: Exception | None = None
    """Why the last check has crashed. The next request raises it, so that an older result does not stand for ever."""


class IntegrityChecker:
    """The checks of one instance.

    Args:
        executor: Has the one thread of the checks in the background.
        is_store_busy: Returns whether any transaction is under way.
    """

    def __init__(self, database: Database, clock: Clock, executor: Executor, is_store_busy: Callable[[], bool]) -> None:
        self._database = database
        self._clock = clock
        self._executor = executor
        self._is_store_busy = is_store_busy
        self._states: dict[int, _GroupState] = {}
        self._lock = threading.Lock()
        self._is_stopped = False

    def check(self, session: Session, group_id: int) -> IntegrityCheck:
        """Verify as much of a group as a request may, and start a full check if one is due."""
        if _fits_in_request(session, group_id, after=0):
            return IntegrityCheck(verification.verify_group(session.connection(), group_id))
        with self._lock:
            state = self._states.setdefault(group_id, _GroupState())
            if failure := state.failure:
                state.failure = None
                raise failure
            state.report = state.report and _extend_report(session, group_id, state.report)
            is_recent = state.finished_at and timedelta() <= self._clock.now() - state.finished_at < FULL_CHECK_INTERVAL
            if state.running is None and not (state.report and is_recent):
                state.running = RunningCheck(audit_queries.count_entries(session, group_id))
                state.running.finished.set_running_or_notify_cancel()  # A cancelled caller does not stop it.
                self._executor.submit(self._run, group_id, state, state.running)
            return IntegrityCheck(state.report, state.checked_at if state.report else None, state.running)

    def stop(self) -> None:
        """Make the unfinished checks give up at their next row."""
        self._is_stopped = True

    def _run(self, group_id: int, state: _GroupState, running: RunningCheck) -> None:
        checked_at = self._clock.now()
        pause_at = 0.0

        def report_progress(checked_entry_count: int) -> None:
            nonlocal pause_at
            running.checked_entry_count = min(checked_entry_count, running.entry_count)
            if self._is_stopped:
                raise StorageError(StorageErrorKind.UNREACHABLE, "Convenor is stopping. Start it again first.")
            if time.monotonic() < pause_at:
                return
            if self._is_store_busy():
                time.sleep(_PAUSE_SECONDS)
            pause_at = time.monotonic() + _WORK_SECONDS

        report = None
        try:
            report_progress(0)
            with self._database.read_snapshot() as connection:
                report = verification.verify_group(connection, group_id, on_progress=report_progress)
        except Exception as error:  # noqa: BLE001 - a request receives it
            state.failure = error
        with self._lock:
            state.report = report
            state.checked_at = checked_at
            state.finished_at = self._clock.now()
            state.running = None
        running.finished.set_result(None)


def _fits_in_request(session: Session, group_id: int, after: int) -> bool:
    lengths = audit_queries.list_lengths_of_changes(session, group_id, after, MAX_ENTRIES_PER_REQUEST + 1)
    return len(lengths) <= MAX_ENTRIES_PER_REQUEST and sum(lengths) <= MAX_CHANGES_LENGTH_PER_REQUEST


def _extend_report(session: Session, group_id: int, report: VerificationReport) -> VerificationReport | None:
    """Add the entries that have followed a report, or return None if only a full check can judge the log."""
    known = report.log
    if isinstance(known, AuditLogDamage):
        return report
    if not _fits_in_request(session, group_id, known.entry_count):
        return None
    if audit_queries.find_entry_hash(session, group_id, known.entry_count) != known.head_hash:
        return None
    log = verification.verify_new_entries(session.connection(), group_id, known)
    return replace(report, log=log) if isinstance(log, ValidChain) else None
