"""The poll life cycle: opening, voting, closing and results. See `test_views.py` for the cards."""

from __future__ import annotations

import asyncio
from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import Reply
from tests.support.harness import World, text_of
from tests.support.scenarios.poll_group import (
    CIVIL,
    GOVERNMENT,
    PRIVATE,
    at_once,
    entries,
    facts,
    four,
    in_a_row,
    seated,
)


async def test_a_poll_from_its_opening_to_its_result(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    opened = await ana.says('/poll "Adopt the draft?"')
    assert opened.text.startswith("Posted: Adopt the draft?\n4 people can vote until Tue 8 Dec, 09:00.")
    assert "0 of 4 voted" in opened.post()
    voted = await ben.presses("Yes", on="P-1")
    assert [(post.edited, "1 of 4 voted" in post.text) for post in voted.step.posts] == [(True, True)]
    for actor, line in ((cleo, "no"), (cleo, "oui"), (dan, "no")):
        assert (await actor.says(f"/poll vote p1 {line}")).ok
    *_, page, card, reply = (await world.passes(days=7)).step.posts
    assert "Adopt the draft?" not in page.text, "the pinned card looks ahead"
    assert card.edited
    assert "Passed. Yes: 2. No: 1." in card.text
    assert reply.text == "✓ Passed: Adopt the draft?"
    assert reply.answered.endswith("Adopt the draft?")
    assert await entries(world, "P-1") == ["poll.opened", *["ballot.cast"] * 4, "poll.closed"]
    assert "fit together" in (await ana.says("/record verify")).text


async def test_a_quorum_counts_abstentions_but_nobody_who_is_away(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    assert (await dan.says('/away until:"in 20 days"')).ok
    opened = await ana.says('/poll open "Adopt?" quorum:1')
    assert "0 of 4 voted, 3 needed." in opened.post()
    await ana.says("/poll vote P-1 yes")
    await ben.says("/poll vote P-1 abstain")
    assert "At least 3 people must vote." in (await cleo.says("/poll show P-1")).text
    await cleo.says("/poll vote P-1 abstain")
    assert "Passed. Yes: 1. No: 0. Abstained: 2." in (await world.passes(days=7)).outcome()


async def test_somebody_who_is_away_may_vote(world: World) -> None:
    ana, *_, dan = await four(world)
    await dan.says('/away until:"in 20 days"')
    await ana.says('/poll open "Adopt?"')
    assert (await dan.says("/poll vote P-1 yes")).ok


@pytest.mark.parametrize(
    ("question", "votes", "expected_outcome"),
    [
        ("Adopt? method:consent", [], "Nobody replied. This is no decision."),
        ("Adopt? method:consent", ["agree", "stand aside"], "Passed. 1 agreed. Nobody objects."),
        ("Adopt? method:consent", ["stand aside", "stand aside"], "Did not pass. Nobody agreed."),
        ("Adopt? quorum:3/4", ["yes"], "No result. 1 of 4 voted, 3 were needed."),
        ("Adopt? threshold:3/4", ["yes", "yes", "no", "yes"], "Passed. Yes: 3. No: 1."),
        ("Adopt? threshold:3/4", ["yes", "no"], "Did not pass. Yes: 1. No: 1. Yes needed: 2."),
        (
            '"Where?" Geneva, Nairobi, Lima',
            ["2", "nairobi", "lima", "geneva"],
            "Nairobi. 2 votes. Geneva 1, Lima 1.",
        ),
        ('"Where?" Geneva, Nairobi', ["1", "2"], "Tie. Geneva 1, Nairobi 1."),
        (
            '"Which days?" Monday, Tuesday, Friday method:approval',
            ["monday, friday", '"2 | 3"', "abstain"],
            "Friday. 2 votes. Monday 1, Tuesday 1.",
        ),
    ],
)
async def test_what_comes_out(world: World, question: str, votes: list[str], expected_outcome: str) -> None:
    actors = await four(world)
    assert (await actors[0].says(f"/poll open question:{question}")).ok
    for actor, choice in zip(actors, votes, strict=False):
        response = await actor.says(f"/poll vote P-1 {choice}")
        assert response.ok, response.text
    assert (await world.passes(days=7)).outcome().startswith(expected_outcome)


async def test_people_without_a_stakeholder_group_count_in_the_whole_only(world: World) -> None:
    ana, ben, cleo = await seated(world, ana="", ben=GOVERNMENT, cleo=PRIVATE)
    await ana.says('/poll open "Adopt?" group_threshold:1/2')
    for actor, choice in ((ana, "no"), (ben, "yes"), (cleo, "yes")):
        await actor.says(f"/poll vote P-1 {choice}")
    assert (await world.passes(days=7)).outcome().startswith("Passed")


async def test_a_stakeholder_group_can_stop_what_most_people_want(world: World) -> None:
    actors = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=GOVERNMENT, dan=CIVIL)
    await actors[0].says('/poll "Adopt?" group_threshold:1/2')
    for actor, choice in zip(actors, ("yes", "yes", "yes", "no"), strict=True):
        await actor.says(f"/poll vote P-1 {choice}")
    message = (await world.passes(days=7)).outcome()
    assert message.startswith("Did not pass. Yes: 3. No: 1. No majority in civil society.")


async def test_a_vote_stays_when_its_voter_leaves(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ana.says('/poll open "Adopt?"')
    assert (await ana.says("/member role ben observer")).ok
    for actor in (ben, cleo, dan):
        assert (await actor.says("/poll vote P-1 yes")).ok
    assert (await dan.says("/member leave")).ok
    assert not (await dan.says("/poll vote P-1 no")).ok
    assert (await ana.says('/member remove cleo reason:"moved on"')).ok
    assert "Yes: 3. No: 0." in (await world.passes(days=7)).outcome()


async def test_a_vote_at_the_last_moment_counts_and_one_at_the_close_does_not(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await ana.says('/poll open "Adopt?" closes:"in 2 hours"')
    close = world.now + timedelta(hours=2)
    await ben.says("/poll vote P-1 no")
    last = await at_once(world, close - timedelta(microseconds=1), ben, "/poll vote P-1 yes")
    assert isinstance(last, Reply)
    assert last.accepted, text_of(last)
    late = await at_once(world, close, cleo, "/poll vote P-1 no")
    assert isinstance(late, Reply)
    assert late.why is ErrorCode.CONFLICT
    assert "Yes: 1. No: 0." in (await world.passes(hours=0)).outcome()
    assert (await cleo.says("/poll vote P-1 no")).why is ErrorCode.CONFLICT


async def test_two_votes_at_once_leave_one(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?"')
    lines = [f"/poll vote P-1 {choice}" for choice in ("yes", "no", "abstain") * 5]
    await asyncio.gather(*(world.sends(ben.request(line)) for line in lines))
    await world.passes(days=7)
    assert "1 of 4 voted" in (await ana.says("/poll show P-1")).text


async def test_a_poll_closes_once_however_often_it_is_closed(world: World) -> None:
    actors = await four(world)
    await actors[0].says('/poll open "Adopt?"')
    for actor in actors:
        await actor.says("/poll vote P-1 yes")
    lines = ["/poll close P-1"] * 4
    responses = await asyncio.gather(*(world.sends(actors[0].request(line)) for line in lines))
    assert sum(isinstance(response, Reply) and response.accepted for response in responses) == 1
    posts = [*(await world.passes(hours=0)).posts, *(await world.passes(days=8)).posts]
    assert sum(post.startswith("✓ Passed:") for post in posts) == 1
    assert (await entries(world, "P-1")).count("poll.closed") == 1


async def test_many_polls_that_close_together_share_posts(world: World) -> None:
    ana, *_ = await four(world)
    await in_a_row(world, ((ana, f'/poll "Tea {number}?" friday') for number in range(32)))
    *_, full, rest = (await world.passes(days=4)).posts
    assert [post.count("No result: Tea") for post in (full, rest)] == [30, 2]


async def test_after_a_restart_a_poll_closes_late_without_losing_a_vote(world: World) -> None:
    ana, ben, cleo, *_ = await four(world)
    await ana.says('/poll open "Adopt?" closes:"in 2 hours"')
    for voter in (ben, cleo):
        await voter.says("/poll vote P-1 yes")
    world.stage.clock.move_to(world.now + timedelta(days=3))
    assert "Passed. Yes: 2. No: 0." in (await world.restarts()).outcome()


async def test_a_poll_opens_at_its_moment(world: World) -> None:
    ana, ben, *_ = await four(world)
    response = await ana.says('/poll open "Adopt?" opens:"in 2 days"')
    assert "Voting opens Thu 3 Dec, 09:00" in response.text
    assert not response.posts
    assert (await ben.says("/poll vote P-1 yes")).why is ErrorCode.CONFLICT
    eve = world.person("eve")
    await eve.says("/member join government")
    assert "0 of 5 voted" in (await world.passes(days=2)).post()
    for voter in (ana, ben, eve):
        assert (await voter.says("/poll vote P-1 yes")).ok
    assert (await world.passes(days=7)).outcome().startswith("Passed")
    assert (await entries(world, "P-1"))[:2] == ["poll.scheduled", "poll.opened"]


async def test_a_secret_poll_does_not_open_with_too_few(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT)
    await ana.says('/poll open "Adopt?" opens:"in 2 days" secret:yes')
    await ben.says("/member leave")
    message = (await world.passes(days=2)).post()
    assert "Cancelled. Too few people could vote to keep it secret." in message


async def test_a_poll_that_opens_late_keeps_its_length(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll open "Adopt?" opens:"in 1 day" closes:"in 2 days"')
    world.stage.clock.move_to(world.now + timedelta(days=5))
    assert "Closes Mon 7 Dec, 09:00" in (await world.restarts()).post()
    assert (await ben.says("/poll vote P-1 yes")).ok


async def test_the_rules_are_on_the_record_with_those_who_can_vote(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Adopt?" quorum:50% group_threshold:2/3 binding:yes')
    (opened,) = await facts(world, "poll.opened")
    assert opened["rules"] == {
        "method": "vote",
        "threshold": ">1/2 of voting",
        "quorum": "1/2",
        "turnout": 2,
        "group_threshold": ">=2/3 of voting",
    }
    assert (opened["question"], opened["binding"]) == ("Adopt?", "yes")
    assert opened["roll"] == [
        {"stakeholder": "government", "participants": [1, 2]},
        {"stakeholder": "private sector", "participants": [3]},
        {"stakeholder": "civil society", "participants": [4]},
        {"stakeholder": "technical community", "participants": []},
    ]


async def test_a_vote_that_came_by_phone_is_entered_by_a_facilitator(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/member import "Amina, government"')
    await ana.says('/poll "Adopt the draft?"')
    rejected = await ben.says("/vote P-1 yes for:Amina")
    assert rejected.text == "Only facilitators can enter a vote for somebody else."
    response = await ana.says("/vote P-1 yes for:Amina")
    assert (
        response.text
        == "Vote of Amina: yes.\nAmina has no address here, so I cannot tell them.\nAdopt the draft?"
    )
    assert "1 of 5 voted" in response.post()
    assert (await entries(world, "P-1"))[-1] == "ballot.entered"
    assert (await ana.says("/vote P-1 no for:Amina")).ok, "a slip can be mended"
    for line, expected in (
        ("/vote P-1 yes for:@ben", "ben has an account in a chat, and votes there."),
        ("/vote P-2 yes for:Amina", "This ballot is secret, so everybody votes for themselves."),
    ):
        await ana.says('/poll "Who chairs?" Ben, Cleo secret:yes')
        assert (await ana.says(line)).text == expected


async def test_who_cannot_vote_is_told_before_a_window_opens(world: World) -> None:
    ana, *_, dan = await four(world)
    await ana.says("/member role @dan observer")
    await ana.says('/poll "Where?" Geneva, Lima method:ranked')
    assert (await dan.presses("Rank answers", on="P-1")).text.startswith("Observers cannot vote.")
    assert "you can add a comment" in (await dan.says("/object P-1")).text
    await world.passes(days=7)
    assert (await ana.says("/vote P-1")).text.startswith("Too late: this poll closed")


async def test_results_that_come_within_five_minutes_share_one_reply(world: World) -> None:
    ana, *_ = await four(world)
    for question, minutes in (("First?", 60), ("Second?", 64), ("Third?", 70)):
        await ana.says(f'/poll "{question}" closes:"in {minutes} minutes"')
    first = await world.passes(minutes=61)
    assert not [text for text in first.posts if text.startswith("No result: First?")], "it waits"
    response = await world.passes(minutes=4)
    (post,) = [text for text in response.posts if text.startswith("No result: First?")]
    assert "No result: Second?" in post
    later = await world.passes(minutes=10)
    assert len([text for text in later.posts if text.startswith("No result: Third?")]) == 1
