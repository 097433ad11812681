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
    """Create a group coordinated by Ana. A name may be followed by an affiliation, as in "ben Acme"."""
    ana = world.person("ana")
    assert (await ana.says('/group create "Steering" stakeholders:none')).ok
    lines = ["@{},,,,{}".format(*name.partition(" ")[::2]) for name in names]
    for start in range(0, len(lines), 300):
        assert (await ana.says(f"/member import {' | '.join(lines[start : start + 300])}")).ok
    return world.people("ana", *(name.partition(" ")[0] for name in names))


async def stand(*people: Actor) -> None:
    """Have each candidate stand in the open election."""
    for candidate in people:
        result = await candidate.says(f'/member stand "I am {candidate.name}."')
        assert result.ok, result.text


async def vote(choice: str, *people: Actor, on: str = "P-2") -> None:
    """Cast the same ballot for each voter in the poll `on`."""
    await in_a_row(people[0].world, ((voter, f'/vote {on} "{choice}"') for voter in people))


async def roles(world: World, role: Role) -> dict[str, str]:
    """Return the year in which each holder's term ends, by name. It is empty for an unlimited term."""
    holders = (membership for membership in (await seats_of(world)).values() if membership.role is role)
    return {
        membership.name: f"{membership.term_until:%Y}" if membership.term_until else ""
        for membership in holders
    }


async def two_weeks_later(world: World) -> Heard:
    """Advance two weeks, running only the jobs that close polls, to avoid hundreds of daily messages."""
    delete_other_jobs = sa.delete(TIMER).where(TIMER.c.kind != "poll expire")
    await world.app.store.write(lambda tx: tx.exec(delete_other_jobs).rowcount)
    return await world.passes(days=14, hours=15)
