"""An adopted report whose recommendations are being implemented."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from bot.engine.queries import run_queries
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.snapshot import cached_setup

DEFAULT_ITEM_NUMBERS = range(1, 31)


@cached_setup
async def adopt_report(
    world: World, numbers: range | tuple[int, ...] = DEFAULT_ITEM_NUMBERS, rejected_item: str = ""
) -> list[Actor]:
    """Adopt a multipart report as D-1, except for `rejected_item`. Return Ana (coordinator), Ben and Cleo."""
    ana, *others = actors = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    items = " | ".join(f"{number}. Recommendation {number}" for number in numbers)
    await ana.send(f'/poll "Adopt the review" items:"{items}" closes:"in 4 days"')
    lines = ("/vote P-1 yes", f"/vote P-1.{rejected_item} no") if rejected_item else ("/vote P-1 yes",)
    await send_batch(world, ((actor, line) for actor in actors for line in lines))
    await world.advance(days=4)
    return [ana, *others]


async def run_query(actor: Actor, path: str, **arguments: str) -> dict[str, Any]:
    """Return the read model that a member's page is drawn from, as JSON data."""
    _, models = await run_queries(actor.world.app.engine, replace(actor.make_request(""), arguments=arguments), [path])
    model = models[path]
    assert model is not None
    return model.model_dump(mode="json")
