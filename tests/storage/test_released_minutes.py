"""An erasure takes only its author's words from minutes that 0.8.0 approved.

`tests/data/0.8.0/equal-words/made-by.play` shows the history. Stored lines are recognised by their English wording, so
these tests fail if a line of the minutes is reworded and `EqualWords` no longer recognises it.
"""

from collections.abc import AsyncIterator
from datetime import datetime

import pytest

from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.database.verification import assert_verified
from tests.support.harness import World
from tests.support.web.site import open_site

NOW = datetime.fromisoformat("2026-12-03T12:00Z")
LINES_BY_AUTHOR = {
    "ben": ["1. Same words ⟦added by ben⟧", "Note 1 by ben: Same words"],
    "dan": ["Note 2 by dan ⟦removed by dan⟧ Reason: Same words"],
    "cleo": ["Note 3 by cleo: Same words"],
    "eve": ["eve objected: Same words"],
    "finn": ["Comment from finn: Same words"],
    "gus": ["gus objected: Too soon"],
}
OTHER_LINES = [
    "ana responded to an objection: Same words",
    "gus opened a poll, closing Saturday 12 December 2026: Same words",
    "New action item: Same words · gus · 2026-12-06",
]


@pytest.fixture
async def upgraded(empty_database_url: str) -> AsyncIterator[World]:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.8.0/equal-words")
    migrate_database(database, NOW)
    async with open_site(empty_database_url, start=NOW) as site:
        await site.world.advance(minutes=1)
        yield site.world


async def list_lines_with_words(world: World) -> list[str]:
    lines = (await world.get_actor("ana").send("/meeting show M-1 text")).text.splitlines()
    return sorted(line for line in lines if "Same words" in line or "Too soon" in line)


async def test_each_erasure_takes_only_its_authors_lines(upgraded: World) -> None:
    remaining = [*OTHER_LINES, *(line for lines in LINES_BY_AUTHOR.values() for line in lines)]
    assert await list_lines_with_words(upgraded) == sorted(remaining)

    for author, lines in LINES_BY_AUTHOR.items():
        await upgraded.get_actor(author).send("/privacy erase confirmed:yes")

        remaining = [line for line in remaining if line not in lines]
        if author == "gus":  # His poll and his task are the group's, so they lose only his name.
            remaining = [line.replace("gus", "participant 7") for line in remaining]
        assert await list_lines_with_words(upgraded) == sorted(remaining), author
    await assert_verified(upgraded)
