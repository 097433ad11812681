"""Each voting method end to end: what passes, and what a single vote changes."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.database_dump import tables
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import (
    CIVIL,
    GOVERNMENT,
    PRIVATE,
    entries,
    facts,
    four,
    in_a_row,
    seated,
)

HOUSES = 'method:houses threshold:"2/3 each"'


async def five(world: World) -> list[Actor]:
    return await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL, eve=CIVIL)


async def polled(actors: list[Actor], number: int, asked: str, votes: str) -> None:
    """Let the first actor open a poll, and cast one vote per actor in order."""
    opened = await actors[0].says(f'/poll open "Adopt draft {number}?" {asked}')
    assert opened.ok, opened.text
    lines = (f"/poll vote P-{number} {choice}" for choice in votes.split())
    await in_a_row(actors[0].world, zip(actors, lines, strict=False))


RANKED = 'method:ranked options:"Geneva | Nairobi | Montevideo"'
SCORED = 'method:score options:"Geneva | Nairobi"'
CALL = "method:call-for-consensus threshold:>1/2"
DEBIAN = f"{RANKED} rule:debian"
STV = f"{RANKED} rule:scottish-stv seats:2"


# Each row has the poll's arguments, the votes of Ana, Ben, Cleo, Dan and Eve, and the expected result.
DECIDED = [
    ("method:gradients", "1 6 7", "Passed. Yes: 2. No: 1."),
    ("method:gradients", "1 6 8", "Did not pass. 2 in favour, but 1 person blocks it."),
    ("method:fist", "5 3 abstain", "Passed. Yes: 2. No: 0. Abstained: 1."),
    ("method:fist", "5 2 abstain", "Did not pass. 1 in favour, but 1 person blocks it."),
    ("method:lazy-consensus", "", "Nobody replied. This is no decision."),
    ("method:lazy-consensus", "agree", "Nobody objected. 1 agreed. This is advice: 2 votes decide."),
    (CALL, "agree agree", "Passed. 2 agreed. Nobody objects."),
    (CALL, "abstain abstain", "Did not pass."),
    (RANKED, "1>2 2>1 3>2 2 1", "Nairobi. Then Geneva, Montevideo."),
    (RANKED, "1>2 2>1 abstain 2 1", "Tie. Geneva, Nairobi."),
    (f"{RANKED} rule:schulze", "1>2 2>1", "Tie. Geneva, Nairobi."),
    (DEBIAN, "1>3 1>3 1>2>3 1", "Geneva. 4 of 4 prefer it to Montevideo."),
    (DEBIAN, "1>3 1>3 1>2>3", "Montevideo. 3 prefer Geneva, 4 were needed."),
    (STV, "1 1>2 2 1>2 3", "Geneva and Nairobi. Then Montevideo."),
    (SCORED, "2=3 1=2 abstain", "Nairobi. 3 points. Geneva 2."),
    (SCORED, "2=3 1=3 abstain", "Tie. Geneva 3, Nairobi 3."),
    (HOUSES, "yes yes yes yes yes", "Passed. Yes: 5. No: 0."),
    (HOUSES, "yes yes yes yes abstain", "Did not pass. Yes: 4. No: 0. Abstained: 1."),
]


async def test_one_vote_makes_the_difference(world: World) -> None:
    actors = await five(world)
    for number, (arguments, votes, _) in enumerate(DECIDED, 1):
        await polled(actors, number, arguments, votes)
    await world.passes(days=7)
    for number, (arguments, votes, expected) in enumerate(DECIDED, 1):
        shown = (await actors[0].says(f"/poll show P-{number}")).text
        assert expected in " ".join(shown.split()), (arguments, votes)


WORDS = ("All for it", "For it", "For it, but", "No view", "Talk more", "Will follow", "Doubt it", "Block")


async def test_gradients_can_bear_the_words_of_the_group(world: World) -> None:
    ana, ben, cleo, *_ = await five(world)
    opened = await ana.says(f'/poll open "Adopt?" method:gradients options:"{" | ".join(WORDS)}"')
    assert opened.ok, opened.text
    assert (await ana.presses("1, All for it", on="P-1")).ok
    assert "6, Will follow" in (await ben.says('/poll vote P-1 "will follow"')).text
    assert "7, Doubt it" in (await cleo.says("/poll vote P-1 7")).text
    response = await ana.says('/poll open "Adopt?" method:gradients options:"Yes | No"')
    assert "Gradients have 8 steps" in response.text


async def test_nobody_assents_by_silence_who_is_away(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    for actor in (ana, ben, cleo, dan):
        assert (await actor.says("/member away since:2026-11-30 until:2026-12-31")).ok
    await ana.says('/poll open "Give Ana the budget?" method:lazy-consensus')
    await world.passes(days=7)
    assert "Nobody replied. This is no decision." in " ".join((await ana.says("/poll show P-1")).text.split())


async def test_nothing_that_is_kept_says_who_hummed_what(world: World) -> None:
    actors = await five(world)
    opened = await actors[0].says('/poll open "Which way?" method:hum options:"East | West"')
    assert opened.ok, opened.text
    choices = ("loud none", "1=loud, 2=soft", "soft loud", "1=loud", "none")
    for actor, choice in zip(actors, choices, strict=True):
        response = await actor.says(f"/poll vote P-1 {choice}")
        assert response.ok, response.text
    await world.passes(days=7)
    (closed,) = await facts(world, "poll.closed")
    result = closed["result"]
    assert isinstance(result, dict)
    assert result["passed"] == "undecided"
    assert result["overall"]["counts"] == [{"choice": "#1", "ballots": 3}, {"choice": "#2", "ballots": 1}]
    assert "ballot.cast" not in await entries(world, "P-1")
    assert not [cell for cell in map(str, await tables(world)) if "=loud" in cell or "=soft" in cell]


@pytest.mark.parametrize("publish", ["", " publish:yes"])
async def test_secret_rankings_are_published_only_where_that_was_announced(
    world: World, publish: str
) -> None:
    actors = await five(world)
    assert (await actors[0].says(f'/poll open "Board?" {RANKED} secret:yes{publish}')).ok
    for actor, choice in zip(actors, ("1>2", "1>3", "1>2", "2>3>1", "2"), strict=True):
        assert (await actor.says(f"/poll vote P-1 {choice}")).ok
    await world.passes(days=7)
    table_names = {cell.table for cell in await tables(world) if "#2>#3>#1" in str(cell)}
    assert table_names == ({"poll"} if publish else set())
    assert ("Votes as a file" in (await actors[0].says("/poll P-1")).text) is bool(publish)
    shown = (await actors[0].says("/poll P-1 file")).text
    assert ("1 2 3 1 0" in shown) is bool(publish)
    assert "ana" not in shown


async def test_the_votes_of_an_election_can_be_counted_again_outside(world: World) -> None:
    actors = await five(world)
    await polled(actors, 1, RANKED, "1>2 2>1 3>2 2 1")
    await world.passes(days=7)
    shown = " ".join((await actors[0].says("/poll P-1 file")).text.split())
    assert "Round 2: Montevideo excluded" in shown
    assert "convenor count P-1.blt --rule irv" in shown
    assert "(ana) 1 1 2 0" in shown


async def test_a_hum_is_for_it_and_then_against_it(world: World) -> None:
    ana, *_ = await five(world)
    assert "Answers: Yes and No." in (await ana.says('/poll "Adopt?" method:hum closes:friday')).text
    assert (await ana.says("/vote loud none")).ok


async def test_a_search_for_a_time_closes_before_it(world: World) -> None:
    ana, *_ = await five(world)
    command = '/poll "When?" method:availability options:"4 december 14:00 | 5 december 14:00"'
    assert "until Thu 3 Dec, 14:00." in (await ana.says(command)).text
    for line in (f'{command} closes:"5 december" again:yes', '/poll P-1 extend "6 december" "late"'):
        assert "Some of these times come before the poll closes." in (await ana.says(line)).text


async def test_a_time_to_meet_spares_everybody_s_night(world: World) -> None:
    """Evening in Paris is night in Tokyo."""
    ana, ben, cleo = world.people("ana", "ben", "cleo")
    assert (await ana.says('/group create "Tea" zone:Paris')).ok
    for actor, region, city in (
        (ana, "WEOG", "Paris"),
        (ben, "Asia-Pacific", "Tokyo"),
        (cleo, "WEOG", "Lisbon"),
    ):
        assert (await actor.says(f"/member join government region:{region}")).ok
        assert (await actor.says(f"/settings zone:{city}")).ok
    slots = "3 march 2027 22:00 | 3 march 2027 10:00"
    opened = await ana.says(f'/poll open "When do we meet?" method:availability options:"{slots}"')
    assert opened.ok, opened.text
    for actor, choice in ((ana, "yes yes"), (ben, "1=yes, 2=yes"), (cleo, "1=maybe, 2=yes")):
        assert (await actor.says(f"/poll vote P-1 {choice}")).ok
    await world.passes(days=7)
    (closed,) = await facts(world, "poll.closed")
    assert closed["result"]["suggested"] == "#1"  # type: ignore[index]


async def test_what_a_method_cannot_be_asked(world: World) -> None:
    ana, *_ = await five(world)
    for arguments, expected in [
        ("method:gradients secret:yes", "by name"),
        ('threshold:"2/3 each"', "Houses need method:houses"),
        ('method:hum options:"A | B" threshold:1/2', "cannot ask for a share"),
        (f"{RANKED} seats:2", "rule:scottish-stv"),
        (f"{RANKED} rule:scottish-stv seats:3", "write more answers"),
        ("rule:schulze", "for method:ranked only"),
        ('method:availability options:"soon | later"', "no clear time"),
        ('method:availability options:"1 march 2020 10:00 | 2 march 2027 10:00"', "has passed"),
        ('method:ranked options:"A > B | C"', "look like numbers or lists"),
        ("method:ranked", "two answers at least"),
    ]:
        response = await ana.says(f'/poll open "Adopt?" {arguments}')
        assert not response.ok
        assert expected in " ".join(response.text.split())
        assert "poll.opened" not in await entries(world)


async def test_a_roll_of_two_is_too_small_for_debians_rule(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT)
    response = await ana.says('/poll open "Who?" method:ranked rule:debian options:"A | B | None"')
    assert response.why is ErrorCode.CONFLICT
    assert "Debian's rule needs 3 people, and 2 can vote" in " ".join(response.text.split())


async def test_details_tell_how_loud_a_hum_was_and_whom_a_time_suits(world: World) -> None:
    actors = await five(world)
    await actors[0].says('/poll "Which way?" method:hum options:"East | West"')
    await actors[0].says('/poll "When" method:availability options:"4 december 14:00 | 4 december 23:00"')
    for number, actor in enumerate(actors):
        await actor.says(f"/vote P-1 East={'loud' if number else 'soft'}")
        await actor.says(f"/vote P-2 {number % 2 + 1}")
    await world.passes(days=7)
    assert "The hum\nEast: loud\nWest: quiet" in (await actors[0].says("/poll P-1")).text
    times = (await actors[0].says("/poll P-2")).text
    assert "Fri 4 Dec, 14:00  3         0" in times
    assert "Fri 4 Dec, 23:00  2         5" in times
    minutes = " ".join((await actors[0].says("/poll P-2 minutes")).text.split())
    assert "“When.” Fri 4 Dec 2026, 14:00. 3 of 5 can come." in minutes
