"""The time to close a poll with 100,000 votes."""

import asyncio
import time
from collections.abc import Iterator

from benchmarks.baseline import compare_to_votes
from benchmarks.group_builder import CREATOR, BenchGroup, temporary_folder
from benchmarks.measure import Measurement
from bot.contracts.interactions import Reply
from bot.rendering.plain_text import render_plain_reply

VOTES = 100_000
MAX_TIME_IN_VOTES = 225


def run_benchmark() -> Iterator[Measurement]:
    yield from compare_to_votes(f"close.{VOTES}", asyncio.run(_measure_poll()), MAX_TIME_IN_VOTES)


async def _measure_poll() -> float:
    """Return the seconds that closing the poll takes, and check its result."""
    with temporary_folder() as directory:
        group = BenchGroup(directory, VOTES)
        await group.populate()
        await group.cast_all_ballots()
        start = time.perf_counter()
        await group.close_polls()
        seconds = time.perf_counter() - start
        closed = await group.run_command(CREATOR, "/poll show P-1")
        assert isinstance(closed, Reply)
        text = render_plain_reply(closed, closed.locale)
        assert f"{(VOTES + 2) // 3:,}" in text, text
        await group.app.close()
        return seconds
