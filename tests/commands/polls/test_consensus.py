"""Consensus polls: whose silence agrees, what an edit does to it, and what can follow an objection."""

import pytest

from bot.contracts.interactions import Form
from bot.domain.polls.poll_rules import PollRules
from storage.polls.polls import Poll
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.snapshot import cached_setup

OPEN = '/consensus "Meet monthly?"'
EDIT = '/poll edit P-1 text:"Calls last all day." confirmed:yes'
MUTE = "/settings messages:off"
OTHERS = {"ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL, "eve": CIVIL}


@cached_setup
async def create_five(world: World, charter: str = "") -> list[Actor]:
    """Create a group of five, in which ana coordinates, ben facilitates and nobody counts as new."""
    (ana,) = await create_group(world, members={"ana": GOVERNMENT}, charter=charter)
    await ana.send("/member import " + " | ".join(f"@{name}, {group}" for name, group in OTHERS.items()))
    await ana.send("/member role @ben facilitator")
    return world.get_actors("ana", *OTHERS)


async def read(actor: Actor, line: str = "/poll show P-1") -> str:
    return " ".join((await actor.send(line)).text.split())


async def read_result(actor: Actor) -> str:
    await actor.world.advance(days=8)
    return await read(actor)


async def is_decided(actor: Actor) -> bool:
    return "D-1" in await read(actor, "/decision list")


@pytest.mark.ci
@pytest.mark.postgres
async def test_silence_agrees_but_is_no_vote(world: World) -> None:
    ana, ben, *_ = await create_five(world)
    await ana.send(OPEN)
    await ben.click("Agree")

    result = await read_result(ana)

    assert "Passed without objection. 1 agreed; 1 otherwise took part; 3 were notified and silent." in result
    assert "of 5 responded" not in result
    assert "Private sector: nobody responded Civil society: nobody responded" in result
    assert await is_decided(ana)


@pytest.mark.parametrize(("muted", "has_response", "is_passed"), [(2, False, True), (3, False, False), (4, True, True)])
async def test_half_must_be_reached_unless_a_quorum_responds(
    world: World, muted: int, has_response: bool, is_passed: bool
) -> None:
    ana, *others = await create_five(world)
    for member in others[:muted]:
        await member.send(MUTE)
    await ana.send(OPEN)
    if has_response:
        await others[0].click("Agree")

    is_unreached = "No decision. Only 2 of 5 members were reached." in await read_result(ana)

    assert (await is_decided(ana), is_unreached) == (is_passed, not is_passed)


async def test_silence_of_removed_members_does_not_count(world: World) -> None:
    ana, *_ = await create_five(world)
    await ana.send(OPEN)
    await world.advance(days=2)
    for name in ("cleo", "dan", "eve"):
        await ana.send(f'/member remove @{name} reason:"Inactive" confirmed:yes')

    assert "No decision. Only 2 of" in await read_result(ana)


async def test_absences_do_not_let_silence_count_early(world: World) -> None:
    ana, *others = await create_five(world)
    await ana.send(OPEN)
    await ana.click("Agree")
    await world.advance(days=1, hours=1)
    for member in others:
        await member.send("/away until:2026-12-20")

    assert "only at the deadline" in (await ana.send("/poll close P-1", expect="refusal")).text


@pytest.mark.parametrize(("responder", "is_passed"), [("cleo", False), ("dan", True)])
async def test_members_poll_needs_a_seconder(world: World, responder: str, is_passed: bool) -> None:
    ana, _, cleo, *_ = await create_five(world)
    await cleo.send(OPEN)
    await world.get_actor(responder).click("Agree")
    await world.advance(days=8)

    assert await is_decided(ana) == is_passed


@pytest.mark.parametrize(("closes", "is_muted", "is_passed"), [(7, False, True), (2, False, False), (7, True, False)])
async def test_group_of_two_needs_time_and_notice(world: World, closes: int, is_muted: bool, is_passed: bool) -> None:
    ana, ben = await create_group(world, members={"ana": "", "ben": ""}, stakeholders="none")
    if is_muted:
        await ben.send(MUTE)
    await ana.send(f'{OPEN} "in {closes} days"')
    await world.advance(days=8)

    assert await is_decided(ana) == is_passed


async def test_extension_that_makes_silence_count_starts_the_period_afresh(world: World) -> None:
    ana, ben, *_ = await create_five(world)
    assert "Needs 3 more members" in (await ana.send_dm(f'{OPEN} "in 2 days"')).text
    await world.advance(days=1, hours=1)
    await ben.send(MUTE)

    await ana.click("Extend to Fri 4 Dec")

    await world.advance(days=3)
    assert not await is_decided(ana)
    assert "3 were notified and silent" in await read_result(ana)


@pytest.mark.postgres
@pytest.mark.parametrize("day", [1, 6])
async def test_edit_needs_a_new_notice_and_three_working_days(world: World, day: int) -> None:
    ana, ben, *_ = await create_five(world)
    await ana.send(OPEN)
    await world.advance(days=day, hours=1)
    await ben.send(MUTE)

    await ana.send(EDIT)

    assert any("It was changed on" in post for post in (await world.advance(days=2)).posts)
    assert not await is_decided(ana)
    assert "3 were notified and silent. 1 member was not reached" in await read_result(ana)


@pytest.mark.parametrize("has_response", [False, True])
async def test_objector_is_asked_whether_an_edit_resolves_it(world: World, has_response: bool) -> None:
    ana, _, cleo, *_ = await create_five(world)
    await ana.send(OPEN)
    await cleo.send('/object P-1 "Too short"')
    if has_response:
        await ana.send('/objection respond O-1 "True" changes')
    await world.advance(hours=1)

    await ana.send(EDIT)

    assert any("The text has been changed" in post for post in (await world.advance(hours=1)).posts)
    await cleo.click("Mark as resolved")
    assert "Passed." in await read_result(ana)


@pytest.mark.slow
@pytest.mark.parametrize("charter", ["", "balanced confirmed:yes", "roberts-majority"])
async def test_blocked_poll_rejects_nothing_where_a_vote_can_follow(world: World, charter: str) -> None:
    ana, ben, cleo, *_ = await create_five(world, charter)
    await ana.send(OPEN)
    await cleo.send('/object P-1 "Too often"')

    assert "Put to a vote" in (await ben.send('/objection overrule O-1 "No"', expect="refusal")).text
    await world.advance(days=4)
    assert "No consensus. cleo objected." in await read_result(ana)
    assert not await is_decided(ana)


async def test_only_a_managers_binding_vote_replaces_the_poll(world: World) -> None:
    ana, ben, cleo, *_ = await create_five(world)
    await ana.send(OPEN)
    vote = '/poll "Meet monthly?" like:P-1 method:vote'
    await cleo.send(vote, expect="refusal")
    await ana.send(f"{vote} binding:no", expect="refusal")

    await ana.send(vote)

    assert "Put to a vote in P-2." in await read(ana)
    await cleo.send('/object P-2 "Too often"')
    await ben.send('/objection overrule O-1 "No"', expect="refusal")


@pytest.mark.parametrize(
    ("charter", "reason"), [("", "only a vote"), ('consent overrides:"methods=rough-consensus"', "do not outnumber")]
)
async def test_rough_consensus_is_no_way_around_an_objection(world: World, charter: str, reason: str) -> None:
    ana, ben, cleo, *_ = await create_five(world, charter)
    await ana.send('/poll "Meet monthly?" method:rough-consensus')
    await cleo.send('/object P-1 "Too often"')
    await ana.send('/objection respond O-1 "No" unchanged')
    await world.advance(days=8)

    refusal = await ben.send('/decision determine P-1 "rough consensus" "Addressed"', expect="refusal")

    assert reason in refusal.text


@pytest.mark.parametrize(("agreeing", "outcome"), [(2, "Rejected"), (3, "Passed")])
async def test_overruling_needs_more_agreement_than_objectors(world: World, agreeing: int, outcome: str) -> None:
    ana, ben, cleo, dan, eve = await create_five(world, "consent")
    await ana.send(OPEN)
    await cleo.send('/object P-1 "Too often"')
    await dan.send("/objection support O-1 confirmed:yes")
    await ben.send('/objection overrule O-1 "No"')
    for member in (ana, ben, eve)[:agreeing]:
        await member.send("/vote P-1 agree")

    assert outcome in await read_result(ana)


async def test_compulsory_secret_ballots_make_consensus_non_binding(world: World) -> None:
    ana, *_ = await create_five(world, 'majority overrides:"visibility=secret"')

    assert "non-binding" in (await ana.send(OPEN)).get_post()


async def test_poll_of_an_earlier_release_keeps_its_quorum_after_an_edit(world: World) -> None:
    def restore_old_rules(tx: UnitOfWork) -> None:
        poll = tx.get_one(Poll, 1)
        poll.rules = PollRules(poll.method, decision_quorum=1)

    ana, *_ = await create_five(world)
    await ana.send(OPEN)
    await world.app.store.write(restore_old_rules)

    await ana.send(EDIT)

    assert "No responses." in await read_result(ana)


async def test_absences_do_not_lower_the_half_that_must_be_reached(world: World) -> None:
    ana, *_ = await create_five(world)
    for name in ("cleo", "dan", "eve"):
        await ana.send(f"/away until:2026-12-20 who:@{name}")
    await ana.send(OPEN)

    assert "No decision. Only 2 of 5" in await read_result(ana)


@pytest.mark.parametrize("ending", ["/objection withdraw O-1", "/objection resolve O-1", "/vote P-1 agree"])
async def test_supporters_get_time_to_object_if_an_objection_ends_late(world: World, ending: str) -> None:
    ana, ben, cleo, *_ = await create_five(world)
    await ana.send(OPEN)
    await ben.send('/object P-1 "Too often"')
    await cleo.send("/objection support O-1 confirmed:yes")
    await world.advance(days=6, hours=23)

    await ben.send(ending)

    await world.advance(days=1)
    await cleo.send('/object P-1 "Still too often"')
    assert "No consensus. cleo objected." in await read_result(ana)


@pytest.mark.parametrize(
    ("charter", "line", "field"),
    [
        ("", '/consensus "Staffing?" text:"Hire the clerk"', "text"),
        ("balanced confirmed:yes", '/agreed "Hire the clerk" present:all', "question"),
    ],
)
async def test_silent_members_are_told_of_a_changed_word(world: World, charter: str, line: str, field: str) -> None:
    ana, *others = await create_five(world, charter)
    await ana.send(line)
    await world.advance(days=1, hours=1)

    await ana.send(f'/poll edit P-1 {field}:"Fire the clerk" confirmed:yes')

    posts = (await world.advance(days=1)).posts
    assert sum("Fire" in " ".join(post.split()) for post in posts) >= len(others)


async def test_edit_that_makes_silence_count_needs_a_new_notice(world: World) -> None:
    ana, ben, *_ = await create_five(world)
    await world.advance(days=3)
    await ana.send(f'{OPEN} "in 119 hours"')  # From Friday, this is just short of three working days.
    await ana.click("Agree")
    await world.advance(days=2)
    await ana.send(EDIT)

    assert "Every voter will be notified again" in await read(ben, '/poll edit P-1 text:"Or all week." confirmed:yes')


@pytest.mark.parametrize(
    ("charter", "settings"),
    [("balanced confirmed:yes", ""), ("gnso-working-group confirmed:yes", ""), ("", "binding:no")],
)
async def test_nobody_can_determine_a_non_binding_rough_consensus_poll(
    world: World, charter: str, settings: str
) -> None:
    ana, ben, *others = await create_five(world, charter)
    opened = await ben.send(f'/poll "Meet?" method:rough-consensus closes:"in 14 days" {settings}')
    assert "non-binding" in opened.get_post()
    for member in (ben, *others):
        await member.send("/vote P-1 agree")
    await world.advance(days=15)

    await ana.send('/decision determine P-1 "rough consensus" "Unopposed"', expect="refusal")

    assert not await is_decided(ana)
    assert "acilitator" not in await read(ana)


async def test_rough_consensus_is_no_way_around_the_quorum(world: World) -> None:
    ana, ben, *_ = await create_five(world)
    await ben.send('/poll "Meet?" method:rough-consensus closes:"in 1 hour"')
    await ben.send("/vote P-1 agree")
    await world.advance(hours=2)

    await ana.send('/decision determine P-1 "rough consensus" "Unopposed"', expect="refusal")

    assert not await is_decided(ana)


async def test_facilitator_determines_rough_consensus_where_the_rules_have_that_method(world: World) -> None:
    ana, ben, cleo, dan, eve = await create_five(world)
    await ben.send('/poll "Meet?" method:rough-consensus closes:"in 14 days"')
    for member in (ben, cleo, dan):
        await member.send("/vote P-1 agree")
    await eve.send("/vote P-1 abstain")
    await world.advance(days=15)

    await ana.send('/outcome P-1 consensus "Unopposed"')

    assert await is_decided(ana)


async def test_chair_cannot_count_the_silence_of_unreached_members(world: World) -> None:
    ana, ben, *others = await create_five(world, "gnso-working-group")
    for member in others:
        await member.send(MUTE)
    await ana.send(OPEN)
    await ben.send('/object P-1 "Too often"')
    await world.advance(days=15)

    assert "do not outnumber" in (await ana.send('/outcome P-1 consensus "Most agree"', expect="refusal")).text


async def test_member_who_may_not_propose_is_offered_a_quick_poll(world: World) -> None:
    ana, _, cleo, *_ = await create_five(world, "balanced confirmed:yes")
    assert "Usage: /consensus" in (await ana.send(f"{OPEN} colour:red", expect="refusal")).text
    await cleo.send(OPEN, expect="refusal")

    await cleo.click("Post as quick poll", expect="prompt")
    assert isinstance(world.last_response, Form)
    await cleo.submit_form(world.last_response, question="Meet monthly?")

    assert "Meet monthly?" in await read(cleo)
