"""The hash of approved minutes covers the city of the group's time zone, so no library may rename it."""

import csv

from bot.domain import audit_chain
from bot.i18n.catalog import get_localized_city
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.source_tree import ROOT


def test_cities_keep_their_released_names() -> None:
    """The names are those of 0.7.2, from the Unicode CLDR. Add any that fails to `bot/i18n/kept_cities.toml`."""
    with (ROOT / "tests/data/cities.tsv").open(encoding="utf-8", newline="") as file:
        released = {row.pop("zone"): row for row in csv.DictReader(file, delimiter="\t")}

    current = {zone: {code: get_localized_city(zone, code) for code in names} for zone, names in released.items()}

    assert current == released


async def test_approved_minutes_name_the_city_as_released(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": "government"})
    await ana.send("/group settings zone:Asia/Kolkata language:es confirmed:yes")
    await ana.send('/meet "Consejo" "2026-12-17 15:00" duration:2h')
    await world.advance(days=20)
    await ana.send('/minutes add M-1 "Sin novedad"')
    await ana.send("/minutes approve M-1 confirmed:yes")

    approved = (await ana.send("/meeting show M-1 text")).text

    assert "Kolkata" in approved
    assert await list_audit_facts(world, "meeting.minutes_approved") == [{"sha256": audit_chain.hash_entry(approved)}]
