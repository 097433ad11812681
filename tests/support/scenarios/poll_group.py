"""A working group and common steps for tests of polls."""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import datetime

from bot.models.interactions import Reply, Response
from storage import audit
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, text_of
from tests.support.platform_limits import check_blocks
from tests.support.snapshot import played_once

GOVERNMENT, PRIVATE, CIVIL, TECHNICAL = "government", "private sector", "civil society", "technical community"


@played_once
async def seated(world: World, /, **seats: str) -> list[Actor]:
    """Create the group "Tea" in `#main` and return its actors. The first one coordinates it.

    Each keyword is a name, and its value is that member's stakeholder group. An empty value skips joining.
    """
    actors = world.people(*seats)
    assert (await actors[0].says('/group create "Tea"')).ok
    for actor, stakeholder in zip(actors, seats.values(), strict=True):
        if stakeholder:
            result = await actor.says(f'/member join "{stakeholder}"')
            assert result.ok, result.text
    return actors


async def four(world: World) -> list[Actor]:
    """Create a group of Ana (coordinator) and Ben for government, Cleo (private sector) and Dan (civil society)."""
    return await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL)


async def in_a_row(world: World, lines: Iterable[tuple[Actor, str]]) -> None:
    """Send lines that must all succeed, and update the cards only once, after the last line."""
    for actor, line in lines:
        response = await world.sends(actor.request(line))
        assert isinstance(response, Reply), (line, text_of(response))
        assert response.accepted, (line, text_of(response))
        if world.stage.looks:
            check_blocks(response.blocks, response.reader, world.app.engine.specs)
    await world.passes(seconds=0)


async def at_once(world: World, moment: datetime, actor: Actor, line: str) -> Response:
    """Move the clock without running the jobs that become due, and send a line."""
    world.stage.clock.move_to(moment)
    return await world.sends(actor.request(line))


async def entries(world: World, subject: str = "") -> list[str]:
    """List the kinds of the first group's audit entries, optionally only those about one short id."""

    def query(tx: UnitOfWork) -> list[str]:
        return [entry.kind for entry in audit.entries(tx, 1) if subject in ("", entry.subject)]

    return await world.reads(query)


async def facts(world: World, kind: str) -> list[dict[str, object]]:
    """List the facts of the first group's audit entries of one kind, including members-only facts."""

    def query(tx: UnitOfWork) -> list[dict[str, object]]:
        matching = [entry for entry in audit.entries(tx, 1) if entry.kind == kind]
        private_facts = [
            audit.find_personal_value(tx, 1, entry.seq, audit.FOR_MEMBERS) or "{}" for entry in matching
        ]
        return [
            json.loads(entry.body).get("facts", {}) | json.loads(for_members)
            for entry, for_members in zip(matching, private_facts, strict=True)
        ]

    return await world.reads(query)
