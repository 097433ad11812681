"""Who may respond to an objection or overrule it."""

from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.refusals import assert_refused


async def test_other_member_cannot_respond_even_after_the_proposer_has_left(world: World) -> None:
    _, ben, cleo, dan = await create_group(world)
    await ben.send('/poll "Tea?"')
    await cleo.send('/object P-1 "Too strong"')
    respond = '/objection respond O-1 "Add milk" unchanged'
    await assert_refused(dan, respond, "Only ben or a facilitator can respond")
    await ben.send("/member leave confirmed:yes")
    await assert_refused(dan, respond, "Only a facilitator can respond")
