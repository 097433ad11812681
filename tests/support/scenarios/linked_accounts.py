"""Steps for linking several accounts to one person."""

from __future__ import annotations

import re

from storage.polls import ballots, polls
from storage.session import UnitOfWork
from tests.support.harness import Actor, Heard, World

_CODE = re.compile(r"Your code: ([0-9A-Z]{4}-[0-9A-Z]{4}-[0-9A-Z]{4})")


async def code_of(actor: Actor) -> str:
    """Request a new code for linking an account, and return it."""
    result = await actor.whispers("/member link")
    assert result.ok, result.text
    match = _CODE.search(result.text)
    assert match is not None, result.text
    return match[1]


async def links(first: Actor, second: Actor) -> Heard:
    """Link the second actor's account to the first actor, and return the result of confirming."""
    prompt = await second.whispers(f"/member link {await code_of(first)}")
    assert prompt.ok, prompt.text
    return await second.presses("Join them")


async def bind(world: World, known: str, other: str) -> None:
    """Link another account to an existing person, and assert that it succeeds."""
    result = await links(world.person(known), world.person(other))
    assert result.ok, result.text


async def cast(world: World, poll: str) -> int:
    """Count the ballots in a poll, whether it is open or secret."""

    def query(tx: UnitOfWork) -> int:
        stored_poll = polls.find_by_number(tx, 1, int(poll.removeprefix("P-")), None)
        assert stored_poll is not None
        secret = stored_poll.visibility == "secret"
        return sum(ballots.turnout(tx, stored_poll.id, secret=secret).values())

    return await world.reads(query)
