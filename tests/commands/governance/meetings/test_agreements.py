"""Unopposed agreements of a meeting are determined automatically, and nothing else is."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, IETF, W3C
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

DECIDE = '/meeting decide "We ask three operators for data"'
HERE = "ben: /meeting come here"


async def play(world: World, *lines: str) -> None:
    for line in lines:
        name, _, command = line.partition(": ")
        response = await world.person(name).says(command)
        assert response.ok, (line, response.text)


@played_once
async def meeting(world: World, rules: str = GNSO, host: str = "ana") -> list[Actor]:
    """Start a meeting chaired by `host`, in a group that Ana coordinates."""
    people = await seated(world, ana=GOVERNMENT, ben=CIVIL, cleo=PRIVATE, dan=CIVIL)
    await play(world, f"ana: /group charter propose {rules}", f'{host}: /meet "Weekly call" "in 1 hour"')
    await world.passes(minutes=65)
    return people


@pytest.mark.parametrize(
    ("rules", "word", "day"),
    [(GNSO, "Full consensus", 8), (IETF, "Rough consensus", 15), (W3C, "Consensus", 8)],
)
async def test_it_is_declared_in_the_word_of_the_rules_and_says_so(
    world: World, rules: str, word: str, day: int
) -> None:
    ana, *_ = await meeting(world, rules)
    await play(world, HERE, f"ana: {DECIDE}")
    await world.passes(days=day)
    for line in ("/poll show P-1", "/decision show D-1", "/meeting show M-1"):
        text = (await ana.says(line)).text
        assert re.search(rf"{word}\. Nobody objected by Tue\w* {day} Dec", text), text
        assert "erased" not in text
    assert word in (await ana.says("/decision list")).text
    assert "three operators" not in (await ana.says("/inbox")).text
    assert "declared by itself" in (await ana.says('/outcome P-1 consensus "Because"')).text


@pytest.mark.parametrize(
    "lines",
    [
        pytest.param([HERE, f"ana: {DECIDE}", "ana: /member remove @dan reason:Loud"], id="removed"),
        pytest.param([HERE, 'ana: /call "We ask three operators for data"'], id="no meeting agreed"),
        pytest.param([HERE, f"ana: {DECIDE}", 'cleo: /object P-1 "Why three?"'], id="objection"),
        pytest.param(
            [HERE, f"ana: {DECIDE}", 'cleo: /object P-1 "Why three?"', "cleo: /objection withdraw O-1"],
            id="withdrawn objection",
        ),
        pytest.param([HERE, f"ana: {DECIDE}", 'eve: /object P-1 "Ask us" kind:comment'], id="comment"),
        pytest.param([HERE, f"ana: {DECIDE}", 'ana: /poll edit P-1 "We sell all data"'], id="other words"),
        pytest.param(
            [HERE, f"ana: {DECIDE}", 'ana: /poll cancel P-1 "Oops"', "ana: /poll reopen P-1"], id="hidden"
        ),
    ],
)
async def test_else_a_person_declares_it(world: World, lines: list[str]) -> None:
    ana, *_ = await meeting(world)
    await play(world, *lines)
    await world.passes(days=8)
    assert "declares the outcome by" in (await ana.says("/poll show P-1")).text


async def test_where_silence_is_agreement_the_chair_needs_no_list(world: World) -> None:
    ana, *_ = await meeting(world)
    await play(world, f"ana: {DECIDE}")
    await world.passes(days=8)
    assert "Full consensus. Nobody objected by" in (await ana.says("/poll show P-1")).text


@pytest.mark.parametrize("rules", [IETF, W3C])
async def test_elsewhere_the_chair_and_a_guest_are_no_meeting(world: World, rules: str) -> None:
    ana, *_ = await meeting(world, rules)
    await play(world, "ana: /meeting come here who:Eve", f"ana: {DECIDE}")
    await play(world, f"ana: /vote P-1 {'live' if rules == IETF else 'agree'}")
    await world.passes(days=15)
    assert "declares the outcome by" in (await ana.says("/poll show P-1")).text


async def test_a_member_cannot_make_up_a_meeting(world: World) -> None:
    """Attendance recorded by a new member does not count, but attendance recorded by the chair does."""
    ana, *_ = await meeting(world, W3C)
    await play(world, 'ana: /call "First"')
    await world.passes(days=8)
    await play(world, "zed: /join government", 'ana: /meet "Second call" "in 1 hour"')
    await world.passes(minutes=65)
    await play(world, f"ana: {DECIDE}", "zed: /meeting come here", "zed: /meeting come here who:@ben")
    await world.passes(days=8)
    assert "declares the outcome by" in (await ana.says("/poll show P-2")).text
    await play(world, 'ana: /meet "Third call" "in 1 hour"')
    await world.passes(minutes=65)
    await play(world, "ana: /meeting come here who:@ben", f"ana: {DECIDE}")
    await world.passes(days=8)
    assert "Nobody objected by" in (await ana.says("/poll show P-3")).text


async def test_who_was_there_and_stands_aside_has_not_agreed(world: World) -> None:
    ana, *_ = await meeting(world, W3C)
    await play(world, HERE, f"ana: {DECIDE}", "ben: /vote P-1 stand aside")
    await world.passes(days=8)
    assert "declares the outcome by" in (await ana.says("/poll show P-1")).text


async def test_two_people_do_not_decide_for_a_large_group(world: World) -> None:
    ana, *_ = await meeting(world, W3C)
    await play(world, "ana: /member import " + " | ".join(f"@p{n}, government" for n in range(16)))
    await play(world, HERE, f"ana: {DECIDE}")
    await world.passes(days=8)
    assert "declares the outcome by" in (await ana.says("/poll show P-1")).text


async def test_who_is_away_has_the_whole_time_to_object(world: World) -> None:
    ana, *_ = await meeting(world)
    votes = (f"{name}: /vote P-1 agree" for name in ("ana", "ben", "cleo"))
    await play(world, f"ana: {DECIDE}", 'dan: /away "in 20 days"', *votes)
    await world.passes(days=2)
    assert "declares the outcome by" in (await ana.says("/poll close P-1 sure:yes")).text


async def test_silence_during_an_outage_is_no_agreement(world: World) -> None:
    ana, *_ = await meeting(world)
    await play(world, HERE, f"ana: {DECIDE}")
    world.stage.clock.move(timedelta(days=8))
    await world.restarts()
    assert "declares the outcome by" in (await ana.says("/poll show P-1")).text


async def test_it_can_be_challenged_and_the_chair_answers(world: World) -> None:
    ana, _, cleo, _ = await meeting(world)
    await play(world, HERE, f"ana: {DECIDE}")
    await world.passes(days=8)
    response = await cleo.says('/decision challenge D-1 "I was ill"')
    assert "A facilitator is asked to answer" in response.text
    assert "I was ill" in (await ana.says("/inbox")).text
    await play(world, 'ana: /decision answer D-1 "We had a week"')
    assert "Kept after a challenge" in (await cleo.says("/decision show D-1")).text


# Comments on an earlier call


async def test_who_goes_on_with_a_text_hears_of_its_comments(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await play(world, "ana: /group set public:yes")
    await world.passes(days=3)
    await play(
        world,
        'ana: /call "Draft policy on data retention" asks:comments link:https://example.org/a closes:"in 5 days"',
        'eve: /object P-1 "Too long" kind:comment',
    )
    await world.passes(days=6)
    warning = "1 comment on “Draft policy on data retention” has no answer yet."
    response = await ana.says('/poll "Draft policy on data retention?"')
    assert response.text.startswith("1 comment has no answer yet.")
    for line in (
        '/poll "Adopt the data retention policy?"',
        '/call "Version 2" link:https://example.org/a',
        '/call "Adopt P-1"',
    ):
        response = await ana.says(line)
        assert not response.ok
        assert warning in response.text
    assert (await ana.presses("Post anyway")).ok
    response = await ana.says('/call "Final report"')
    assert response.ok
    assert warning in response.text
    assert "comment" not in (await ana.says('/poll "Lunch at noon?"')).text
    await play(world, 'ana: /objection answer O-1 "It is shorter now" changes')
    assert "comment" not in (await ana.says('/call "Adopt the data retention policy"')).text
