"""A group that holds an election."""

import sqlalchemy as sa
from sqlmodel import col

from bot.domain.members import Role
from storage.db.base import get_table
from storage.engine.scheduled_jobs import JobEntry
from tests.support.harness import Actor, InteractionResult, World
from tests.support.scenarios.groups import FOUNDER_ONLY, create_group
from tests.support.scenarios.new_groups import read_memberships
from tests.support.scenarios.poll_group import send_batch
from tests.support.snapshot import cached_setup

OPEN_ELECTION_LINE = (
    '/election open "Who coordinates in 2028?" coordinator seats:2 until:"31 december 2028" closes:"in 1 hour"'
)


@cached_setup
async def import_electorate(world: World, *names: str) -> list[Actor]:
    """Have Ana import voters into a new group. A name may be followed by an affiliation, as in "ben Acme"."""
    (ana,) = await create_group(world, name="Steering", members=FOUNDER_ONLY, stakeholders="none")
    lines = ["@{},,,,{}".format(*name.partition(" ")[::2]) for name in names]
    for start in range(0, len(lines), 300):
        await ana.send(f"/member import {' | '.join(lines[start : start + 300])}")
    return world.get_actors("ana", *(name.partition(" ")[0] for name in names))


async def nominate_selves(*candidates: Actor) -> None:
    """Have each candidate stand in the open election."""
    for candidate in candidates:
        await candidate.send(f'/election nominate "I am {candidate.name}."')


async def cast_election_votes(choice: str, *voters: Actor, on: str = "P-2") -> None:
    """Cast the same ballot for each voter in the poll `on`."""
    await send_batch(voters[0].world, ((voter, f'/vote {on} "{choice}"') for voter in voters))


async def get_term_ends(world: World, role: Role) -> dict[str, str]:
    """Return the year in which each holder's term ends, by name. It is empty for an unlimited term."""
    holders = (membership for membership in (await read_memberships(world)).values() if membership.role is role)
    return {
        membership.name: f"{membership.term_ends_at:%Y}" if membership.term_ends_at else "" for membership in holders
    }


async def advance_past_election(world: World) -> InteractionResult:
    """Advance two weeks, running only the jobs that close polls, to avoid hundreds of daily messages."""
    return await advance_elections(world, days=14, hours=15)


async def advance_elections(world: World, **duration: float) -> InteractionResult:
    """Advance time without the pending jobs that neither close a poll nor seat a winner, such as weekly digests."""
    is_other = col(JobEntry.kind).not_in(("poll deadline", "election seat_winners"))
    await world.app.store.write(lambda tx: tx.exec(sa.delete(get_table(JobEntry)).where(is_other)).rowcount)
    return await world.advance(**duration)
