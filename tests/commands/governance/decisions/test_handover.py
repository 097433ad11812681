"""What was waiting for a facilitator passes to somebody else when their role ends, who is told in time."""

from collections.abc import Awaitable, Callable

import pytest

from tests.support.harness import InteractionResult, World
from tests.support.scenarios.consensus_group import IETF
from tests.support.scenarios.groups import create_group
from tests.support.snapshot import cached_setup

pytestmark = pytest.mark.all_modules

Step = Callable[[World], Awaitable[InteractionResult]]


@cached_setup
async def close_poll(world: World) -> None:
    """Close Ana's poll on Tuesday 15 December. She is the only officer."""
    ana, *_, dan = await create_group(world, charter=IETF)
    await ana.send('/poll "Publish?" closes:"in 14 days"')
    await dan.send("/vote P-1 live")
    await world.advance(days=14)


async def appeal_outcome(world: World) -> None:
    """Make Ana and Cleo the parties to an appeal."""
    ana, cleo = world.get_actors("ana", "cleo")
    await ana.send('/outcome P-1 rough "Nobody objects."')
    await cleo.send('/outcome P-1 challenge "It has no author."')
    await ana.send('/decision respond D-1 "It has one."')
    await cleo.send('/outcome P-1 appeal "Wait."')


async def dismiss_ben(world: World) -> InteractionResult:
    return await world.get_actor("ana").send("/member role @ben member")


async def resign_as_ben(world: World) -> InteractionResult:
    return await world.get_actor("ben").send("/member resign")


def list_requests(*results: InteractionResult) -> list[str]:
    """List Ana's messages that ask her to appoint somebody."""
    return [text for result in results for text in result.list_dms("ana") if "Appoint facilitator" in text]


@pytest.mark.parametrize("end_office", [dismiss_ben, resign_as_ben])
async def test_coordinator_is_told_when_the_last_neutral_facilitator_goes(world: World, end_office: Step) -> None:
    await close_poll(world)
    await world.get_actor("ana").send("/member role @ben facilitator")
    await appeal_outcome(world)
    assert not list_requests(await world.advance(days=1))

    assert len(list_requests(await end_office(world), await world.advance(days=1))) == 1


async def test_coordinator_is_told_when_the_last_neutral_facilitator_loses_a_platform_role(world: World) -> None:
    await close_poll(world)
    ana, ben = world.get_actors("ana", "ben")
    await ben.add_platform_role("@chairs")
    await ana.send("/member role @chairs facilitator")
    await appeal_outcome(world)
    assert not list_requests(await world.advance(days=1))

    assert len(list_requests(await ben.remove_platform_role("@chairs"), await world.advance(days=1))) == 1


async def test_coordinator_is_told_when_the_turn_passes_to_the_appellant(world: World) -> None:
    await close_poll(world)
    await world.get_actor("ana").send('/rotation create facilitator "every thursday" pool:"@ben, @cleo" starts:today')
    await appeal_outcome(world)
    assert not list_requests(await world.advance(days=1))

    assert len(list_requests(await world.advance(days=2))) == 1


async def test_coordinator_is_asked_for_the_outcome_when_the_only_facilitator_resigns(world: World) -> None:
    ana, ben, _, dan = await create_group(world, charter=IETF)
    await ana.send("/member role @ben facilitator")
    await ben.send('/poll "Publish?" closes:"in 14 days"')
    await dan.send("/vote P-1 live")
    await world.advance(days=15)

    results = (await ben.send("/member resign"), await world.advance(days=1))

    assert sum("Determine outcome" in text for result in results for text in result.list_dms("ana")) == 1


async def test_other_facilitator_is_asked_for_the_outcome_when_the_proposer_is_dismissed(world: World) -> None:
    ana, _, cleo, dan = await create_group(world, charter=IETF)
    for name in ("ben", "cleo"):
        await ana.send(f"/member role @{name} facilitator")
    await cleo.send('/poll "Publish?" closes:"in 14 days"')
    await dan.send("/vote P-1 live")
    await world.advance(days=15)

    results = (await ana.send("/member role @cleo member"), await world.advance(days=1))

    assert sum("Determine outcome" in text for result in results for text in result.list_dms("ben")) == 1
