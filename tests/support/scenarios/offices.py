"""Groups and steps for scenarios about offices."""

from datetime import timedelta

from bot.domain.members import Role
from commands.common.offices import office_holders
from storage import audit_queries
from storage.polls import polls, voter_rolls
from storage.session import UnitOfWork
from tests.support.harness import Actor, Expectation, InteractionResult, World
from tests.support.scenarios.new_groups import get_main_group_id, read_memberships
from tests.support.scenarios.poll_group import send_batch
from tests.support.snapshot import cached_setup

STEERING_NAMES = ("ana", "ben", "chi", "dan", "eve", "fay", "gus")


async def read_refusal(actor: Actor, line: str) -> str:
    """Send a line that must be refused without changing any membership, and return the reason."""
    before = await list_positions(actor.world)
    result = await actor.send(line, expect="refusal")
    assert await list_positions(actor.world) == before
    return " ".join(result.text.split())


async def read_reply(actor: Actor, line: str, *, expect: Expectation = "success") -> str:
    """Send a line and return the reply's text with its whitespace collapsed."""
    return " ".join((await actor.send(line, expect=expect)).text.split())


async def list_positions(world: World) -> dict[str, tuple[object, ...]]:
    """Return the office, term and vote of each member."""
    memberships = await read_memberships(world)
    return {
        name: (office_holders.get_office_role(membership), membership.term_ends_at, membership.can_vote)
        for name, membership in memberships.items()
    }


async def list_holders(world: World, role: Role = Role.COORDINATOR) -> set[str]:
    """Return the names of those who hold an office, including through a platform role."""
    return {
        name
        for name, membership in (await read_memberships(world)).items()
        if office_holders.get_office_role(membership) is role
    }


async def list_titles(world: World) -> dict[str, str]:
    """Return the title of each member who has one."""
    return {
        name: member.office_title for name, member in (await read_memberships(world)).items() if member.office_title
    }


async def list_roll(world: World, poll: str) -> set[str]:
    """Return the names on a poll's voter roll."""

    def query(tx: UnitOfWork) -> set[str]:
        stored_poll = polls.find_by_number(tx, get_main_group_id(tx), int(poll.removeprefix("P-")))
        assert stored_poll is not None
        names = audit_queries.get_participant_names(tx, stored_poll.group_id)
        return {names[n] for *_, numbers in voter_rolls.list_roll_sections(tx, stored_poll.id) for n in numbers}

    return await world.read_db(query)


async def cast_ballots(poll: str, choice: str, *voters: Actor) -> None:
    """Cast the same ballot for each voter."""
    await send_batch(voters[0].world, ((voter, f'/vote {poll} "{choice}"') for voter in voters))


async def open_nominations(
    proposer: Actor, *candidates: Actor, role: str = "coordinator", options: str = "", poll: str = "P-2"
) -> None:
    """Call for nominations for a week, for a term until the end of 2028, and let the candidates stand."""
    await proposer.send(f'/election open "Who?" {role} until:2028-12-31 closes:"in 7 days" {options}')
    for candidate in candidates:
        await candidate.send(f'/election nominate {poll} "I am {candidate.name}."')


async def advance_past_poll(world: World) -> InteractionResult:
    """Advance eight days, so that a poll that runs for a week closes."""
    return await world.advance_to(world.now + timedelta(days=8))


@cached_setup
async def elect_gus(world: World, role: str) -> None:
    """Have `steering_group` elect Gus until the end of 2028 in P-3, with Fay as the runner-up.

    Ana remains an appointed coordinator.
    """
    ana, *_, fay, gus = actors = world.get_actors(*STEERING_NAMES)
    await open_nominations(ana, gus, fay, role=role)
    await advance_past_poll(world)
    await cast_ballots("P-3", "gus > fay", *actors)
    assert (await advance_past_poll(world)).get_poll_outcome().startswith("Elected: gus")
