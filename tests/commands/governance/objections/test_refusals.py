"""Who may respond to an objection or overrule it."""

from __future__ import annotations

from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.refusals import assert_refused
from tests.support.web.site import Site


async def test_other_member_cannot_respond_even_after_the_proposer_has_left(world: World) -> None:
    _, ben, cleo, dan = await create_group(world)
    await ben.send('/poll "Tea?"')
    await cleo.send('/object P-1 "Too strong"')
    respond = '/objection respond O-1 "Add milk" unchanged'
    await assert_refused(dan, respond, "Only ben or a facilitator can respond")
    await ben.send("/member leave confirmed:yes")
    await assert_refused(dan, respond, "Only a facilitator can respond")


async def test_facilitator_cannot_overrule_their_own_anonymous_objection(site: Site) -> None:
    members = dict.fromkeys(("ana", "ben", "cleo", "dan", "eve", "fay", "gus"), "government")
    ana, ben, *_ = await create_group(site.world, members=members, charter="consent")
    await ben.send('/poll "Tea?"')
    await ana.send('/object P-1 "Too strong" attribution:member')
    await assert_refused(ana, '/objection overrule O-1 "Out of scope"', "You cannot overrule your own objection.")
