"""What `/poll show` and the close cost at 100, 10,000 and 100,000 ballots, beside a bare count by SQL."""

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
    with folder() as place:
        hall = Hall(place, size)
        await hall.fill()
        await hall.cast_all()
        bare = _bare_count(hall)
        shows, closing = Times(), Times()
        for _ in range(SHOWS):
            with shows.round():
                await hall.says(CREATOR, "/poll show P-1")
        before = _peak_mib()
        with closing.round():
            await hall.close_polls()
        grown = _peak_mib() - before
        closed = await hall.says(CREATOR, "/poll show P-1")
        assert isinstance(closed, Reply)
        yes = (size + 2) // 3
        assert str(yes) in render_plain_reply(closed, closed.reader).replace(",", ""), (
            "the poll has not been counted"
        )
        await hall.app.close()
    return [
        seconds(f"show.{size}_s", shows, bare),
        seconds(f"close.{size}_s", closing, bare),
        Measure(f"close.{size}_mib", grown, "MiB"),
    ]


async def _parts() -> list[Measure]:
    """A poll with 100 parts, and a vote of each of 1,000 members on all of them."""
    with folder() as place:
        hall = Hall(place, PEOPLE)
        start = time.perf_counter()
        await hall.fill(PARTS)
        opening = time.perf_counter() - start
        votes = []
        for number in range(PEOPLE):
            start = time.perf_counter()
            mixed = f"no 1 to {PARTS // 2}, yes {PARTS // 2 + 1} to {PARTS}"
            await hall.says(voter(number), f"/vote P-1 {'yes' if number % 3 else mixed}")
            votes.append(time.perf_counter() - start)
        closing = Times()
        with closing.round():
            await hall.close_polls()
        closed = await hall.says(CREATOR, "/poll show P-1")
        assert isinstance(closed, Reply)
        assert "Passed." in render_plain_reply(closed, closed.reader), "the parts have not been counted"
        await hall.app.close()
    return [
        Measure("parts.open_s", opening, "s"),
        Measure("parts.vote_ms", 1000 * median(votes), "ms"),
        seconds("parts.close_s", closing, 2.0),
    ]


def _bare_count(hall: Hall) -> Times:
    taken = Times()
    with sqlite3.connect(hall.path) as connection, taken.round():
        connection.execute(
            "SELECT roll.stakeholder, ballot.choice, count(*) FROM ballot JOIN roll USING (poll_id, seat_id)"
            " WHERE ballot.poll_id = 1 GROUP BY roll.stakeholder, ballot.choice"
        ).fetchall()
    connection.close()
    return taken


def _peak_mib() -> float:
    """The most memory this process ever had: it grows when a close holds ballots in memory."""
    import resource

    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
