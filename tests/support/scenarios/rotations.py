"""A weekly rotation among four stakeholder groups."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from itertools import takewhile

from bot.blocks import Divider
from bot.models.interactions import Reply
from bot.rendering.plain_text import render_plain_text
from storage.rotation import rotations, turns
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, seated
from tests.support.snapshot import played_once

CREATE = '/rota create "facilitator" "every tuesday 14:00" starts:"8 december 2026"'
"""If this is sent on 1 December at 09:00 in a UTC group, the holder of T-1 is asked to accept five hours later."""
FIRST = datetime(2026, 12, 8, 14, 0, tzinfo=UTC)
DAY, WEEK = timedelta(days=1), timedelta(weeks=1)


@played_once
async def four(world: World) -> dict[str, Actor]:
    """Create a group with one member for each stakeholder group, and return the actors by name.

    The coordinator Zed represents no stakeholder group and so gets no turn. Only facilitators may open
    polls, which lets a test see who has that permission.
    """
    names = {"zed": "", "ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL, "dan": TECHNICAL}
    actors = dict(zip(names, await seated(world, **names), strict=True))
    assert (await actors["zed"].says("/group charter propose balanced")).ok
    return actors


async def holders(world: World, rota: int = 1) -> list[str]:
    """List the holders of a rotation's turns in order, joined by "+". An unassigned turn gives ""."""

    def query(tx: UnitOfWork) -> list[str]:
        rotation = rotations.by_number(tx, 1, rota)
        assert rotation is not None
        return ["+".join(holder.name for holder in turn.holders) for turn in turns.of_rota(tx, rotation.id)]

    return await world.reads(query)


@played_once
async def begun(world: World) -> tuple[dict[str, Actor], list[Actor]]:
    """Create the group and its rotation, and advance until the first holder has been asked to accept.

    Returns:
        The actors by name, and the holders of the first four turns in order.
    """
    actors = await four(world)
    result = await actors["zed"].says(CREATE)
    assert result.ok, result.text
    await world.passes(hours=6)
    return actors, [actors[name] for name in (await holders(world))[:4]]


async def waits(actor: Actor) -> str:
    """Return the text of an actor's inbox, up to its first divider."""
    await actor.whispers("/me")
    response = actor.world.answer
    assert isinstance(response, Reply)
    return render_plain_text(
        takewhile(lambda block: not isinstance(block, Divider), response.blocks), response.reader
    )


def people(turns: str) -> list[str]:
    """List the occurrences of Ana and Ben in order, ignoring dates, which change when a turn begins."""
    return re.findall("Ana|Ben", turns)
