"""Views of liaison requests."""

from __future__ import annotations

from tests.support.chat.expected_views import assert_matches_view
from tests.support.harness import World
from tests.support.scenarios.liaisons import TEAM, approve_subgroup
from tests.support.scenarios.pending_items import get_pending_item

TEXT = "Propose rules for closed names"


async def test_directed_and_open_requests_match_expected_views(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    await ana.send(f'/liaison send "{TEXT}" who:"Drafting team" due:friday')
    inbox_item, values = (
        await get_pending_item(world, dan, TEXT),
        {"group": "Council", "text": TEXT, "due": "Fri 4 Dec"},
    )
    assert_matches_view(
        "asked",
        inbox_item,
        replacements={"**Liaison request from Council": "Drafting team: **Liaison request from Council"},
        **values,
    )
    await ana.send(f'/liaison send "{TEXT}" who:anybody due:friday')
    assert_matches_view("offered", world.get_message("Claim request", TEAM), replacements={}, id="Q-2", **values)
