"""A tie has no winner, and the poll can be repeated."""

import pytest

from bot.contracts.interactions import Form
from tests.support.database.database_dump import dump_database
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts

RANKING = '/poll open "Who speaks for us?" method:ranked options:"Amina | Boris | Chen" binding:yes'
CHOICE = '/poll open "Where do we meet?" options:"Geneva | Nairobi | Montevideo" binding:yes'


async def hold_poll(world: World, command: str, *choices: str) -> tuple[Actor, str]:
    """Have four members vote in a poll, and return its proposer and its outcome."""
    people = await create_group(world)
    await people[0].send(command)
    for voter, choice in zip(people, choices, strict=True):
        await voter.send(f"/vote P-1 {choice}")
    return people[0], (await world.advance(days=7)).get_poll_outcome()


@pytest.mark.parametrize(
    "command", [CHOICE, *(f"{RANKING} rule:{rule}" for rule in ("irv", "schulze", "scottish-stv"))]
)
async def test_tie_decides_nothing_and_the_poll_is_repeated(world: World, command: str) -> None:
    ana, outcome = await hold_poll(world, command, *"1212")
    assert outcome.startswith("Tie.")
    assert not await list_audit_facts(world, "decision.adopted")

    await ana.send("/poll P-1")
    await ana.click("Repeat poll", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    await ana.submit_form(form, **{field.name: field.value for field in form.fields})
    first, second = await list_audit_facts(world, "poll.opened")
    assert (second["options"], second["rules"]) == (first["options"], first["rules"])


async def test_outcome_names_the_options_ahead_of_a_tie(world: World) -> None:
    _, outcome = await hold_poll(world, f"{RANKING} rule:scottish-stv seats:2", "1", "1", "2", "3")
    assert "Boris, Chen. Ahead of the tie: Amina." in outcome


async def test_tied_secret_poll_keeps_no_rankings(world: World) -> None:
    _, outcome = await hold_poll(world, f"{RANKING} votes:secret", "1>3", "2>3", "1>2", "2>1")
    assert outcome.startswith("Tie.")
    assert not [cell for cell in await dump_database(world) if "#1>#3" in str(cell)]
