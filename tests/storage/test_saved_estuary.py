"""The group of `estuary.play` lives on from each release that saved it."""

from datetime import datetime
from pathlib import Path

import pytest

from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.storage.save_release import play
from tests.support.database.verification import assert_verified
from tests.support.web.site import open_site

SAVED_AT = datetime.fromisoformat("2026-12-04T16:05Z")
FOLLOWING_WEEK = """
ana: /meeting edit M-3 "10 december 9:00" series:no
ben: /appeal decide D-1 confirmed "The notice was enough."
ben: /poll start P-3
+6d 1h
ana: /vote P-4 agree
ana: /vote P-6 "cleo > eve"
"""
SHOWN_AFTERWARDS = {
    "/agenda show M-3": ("Apologies. Added by ana ⟦every time⟧", "Moorings. Added by ben ⟦put off from Wed 2 Dec⟧"),
    "/agenda show M-4": ("Style guide. Added by cleo ⟦put off from Fri 4 Dec⟧",),
    "/minutes M-1": ("The budget is balanced.",),
    "/action list": ("Sound the channel · olga · Thu 10 Dec",),
    "/decision show D-1": ("The notice was too short.", "The bus is too slow.", "The notice was enough."),
    "/poll show P-2": ("1 of 5 voted",),
    "/poll show P-3": ("Wed 16 Dec",),
    "/member list": ("olga (observer)",),
}


@pytest.mark.parametrize("folder", sorted(DATA_DIR.glob("*/estuary")), ids=lambda folder: folder.parent.name)
async def test_what_was_waiting_goes_on(folder: Path, empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, folder)

    migrate_database(database, SAVED_AT)

    async with open_site(empty_database_url, start=SAVED_AT) as site:
        assert not (await site.world.advance(seconds=0)).posts
        await play(site, FOLLOWING_WEEK)
        for line, parts in SHOWN_AFTERWARDS.items():
            text = (await site.world.get_actor("ben").send(line)).text
            assert not [part for part in parts if part not in text], text
        await assert_verified(site.world)
