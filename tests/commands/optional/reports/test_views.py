"""Views of reports."""

from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group


async def test_report_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, _ = people = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await ana.send('/poll "Adopt the review" closes:"in 4 days"')
    for person in people:
        await person.send("/vote P-1 yes")
    await world.advance(days=4)
    await ana.send('/action "Draft it" @ben due:"10 december" decision:D-1')
    await world.advance(days=28)
    await ben.send("/report last quarter")
    assert format_view(world.last_response) == snapshot(name="report")
