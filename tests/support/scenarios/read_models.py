"""Reading what a member's page is drawn from."""

from dataclasses import replace
from typing import Any

from bot.engine.queries import run_queries
from tests.support.harness import Actor


async def run_query(actor: Actor, path: str, **arguments: str) -> dict[str, Any]:
    """Return the read model that a member's page is drawn from, as JSON data."""
    _, models = await run_queries(actor.world.app.engine, replace(actor.make_request(""), arguments=arguments), [path])
    model = models[path]
    assert model is not None
    return model.model_dump(mode="json")
