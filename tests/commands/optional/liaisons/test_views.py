"""Views of liaison requests."""

from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.liaisons import TEAM, approve_subgroup
from tests.support.scenarios.pending_items import get_pending_item

TEXT = "Propose rules for closed names"


async def test_directed_and_open_requests_match_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    await ana.send(f'/liaison send "{TEXT}" who:"Drafting team" due:friday')
    inbox_item = await get_pending_item(world, dan, TEXT)
    assert format_view(inbox_item) == snapshot(name="asked")
    await ana.send(f'/liaison send "{TEXT}" who:anybody due:friday')
    assert format_view(world.get_message("Claim request", TEAM)) == snapshot(name="offered")
