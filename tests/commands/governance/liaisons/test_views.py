"""Views of liaison requests."""

from __future__ import annotations

from tests.support.expected_views import as_in_book
from tests.support.harness import World
from tests.support.scenarios.liaisons import TEAM, does, family
from tests.support.scenarios.pending_items import waiting

TEXT = "Propose rules for closed names"


async def test_what_is_asked(world: World) -> None:
    ana, _, dan, _ = await family(world)
    await does(ana, f'/action "{TEXT}" who:"Drafting team" due:friday')
    inbox_item, values = (
        await waiting(world, dan, TEXT),
        {"group": "Council", "text": TEXT, "due": "Fri 4 Dec"},
    )
    as_in_book("asked", inbox_item, change={"**Council": "Drafting team: **Council"}, **values)
    await does(ana, f'/action "{TEXT}" who:anybody due:friday')
    as_in_book("offered", world.card("I do it", TEAM), change={}, id="Q-2", **values)
