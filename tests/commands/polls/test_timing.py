"""Polls that open later or meet downtime, and acts that come at the same time."""

import asyncio
from datetime import timedelta

from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group
from tests.support.scenarios.poll_group import (
    list_audit_kinds,
)


async def test_concurrent_votes_by_one_member_leave_one_ballot(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?"')
    lines = [f"/poll vote P-1 {choice}" for choice in ("yes", "no", "abstain") * 5]
    await asyncio.gather(*(world.dispatch(ben.make_request(line), expect="success") for line in lines))
    await world.advance(days=7)
    assert "1 of 4 voted" in (await ana.send("/poll show P-1")).text


async def test_concurrent_close_requests_close_the_poll_once(world: World) -> None:
    actors = await create_group(world)
    await actors[0].send('/poll open "Adopt?"')
    for actor in actors:
        await actor.send("/poll vote P-1 yes")
    lines = ["/poll close P-1"] * 4
    responses = await asyncio.gather(*(world.dispatch(actors[0].make_request(line)) for line in lines))
    assert sum(isinstance(response, Reply) and response.is_successful for response in responses) == 1
    posts = [*(await world.advance(hours=0)).channel_posts, *(await world.advance(days=8)).channel_posts]
    assert sum(post.startswith("✓ Adopt?\nPassed,") for post in posts) == 1
    assert (await list_audit_kinds(world, "P-1")).count("poll.closed") == 1


async def test_poll_due_during_downtime_closes_after_the_lost_time_with_all_votes(world: World) -> None:
    ana, ben, cleo, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?" closes:"in 2 hours"')
    for voter in (ben, cleo):
        await voter.send("/poll vote P-1 yes")
    world.simulation.clock.advance_to(world.now + timedelta(days=3))
    await world.restart()
    assert "Passed. Yes: 2. No: 0." in (await world.advance(hours=2)).get_poll_outcome()


async def test_poll_that_a_chair_determines_gets_downtime_back(world: World) -> None:
    ana, ben = world.get_actor("ana"), world.get_actor("ben")
    await ana.send("/group create Tea zone:UTC rules:gnso-working-group")
    await ben.send("/join government")
    await ana.send('/consensus "Adopt?" closes:"in 7 days"')
    world.simulation.clock.advance_to(world.now + timedelta(days=8))
    await world.restart()
    await world.advance(hours=2)
    assert "Agree" in (await ben.send("/vote P-1 +1")).text


async def test_scheduled_poll_is_posted_and_gets_its_roll_at_opening(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    response = await ana.send('/poll open "Adopt?" opens:"in 2 days"')
    assert "Opens Thu 3 Dec, 09:00" in response.text
    assert "Opens Thu 3 Dec, 09:00" in response.get_post()
    assert (await ben.send("/poll vote P-1 yes", expect="refusal")).error_code is ErrorCode.CONFLICT
    eve = world.get_actor("eve")
    await eve.send("/member join government")
    await world.advance(days=2)
    assert read_turnout((await ana.send("/poll show P-1")).text) == (0, 5)
    for voter in (ana, ben, eve):
        await voter.send("/poll vote P-1 yes")
    assert (await world.advance(days=7)).get_poll_outcome().startswith("Passed")
    assert (await list_audit_kinds(world, "P-1"))[:2] == ["poll.scheduled", "poll.opened"]


async def test_scheduled_secret_poll_is_canceled_with_too_few_voters(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    await ana.send('/poll open "Adopt?" opens:"in 2 days" votes:secret')
    await ben.send("/member leave")
    message = (await world.advance(days=2)).get_post()
    assert "Cancelled. There were too few eligible voters for a secret ballot." in message


async def test_poll_that_opens_late_keeps_its_duration(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?" opens:"in 1 day" closes:"in 2 days"')
    world.simulation.clock.advance_to(world.now + timedelta(days=5))
    assert "by Mon 7 Dec, 09:00" in (await world.restart()).get_post()
    await ben.send("/poll vote P-1 yes")


async def test_poll_that_opens_seconds_before_its_deadline_keeps_its_duration(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Adopt?" opens:"in 1 day" closes:"in 2 days"')
    world.simulation.clock.advance_to(world.now + timedelta(days=2, seconds=-30))
    assert "by Fri 4 Dec, 08:59" in (await world.restart()).get_post()


async def test_results_within_five_minutes_share_one_post(world: World) -> None:
    ana, *_ = await create_group(world)
    for question, minutes in (("First?", 60), ("Second?", 64), ("Third?", 70)):
        await ana.send(f'/poll "{question}" closes:"in {minutes} minutes"')
    first = await world.advance(minutes=61)
    assert not [text for text in first.channel_posts if text.startswith("First?\nNo result.")], "it waits"
    response = await world.advance(minutes=4)
    (post,) = [text for text in response.channel_posts if text.startswith("First?\nNo result.")]
    assert "Second?\nNo result." in post
    later = await world.advance(minutes=10)
    assert len([text for text in later.channel_posts if text.startswith("Third?\nNo result.")]) == 1
