"""Alternates: appointing them, and voting for a member who is absent or recused."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.alternates import with_eve
from tests.support.scenarios.poll_group import GOVERNMENT, entries, facts
from tests.support.snapshot import played_once

SURE = "sure:yes"


# Appointing


async def test_asked_and_accepted(world: World) -> None:
    _, ben, _, eve = await with_eve(world, agreed=False)
    assert (await ben.says("/member alternate @eve")).text == "eve is asked to be your substitute."
    assert "ben asks you to vote for them in Tea when they cannot." in (await eve.whispers("/inbox")).text
    await world.restarts()
    assert (await eve.presses("Accept")).ok
    assert "Substitute: eve" in (await ben.says("/member show")).text
    assert "asks you" not in (await eve.whispers("/inbox")).text
    assert (await entries(world, "#2"))[-2:] == ["member.alternate_asked", "member.alternate_accepted"]
    assert await facts(world, "member.alternate_accepted") == [{"participant": 2, "alternate": 4}]


async def test_declined_and_asked_again(world: World) -> None:
    _, ben, _, eve = await with_eve(world, agreed=False)
    await ben.says("/member alternate @eve")
    await eve.whispers("/inbox")
    assert (await eve.presses("Decline")).ok
    assert "Substitute: none" in (await ben.says("/member show")).text
    assert (await eve.says("/member alternate @ben change:accept")).why is ErrorCode.NOT_FOUND
    assert (await ben.says("/member alternate @eve")).ok


@pytest.mark.parametrize("ended_by", ["ben", "eve"])
async def test_either_of_them_ends_it(world: World, ended_by: str) -> None:
    _, ben, _, eve = await with_eve(world)
    actor, other = (ben, eve) if ended_by == "ben" else (eve, ben)
    ended = await actor.says(f"/member alternate @{other.name} change:end")
    assert ended.ok
    assert "Substitute: none" in (await ben.says("/member show")).text
    assert (await entries(world))[-1] == "member.alternate_ended"
    assert (await actor.says(f"/member alternate @{other.name} change:end")).why is ErrorCode.NOT_FOUND


async def test_who_cannot_stand_in(world: World) -> None:
    await with_eve(world)
    await world.person("gus").says("/member join government role:observer")
    before = await entries(world)
    for name, line, code, expected in [
        ("ben", "/member alternate @ben", ErrorCode.MALFORMED, "That is you"),
        ("ben", "/member alternate @ana", ErrorCode.MALFORMED, "a vote of their own"),
        ("ben", "/member alternate @dan", ErrorCode.MALFORMED, "another stakeholder group"),
        ("ben", "/member alternate @zoe", ErrorCode.NOT_FOUND, "zoe"),
        ("ben", "/member alternate @eve", ErrorCode.CONFLICT, "is your substitute already"),
        ("ben", "/member alternate @gus", ErrorCode.CONFLICT, "is your substitute already"),
        ("ana", "/member alternate @eve", ErrorCode.MALFORMED, "is the substitute of ben already"),
        ("eve", "/member alternate @gus", ErrorCode.CONFLICT, "You watch"),
        ("eve", "/member alternate @ben change:accept", ErrorCode.CONFLICT, "already"),
        ("eve", "/member alternate @ana change:accept", ErrorCode.NOT_FOUND, "has not asked you"),
        ("gus", "/member alternate @ben change:decline", ErrorCode.NOT_FOUND, "has not asked you"),
        ("zoe", "/member alternate @ben", ErrorCode.NOT_ALLOWED, "Only members can do this. "),
    ]:
        rejected = await world.person(name).says(line)
        assert rejected.why is code, line
        assert expected in rejected.text
        assert await entries(world) == before


async def test_one_person_stands_in_for_one(world: World) -> None:
    ana, ben, _, eve = await with_eve(world, agreed=False)
    await ana.says("/member alternate @eve")
    await ben.says("/member alternate @eve")
    assert (await eve.says("/member alternate @ana change:accept")).ok
    rejected = await eve.says("/member alternate @ben change:accept")
    assert rejected.why is ErrorCode.CONFLICT
    assert "nobody votes for two" in rejected.text


async def test_who_has_a_vote_by_now_cannot_accept(world: World) -> None:
    _, ben, _, eve = await with_eve(world, agreed=False)
    await ben.says("/member alternate @eve")
    await eve.says("/member join government role:member")
    rejected = await eve.says("/member alternate @ben change:accept")
    assert rejected.why is ErrorCode.CONFLICT
    assert "Nobody votes twice" in rejected.text


async def test_who_left_is_nobodys_alternate(world: World) -> None:
    _, ben, _, eve = await with_eve(world)
    await world.person("gus").says("/member join government role:observer")
    await eve.says("/member leave")
    assert "Substitute: none" in (await ben.says("/member show")).text
    assert (await ben.says("/member alternate @gus")).ok
    assert (await world.person("gus").says("/member alternate @ben change:accept")).ok
    assert "Substitute: gus" in (await ben.says("/member show")).text


# Voting


async def test_a_substitute_takes_the_place_of_who_steps_aside(world: World) -> None:
    ana, ben, dan, eve = await with_eve(world)
    await ana.says('/poll open "Buy tea?" closes:"in 3 days"')
    await ben.says("/poll vote P-1 no")
    assert (await eve.says("/poll vote P-1 yes")).why is ErrorCode.NOT_ALLOWED
    assert (await ben.says(f"/poll recuse P-1 {SURE}")).ok
    assert await facts(world, "poll.recused") == [
        {
            "participant": 2,
            "alternate": 4,
            "roll": {"stakeholder": GOVERNMENT, "seats": 2, "available": 2},
        }
    ]
    await world.restarts()
    assert "You vote for ben." in (await eve.whispers("/inbox")).text
    assert (await eve.says("/poll vote P-1 yes")).ok
    assert (await ben.says("/poll vote P-1 no")).why is ErrorCode.NOT_ALLOWED
    for actor in (ana, dan):
        await actor.says("/poll vote P-1 yes")
    assert "Yes: 3" in (await ana.says("/poll close P-1")).outcome()


async def test_who_was_asked_after_the_opening_does_not_vote(world: World) -> None:
    """Otherwise a member could choose who casts the vote that they are giving up."""
    ana, ben, _, eve = await with_eve(world, agreed=False)
    await ana.says('/poll open "Buy tea?" closes:"in 3 days"')
    await world.passes(minutes=1)
    await ben.says("/member alternate @eve")
    await eve.says("/member alternate @ben change:accept")
    await ben.says(f"/poll recuse P-1 {SURE}")
    assert (await eve.says("/poll vote P-1 yes")).why is ErrorCode.NOT_ALLOWED


async def away(actor: Actor) -> None:
    assert (await actor.says("/member away since:2026-11-30 until:2026-12-31")).ok


async def test_a_substitute_votes_while_the_other_is_away(world: World) -> None:
    ana, ben, dan, eve = await with_eve(world)
    await away(ben)
    opened = await ana.says('/poll open "Buy tea?" closes:"in 3 days"')
    assert "3 people can vote" in opened.text
    (opening,) = await facts(world, "poll.opened")
    assert opening["substitutes"] == [{"participant": 4, "for": 2}]
    assert {"stakeholder": GOVERNMENT, "participants": [1, 4]} in opening["roll"]  # type: ignore[operator]
    for actor in (ana, dan, eve):
        assert (await actor.says("/poll vote P-1 yes")).ok


@pytest.mark.parametrize("line", ["/member away since:2026-12-02 until:2026-12-02", "/member away tomorrow"])
async def test_who_is_away_for_a_part_votes_alone(world: World, line: str) -> None:
    ana, ben, _, eve = await with_eve(world)
    assert (await ben.says(line)).ok
    await ana.says('/poll open "Buy tea?" closes:"in 3 days"')
    assert (await eve.says("/poll vote P-1 yes")).why is ErrorCode.NOT_ALLOWED
    assert (await ben.says("/poll vote P-1 yes")).ok


@played_once
async def back_early(world: World, more: str = "") -> list[Actor]:
    """Open P-1 while Ben is away, so that Eve votes for him."""
    actors = await with_eve(world)
    await away(actors[1])
    assert (await actors[0].says(f'/poll open "Buy tea?" closes:"in 3 days" {more}')).ok
    return actors


async def test_who_is_back_early_votes_for_themselves(world: World) -> None:
    _, ben, _, eve = await back_early(world)
    assert "You vote for yourself again in 1 poll." in (await ben.says("/back")).text
    assert "Buy tea?" in (await ben.says("/vote")).text
    assert (await eve.says("/poll vote P-1 no")).why is ErrorCode.NOT_ALLOWED
    assert "1 of 3 voted" in (await ben.says("/poll vote P-1 yes")).post()
    assert await facts(world, "poll.returned") == [{"participant": 2, "alternate": 4}]


async def test_what_the_substitute_voted_counts_until_it_is_changed(world: World) -> None:
    _, ben, _, eve = await back_early(world)
    await eve.says("/poll vote P-1 no")
    await ben.says("/back")
    assert "eve entered your vote: no." in (await ben.says("/inbox")).text
    assert "Changed: you now vote yes." in (await ben.says("/poll vote P-1 yes")).text


async def test_what_the_substitute_voted_does_not_count_for_another_question(world: World) -> None:
    ana, ben, dan, eve = await back_early(world)
    assert (await eve.says("/poll vote P-1 yes")).ok
    assert (await ana.says('/poll P-1 edit "Sell the tea?"')).ok
    await ben.says("/back")
    assert "1 of 3 voted" in (await dan.says("/poll vote P-1 no")).post()
    assert "2 of 3 voted" in (await ana.says("/poll vote P-1 no")).post()
    assert "Yes" not in (await world.passes(days=4)).outcome().replace("Yes: 0", "")


async def test_who_is_away_can_vote_all_the_same(world: World) -> None:
    ana, ben, _, eve = await back_early(world, "method:consent")
    await eve.says('/poll vote P-1 object "Too dear"')
    assert "eve votes for you. You can still vote." in (await ben.says("/poll P-1")).text
    assert "Your objection is withdrawn." in (await ben.says("/poll vote P-1 agree")).text
    assert "Too dear" not in (await ana.says("/poll vote P-1 agree")).post()


async def test_who_is_away_can_object_all_the_same(world: World) -> None:
    _, ben, *_ = await back_early(world, "method:consent")
    assert "ben objects. Not now" in (await ben.says('/object P-1 "Not now"')).post()


async def test_who_repeats_the_objection_of_their_substitute_makes_it_their_own(world: World) -> None:
    _, ben, _, eve = await back_early(world, "method:consent")
    assert (await eve.says('/poll vote P-1 object "Too dear"')).ok
    assert (await ben.says('/object P-1 "Too dear"')).text.startswith("Objection posted")
    assert (await eve.says("/poll vote P-1 agree")).why is ErrorCode.NOT_ALLOWED


async def test_a_secret_vote_of_the_substitute_is_void(world: World) -> None:
    _, ben, _, eve = await back_early(world, "secret:yes advisory:yes")
    await eve.says("/poll vote P-1 no")
    await ben.says("/back")
    details = (await ben.says("/poll P-1")).text
    assert "You have not voted yet." in details
    assert "Votes so far: 0 of 3" in details


async def test_more_time_brings_back_who_is_here_before_the_new_close(world: World) -> None:
    ana, ben, *_ = await with_eve(world)
    await ben.says("/member away since:2026-11-30 until:2026-12-04")
    await ana.says('/poll open "Buy tea?" closes:"in 2 days"')
    assert "Buy tea?" not in (await ben.says("/vote")).text
    await ana.says('/poll extend P-1 "in 9 days" "the offer came late"')
    assert "Buy tea?" in (await ben.says("/vote")).text


async def test_a_substitute_votes_on_parts_until_the_member_does(world: World) -> None:
    ana, ben, _, eve = await with_eve(world)
    await ben.says("/away 3 weeks")
    assert (await ana.says('/poll "Adopt?" "in 5 days" parts:"Names | Votes"')).ok
    assert (await eve.says("/vote P-1 yes")).ok
    assert (await ben.says("/vote P-1.1 no")).ok
    assert not (await eve.says("/vote P-1.2 no")).ok
    await world.passes(days=6)
    assert "Yes: 0. No: 1." in (await ana.says("/poll P-1.1")).text
