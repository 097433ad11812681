"""Alternates: appointing them, and voting for a member who is absent or recused."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.alternates import MEMBERS_AND_OBSERVER, appoint_alternate
from tests.support.scenarios.groups import GOVERNMENT, create_group
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds
from tests.support.snapshot import cached_setup

CONFIRMED = "confirmed:yes"


# Appointing


async def test_alternate_can_accept_a_request(world: World) -> None:
    _, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    assert (
        await ben.send("/member alternate @eve")
    ).text == "eve has been asked to be your alternate. eve will be notified by Tue 1 Dec, 09:02."
    assert "ben has asked you to be their alternate in Tea" in (await eve.send_dm("/inbox")).text
    await world.restart()
    await eve.click("Accept")
    assert "Alternate: eve" in (await ben.send("/member show")).text
    assert "has asked you" not in (await eve.send_dm("/inbox")).text
    assert (await list_audit_kinds(world, "#2"))[-2:] == [
        "member.alternate_requested",
        "member.alternate_accepted",
    ]
    assert await list_audit_facts(world, "member.alternate_accepted") == [{"participant": 2, "alternate": 4}]


async def test_declined_request_can_be_repeated(world: World) -> None:
    _, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await ben.send("/member alternate @eve")
    await eve.send_dm("/inbox")
    await eve.click("Decline")
    assert "Alternate: none" in (await ben.send("/member show")).text
    assert (await eve.send("/member alternate @ben change:accept", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    await ben.send("/member alternate @eve")


@pytest.mark.parametrize("ended_by", ["ben", "eve"])
async def test_either_party_can_end_the_arrangement(world: World, ended_by: str) -> None:
    _, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    actor, other = (ben, eve) if ended_by == "ben" else (eve, ben)
    await actor.send(f"/member alternate @{other.name} change:end")
    assert "Alternate: none" in (await ben.send("/member show")).text
    assert (await list_audit_kinds(world))[-1] == "member.alternate_ended"
    assert (
        await actor.send(f"/member alternate @{other.name} change:end", expect="refusal")
    ).error_code is ErrorCode.NOT_FOUND


async def test_invalid_alternate_requests_are_rejected(world: World) -> None:
    await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await world.get_actor("gus").send("/member join government role:observer")
    before = await list_audit_kinds(world)
    for name, line, code, expected in [
        ("ben", "/member alternate @ben", ErrorCode.MALFORMED, "You cannot be your own alternate"),
        (
            "ben",
            "/member alternate @ana",
            ErrorCode.MALFORMED,
            "Your alternate must be one of the group’s observers, and ana is not",
        ),
        ("ben", "/member alternate @dan", ErrorCode.MALFORMED, "a different stakeholder group"),
        ("ben", "/member alternate @zoe", ErrorCode.NOT_FOUND, "zoe"),
        ("ben", "/member alternate @eve", ErrorCode.CONFLICT, "is already your alternate"),
        ("ben", "/member alternate @gus", ErrorCode.CONFLICT, "is already your alternate"),
        ("ana", "/member alternate @eve", ErrorCode.MALFORMED, "is already the alternate for ben"),
        ("eve", "/member alternate @gus", ErrorCode.CONFLICT, "Observers do not vote"),
        ("eve", "/member alternate @ben change:accept", ErrorCode.CONFLICT, "already"),
        ("eve", "/member alternate @ana change:accept", ErrorCode.NOT_FOUND, "has not asked you"),
        ("gus", "/member alternate @ben change:decline", ErrorCode.NOT_FOUND, "has not asked you"),
        ("zoe", "/member alternate @ben", ErrorCode.NOT_ALLOWED, "Only members can do this. "),
    ]:
        rejected = await world.get_actor(name).send(line, expect="refusal")
        assert rejected.error_code is code, line
        assert expected in rejected.text
        assert await list_audit_kinds(world) == before


async def test_alternate_can_represent_only_one_member(world: World) -> None:
    ana, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await ana.send("/member alternate @eve")
    await ben.send("/member alternate @eve")
    await eve.send("/member alternate @ana change:accept")
    rejected = await eve.send("/member alternate @ben change:accept", expect="refusal")
    assert rejected.error_code is ErrorCode.CONFLICT
    assert "You are already the alternate for ana. An alternate can represent only one member" in rejected.text


async def test_alternate_who_has_become_a_voter_cannot_accept(world: World) -> None:
    _, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await ben.send("/member alternate @eve")
    await eve.send("/member join government role:member")
    rejected = await eve.send("/member alternate @ben change:accept", expect="refusal")
    assert rejected.error_code is ErrorCode.CONFLICT
    assert "Only observers can act as alternates, and you are no longer an observer" in rejected.text


async def test_leaving_the_group_ends_the_arrangement(world: World) -> None:
    _, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await world.get_actor("gus").send("/member join government role:observer")
    await eve.send("/member leave")
    assert "Alternate: none" in (await ben.send("/member show")).text
    await ben.send("/member alternate @gus")
    await world.get_actor("gus").send("/member alternate @ben change:accept")
    assert "Alternate: gus" in (await ben.send("/member show")).text


# Voting


async def test_alternate_votes_for_a_recused_member(world: World) -> None:
    ana, ben, dan, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await ana.send('/poll open "Buy tea?" closes:"in 3 days"')
    await ben.send("/poll vote P-1 no")
    assert (await eve.send("/poll vote P-1 yes", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ben.send(f"/poll recuse P-1 {CONFIRMED}")
    assert await list_audit_facts(world, "poll.recused") == [
        {
            "participant": 2,
            "alternate": 4,
            "roll": {"stakeholder": GOVERNMENT, "seats": 2, "available": 2},
        }
    ]
    await world.restart()
    assert "You are responding as the alternate for ben." in (await eve.send_dm("/inbox")).text
    await eve.send("/poll vote P-1 yes")
    assert (await ben.send("/poll vote P-1 no", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    for actor in (ana, dan):
        await actor.send("/poll vote P-1 yes")
    assert "Yes: 3" in (await ana.send("/poll close P-1")).get_poll_outcome()


async def test_alternate_appointed_after_opening_cannot_vote(world: World) -> None:
    """Otherwise a member could choose who casts the vote that they are giving up."""
    ana, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await ana.send('/poll open "Buy tea?" closes:"in 3 days"')
    await world.advance(minutes=1)
    await ben.send("/member alternate @eve")
    await eve.send("/member alternate @ben change:accept")
    await ben.send(f"/poll recuse P-1 {CONFIRMED}")
    assert (await eve.send("/poll vote P-1 yes", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def declare_absence(actor: Actor) -> None:
    await actor.send("/member away since:2026-11-30 until:2026-12-31")


async def test_alternate_votes_for_an_absent_member(world: World) -> None:
    ana, ben, dan, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await declare_absence(ben)
    opened = await ana.send('/poll open "Buy tea?" closes:"in 3 days"')
    assert read_turnout(opened.get_post()) == (0, 3)
    (opening,) = await list_audit_facts(world, "poll.opened")
    assert opening["substitutes"] == [{"participant": 4, "for": 2}]
    assert {"stakeholder": GOVERNMENT, "participants": [1, 4]} in opening["roll"]  # type: ignore[operator]
    for actor in (ana, dan, eve):
        await actor.send("/poll vote P-1 yes")


@pytest.mark.parametrize("line", ["/member away since:2026-12-02 until:2026-12-02", "/member away tomorrow"])
async def test_alternate_cannot_vote_if_the_absence_covers_only_part_of_the_poll(world: World, line: str) -> None:
    ana, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await ben.send(line)
    await ana.send('/poll open "Buy tea?" closes:"in 3 days"')
    assert (await eve.send("/poll vote P-1 yes", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ben.send("/poll vote P-1 yes")


@cached_setup
async def open_poll_while_ben_is_away(world: World, arguments: str = "") -> list[Actor]:
    """Open P-1 while Ben is away, so that Eve votes for him."""
    actors = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await declare_absence(actors[1])
    await actors[0].send(f'/poll open "Buy tea?" closes:"in 3 days" {arguments}')
    return actors


async def test_member_who_returns_early_regains_their_vote(world: World) -> None:
    _, ben, _, eve = await open_poll_while_ben_is_away(world)
    assert (
        "Your alternate no longer votes for you in 1 open poll. You can now cast your own vote."
        in (await ben.send("/back")).text
    )
    assert "Buy tea?" in (await ben.send("/vote")).text
    assert (await eve.send("/poll vote P-1 no", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert read_turnout((await ben.send("/poll vote P-1 yes")).get_post()) == (1, 3)
    assert await list_audit_facts(world, "poll.alternate_revoked") == [{"participant": 2, "alternate": 4}]


async def test_alternates_ballot_counts_until_the_member_changes_it(world: World) -> None:
    _, ben, _, eve = await open_poll_while_ben_is_away(world)
    await eve.send("/poll vote P-1 no")
    await ben.send("/back")
    assert "eve entered a vote on your behalf." in (await ben.send("/inbox")).text
    assert "You voted No" in (await ben.click("Read and vote")).text
    assert "Your vote has been changed to Yes." in (await ben.send("/poll vote P-1 yes")).text


async def test_alternates_ballot_is_void_after_the_question_is_edited(world: World) -> None:
    ana, ben, dan, eve = await open_poll_while_ben_is_away(world)
    await eve.send("/poll vote P-1 yes")
    await ana.send('/poll P-1 edit "Sell the tea?" confirmed:yes')
    await ben.send("/back")
    assert read_turnout((await dan.send("/poll vote P-1 no")).get_post()) == (1, 3)
    assert read_turnout((await ana.send("/poll vote P-1 no")).get_post()) == (2, 3)
    assert "Yes" not in (await world.advance(days=4)).get_poll_outcome().replace("Yes: 0", "")


async def test_absent_member_can_replace_the_alternates_ballot_and_objection(world: World) -> None:
    ana, ben, _, eve = await open_poll_while_ben_is_away(world, "method:consent")
    await eve.send('/poll vote P-1 object "Too dear"')
    assert "eve, can vote for you. You can still vote yourself." in (await ben.send("/poll P-1")).text
    assert "Your objection has been withdrawn." in (await ben.send("/poll vote P-1 agree")).text
    assert "Too dear" not in (await ana.send("/poll vote P-1 agree")).get_post()


async def test_absent_member_can_object(world: World) -> None:
    _, ben, *_ = await open_poll_while_ben_is_away(world, "method:consent")
    assert "ben has objected. “Not now”" in (await ben.send('/object P-1 "Not now"')).get_post()


async def test_member_can_take_over_the_alternates_objection(world: World) -> None:
    _, ben, _, eve = await open_poll_while_ben_is_away(world, "method:consent")
    await eve.send('/poll vote P-1 object "Too dear"')
    assert (await ben.send('/object P-1 "Too dear"')).text.startswith("Objection posted")
    assert (await eve.send("/poll vote P-1 agree", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_alternates_secret_ballot_is_void_when_the_member_returns(world: World) -> None:
    _, ben, _, eve = await open_poll_while_ben_is_away(world, "votes:secret binding:no")
    await eve.send("/poll vote P-1 no")
    await ben.send("/back")
    details = (await ben.send("/poll P-1")).text
    assert "You have not voted yet." in details
    assert "Turnout: 0 of 3" in details


async def test_extension_restores_the_vote_of_a_member_who_returns_in_time(world: World) -> None:
    ana, ben, *_ = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await ben.send("/member away since:2026-11-30 until:2026-12-04")
    await ana.send('/poll open "Buy tea?" closes:"in 2 days"')
    assert "Buy tea?" not in (await ben.send("/vote")).text
    await ana.send('/poll extend P-1 "in 9 days" "the offer came late"')
    assert "Buy tea?" in (await ben.send("/vote")).text


async def test_alternate_votes_on_a_multipart_poll_until_the_member_does(world: World) -> None:
    ana, ben, _, eve = await create_group(world, members=MEMBERS_AND_OBSERVER)
    await appoint_alternate(world)
    await ben.send("/away 3 weeks")
    await ana.send('/poll "Adopt?" "in 5 days" items:"Names | Votes"')
    await eve.send("/vote P-1 yes")
    await ben.send("/vote P-1.1 no")
    await eve.send("/vote P-1.2 no", expect="refusal")
    await world.advance(days=6)
    assert "Yes: 0. No: 1." in (await ana.send("/poll P-1.1")).text
