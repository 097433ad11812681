"""A weekly rotation among four stakeholder groups."""

import re
from datetime import UTC, datetime, timedelta
from itertools import takewhile

from bot.blocks import Divider
from bot.contracts.interactions import Reply
from bot.rendering.plain_text import render_plain_text
from storage.rotation import rotations, turns
from storage.session import UnitOfWork
from tests.support.harness import Actor, InteractionResult, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group, map_by_name
from tests.support.snapshot import cached_setup

CREATE_ROTATION_LINE = '/rotation create "facilitator" "every tuesday 14:00" starts:"8 december 2026"'
"""If this is sent on 1 December at 09:00 in a UTC group, the holder of T-1 is asked to accept five hours later."""
FIRST_TURN_START = datetime(2026, 12, 8, 14, 0, tzinfo=UTC)
ROTATION_MEMBERS = {"zed": "", "ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL, "dan": TECHNICAL}
"""The coordinator Zed represents no stakeholder group, and opts out in `start_rotation`."""
DAY, WEEK = timedelta(days=1), timedelta(weeks=1)


async def list_turn_holders(world: World, number: int = 1) -> list[str]:
    """List the holders of a rotation's turns in order, joined by "+". An unassigned turn gives ""."""

    def query(tx: UnitOfWork) -> list[str]:
        rotation = rotations.find_by_number(tx, 1, number)
        assert rotation is not None
        return [
            "+".join(holder.participant.name for holder in turn.holders)
            for turn in turns.list_for_rotation(tx, rotation.id)
        ]

    return await world.read_db(query)


@cached_setup
async def start_rotation(world: World) -> tuple[dict[str, Actor], list[Actor]]:
    """Create the group and its rotation, and advance until the first holder has been asked to accept.

    Under its charter only facilitators may post proposals, which lets a test see who has that permission.

    Returns:
        The actors by name, and the holders of the first four turns in order.
    """
    actors = map_by_name(await create_group(world, members=ROTATION_MEMBERS, charter="balanced"))
    await actors["zed"].send(CREATE_ROTATION_LINE)
    await actors["zed"].send("/rotation optout")
    await world.advance(hours=6)
    return actors, [actors[name] for name in (await list_turn_holders(world))[:4]]


def list_handovers(result: InteractionResult) -> list[str]:
    """List the new facilitators whom a step's posts announce."""
    return [post.split()[0] for post in result.posts if " facilitates until " in post]


async def read_inbox_text(actor: Actor) -> str:
    """Return the text of an actor's inbox, up to its first divider."""
    await actor.send_dm("/inbox")
    response = actor.world.last_response
    assert isinstance(response, Reply)
    return render_plain_text(takewhile(lambda block: not isinstance(block, Divider), response.blocks), response.locale)


def list_names_in(text: str) -> list[str]:
    """List the occurrences of Ana and Ben in order, ignoring dates, which change when a turn begins."""
    return re.findall("Ana|Ben", text)
