"""The slowest vote while twenty polls of 200 members close at the same time."""

import asyncio
from collections.abc import Iterator
from datetime import timedelta
from functools import partial
from statistics import median

from benchmarks.group_builder import CREATOR, BenchGroup, add_ballots, format_voter_name, temporary_folder
from benchmarks.measure import ROUNDS, Measurement, Timings, compare_to_limit
from bot.ports.queues import QueuePriority

MEMBERS = 200
POLLS = 20
MAX_SHARE = 0.25
"""The limit on a vote's latency, relative to closing all polls."""


def run_benchmark() -> Iterator[Measurement]:
    rounds = [asyncio.run(_measure_round()) for _ in range(ROUNDS)]
    yield Measurement(f"deadlines.{POLLS}_wait_s", median(vote for vote, _ in rounds), "s")
    share = median(vote / closing for vote, closing in rounds)
    yield compare_to_limit(f"deadlines.{POLLS}_wait_share", share, "times", MAX_SHARE)


async def _measure_round() -> tuple[float, float]:
    """Return the seconds of the slowest vote, and of closing all polls."""
    with temporary_folder() as folder:
        group = BenchGroup(folder, MEMBERS)
        await group.populate()
        for poll_id in range(2, POLLS + 2):
            await group.run_command(CREATOR, f'/poll open "Adopt chapter {poll_id}?" closes:"in 1 hour"')
            await group.app.store.write(partial(add_ballots, poll_id=poll_id, size=MEMBERS))
        await group.app.scheduler.run_due_jobs(QueuePriority.HIGH)
        await group.run_command(CREATOR, "/vote P-1 yes")
        group.clock.advance(timedelta(hours=1))

        votes = Timings()
        closing = Timings()
        with closing.measure():
            jobs = asyncio.create_task(group.app.scheduler.run_due_jobs(QueuePriority.HIGH))
            while not jobs.done():
                with votes.measure():
                    await group.run_command(format_voter_name(0), f"/vote P-1 {('yes', 'no')[len(votes.wall) % 2]}")
        assert jobs.result() >= POLLS
        await group.app.close()
    return max(votes.wall), closing.wall[0]
