"""A user's pending items, as the inbox and the daily message show them."""

from __future__ import annotations

from bot.blocks import Block, ButtonRow, Paragraph
from storage.session import UnitOfWork
from tests.support.expected_views import written
from tests.support.harness import Actor, World


async def waiting(world: World, actor: Actor, about: str) -> tuple[Block, ...]:
    """Return the blocks of the actor's only pending item that contains a text."""
    engine = world.app.engine

    def query(tx: UnitOfWork) -> list[tuple[Block, ...]]:
        ctx = engine.make_context(tx, actor.request("/me"), {})
        return [(Paragraph(item.text), ButtonRow(item.buttons)) for item in engine.registry.waiting(ctx)]

    items = await world.reads(query)
    (match,) = [blocks for blocks in items if about in "\n".join(written(blocks))]
    return match
