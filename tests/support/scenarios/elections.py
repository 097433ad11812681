"""A group that holds an election."""

from __future__ import annotations

import sqlalchemy as sa

from bot.models.members import Role
from storage.engine.outbox import TIMER
from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.new_groups import seats_of
from tests.support.scenarios.poll_group import in_a_row
from tests.support.snapshot import played_once

ELECT = (
    '/member elect "Who coordinates in 2028?" coordinator seats:2 until:"31 december 2028" closes:"in 1 hour"'
)


@played_once
async def group(world: World, *names: str) -> list[Actor]:
    """Ana coordinates. A name may have an organisation behind it: "ben Acme"."""
    ana = world.person("ana")
    assert (await ana.says('/group create "Steering" stakeholders:none')).ok
    lines = ["@{},,,,{}".format(*name.partition(" ")[::2]) for name in names]
    for start in range(0, len(lines), 300):
        assert (await ana.says(f"/member import {' | '.join(lines[start : start + 300])}")).ok
    return world.people("ana", *(name.partition(" ")[0] for name in names))


async def stand(*people: Actor) -> None:
    for person in people:
        heard = await person.says(f'/member stand "I am {person.name}."')
        assert heard.ok, heard.text


async def vote(choice: str, *people: Actor, on: str = "P-2") -> None:
    await in_a_row(people[0].world, ((person, f'/vote {on} "{choice}"') for person in people))


async def roles(world: World, role: Role) -> dict[str, str]:
    """Who has it, and the year in which their term ends."""
    held = (seat for seat in (await seats_of(world)).values() if seat.role is role)
    return {seat.name: f"{seat.term_until:%Y}" if seat.term_until else "" for seat in held}


async def two_weeks_later(world: World) -> Heard:
    """Without hundreds of daily messages, which other stories read."""
    others = sa.delete(TIMER).where(TIMER.c.kind != "poll expire")
    await world.app.store.write(lambda tx: tx.exec(others).rowcount)
    return await world.passes(days=14, hours=15)
