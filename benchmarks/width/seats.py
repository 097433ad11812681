"""The rolls, lists and votes of the group once it has given each organisation one vote."""

import re
from collections.abc import AsyncIterator
from typing import Final

from sqlmodel import col, select

from benchmarks.group_builder import CREATOR, format_voter_name
from benchmarks.width import chat
from benchmarks.width.costs import Cost, RefusedError
from storage.polls.polls import Poll
from tests.support.harness import World

SUFFIX: Final = " (seats)"
"""What ends the name of an operation that is timed under these rules."""
_READS: Final = r"(GET .*/(members|\{P\}|\{poll\}|\{M\}|\{meeting\})(\.csv)?|/member list|/poll show|/inbox)"
_CHANGES: Final = """
ana: /meeting schedule "Delegates' call" "yesterday 1{round}:30" confirmed:yes
ana: /minutes write {meeting} who:"{attendees}" decisions:"Thank body {round}" confirmed:yes
ana: /poll open "Adopt profile {round}?" binding:yes closes:"in 3 days"
voter1: /poll vote {poll} yes
voter2: /poll vote {poll} no confirmed:yes
ana: /member edit @voter6 affiliation:"Successor {round}"
"""
"""`voter1` and `voter2` are colleagues."""


def is_affected(operation: str) -> bool:
    """Return whether a read counts or lists seats."""
    return re.fullmatch(_READS, operation) is not None


async def give_seats_to_organizations(world: World, members: int) -> None:
    """Let the members adopt such rules, by a ballot in which everybody who can agrees.

    Raises:
        RefusedError: The rules have not changed.
    """
    coordinator = world.get_actor(CREATOR)
    await coordinator.send("/charter propose majority votes:organisation")
    ballot = (await chat.read_latest_short_ids(world))["poll"]
    for name in (CREATOR, *map(format_voter_name, range(members - 1))):
        await world.dispatch(world.get_actor(name).make_request(f"/poll vote {ballot} yes"))
    latest = select(Poll.closes_at).order_by(col(Poll.id).desc()).limit(1)
    await world.advance_to(await world.read_db(lambda tx: tx.exec(latest).one()))
    if "Version 2" not in (rules := await coordinator.send("/charter show")).text:
        raise RefusedError(f"the rules have not changed: {rules.text}")


async def measure_changes(world: World, members: int, round_number: int) -> AsyncIterator[Cost]:
    """Yield the cost of each change that counts seats, and leave a poll open."""
    async for cost in chat.measure_changes(world, members, round_number, _CHANGES):
        cost.operation += SUFFIX
        yield cost
