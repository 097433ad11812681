"""The items that 0.8.0 was carrying over stay on an agenda, and return to their own series.

`tests/data/0.8.0/calls/made-by.play` shows the history. In 0.8.0, both M-5 and M-6 had the same three items.
"""

import re
from datetime import datetime

import pytest

from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.database.verification import assert_verified
from tests.support.web.site import open_site

NOW = datetime.fromisoformat("2026-12-09T09:10Z")


@pytest.mark.postgres
async def test_items_of_0_8_0_wait_for_their_own_series(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.8.0/calls")

    migrate_database(database, NOW)

    async with open_site(empty_database_url, start=NOW) as site:
        ana = site.world.get_actor("ana")

        async def list_titles(meeting: str) -> list[str]:
            return re.findall(r"\d\. (.+?)\. Added by", (await ana.send(f"/agenda show {meeting}")).text)

        assert await list_titles("M-5") == ["Ferry", "Lighthouse"]
        assert await list_titles("M-6") == ["Glossary"]
        await ana.send("/agenda remove M-5 Ferry")
        assert await list_titles("M-3") == ["Opening", "Tides", "Ferry"]
        for meeting, words in (("M-1", "The budget is balanced."), ("M-1", "Moorings"), ("M-2", "Style guide")):
            assert words in (await ana.send(f"/minutes {meeting}")).text
        await site.world.advance(days=8)
        assert await list_titles('"30 dec"') == ["Annual report"]
        await assert_verified(site.world)
