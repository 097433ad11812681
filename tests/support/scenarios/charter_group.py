"""A group of ten members who vote under a given charter."""

from __future__ import annotations

from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, in_a_row
from tests.support.snapshot import played_once

TEA = {
    "ana": (GOVERNMENT, "Ministry of Tea"),
    "ben": (GOVERNMENT, "Ministry of Cups"),
    "bob": (GOVERNMENT, "Ministry of Milk"),
    "cleo": (PRIVATE, "Leaf Ltd"),
    "carl": (PRIVATE, "leaf  ltd"),
    "cora": (PRIVATE, "LEAF LTD"),
    "cid": (PRIVATE, "Kettle Inc"),
    "dan": (CIVIL, ""),
    "dora": (CIVIL, ""),
    "eva": (TECHNICAL, ""),
}
"""Stakeholder group and affiliation by name. Three members share one affiliation, spelled in different ways."""


@played_once
async def ten(world: World) -> dict[str, Actor]:
    """Create a group with `TEN_MEMBERS`, coordinated by Ana, and return the actors by name."""
    actors = dict(zip(TEA, world.people(*TEA), strict=True))
    assert (await actors["ana"].says('/group create "Tea"')).ok
    for name, (stakeholder, affiliation) in TEA.items():
        option = f' affiliation:"{affiliation}"' if affiliation else ""
        assert (await actors[name].says(f'/member join "{stakeholder}"{option}')).ok
    return actors


async def tea(world: World, charter: str) -> dict[str, Actor]:
    """Create the group of ten and adopt a charter."""
    actors = await ten(world)
    adopted = await actors["ana"].says(f"/group charter propose {charter}")
    assert adopted.ok, adopted.text
    return actors


async def votes(actors: dict[str, Actor], poll: str, **said: str) -> None:
    """Cast votes given as `agree="ana ben"`. Use `object_` for an objection."""
    for choice, names in said.items():
        line = f"/poll vote {poll} " + ('object reason:"a risk"' if choice == "object_" else choice)
        await in_a_row(actors["ana"].world, ((actors[name], line) for name in names.split()))
