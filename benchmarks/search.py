"""Search: its page against the dashboard, in a group that has held six polls a week for five years."""

import asyncio
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from adapters.console.users import make_console_account
from adapters.web.services.page_requests import PageSession
from adapters.web.services.pages import PublicPages
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import Measurement, Timings, compare_to_limit
from tests.support.database import growth
from tests.support.harness import World
from tests.support.web.site import fetch_public_page

MAX_RATIO = 3
SEARCHES = {"common": "e", "comment": "cannot+drink", "absent": "zebra"}


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as directory:
        dashboard, *searches = asyncio.run(_measure_pages(directory))
    for name, seconds in zip(SEARCHES, searches, strict=True):
        yield compare_to_limit(f"search.{name}", seconds / dashboard, "times", MAX_RATIO)


async def _measure_pages(directory: Path) -> list[float]:
    """Return the median processor seconds of the dashboard and of each search."""
    old = directory / "old.db"
    now = await growth.build_aged_groups(directory / "young.db", {old: growth.FIVE_YEARS_WEEKS})
    world = World(f"sqlite:///{old}")
    await world.simulation.open()
    world.simulation.clock.advance_to(now)
    pages = PublicPages(world.app.engine, "")
    session = PageSession(make_console_account("ana"), "token")
    addresses = ["/tea", *(f"/tea/search?q={words}" for words in SEARCHES.values())]
    timings = {address: Timings() for address in addresses}
    for _ in range(9):
        for address in addresses:
            with timings[address].measure():
                response = await fetch_public_page(pages, address, session)
            assert response.status == 200
    await world.simulation.close()
    return [median(timings[address].cpu) for address in addresses]
