"""Steps for linking several accounts to one person."""

import re

from storage.polls import ballots, polls
from storage.session import UnitOfWork
from tests.support.harness import Actor, InteractionResult, World

_CODE = re.compile(r"Your code: ([0-9A-Z]{4}-[0-9A-Z]{4}-[0-9A-Z]{4})")


async def request_link_code(actor: Actor) -> str:
    """Request a new code for linking an account, and return it."""
    result = await actor.send_dm("/account link")
    match = _CODE.search(result.text)
    assert match is not None, result.text
    return match[1]


async def confirm_account_link(first: Actor, second: Actor) -> InteractionResult:
    """Link the second actor's account to the first actor, and return the result of confirming."""
    await second.send_dm(f"/account link {await request_link_code(first)}")
    return await second.click("Link accounts")


async def add_linked_account(world: World, name: str, other_name: str) -> None:
    """Link another account to an existing person, and assert that it succeeds."""
    await confirm_account_link(world.get_actor(name), world.get_actor(other_name))


async def count_stored_ballots(world: World, poll: str) -> int:
    """Count the ballots in a poll, whether it is open or secret."""

    def query(tx: UnitOfWork) -> int:
        stored_poll = polls.find_by_number(tx, 1, int(poll.removeprefix("P-")))
        assert stored_poll is not None
        secret = stored_poll.visibility == "secret"
        return sum(ballots.count_turnout(tx, stored_poll.id, secret=secret).values())

    return await world.read_db(query)
