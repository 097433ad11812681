"""Who may dispute an outcome."""

from tests.support.harness import World
from tests.support.scenarios.consensus_group import IETF, create_determined_decision
from tests.support.scenarios.refusals import assert_refused


async def test_facilitator_cannot_challenge_their_own_determination(world: World) -> None:
    ana, *_ = await create_determined_decision(world, IETF, "rough consensus")
    await assert_refused(ana, '/decision challenge D-1 "I was wrong"', "an outcome that you determined yourself")


async def test_facilitator_cannot_rule_on_an_appeal_against_their_determination(world: World) -> None:
    ana, _, _, dan, _ = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "Money"')
    await ana.send('/decision respond D-1 "Enough"')
    await dan.send('/decision appeal D-1 "Not enough"')
    await assert_refused(ana, '/appeal decide D-1 confirmed "I was right"', "because you were involved in it")
