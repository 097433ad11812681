"""Time every operation in a copy of each seeded group.

To time some operations in one group: `python -m benchmarks.width.run large "^GET .*/polls"`. The pattern
"changes" selects the chat commands that write, and "jobs" the jobs of the following days. "workbooks" selects the
uploads, and "seats" what is timed again once organisations have the votes.
"""

import asyncio
import logging
import re
import sys
from collections.abc import AsyncIterator, Callable, Iterator
from dataclasses import replace
from datetime import datetime
from functools import partial
from pathlib import Path
from statistics import mean
from typing import Final

from benchmarks.baseline import measure_vote
from benchmarks.errors import forbid_logged_errors
from benchmarks.group_builder import CREATOR, temporary_folder
from benchmarks.measure import Measurement
from benchmarks.width import aims, chat, programs, seats, uploads, web
from benchmarks.width.costs import Cost, RefusedError, measure_read
from benchmarks.width.group_life import SLUG
from benchmarks.width.samples import read_samples
from benchmarks.width.seeding import CACHE_FOLDER, LARGE, SMALL, GroupSize, copy_seeded_group
from bot.app.process import tune_garbage_collector
from tests.support.web.site import Site, open_site

DAYS: Final = 7
"""The time in which the open polls close, and then the election."""


def run_benchmark(sizes: tuple[GroupSize, ...] = (SMALL, LARGE), pattern: str = "") -> Iterator[Measurement]:
    """Print a table for each group, and yield its summary. `pattern` selects operations by their name."""
    for size in sizes:
        before = asyncio.run(measure_vote())
        costs, refusals = measure_group(size, pattern)
        vote_seconds = mean([before, asyncio.run(measure_vote())])  # The speed of a shared machine drifts.
        print(f"\n{size.members} members, {size.fortnights * 2} weeks: {len(costs)} operations")
        print(*aims.format_table(costs, vote_seconds), sep="\n", flush=True)
        if refusals:
            raise RefusedError("\n".join(refusals))
        yield from aims.compare_to_aims(f"width.{size.name}", costs, vote_seconds)


def measure_group(size: GroupSize, pattern: str = "", cache: Path = CACHE_FOLDER) -> tuple[list[Cost], list[str]]:
    """Return the costs of the operations in a group, and the reasons for which any could not be run."""
    costs: list[Cost] = []
    refusals: list[str] = []

    def is_chosen(operation: str) -> bool:
        return re.search(pattern, operation) is not None

    with temporary_folder() as folder:
        path = folder / "convenor.db"
        now = copy_seeded_group(size, path, cache)
        try:
            now = asyncio.run(_measure_site(path, size, now, is_chosen, costs, refusals))
            costs.extend(programs.measure_programs(path, now, is_chosen))
        except RefusedError as error:
            refusals.append(str(error))
    return costs, refusals


async def _measure_site(
    path: Path, size: GroupSize, now: datetime, is_chosen: Callable[[str], bool], costs: list[Cost], refusals: list[str]
) -> datetime:
    """Add to `costs` and `refusals`, and return the time at the end."""
    async with open_site(f"sqlite:///{path}", start=now) as site:
        await _add_rare_work(site)
        clients = await web.create_clients(site)
        costs += await _measure_reads(site, clients, path, is_chosen, refusals)
        await site.run_pending()
        if is_chosen("workbooks"):
            costs += await _measure_twice(lambda _: uploads.measure_uploads(site, clients.member))
        if is_chosen("changes"):
            costs += await _measure_twice(partial(chat.measure_changes, site.world, size.members))
        if is_chosen("jobs") or is_chosen("convenor export"):  # An open secret ballot prevents an export.
            costs += [cost async for cost in chat.measure_days(site.world, DAYS)]
        if is_chosen("seats"):
            await seats.give_seats_to_organizations(site.world, size.members)
            costs += await _measure_twice(partial(seats.measure_changes, site.world, size.members))
            reads = await _measure_reads(site, clients, path, seats.is_affected, refusals)
            costs += [replace(cost, operation=cost.operation + seats.SUFFIX) for cost in reads]
        if is_chosen("convenor verify"):
            record = await site.make_client().get(f"/{SLUG}/record.json")
            path.with_name(programs.AUDIT_FILE_NAME).write_text(record.text, encoding="utf-8")
        return site.world.now


async def _measure_reads(
    site: Site, clients: web.Clients, path: Path, is_chosen: Callable[[str], bool], refusals: list[str]
) -> list[Cost]:
    """Return the costs of the chosen reads, and add to `refusals`."""
    costs = []
    samples = read_samples(path, site.world.now)
    for read in (*await web.list_web_reads(site, clients, samples), *chat.list_chat_reads(site.world, samples)):
        try:
            if is_chosen(read.operation) and (cost := await measure_read(read)):
                costs.append(cost)
        except RefusedError as error:
            refusals.append(f"{read.operation}: {error}")
    return costs


async def _measure_twice(play_round: Callable[[int], AsyncIterator[Cost]]) -> list[Cost]:
    """Return the costs of the second round of some changes, with those of the first as their first use."""
    firsts = [cost async for cost in play_round(1)]
    again = [cost async for cost in play_round(2)]
    return [replace(cost, first_seconds=first.seconds) for first, cost in zip(firsts, again, strict=True)]


async def _add_rare_work(site: Site) -> None:
    """Add what the history lacks, but some pages need: a request to another group, and a call for comments."""
    coordinator = site.world.get_actor(CREATOR)
    await coordinator.send("/group create Neighbour", "#neighbour")
    await coordinator.send('/liaison send who:Neighbour text:"Do you agree?" due:"in 40 days"')
    await coordinator.send('/call "The draft report" asks:comments closes:"in 40 days"')
    call = (await chat.read_latest_short_ids(site.world))["poll"]
    await site.world.get_actor("voter1").send(f'/comment {call} "Too long."')


if __name__ == "__main__":
    logging.disable(logging.WARNING)
    tune_garbage_collector()
    with forbid_logged_errors():
        for measurement in run_benchmark(({"small": SMALL, "large": LARGE}[sys.argv[1]],), "".join(sys.argv[2:])):
            print(f"{measurement.name}: {measurement.value:.1f} {measurement.unit}")
