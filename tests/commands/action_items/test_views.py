"""Action item views, compared with the approved views."""

from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.snapshot import cached_setup

REPORT, ROOM, SUMMARY = (
    "Send the report to the regulator",
    "Book the room in Nairobi",
    "Translate the summary",
)


@cached_setup
async def add_three_items(world: World) -> list[Actor]:
    """Add three members with one action item each, of which the first is overdue."""
    actors = await create_group(world, members={"Ana": GOVERNMENT, "Ben": PRIVATE, "Chloé": CIVIL})
    ana = actors[0]
    await ana.send(f'/action add "{ROOM}" who:@Ben due:"2 december"')
    await ana.send(f'/action add "{REPORT}" who:@Chloé due:"4 december"')
    await ana.send(f'/action add "{SUMMARY}" who:@Ana due:"8 december"')
    await world.advance(days=2)
    return actors


async def test_pinned_card_matches_approved_view_and_is_silent(world: World, snapshot: SnapshotAssertion) -> None:
    people = await add_three_items(world)
    ana = people[0]
    await ana.send('/poll "Adopt it?" closes:"in 1 hour"')
    for actor in people:
        await actor.click("Yes", on="P-1")
    await world.advance(hours=2)
    await ana.send('/rotation create "facilitator" "every day" pool:"private sector"')
    await world.advance(days=1)
    await ana.send('/poll "Send it?" closes:"8 december 12:00"')
    shown = world.get_message("Vote now")
    assert (shown.is_silent, shown.is_pinned) == (True, True)
    assert format_view(shown) == snapshot


async def test_item_details_match_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    ana, *_ = await add_three_items(world)
    await ana.send("/action show A-1")
    assert format_view(world.last_response) == snapshot


async def test_new_item_form_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    ana, *_ = await add_three_items(world)
    await ana.send("/inbox")
    await ana.click("Add action item", expect="prompt")
    assert format_view(world.last_response) == snapshot
