"""Unopposed agreements of a meeting are determined automatically, and nothing else is."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, IETF, W3C
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.snapshot import cached_setup

DECIDE = '/meeting decide "We ask three operators for data"'
BEN_ATTENDS = "ben: /meeting rsvp present"


async def run_script(world: World, *lines: str) -> None:
    for line in lines:
        name, _, command = line.partition(": ")
        await world.get_actor(name).send(command)


@cached_setup
async def start_meeting(world: World, rules: str = GNSO, host: str = "ana") -> list[Actor]:
    """Start a meeting chaired by `host`, in a group that Ana coordinates."""
    people = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL, "cleo": PRIVATE, "dan": CIVIL})
    await run_script(world, f"ana: /charter propose {rules}", f'{host}: /meet "Weekly call" "in 1 hour"')
    await world.advance(minutes=65)
    return people


@pytest.mark.parametrize(
    ("rules", "word", "day"),
    [(GNSO, "Full consensus", 8), (IETF, "Rough consensus", 15), (W3C, "Consensus", 8)],
)
async def test_unopposed_agreement_gets_the_charters_designation_automatically(
    world: World, rules: str, word: str, day: int
) -> None:
    ana, *_ = await start_meeting(world, rules)
    await run_script(world, BEN_ATTENDS, f"ana: {DECIDE}")
    await world.advance(days=day)
    for line in ("/poll show P-1", "/decision show D-1", "/meeting show M-1"):
        text = (await ana.send(line)).text
        assert re.search(rf"{word}\. No objections were raised by Tue\w* {day} Dec", text), text
        assert "erased" not in text
    assert word in (await ana.send("/decision list")).text
    assert "three operators" not in (await ana.send("/inbox")).text
    assert "recorded automatically" in (await ana.send('/outcome P-1 consensus "Because"', expect="refusal")).text


@pytest.mark.parametrize(
    "lines",
    [
        pytest.param([BEN_ATTENDS, f"ana: {DECIDE}", "ana: /member remove @dan reason:Loud"], id="removed"),
        pytest.param([BEN_ATTENDS, 'ana: /call "We ask three operators for data"'], id="no meeting agreed"),
        pytest.param([BEN_ATTENDS, f"ana: {DECIDE}", 'cleo: /object P-1 "Why three?"'], id="objection"),
        pytest.param(
            [
                BEN_ATTENDS,
                f"ana: {DECIDE}",
                'cleo: /object P-1 "Why three?"',
                "cleo: /objection withdraw O-1",
            ],
            id="withdrawn objection",
        ),
        pytest.param([BEN_ATTENDS, f"ana: {DECIDE}", 'eve: /object P-1 "Ask us" kind:comment'], id="comment"),
        pytest.param(
            [BEN_ATTENDS, f"ana: {DECIDE}", 'ana: /poll edit P-1 "We sell all data" confirmed:yes'], id="other words"
        ),
        pytest.param(
            [BEN_ATTENDS, f"ana: {DECIDE}", 'ana: /poll cancel P-1 "Oops"', "ana: /poll reopen P-1"],
            id="hidden",
        ),
    ],
)
async def test_doubtful_agreement_needs_a_manual_determination(world: World, lines: list[str]) -> None:
    ana, *_ = await start_meeting(world)
    await run_script(world, *lines)
    await world.advance(days=8)
    assert "will determine the outcome by" in (await ana.send("/poll show P-1")).text


async def test_chair_determines_an_agreement_below_the_quorum(world: World) -> None:
    ana, *_ = await start_meeting(world)
    await run_script(world, f"ana: {DECIDE}")
    await world.advance(days=8)
    assert "0 of 4 members replied. ana will determine the outcome by" in (await ana.send("/poll show P-1")).text


@pytest.mark.parametrize("rules", [IETF, W3C])
async def test_chair_and_a_guest_are_not_enough_attendance(world: World, rules: str) -> None:
    ana, *_ = await start_meeting(world, rules)
    await run_script(world, "ana: /meeting rsvp present who:Eve", f"ana: {DECIDE}")
    await run_script(world, f"ana: /vote P-1 {'live' if rules == IETF else 'agree'}")
    await world.advance(days=15)
    assert "will determine the outcome by" in (await ana.send("/poll show P-1")).text


async def test_member_cannot_fake_attendance(world: World) -> None:
    """Attendance recorded by a new member does not count, but attendance recorded by the chair does."""
    ana, *_ = await start_meeting(world, W3C)
    await run_script(world, 'ana: /call "First"')
    await world.advance(days=8)
    await run_script(world, "zed: /join government", 'ana: /meet "Second call" "in 1 hour"')
    await world.advance(minutes=65)
    await run_script(world, f"ana: {DECIDE}", "zed: /meeting rsvp present", "zed: /meeting rsvp present who:@ben")
    await world.advance(days=8)
    assert "will determine the outcome by" in (await ana.send("/poll show P-2")).text
    await run_script(world, 'ana: /meet "Third call" "in 1 hour"')
    await world.advance(minutes=65)
    await run_script(world, "ana: /meeting rsvp present who:@ben", f"ana: {DECIDE}")
    await world.advance(days=8)
    assert "No objections were raised by" in (await ana.send("/poll show P-3")).text


async def test_attendee_who_stands_aside_has_not_agreed(world: World) -> None:
    ana, *_ = await start_meeting(world, W3C)
    await run_script(world, BEN_ATTENDS, f"ana: {DECIDE}", "ben: /vote P-1 stand aside")
    await world.advance(days=8)
    assert "will determine the outcome by" in (await ana.send("/poll show P-1")).text


async def test_two_attendees_cannot_decide_for_a_large_group(world: World) -> None:
    ana, *_ = await start_meeting(world, W3C)
    await run_script(world, "ana: /member import " + " | ".join(f"@p{n}, government" for n in range(16)))
    await run_script(world, BEN_ATTENDS, f"ana: {DECIDE}")
    await world.advance(days=8)
    assert "will determine the outcome by" in (await ana.send("/poll show P-1")).text


async def test_early_close_with_an_absent_member_is_not_determined_automatically(world: World) -> None:
    ana, *_ = await start_meeting(world)
    votes = (f"{name}: /vote P-1 agree" for name in ("ana", "ben", "cleo"))
    await run_script(world, f"ana: {DECIDE}", 'dan: /away "in 20 days"', *votes)
    await world.advance(days=2)
    assert "will determine the outcome by" in (await ana.send("/poll close P-1 confirmed:yes")).text


async def test_silence_during_an_outage_is_not_agreement(world: World) -> None:
    ana, *_ = await start_meeting(world)
    await run_script(world, BEN_ATTENDS, f"ana: {DECIDE}")
    world.simulation.clock.advance(timedelta(days=8))
    await world.restart()
    assert "will determine the outcome by" in (await ana.send("/poll show P-1")).text


async def test_automatic_outcome_can_be_challenged(world: World) -> None:
    ana, _, cleo, _ = await start_meeting(world)
    await run_script(world, BEN_ATTENDS, f"ana: {DECIDE}")
    await world.advance(days=8)
    response = await cleo.send('/decision challenge D-1 "I was ill"')
    assert "Challenge submitted" in response.text
    assert "I was ill" in (await ana.send("/inbox")).text
    await run_script(world, 'ana: /decision respond D-1 "We had a week"')
    assert "The outcome was challenged but remains unchanged" in (await cleo.send("/decision show D-1")).text


# Comments on an earlier call


async def test_follow_up_poll_warns_of_unanswered_comments(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await run_script(world, "ana: /group settings public:yes")
    await world.advance(days=3)
    await run_script(
        world,
        'ana: /call "Draft policy on data retention" asks:comments link:https://example.org/a closes:"in 5 days"',
        'eve: /object P-1 "Too long" kind:comment',
    )
    await world.advance(days=6)
    warning = "1 comment on “Draft policy on data retention” is still awaiting a response."
    response = await ana.send('/poll "Draft policy on data retention?"', expect="refusal")
    assert response.text.startswith("1 comment is still awaiting a response.")
    for line in (
        '/poll "Adopt the data retention policy?"',
        '/call "Version 2" link:https://example.org/a',
        '/call "Adopt P-1"',
    ):
        response = await ana.send(line, expect="refusal")
        assert warning in response.text
    await ana.click("Post anyway")
    response = await ana.send('/call "Final report"')
    assert warning in response.text
    assert "comment" not in (await ana.send('/poll "Lunch at noon?"')).text
    await run_script(world, 'ana: /objection respond O-1 "It is shorter now" changes')
    assert "comment" not in (await ana.send('/call "Adopt the data retention policy"')).text
