"""The parties to a dispute keep their standing, and nobody judges their own case.

Ana coordinates and has determined the outcome. Ben and Cleo are facilitators, and Dan objected.
"""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import (
    GNSO,
    IETF,
    create_closed_poll,
    create_determined_decision,
    determine_outcome,
)
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.offices import read_refusal, read_reply

CHALLENGE = '/decision challenge D-1 "Money"'
RESPOND = '/decision respond D-1 "Enough"'
APPEAL = '/decision appeal D-1 "Still no budget"'
CONFIRM = '/appeal decide D-1 confirmed "Fine"'
EXCLUSIONS = (
    "/member role @dan observer",
    '/member remove @dan "Rude."',
    '/member remove @dan "Rude." cancel:yes',
)


@pytest.fixture
async def determined(world: World) -> list[Actor]:
    """The members of a group under the IETF's rules, once the outcome of P-1 is determined."""
    return await create_determined_decision(world, IETF, "rough consensus")


@pytest.fixture
async def answered(determined: list[Actor]) -> list[Actor]:
    """The same, once Ana has responded to Dan's challenge."""
    ana, _, _, dan, _ = determined
    await dan.send(CHALLENGE)
    await ana.send(RESPOND)
    return determined


# Standing


@pytest.mark.parametrize("exclusion", EXCLUSIONS)
async def test_excluded_challenger_keeps_their_appeal(world: World, answered: list[Actor], exclusion: str) -> None:
    ana, ben, _, dan, _ = answered
    assert any("dan" in post for post in (await ana.send(exclusion)).posts)
    await world.advance(hours=2)
    assert "Appeal" in (await dan.send("/decision show D-1")).text
    await dan.send(APPEAL)
    await ben.send('/appeal decide D-1 set-aside "It lacks a budget"')
    assert "It lacks a budget" in " ".join((await world.advance(days=2)).list_dms("dan"))


async def test_removed_challenger_is_told_of_the_response_and_appeals_from_there(
    world: World, determined: list[Actor]
) -> None:
    ana, _, _, dan, _ = determined
    await dan.send(CHALLENGE)
    await ana.send('/member remove @dan "Rude."')
    await ana.send(RESPOND)
    assert "Enough" in " ".join((await world.advance(days=2)).list_dms("dan"))
    await dan.click("Accept")


async def test_removed_challenger_can_do_nothing_else(answered: list[Actor]) -> None:
    ana, _, _, dan, _ = answered
    await dan.send('/action add "Mine"')
    await ana.send('/member remove @dan "Rude."')
    for line in (
        "/action done A-1",
        '/decision minority D-1 "Rude."',
        "/charter propose consent",
    ):
        await dan.send(line, expect="refusal")


async def test_challenger_who_leaves_gives_up_their_standing(answered: list[Actor]) -> None:
    dan = answered[3]
    await dan.send("/member leave confirmed:yes")
    await dan.send(APPEAL, expect="refusal")


async def test_exclusion_does_not_prevent_a_challenge(determined: list[Actor]) -> None:
    ana, _, cleo, dan, eve = determined
    await ana.send('/member remove @dan @cleo reason:"Rude." confirmed:yes')
    await ana.send("/member role @eve observer")
    await cleo.send(CHALLENGE, expect="refusal")  # She is no longer in the group, and never objected.
    await dan.send(CHALLENGE)
    await eve.send(CHALLENGE)


async def test_excluded_voters_can_support_an_appeal(world: World) -> None:
    ana, ben, cleo, dan, eve = await create_determined_decision(world, GNSO, "consensus")
    await ana.send('/member remove @cleo "Rude."')
    await dan.send(CHALLENGE)
    await ana.send(RESPOND)
    await dan.send(APPEAL)
    await ana.send("/member role @eve observer")
    await eve.send("/appeal support D-1")
    await cleo.send("/appeal support D-1")
    await ben.send(CONFIRM)
    assert "No further appeal" in await read_refusal(dan, APPEAL)
    await ana.send("/group close confirmed:yes")


