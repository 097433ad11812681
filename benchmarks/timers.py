"""Scheduler cost with 100,000 pending jobs, of which 1,000 are due at the same instant."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterator
from datetime import timedelta
from statistics import median

import sqlalchemy as sa

from benchmarks.group_builder import BenchGroup, temporary_folder
from benchmarks.measure import Measurement, Timings, compare_timings
from bot.dates.recurrence import Recurrence
from bot.dates.series import Series
from storage.db.base import get_table
from storage.engine.outbox import JobEntry
from storage.reminders import AudienceKind, Reminder
from storage.session import UnitOfWork
from tests.support.harness import START

WAITING, DUE, MEMBERS = 100_000, 1_000, 1_000
LOOKS = 200
_FIRED_REMINDERS = sa.select(get_table(Reminder).c.id).where(get_table(Reminder).c.fired_at.is_not(None))
_DUE_AT = START + timedelta(days=1)


def run_benchmark() -> Iterator[Measurement]:
    yield from asyncio.run(_measure_timers())


async def _measure_timers() -> list[Measurement]:
    with temporary_folder() as directory:
        group = BenchGroup(directory, MEMBERS)
        await group.populate()
        await group.app.scheduler.run_until_idle()  # A large group is notified of its poll in several jobs.
        await group.app.store.write(lambda tx: _insert_reminders(tx, 0, DUE), long=True)
        few = await _time_next_due(group)
        await group.app.store.write(lambda tx: _insert_reminders(tx, DUE, WAITING), long=True)
        many = await _time_next_due(group)
        group.clock.advance_to(_DUE_AT)
        elapsed, blocked = await _run_due_jobs(group)
        fired = await group.app.store.read(lambda tx: len(list(tx.scalars(_FIRED_REMINDERS))))
        assert fired == DUE, f"{DUE - fired} reminders have not come round"
        await group.app.close()
    lookups = compare_timings("", many, few)
    return [
        Measurement("timers.due_1000_s", elapsed, "s"),
        Measurement("timers.blocked_ms", blocked * 1000, "ms"),
        Measurement("timers.next_due_us", lookups.value * 1e6, "us", median(few.wall) * 1e6, lookups.ratio),
    ]


def _insert_reminders(tx: UnitOfWork, begin: int, end: int) -> None:
    """Insert weekly personal reminders. The first `DUE` fire at the same instant, and the rest later."""
    reminders, jobs = [], []
    for number in range(begin, end):
        due = _DUE_AT if number < DUE else _DUE_AT + timedelta(hours=1, seconds=number)
        reminders.append(
            {
                "key": f"bench{number}",
                "group_id": 1,
                "number": number + 1,
                "author_number": number % MEMBERS + 2,
                "text": "Send the agenda",
                "audience": AudienceKind.AUTHOR,
                "series": Series(Recurrence("FREQ=WEEKLY;BYDAY=WE;BYHOUR=9;BYMINUTE=0"), due.date()),
                "timezone": "Europe/Berlin",
                "due_at": due,
                "fired_at": None,
                "message_subject": None,
            }
        )
        jobs.append(
            {
                "kind": "reminder due",
                "subject": f"bench{number}",
                "due_at": due,
                "available_at": due,
                "priority": 0,
            }
        )
    tx.exec(sa.insert(Reminder), params=reminders)
    tx.exec(sa.insert(JobEntry), params=jobs)


async def _time_next_due(group: BenchGroup) -> Timings:
    """Time the lookup of the next due time."""
    timings = Timings()
    for _ in range(LOOKS):
        with timings.measure():
            assert await group.app.scheduler.find_next_due_time() == _DUE_AT
    return timings


async def _run_due_jobs(group: BenchGroup) -> tuple[float, float]:
    """Run all due jobs. Return the total seconds, and the longest time that the event loop was blocked."""
    blocked, finished = 0.0, False

    async def watch() -> None:
        nonlocal blocked
        while not finished:
            start = time.perf_counter()
            await asyncio.sleep(0)
            blocked = max(blocked, time.perf_counter() - start)
            await asyncio.sleep(0.0005)

    watching = asyncio.create_task(watch())
    start = time.perf_counter()
    await group.app.scheduler.run_until_idle()
    elapsed = time.perf_counter() - start
    finished = True
    await watching
    return elapsed, blocked
