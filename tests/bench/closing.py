"""The cost of showing and closing a poll with 100, 10,000 and 100,000 ballots, against a plain SQL count."""

from __future__ import annotations

import asyncio
import sqlite3
import time
from collections.abc import Iterator
from statistics import median

from bot.models.interactions import Reply
from bot.rendering.plain_text import render_plain_reply
from tests.bench.group_builder import CREATOR, Hall, folder, voter
from tests.bench.measure import Measure, Times, seconds

SIZES = (100, 10_000, 100_000)
SHOWS = 5
PEOPLE, PARTS = 1_000, 100


def run() -> Iterator[Measure]:
    for size in SIZES:
        yield from asyncio.run(_size(size))
    yield from asyncio.run(_parts())


async def _size(size: int) -> list[Measure]:
    with folder() as directory:
        group = Hall(directory, size)
        await group.fill()
        await group.cast_all()
        baseline = _bare_count(group)
        shows, closing = Times(), Times()
        for _ in range(SHOWS):
            with shows.round():
                await group.says(CREATOR, "/poll show P-1")
        before = _peak_mib()
        with closing.round():
            await group.close_polls()
        growth_mib = _peak_mib() - before
        closed = await group.says(CREATOR, "/poll show P-1")
        assert isinstance(closed, Reply)
        yes = (size + 2) // 3
        assert str(yes) in render_plain_reply(closed, closed.reader).replace(",", ""), (
            "the poll has not been counted"
        )
        await group.app.close()
    return [
        seconds(f"show.{size}_s", shows, baseline),
        seconds(f"close.{size}_s", closing, baseline),
        Measure(f"close.{size}_mib", growth_mib, "MiB"),
    ]


async def _parts() -> list[Measure]:
    """Measure a poll with 100 items, on all of which 1,000 members vote."""
    with folder() as directory:
        group = Hall(directory, PEOPLE)
        start = time.perf_counter()
        await group.fill(PARTS)
        opening = time.perf_counter() - start
        votes = []
        for number in range(PEOPLE):
            start = time.perf_counter()
            mixed = f"no 1 to {PARTS // 2}, yes {PARTS // 2 + 1} to {PARTS}"
            await group.says(voter(number), f"/vote P-1 {'yes' if number % 3 else mixed}")
            votes.append(time.perf_counter() - start)
        closing = Times()
        with closing.round():
            await group.close_polls()
        closed = await group.says(CREATOR, "/poll show P-1")
        assert isinstance(closed, Reply)
        assert "Passed." in render_plain_reply(closed, closed.reader), "the parts have not been counted"
        await group.app.close()
    return [
        Measure("parts.open_s", opening, "s"),
        Measure("parts.vote_ms", 1000 * median(votes), "ms"),
        seconds("parts.close_s", closing, 2.0),
    ]


def _bare_count(hall: Hall) -> Times:
    timings = Times()
    with sqlite3.connect(hall.path) as connection, timings.round():
        connection.execute(
            "SELECT roll.stakeholder, ballot.choice, count(*)"
            " FROM ballot JOIN roll_entry AS roll USING (poll_id, membership_id)"
            " WHERE ballot.poll_id = 1 GROUP BY roll.stakeholder, ballot.choice"
        ).fetchall()
    connection.close()
    return timings


def _peak_mib() -> float:
    """Return the process's peak memory, which grows if closing a poll loads all its ballots."""
    import resource

    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
