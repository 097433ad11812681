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


@pytest.mark.slow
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


def count_messages(name: str, text: str, *results: InteractionResult) -> int:
    return sum(text in message for result in results for message in result.list_dms(name))


async def close_poll_while_ben_is_away(world: World, until: str) -> InteractionResult:
    """Close Ben's poll on 15 December. He facilitates, and Ana coordinates."""
    ana, ben, _, dan = await create_group(world, charter=IETF)
    await ana.send("/member role @ben facilitator")
    await ben.send('/poll "Publish?" closes:"in 14 days"')
    for voter in (ana, dan):
        await voter.send("/vote P-1 live")
    await ben.send(f'/away until:"{until}"')
    return await world.advance(days=15)


async def test_coordinator_is_asked_for_the_outcome_when_the_facilitator_stays_away(world: World) -> None:
    assert not count_messages("ana", "Determine outcome", await close_poll_while_ben_is_away(world, "17 december"))

    results = (await world.get_actor("ben").send('/away until:"31 january"'), await world.advance(days=1))

    assert count_messages("ana", "Determine outcome", *results) == 1


async def test_coordinator_is_asked_for_the_outcome_when_the_facilitators_return_is_undone(world: World) -> None:
    await close_poll_while_ben_is_away(world, "17 december")
    await world.advance(hours=10)  # It is evening, so Ana's message waits.
    ben = world.get_actor("ben")
    await ben.send('/away until:"31 january"')
    await ben.send('/away until:"18 december"')
    await world.advance(minutes=30)

    results = (await ben.click("Undo"), await world.advance(days=1))

    assert count_messages("ana", "Determine outcome", *results) == 1


async def open_poll_without_ana(world: World) -> None:
    """Open the poll of Cleo, a facilitator. Ana has recused herself."""
    ana, _, cleo, dan = await create_group(world, charter=IETF)
    await ana.send("/member role @cleo facilitator")
    await cleo.send('/poll "Publish?" closes:"in 14 days"')
    await dan.send("/vote P-1 live")
    await ana.send("/poll recuse P-1 confirmed:yes")


async def test_coordinator_is_told_when_nobody_can_determine_an_outcome(world: World) -> None:
    await open_poll_without_ana(world)
    await world.get_actor("cleo").send("/member resign")

    assert len(list_requests(await world.advance(days=16))) == 1


async def test_coordinator_is_told_when_the_last_neutral_facilitator_becomes_a_party(world: World) -> None:
    await open_poll_without_ana(world)
    ana, ben, cleo, dan = world.get_actors("ana", "ben", "cleo", "dan")
    await ana.send("/member role @ben facilitator")
    await world.advance(days=14)
    await cleo.send('/outcome P-1 rough "Nobody objects."')
    await dan.send('/outcome P-1 challenge "It has no author."')
    await cleo.send('/decision respond D-1 "It has one."')
    await dan.send('/outcome P-1 appeal "Wait."')
    assert not list_requests(await world.advance(days=1))

    results = (await ben.send('/outcome P-1 challenge "It is too long."'), await world.advance(days=1))

    assert "Appoint facilitator" in (await ana.send("/inbox")).text
    assert len(list_requests(*results)) == 1
