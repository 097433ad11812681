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
"""In a group whose zone is UTC, on 1 December at 9:00: T-1 is asked about in five hours."""
FIRST = datetime(2026, 12, 8, 14, 0, tzinfo=UTC)
DAY, WEEK = timedelta(days=1), timedelta(weeks=1)


@played_once
async def four(world: World) -> dict[str, Actor]:
    """One for each stakeholder group; Zed coordinates and speaks for none, so that no turn is his. Only facilitators
    may open polls here: that shows who has their rights."""
    names = {"zed": "", "ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL, "dan": TECHNICAL}
    people = dict(zip(names, await seated(world, **names), strict=True))
    assert (await people["zed"].says("/group charter propose balanced")).ok
    return people


async def holders(world: World, rota: int = 1) -> list[str]:
    """Who has each turn of a rotation, in the order of the turns; nobody is empty."""

    def look(tx: UnitOfWork) -> list[str]:
        found = rotations.by_number(tx, 1, rota)
        assert found is not None
        return ["+".join(each.name for each in turn.holders) for turn in turns.of_rota(tx, found.id)]

    return await world.reads(look)


@played_once
async def begun(world: World) -> tuple[dict[str, Actor], list[Actor]]:
    """The people by name, and in the order in which they have the first turns; the first was asked."""
    people = await four(world)
    heard = await people["zed"].says(CREATE)
    assert heard.ok, heard.text
    await world.passes(hours=6)
    return people, [people[name] for name in (await holders(world))[:4]]


async def waits(actor: Actor) -> str:
    """What waits for somebody."""
    await actor.whispers("/me")
    answer = actor.world.answer
    assert isinstance(answer, Reply)
    return render_plain_text(
        takewhile(lambda block: not isinstance(block, Divider), answer.blocks), answer.reader
    )


def people(turns: str) -> list[str]:
    """In their order. The dates beside them change as soon as a turn begins."""
    return re.findall("Ana|Ben", turns)
