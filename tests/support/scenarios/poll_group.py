"""A working group for the stories about polls."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from bot.models.interactions import Reply, Response
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, text_of
from tests.support.platform_limits import check_blocks
from tests.support.snapshot import played_once

GOVERNMENT, PRIVATE, CIVIL, TECHNICAL = "government", "private sector", "civil society", "technical community"


@played_once
async def seated(world: World, /, **seats: str) -> list[Actor]:
    """Founds the group Tea in `#main`; who is named first coordinates it. Each name says for which
    stakeholder group its person sits, or nothing for none."""
    actors = world.people(*seats)
    assert (await actors[0].says('/group create "Tea"')).ok
    for actor, stakeholder in zip(actors, seats.values(), strict=True):
        if stakeholder:
            heard = await actor.says(f'/member join "{stakeholder}"')
            assert heard.ok, heard.text
    return actors


async def four(world: World) -> list[Actor]:
    """Ana coordinates and sits for government like Ben; Cleo for the private sector, Dan for civil
    society; nobody for the technical community."""
    return await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL)


async def in_a_row(world: World, lines: Iterable[tuple[Actor, str]]) -> None:
    """All these lines are accepted. They come faster than cards are edited: that happens once, after the last one."""
    for actor, line in lines:
        answer = await world.sends(actor.request(line))
        assert isinstance(answer, Reply), (line, text_of(answer))
        assert answer.accepted, (line, text_of(answer))
        if world.stage.looks:
            check_blocks(answer.blocks, answer.reader, world.app.engine.specs)
    await world.passes(seconds=0)


async def at_once(world: World, moment: datetime, actor: Actor, line: str) -> Response:
    """Says something at a moment to which no timer has been held yet: time stands still there."""
    world.stage.clock.move_to(moment)
    return await world.sends(actor.request(line))


async def entries(world: World, subject: str = "") -> list[str]:
    """The kinds of entries in the record of the first group, about one short id or about all."""
    from storage import audit

    def look(tx: UnitOfWork) -> list[str]:
        return [entry.kind for entry in audit.entries(tx, 1) if subject in ("", entry.subject)]

    return await world.reads(look)


async def facts(world: World, kind: str) -> list[dict[str, object]]:
    """The facts of all entries of a kind in the record of the first group, also those for members alone."""
    import json

    from storage import audit

    def look(tx: UnitOfWork) -> list[dict[str, object]]:
        entries = [entry for entry in audit.entries(tx, 1) if entry.kind == kind]
        beside = [audit.find_personal_value(tx, 1, entry.seq, audit.FOR_MEMBERS) or "{}" for entry in entries]
        return [
            json.loads(entry.body).get("facts", {}) | json.loads(members)
            for entry, members in zip(entries, beside, strict=True)
        ]

    return await world.reads(look)
