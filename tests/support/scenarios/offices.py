"""Groups and steps for scenarios about offices."""

from __future__ import annotations

from datetime import timedelta

from bot.models.members import Role
from storage import audit
from storage.members import offices
from storage.polls import polls, voter_rolls
from storage.session import UnitOfWork
from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.new_groups import group_here, seats_of
from tests.support.scenarios.poll_group import in_a_row
from tests.support.snapshot import played_once

NAMES = ("ana", "ben", "chi", "dan", "eve", "fay", "gus")


async def accept(actor: Actor, line: str) -> Heard:
    """Send a line that must succeed."""
    result = await actor.says(line)
    assert result.ok, f"{line}: {result.text}"
    return result


async def refuse(actor: Actor, line: str) -> str:
    """Send a line that must be refused without changing any membership, and return the reason."""
    before = await list_positions(actor.world)
    result = await actor.says(line)
    assert not result.ok, f"{line}: {result.text}"
    assert await list_positions(actor.world) == before
    return " ".join(result.text.split())


async def read(actor: Actor, line: str) -> str:
    """Send a line and return the reply's text with its whitespace collapsed."""
    return " ".join((await actor.says(line)).text.split())


async def list_positions(world: World) -> dict[str, tuple[object, ...]]:
    """Return the office, term and vote of each member."""
    memberships = await seats_of(world)
    return {
        name: (offices.get_office(membership), membership.term_until, membership.votes)
        for name, membership in memberships.items()
    }


async def list_holders(world: World, role: Role = Role.COORDINATOR) -> set[str]:
    """Return the names of those who hold an office, including through a platform role."""
    return {
        name for name, membership in (await seats_of(world)).items() if offices.get_office(membership) is role
    }


async def list_roll(world: World, poll: str) -> set[str]:
    """Return the names on a poll's voter roll."""

    def query(tx: UnitOfWork) -> set[str]:
        stored_poll = polls.find_by_number(tx, group_here(tx), int(poll.removeprefix("P-")), None)
        assert stored_poll is not None
        names = audit.names(tx, stored_poll.group_id)
        return {names[n] for *_, numbers in voter_rolls.participants(tx, stored_poll.id) for n in numbers}

    return await world.reads(query)


async def cast(poll: str, choice: str, *voters: Actor) -> None:
    """Cast the same ballot for each voter."""
    await in_a_row(voters[0].world, ((voter, f'/vote {poll} "{choice}"') for voter in voters))


@played_once
async def established(world: World) -> list[Actor]:
    """Create a group of seven, coordinated by Ana, and advance 20 days, during which its first poll closes."""
    ana, *others = actors = world.people(*NAMES)
    await accept(ana, '/group create "Steering" zone:UTC stakeholders:none')
    await accept(ana, f"/member add {' '.join(f'@{member.name}' for member in others)}")
    await accept(ana, '/poll "Tea?" closes:"in 1 hour"')
    await cast("P-1", "yes", *actors)
    await world.passes(days=20)
    return actors


async def open_nominations(
    proposer: Actor, *candidates: Actor, role: str = "coordinator", options: str = "", poll: str = "P-2"
) -> None:
    """Call for nominations for a week, for a term until the end of 2028, and let the candidates stand."""
    await accept(proposer, f'/election open "Who?" {role} until:2028-12-31 closes:"in 7 days" {options}')
    for candidate in candidates:
        await accept(candidate, f'/election stand {poll} "I am {candidate.name}."')


async def finish(world: World) -> Heard:
    """Advance eight days, so that a poll that runs for a week closes."""
    return await world.passes_until(world.now + timedelta(days=8))


@played_once
async def with_elected(world: World, role: str) -> list[Actor]:
    """Elect Gus until the end of 2028 in P-3, with Fay as the runner-up. Ana remains an appointed coordinator."""
    ana, *_, fay, gus = actors = await established(world)
    await open_nominations(ana, gus, fay, role=role)
    await finish(world)
    await cast("P-3", "gus > fay", *actors)
    assert (await finish(world)).outcome().startswith("Elected: gus")
    return actors
