"""The time of an ordinary vote, in which aims are stated so that they depend less on the machine."""

import asyncio
from statistics import median

from benchmarks.group_builder import BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import Measurement, Timings, compare_to_limit

VOTERS = 200


def compare_to_votes(name: str, seconds: float, max_votes: int) -> list[Measurement]:
    """Return a duration in seconds, which has no aim, and in votes, of which it may take `max_votes`.

    A vote is timed anew for each comparison, because the speed of a shared machine drifts.
    """
    votes = seconds / asyncio.run(measure_vote())
    return [Measurement(f"{name}_s", seconds, "s"), compare_to_limit(f"{name}_votes", votes, "votes", max_votes)]


async def measure_vote() -> float:
    """Return the median processor seconds of a vote in the engine."""
    timings = Timings()
    with temporary_folder() as folder:
        group = BenchGroup(folder, VOTERS)
        await group.populate()
        for number in range(VOTERS):
            with timings.measure():
                await group.run_command(format_voter_name(number), "/vote P-1 yes")
        await group.app.close()
    return median(timings.cpu)
