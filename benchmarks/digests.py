"""The time to build a coordinator's digest in a group with 5,000 members, 2,000 action items and 200 polls."""

import asyncio
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from statistics import median

from benchmarks.baseline import compare_to_votes
from benchmarks.group_builder import CREATOR, BenchGroup, add_ballots, format_voter_name, temporary_folder
from benchmarks.measure import ROUNDS, Measurement, Timings
from commands.polls.selectors.finding import MAX_OPEN_POLLS
from storage.session import UnitOfWork

MEMBERS = 5_000
CLOSED, OPEN, VOTED = 180, 20, 10
"""The numbers of closed polls, open polls, and open polls in which everyone has voted."""
ACTIONS = 2_000
"""The number of action items. A quarter are overdue, and ten are assigned to the coordinator."""
MAX_TIME_IN_VOTES = 35


def run_benchmark() -> Iterator[Measurement]:
    yield from compare_to_votes(f"digest.{MEMBERS}_members", asyncio.run(_measure_digest()), MAX_TIME_IN_VOTES)


async def _measure_digest() -> float:
    with temporary_folder() as directory:
        group = await make_busy_group(directory)
        timings, text = Timings(), ""
        for _ in range(ROUNDS):
            with timings.measure():
                text = repr(await group.run_command(CREATOR, "/digest show"))
        await group.app.close()
    assert "Open 0?" in text
    return median(timings.wall)


async def make_busy_group(directory: Path) -> BenchGroup:
    """Create a large group with closed polls, open polls and action items."""
    group = BenchGroup(directory, MEMBERS)
    await group.create()
    for number in range(CLOSED - 1):  # These polls are cheaper to create before the members join.
        await group.run_command(CREATOR, f'/poll open "Closed {number}?" closes:"in 1 hour"')
        if (number + 1) % MAX_OPEN_POLLS == 0:
            await group.close_polls(timedelta(hours=1))
    await group.close_polls(timedelta(hours=1))
    await group.populate()
    for number in range(ACTIONS):
        assignee = format_voter_name(number) if number % 200 else CREATOR
        due = "in 5 days" if number % 4 == 0 else "in 12 days"
        await group.run_command(assignee, f'/action add "Write part {number}" due:"{due}"')
    group.clock.advance(timedelta(days=1))
    for number in range(OPEN):
        await group.run_command(CREATOR, f'/poll open "Open {number}?" closes:"in 9 days"')
    await group.app.store.write(_add_votes, long=True)
    await group.close_polls(timedelta(days=6))
    return group


def _add_votes(tx: UnitOfWork) -> None:
    for poll in range(CLOSED + 1, CLOSED + VOTED + 1):
        add_ballots(tx, poll, MEMBERS)
