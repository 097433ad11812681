"""A user's pending items, as the inbox and the daily message show them."""

from bot.blocks import Block
from storage.session import UnitOfWork
from tests.support.chat.notation import render_notation
from tests.support.harness import Actor, World


async def get_pending_item(world: World, actor: Actor, text: str) -> tuple[Block, ...]:
    """Return the blocks of the actor's only pending item that contains a text."""
    engine = world.app.engine

    def query(tx: UnitOfWork) -> list[tuple[Block, ...]]:
        ctx = engine.make_context(tx, actor.make_request("/inbox"), {})
        return [item.render_alone(ctx.now) for item in engine.registry.list_inbox_items(ctx)]

    items = await world.read_db(query)
    (match,) = [blocks for blocks in items if text in "\n".join(render_notation(blocks))]
    return match
