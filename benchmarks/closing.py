"""The time to close a poll with 100,000 votes, and one with 100 items on which 1,000 members have voted."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Iterator

from benchmarks.baseline import compare_to_votes
from benchmarks.group_builder import CREATOR, BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import Measurement
from bot.contracts.interactions import Reply
from bot.rendering.plain_text import render_plain_reply

VOTES = 100_000
PEOPLE, PARTS = 1_000, 100
MAX_TIME_IN_VOTES = 225


def run_benchmark() -> Iterator[Measurement]:
    yield from compare_to_votes(f"close.{VOTES}", asyncio.run(_measure_poll()), MAX_TIME_IN_VOTES)
    yield from compare_to_votes("parts.close", asyncio.run(_measure_multipart_poll()), MAX_TIME_IN_VOTES)


async def _measure_poll() -> float:
    with temporary_folder() as directory:
        group = BenchGroup(directory, VOTES)
        await group.populate()
        await group.cast_all_ballots()
        return await _time_closing(group, expected_text=f"{(VOTES + 2) // 3:,}")


async def _measure_multipart_poll() -> float:
    with temporary_folder() as directory:
        group = BenchGroup(directory, PEOPLE)
        await group.populate(PARTS)
        mixed = f"no 1 to {PARTS // 2}, yes {PARTS // 2 + 1} to {PARTS}"
        for number in range(PEOPLE):
            await group.run_command(format_voter_name(number), f"/vote P-1 {'yes' if number % 3 else mixed}")
        return await _time_closing(group, expected_text="Passed")


async def _time_closing(group: BenchGroup, expected_text: str) -> float:
    """Return the seconds that closing the poll takes, and check its result."""
    start = time.perf_counter()
    await group.close_polls()
    seconds = time.perf_counter() - start
    closed = await group.run_command(CREATOR, "/poll show P-1")
    assert isinstance(closed, Reply)
    text = render_plain_reply(closed, closed.locale)
    assert expected_text in text, text
    await group.app.close()
    return seconds
