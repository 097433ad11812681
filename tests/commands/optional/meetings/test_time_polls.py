"""A time poll closes before its first time, and follows the meeting that answers it."""

from datetime import timedelta

import pytest

from storage.polls.polls import Poll
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

POLL = '/poll "Plenary" method:availability options:"15 december 10:00 | 16 december 14:00"'


@pytest.fixture
async def ana(world: World) -> Actor:
    """The proposer of P-1, in which the first time suits her and Ben."""
    ana, ben, *_ = await create_group(world)
    await ana.send(POLL)
    for voter in (ana, ben):
        await voter.send("/vote P-1 1")
    return ana


def get_card(posts: list[str]) -> str:
    return [post for post in posts if post.startswith("P-1 ")][-1]


@pytest.mark.parametrize(
    "lines",
    [
        ["/poll choose P-1 1"],
        ['/meet "Plenary" "16 december 14:00"', "/poll close P-1 confirmed:yes"],
        [
            '/meet "Plenary" "14 december 9:00"',
            '/meeting edit M-1 "15 december 10:00"',
            "/poll close P-1 confirmed:yes",
        ],
    ],
    ids=["by its result", "by hand", "moved there"],
)
async def test_card_follows_a_move_its_undo_and_a_cancellation(ana: Actor, lines: list[str]) -> None:
    for line in lines:
        await ana.send(line)
    assert "M-2" not in (await ana.send("/meeting list")).text

    moved = get_card((await ana.send('/meeting edit M-1 "17 december 10:00"')).channel_posts)
    undone = get_card((await ana.click("Undo")).channel_posts)
    cancelled = get_card((await ana.send('/meeting cancel M-1 "No room"')).channel_posts)

    assert "✓ Thu 17 Dec, 10:00." in moved
    assert "2 of 4 could attend" in moved
    assert "15 Dec" not in moved
    assert "17 Dec" not in undone
    assert "Meeting cancelled." in cancelled


@pytest.mark.parametrize(
    "line",
    [
        f'{POLL} closes:"15 december 10:00" allow_duplicate:yes',
        '/poll extend P-1 "16 december" "More time"',
        '/poll add P-1 "3 december 10:00"',
        '/poll edit P-1 options:"3 december 10:00 | 16 december 14:00"',
    ],
)
async def test_no_time_may_lie_before_the_deadline(ana: Actor, line: str) -> None:
    refusal = (await ana.send(line, expect="refusal")).text
    assert "must close before its first time" in refusal or "is before the poll closes" in refusal


async def test_tomorrow_can_be_offered_under_a_minimum_voting_period(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea zone:UTC rules:ietf-rough-consensus")
    opened = await ana.send('/poll "When?" method:availability options:"2 december 11:00 | 3 december 11:00"')
    assert "Tue 1 Dec, 22:00" in opened.get_post()


async def test_holiday_does_not_extend_it_up_to_its_first_time(world: World, ana: Actor) -> None:
    await ana.send("/group pause 2 dec to 20 dec")
    await world.advance(days=13, hours=2)
    assert "M-1" in (await ana.send("/meeting list")).text


async def test_best_time_that_passed_during_downtime_is_not_chosen(world: World, ana: Actor) -> None:
    await world.simulation.close()
    world.simulation.clock.advance(timedelta(days=14, hours=3))
    await world.simulation.open()
    await world.advance(hours=1)

    shown = (await ana.send("/poll show P-1")).text
    assert "The best time has passed" in shown
    assert "M-1" not in (await ana.send("/meeting list")).text
    assert "Meeting scheduled for Wed 16 Dec" in (await ana.send("/poll choose P-1 2")).text
    await assert_verified(world)


@pytest.mark.parametrize(
    ("title", "is_linked"), [("PLENARY", True), ("Winter plenary", True), ("", True), ("Budget committee", False)]
)
async def test_meeting_at_one_of_its_times_answers_it_only_under_its_title(
    ana: Actor, title: str, *, is_linked: bool
) -> None:
    await ana.send(f'/meet when:"15 december 10:00" about:"{title}"')
    await ana.send("/poll close P-1 confirmed:yes")
    await ana.send('/meeting edit M-1 "17 december 10:00"')
    assert ("M-2" not in (await ana.send("/meeting list")).text) is is_linked
    assert ("17 Dec" in (await ana.send("/poll show P-1")).text) is is_linked


async def test_poll_that_opens_later_than_planned_still_closes_in_time(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f"{POLL} draft:yes", expect="refusal")  # Nobody knows when a draft will open.
    await ana.send(f'{POLL} opens:"10 december 9:00" closes:"14 december 9:00"')
    line = '/poll reschedule P-1 "14 december 9:00"'

    refusal = await ana.send(f'{line} closes:"15 december 12:00"', expect="refusal")
    await ana.send(line)

    assert "must close before its first time" in refusal.text
    closes_at = await world.read_db(lambda tx: tx.get_one(Poll, 1).closes_at)
    assert f"{closes_at:%d %b %H:%M}" == "14 Dec 21:30", "halfway to the first time"