@pytest.mark.parametrize("is_unlinked", [False, True])
async def test_challenger_who_loses_a_platform_role_can_appeal(determined: list[Actor], is_unlinked: bool) -> None:
    ana = determined[0]
    fay = ana.world.get_actor("fay")
    await fay.add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    await fay.send(CHALLENGE)
    if is_unlinked:
        await ana.send("/member remove @delegates confirmed:yes")
    else:
        await fay.remove_platform_role("@delegates")
    await ana.send(RESPOND)
    assert "Enough" in " ".join((await ana.world.advance(days=2)).list_dms("fay"))
    await fay.send('/decision minority D-1 "No."', expect="refusal")
    await fay.send(APPEAL)


# Staffing an appeal


async def test_neither_the_proposer_nor_the_determiner_rules_on_an_appeal(world: World) -> None:
    ana, ben, cleo, dan, _ = await create_closed_poll(world, IETF, dan="live")
    await determine_outcome(cleo, "rough consensus")
    await dan.send(CHALLENGE)
    await cleo.send(RESPOND)
    await dan.send(APPEAL)
    for interested in (ana, cleo):
        assert "The appeal can be decided by ben." in await read_refusal(interested, CONFIRM)
    await ben.send(CONFIRM)


@pytest.mark.parametrize("role", ["facilitator", "coordinator"])
async def test_office_by_a_platform_role_outlasts_other_changes(world: World, role: str) -> None:
    ana, _, _, dan, eve = await create_closed_poll(world, IETF, dan="live")
    await eve.add_platform_role("@staff")
    await ana.send(f"/member role @staff {role}")
    await eve.send("/away tomorrow")
    await determine_outcome(ana, "rough consensus")
    await ana.send('/rotation create facilitator "every week" starts:tomorrow pool:@eve')
    await world.advance(days=2)
    await ana.send('/rotation end R-1 reason:"Enough."')
    await ana.send("/member add @fay")
    await dan.send(CHALLENGE)
    await ana.send(RESPOND)
    await dan.send(APPEAL)
    assert "eve" in (await read_refusal(ana, CONFIRM)).partition("can be decided by")[2]


async def test_appeal_waits_until_somebody_is_appointed_to_rule(world: World, determined: list[Actor]) -> None:
    ana, _, _, dan, eve = determined
    await ana.send('/member remove @ben @cleo reason:"Biased." confirmed:yes')
    await dan.send(CHALLENGE)
    await ana.send(RESPOND)
    remedy = "ana can appoint one"
    assert remedy in await read_reply(dan, APPEAL)
    assert remedy in await read_refusal(ana, CONFIRM)
    assert "Appoint facilitator" in (await ana.send_dm("/inbox")).text
    await world.advance(days=70)
    await ana.send("/member role @eve facilitator")
    await eve.send('/appeal decide D-1 set-aside "No budget"')


# Objections


@pytest.fixture
async def objected(world: World) -> list[Actor]:
    """The members of a group that decides by consent, once Ana has responded to Dan's objection to her poll."""
    ana, _, _, dan = members = await create_group(world, charter="consent")
    await ana.send("/member role @ben facilitator")
    await ana.send('/poll open "Adopt?"')
    await dan.send('/objection raise P-1 "No budget"')
    await ana.send('/objection respond O-1 "Page 4" unchanged')
    return members


async def test_removed_objector_can_maintain_their_objection(objected: list[Actor]) -> None:
    ana, _, _, dan = objected
    await ana.send('/member remove @dan "Rude."')
    await dan.send("/objection maintain O-1")


async def test_proposer_cannot_overrule_but_can_appoint_somebody_who_does(objected: list[Actor]) -> None:
    ana, _, cleo, _ = objected
    await ana.send("/member role @cleo facilitator")
    await read_refusal(ana, '/objection overrule O-1 "No."')
    await cleo.send('/objection overrule O-1 "No."')
