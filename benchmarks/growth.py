"""Growth: everyday commands with many groups and a long history, a vote while a large poll opens, and reminders."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from datetime import timedelta

from adapters.console.gateway import CONSOLE_PLATFORM, RecordingGateway
from benchmarks.group_builder import CREATOR, BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import Measurement, Timings, compare_timings, compare_to_limit, get_cpu_seconds
from bot.app.bootstrap import build_app
from tests.support.database import growth

MAX_GROWTH = 1.2
"""The limit on the ratio of SQLite steps with 1,000 groups to those with 10, and of an old group to a new one."""
MEMBERS = 5_000
MAX_WAIT_SECONDS = 0.2
"""The limit on a vote's latency while a poll opens for all members."""
READERS = 500


def run_benchmark() -> Iterator[Measurement]:
    for subject, measure in (("growth", growth.measure_by_size), ("age", growth.measure_by_age)):
        with temporary_folder() as directory:
            small, large = asyncio.run(measure(directory))
        for name in ("vote", "inbox", "dashboard"):
            yield compare_to_limit(f"{subject}.{name}", large[name] / small[name], "times", MAX_GROWTH)
    yield compare_timings(f"opening.{MEMBERS}_wait_s", asyncio.run(_measure_slowest_vote()), MAX_WAIT_SECONDS)
    yield Measurement("daily.message_s", asyncio.run(_measure_daily_message()), "s")


async def _measure_slowest_vote() -> Timings:
    """Time the slowest vote while a poll opens and its members' daily messages are scheduled."""
    timings, opened = Timings(), False
    with temporary_folder() as directory:
        group = BenchGroup(directory, MEMBERS)
        await group.populate()
        await group.app.scheduler.run_until_idle()

        async def vote() -> None:
            number = 0
            while not opened:
                with timings.measure():
                    await group.run_command(
                        format_voter_name(number % MEMBERS),
                        f"/vote P-1 {('yes', 'no')[number // MEMBERS % 2]}",
                    )
                number += 1

        voting = asyncio.create_task(vote())
        await group.run_command(CREATOR, '/poll open "Now all?" closes:"in 2 days"')
        while (due := await group.app.scheduler.find_next_due_time()) and due < group.clock.now() + timedelta(
            minutes=1
        ):
            group.clock.advance_to(max(due, group.clock.now()))
            await group.app.scheduler.run_until_idle()
        opened = True
        await voting
        await group.app.close()
    timings.wall, timings.cpu = [max(timings.wall)], [max(timings.cpu)]
    return timings


async def _measure_daily_message() -> float:
    """Return the CPU seconds per daily message on the morning after five polls have opened."""
    with temporary_folder() as directory:
        group = BenchGroup(directory, READERS)
        await group.app.close()
        gateway = RecordingGateway()
        group.app = build_app(
            f"sqlite:///{group.path}",
            {CONSOLE_PLATFORM: gateway},
            clock=group.clock,
            card_edit_interval=timedelta(0),
            all_modules=True,
        )
        await group.populate()
        for number in range(4):
            await group.run_command(CREATOR, f'/poll open "And part {number}?" closes:"in 7 days"')
        elapsed = 0.0
        while len(gateway.pop_changed_messages()) < READERS:
            due = await group.app.scheduler.find_next_due_time()
            assert due is not None
            group.clock.advance_to(due)
            start = get_cpu_seconds()
            await group.app.scheduler.run_until_idle()
            elapsed = get_cpu_seconds() - start
        await group.app.close()
    return elapsed / READERS
