"""What waits for a person, as the inbox and the daily message show it."""

from __future__ import annotations

from bot.blocks import Block, ButtonRow, Paragraph
from storage.session import UnitOfWork
from tests.support.expected_views import written
from tests.support.harness import Actor, World


async def waiting(world: World, actor: Actor, about: str) -> tuple[Block, ...]:
    """The one thing that has these words in it, with its buttons."""
    engine = world.app.engine

    def look(tx: UnitOfWork) -> list[tuple[Block, ...]]:
        call = engine.make_context(tx, actor.request("/me"), {})
        return [(Paragraph(need.text), ButtonRow(need.buttons)) for need in engine.registry.waiting(call)]

    every = await world.reads(look)
    (found,) = [blocks for blocks in every if about in "\n".join(written(blocks))]
    return found
