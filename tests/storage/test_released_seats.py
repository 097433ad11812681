"""Polls with an affiliation cap that 0.7.2 opened keep counting people. Those that open later count seats.

Version 0.7.2 wrote `tests/data/0.7.2/forum`, so never change it. Under `w3c-vote`, Ben, Cleo and Dan are from Benco,
Eve is from Eveco, and Ana has no organisation. Benco alone has passed P-1. Ben and Cleo have voted Yes in the open P-2.
P-3 is scheduled, and P-4 is a draft.
"""

from datetime import UTC, datetime

import pytest

from storage.db.database import Database
from storage.polls import polls
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.database.verification import assert_verified
from tests.support.web.site import open_site

SAVED_AT = datetime(2026, 12, 1, 11, tzinfo=UTC)


@pytest.mark.postgres
async def test_polls_keep_the_count_that_their_cards_promised(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.7.2/forum")
    migrate_database(database, SAVED_AT)
    async with open_site(empty_database_url, start=SAVED_AT) as site:
        world = site.world
        ana, dan, eve = world.get_actors("ana", "dan", "eve")

        assert "you share it with them" in (await dan.send("/vote P-2 no")).text
        await eve.send("/poll recuse P-2 confirmed:yes")
        await ana.send("/poll start P-4")
        await world.advance(days=1)

        found = await world.read_db(lambda tx: [polls.find_by_number(tx, 1, number) for number in (1, 2, 3, 4)])
        assert [sum(size.eligible_count for size in poll.roll_sizes) for poll in found] == [5, 4, 3, 3]
        for poll in found[:2]:
            verdict = poll.result.verdict
            assert (poll.result.has_passed, verdict.voted_count, verdict.in_favor_count) == (True, 3, 1)
        await assert_verified(world)
