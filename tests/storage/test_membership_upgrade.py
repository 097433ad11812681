"""What 0.2.0 left pending under its safeguards against coordinators.

In its saved data, Ana has announced her own move to business, and has proposed that Eve move to registrars.
"""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest

from adapters.console.users import make_console_channel
from storage import audit
from storage.db.database import Database
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.services.migrate import migrate_database
from storage.session import UnitOfWork
from tests.storage.migration_fixtures import load_dump
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import read_memberships
from tests.support.web.site import open_site

pytestmark = pytest.mark.sqlite


@pytest.fixture
async def upgraded(empty_database_url: str) -> AsyncIterator[World]:
    """The application on the database of 0.2.0."""
    database = Database(empty_database_url)
    now = load_dump(database, "0.2.0")
    migrate_database(database, now)
    async with open_site(empty_database_url, start=now) as site:
        site.world.simulation.checks_limits = False
        yield site.world


async def read_member(world: World, name: str) -> Member:
    def read(tx: UnitOfWork) -> Member:
        group = groups.find_by_channel(tx, make_console_channel(name, "#policy"))
        assert group is not None
        return memberships.list_by_name(tx, group.id, name)[0]

    return await world.read_db(read)


async def test_announced_move_runs_on_its_day_and_a_correction_awaits_consent(upgraded: World) -> None:
    eve = upgraded.get_actor("eve")
    due_at = (await read_member(upgraded, "ana")).move_due_at
    assert due_at is not None
    await upgraded.advance_to(due_at)
    assert (await read_member(upgraded, "ana")).stakeholder == "business"
    assert (await read_member(upgraded, "eve")).stakeholder != "registrars"
    assert "registrars" not in (await eve.send("/inbox", "#policy")).text
    await eve.send("/join registrars", "#policy")
    assert (await read_member(upgraded, "eve")).stakeholder == "registrars"


async def test_declined_correction_is_no_longer_an_approval(upgraded: World) -> None:
    for line in ("/join decline:yes", "/join registrars"):
        await upgraded.get_actor("eve").send(line, "#policy")
    assert (await read_member(upgraded, "eve")).has_requested_move


async def test_coordinator_approves_their_own_earlier_request(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send("/join civil society")
    await ana.send("/member role @ben coordinator")
    await ben.send("/inbox")
    await ben.click("Approve")
    assert (await read_memberships(world))["ben"].stakeholder == "civil society"


@pytest.mark.parametrize(("kind", "subject"), [("party excluded", "1/{seq}"), ("members voided", "1/1/2")])
async def test_unsent_announcement_is_posted(world: World, kind: str, subject: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/member remove @ben "Rude."')
    (entry,) = await world.read_db(lambda tx: audit.list_latest_entries(tx, 1, "#2", limit=1))
    await world.app.store.write(
        lambda tx: groups.broadcast_message(tx, 1, kind, subject.format(seq=entry.seq), world.now)
    )
    assert (await world.advance(seconds=1)).get_post().startswith("ana has removed ben from")
