"""The request to determine an outcome."""

from tests.support.harness import World
from tests.support.scenarios.consensus_group import IETF, create_closed_poll


async def test_withdrawn_objection_does_not_repeat_the_request_with_unrelated_news(world: World) -> None:
    ana, ben, _, dan, _ = await create_closed_poll(
        world, IETF, ana="live", ben="live", cleo="live", dan='object reason:"No budget"'
    )
    await ana.send('/objection respond O-1 "Page 4" unchanged')
    await world.advance(days=1)

    await dan.send("/objection withdraw O-1")
    results = [await ben.send('/action add "Book a room" @ana "in 20 days"'), await world.advance(hours=1)]

    assert "Determine the outcome" not in str([result.list_dms("ana") for result in results])
    assert "with no unresolved objections" in (await ana.send("/inbox")).text
