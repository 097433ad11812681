"""The cost of showing and closing a poll with 100, 10,000 and 100,000 ballots, against a plain SQL count."""

from __future__ import annotations

import asyncio
import sqlite3
import time
from collections.abc import Iterator
from statistics import median

from benchmarks.group_builder import CREATOR, BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import Measurement, Timings, compare_timings
from bot.contracts.interactions import Reply
from bot.rendering.plain_text import render_plain_reply

SIZES = (100, 10_000, 100_000)
SHOWS = 5
PEOPLE, PARTS = 1_000, 100


def run_benchmark() -> Iterator[Measurement]:
    for size in SIZES:
        yield from asyncio.run(_measure_poll(size))
    yield from asyncio.run(_measure_multipart_poll())


async def _measure_poll(size: int) -> list[Measurement]:
    with temporary_folder() as directory:
        group = BenchGroup(directory, size)
        await group.populate()
        await group.cast_all_ballots()
        baseline = _time_sql_count(group)
        shows, closing = Timings(), Timings()
        for _ in range(SHOWS):
            with shows.measure():
                await group.run_command(CREATOR, "/poll show P-1")
        before = _get_peak_memory_mib()
        with closing.measure():
            await group.close_polls()
        growth_mib = _get_peak_memory_mib() - before
        closed = await group.run_command(CREATOR, "/poll show P-1")
        assert isinstance(closed, Reply)
        yes = (size + 2) // 3
        assert str(yes) in render_plain_reply(closed, closed.locale).replace(",", ""), "the poll has not been counted"
        await group.app.close()
    return [
        compare_timings(f"show.{size}_s", shows, baseline),
        compare_timings(f"close.{size}_s", closing, baseline),
        Measurement(f"close.{size}_mib", growth_mib, "MiB"),
    ]


async def _measure_multipart_poll() -> list[Measurement]:
    """Measure a poll with 100 items, on all of which 1,000 members vote."""
    with temporary_folder() as directory:
        group = BenchGroup(directory, PEOPLE)
        start = time.perf_counter()
        await group.populate(PARTS)
        opening = time.perf_counter() - start
        votes = []
        for number in range(PEOPLE):
            start = time.perf_counter()
            mixed = f"no 1 to {PARTS // 2}, yes {PARTS // 2 + 1} to {PARTS}"
            await group.run_command(format_voter_name(number), f"/vote P-1 {'yes' if number % 3 else mixed}")
            votes.append(time.perf_counter() - start)
        closing = Timings()
        with closing.measure():
            await group.close_polls()
        closed = await group.run_command(CREATOR, "/poll show P-1")
        assert isinstance(closed, Reply)
        assert "Passed." in render_plain_reply(closed, closed.locale), "the parts have not been counted"
        await group.app.close()
    return [
        Measurement("parts.open_s", opening, "s"),
        Measurement("parts.vote_ms", 1000 * median(votes), "ms"),
        compare_timings("parts.close_s", closing, 2.0),
    ]


def _time_sql_count(group: BenchGroup) -> Timings:
    timings = Timings()
    with sqlite3.connect(group.path) as connection, timings.measure():
        connection.execute(
            "SELECT roll.stakeholder, ballot.choice, count(*)"
            " FROM ballot JOIN roll_entry AS roll USING (poll_id, membership_id)"
            " WHERE ballot.poll_id = 1 GROUP BY roll.stakeholder, ballot.choice"
        ).fetchall()
    connection.close()
    return timings


def _get_peak_memory_mib() -> float:
    """Return the process's peak memory, which grows if closing a poll loads all its ballots."""
    import resource

    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
