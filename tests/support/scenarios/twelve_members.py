"""A group of twelve members, for tests of poll views."""

from __future__ import annotations

from tests.support.harness import Actor, World
from tests.support.snapshot import played_once

TWELVE = {
    "ana": "government", "ben": "government", "hla": "government",
    "kofi": "private sector", "fay": "private sector", "lea": "private sector",
    "chloé": "civil society", "maya": "civil society", "omar": "civil society", "ines": "civil society",
    "noor": "youth", "tom": "youth",
}  # fmt: skip


@played_once
async def twelve(world: World, rules: str = "majority") -> list[Actor]:
    """A group of twelve in four stakeholder groups. Ana coordinates it."""
    people = world.people(*TWELVE)
    ana = people[0]
    groups = "government | private sector | civil society | youth"
    heard = await ana.says(f'/group create "WSIS Follow-up" stakeholders:"{groups}"')
    assert heard.ok, heard.text
    if rules != "majority":
        assert (await ana.says(f"/group charter propose {rules}")).ok
    for person, stakeholder in zip(people, TWELVE.values(), strict=True):
        assert (await person.says(f'/member join "{stakeholder}"')).ok
    return people


DRAFT = "Send the draft report?"
PLACES = "Nairobi, Geneva, Lima"


async def vote(people: list[Actor], *labels: str, on: str = "P-1") -> None:
    """Each of the first ones presses the next label."""
    for person, label in zip(people, labels, strict=False):
        heard = await person.presses(label, on=on)
        assert heard.ok, heard.text
