"""Seats, titles, a group's own kind and a poll's meeting live on from 0.8.0, which first stored them.

That version wrote `tests/data/0.8.0/forum`, so never change it. Under `w3c-vote`, Ada and Ben are from Benco. Ana (the
chair), Cy and Dan (the editor) have an organisation each. The time poll P-1 has booked M-1. In P-3, the secret election
of an editor from 1 January, Ada prefers Cy and Ana prefers Ben. In P-4, of the kind "Ballot", Ada voted No and Ana Yes.
"""

from datetime import UTC, datetime

import pytest
import sqlalchemy as sa

from storage.account.planner_jobs import list_member_person_ids, schedule_bulk_notification_planning
from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.database.verification import assert_verified
from tests.support.web.site import open_site

SAVED_AT = datetime(2026, 12, 4, 10, tzinfo=UTC)
SECRET_KEY = "a-secret-of-more-than-thirty-two-letters"


@pytest.mark.postgres
async def test_delegates_replace_saved_ballots_and_the_winner_takes_office(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.8.0/forum")
    migrate_database(database, SAVED_AT)
    async with open_site(empty_database_url, start=SAVED_AT, CONVENOR_SECRET_KEY=SECRET_KEY) as site:
        world = site.world
        ana, ben, cy = world.get_actors("ana", "ben", "cy")

        for line in ('/vote P-3 "ben > cy"', "/vote P-4 yes"):
            assert "This replaces" in (await ben.send_and_confirm(line)).text
        await cy.send('/vote P-3 "cy > ben"')
        await cy.send("/vote P-4 no")
        await ana.send('/meeting edit M-1 "23 december 15:00"')
        assert "Wed 23 Dec, 15:00" in (await ana.send("/poll show P-1")).text

        await world.advance(days=11)
        for poll, outcome in (("P-3", "✓ Elected: ben"), ("P-4", "✓ Passed")):
            text = (await ana.send(f"/poll show {poll}")).text
            assert outcome in text
            assert "3 of 4 organisations voted" in text
        assert "dan (Editor" in (await ana.send("/member list")).text

        await world.advance(days=18)
        members = (await ana.send("/member list")).text
        assert "ben (Editor" in members
        assert "dan (Editor" not in members
        await assert_verified(world)


@pytest.mark.postgres
async def test_a_saved_vote_that_replaced_another_cannot_be_withdrawn(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.8.0/forum")
    with database.engine.begin() as connection:  # This is what 0.8.0 would have stored had Ada replaced Ben's votes.
        (ada_id,) = connection.scalars(
            sa.text(
                "SELECT membership_id FROM ballot WHERE poll_id = 4 AND membership_id IN"
                " (SELECT membership_id FROM roll_entry WHERE poll_id = 4 AND affiliation = 'Benco')"
            )
        )
        connection.execute(
            sa.text("UPDATE roll_entry SET replacement_key = 'k' WHERE seat = 2 AND membership_id != :ada"),
            {"ada": ada_id},
        )
    migrate_database(database, SAVED_AT)
    async with open_site(empty_database_url, start=SAVED_AT, CONVENOR_SECRET_KEY=SECRET_KEY) as site:
        ada, ana = site.world.get_actors("ada", "ana")
        await site.world.app.store.write(  # It would also have planned to tell him.
            lambda tx: schedule_bulk_notification_planning(tx, list_member_person_ids(tx, 1), SAVED_AT)
        )

        for poll in ("P-3", "P-4"):
            assert "cannot come back" in (await ada.send(f"/vote {poll} withdraw", expect="refusal")).text
            await ana.send(f"/vote {poll} withdraw")
