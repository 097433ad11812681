"""Growth: everyday commands with many groups and a long history, and a vote while a large poll opens."""

import asyncio
from collections.abc import Iterator
from datetime import timedelta

from benchmarks.baseline import compare_to_votes
from benchmarks.group_builder import CREATOR, BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import Measurement, Timings, compare_to_limit
from tests.support.database import growth

MAX_GROWTH = 1.2
"""The limit on the ratio of SQLite steps with 1,000 groups to those with 10, and of an old group to a new one."""
MEMBERS = 5_000
MAX_WAIT_IN_VOTES = 23
"""The limit on a vote's latency while a poll opens for all members."""


def run_benchmark() -> Iterator[Measurement]:
    for subject, measure in (("growth", growth.measure_by_size), ("age", growth.measure_by_age)):
        with temporary_folder() as directory:
            small, large = asyncio.run(measure(directory))
        for name in ("vote", "inbox", "dashboard"):
            yield compare_to_limit(f"{subject}.{name}", large[name] / small[name], "times", MAX_GROWTH)
    yield from compare_to_votes(f"opening.{MEMBERS}_wait", asyncio.run(_measure_slowest_vote()), MAX_WAIT_IN_VOTES)


async def _measure_slowest_vote() -> float:
    """Return the seconds of the slowest vote while a poll opens and its members' daily messages are scheduled."""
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
    return max(timings.wall)
