"""Who may dispute an outcome."""

from __future__ import annotations

from tests.support.harness import World
from tests.support.scenarios.consensus_group import IETF, create_determined_decision
from tests.support.scenarios.refusals import assert_refused


async def test_facilitator_cannot_challenge_their_own_determination(world: World) -> None:
    ana, *_ = await create_determined_decision(world, IETF, "rough consensus")
    await assert_refused(ana, '/decision challenge D-1 "I was wrong"', "an outcome that you determined yourself")
