"""Breaking ties with a publicly verifiable draw (RFC 3797)."""

from __future__ import annotations

import json
from argparse import ArgumentParser
from pathlib import Path

import pytest

from bot.app import count
from bot.errors import ErrorCode
from bot.models.random_draw import key_of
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
from tests.support.snapshot import played_once

ELECTION = '/poll open "Who speaks for us?" method:ranked options:"Amina | Boris | Chen"'
CHOICE = '/poll open "Where do we meet?" options:"Geneva | Nairobi | Montevideo"'
ANNOUNCE = '/poll draw P-1 "EuroMillions of friday | DAX of friday"'
VALUES = ("3 7 21 30", "9319.5")
NUMBERS = f'/poll draw P-1 "{VALUES[0]} | {VALUES[1]}"'


@played_once
async def tied(world: World, asked: str = ELECTION) -> dict[str, Actor]:
    """Close a poll with two votes for each of its first two options. Ana coordinates and Ben facilitates."""
    people = {actor.name: actor for actor in await four(world)}
    assert (await people["ana"].says("/member role @ben facilitator")).ok
    opened = await people["ana"].says(asked)
    assert opened.ok, opened.text
    choices = ("1 > 2", "2 > 1", "1", "2") if "ranked" in asked else "1212"
    await in_a_row(
        world, zip(people.values(), (f"/poll vote P-1 {choice}" for choice in choices), strict=True)
    )
    assert (await world.passes(days=7)).post().startswith("Tie: ")
    return people


async def test_who_is_elected_before_the_tie_is_told(world: World) -> None:
    people = await four(world)
    await people[0].says(f"{ELECTION} rule:scottish-stv seats:2")
    for voter, line in zip(people, ("vote P-1 1", "vote P-1 1", "vote P-1 2", "vote 3 2"), strict=True):
        assert (await voter.says(f"/{line}")).ok, line
    assert "Boris, Chen. Elected already: Amina." in (await world.passes(days=7)).outcome()


def repeated(pool: list[str], folder: Path, out: object) -> list[str]:
    """Return the order that `convenor draw` produces."""
    (folder / "pool.txt").write_text("\n".join(pool), encoding="utf-8")
    parser = ArgumentParser(prog="convenor")
    draw = parser.add_subparsers(dest="command").add_parser("draw")
    count.add_arguments("draw", draw)
    sources = [word for value in VALUES for word in ("--source", value)]
    arguments = ["draw", "--pool", str(folder / "pool.txt"), *sources, "--pick", str(len(pool)), "--json"]
    assert count.run(parser.parse_args(arguments)) == 0
    data = json.loads(out.readouterr().out)  # type: ignore[attr-defined]
    return [pool[pick["selected"] - 1] for pick in data["picks"]]


@pytest.mark.parametrize("rule", ["irv", "schulze", "scottish-stv"])
@pytest.mark.parametrize("drawer", ["ana", "ben"])
async def test_whoever_draws_the_same_is_drawn(
    world: World,
    rule: str,
    drawer: str,
    tmp_path_factory: pytest.TempPathFactory,
    capsys: pytest.CaptureFixture[str],
) -> None:
    people = await tied(world, f"{ELECTION} rule:{rule}")
    response = await people[drawer].says(ANNOUNCE)
    assert response.ok, response.text
    assert "A draw will break the tie: Who speaks for us?" in response.post()
    assert "Answers: 1 Amina, 2 Boris and 3 Chen" in response.post()
    assert "EuroMillions of friday and DAX of friday" in response.post()
    await world.passes(days=3)
    await world.restarts()
    response = await people[drawer].says(NUMBERS)
    assert response.ok, response.text
    order = repeated(["Amina", "Boris", "Chen"], tmp_path_factory.mktemp("draw"), capsys)
    winner = next(name for name in order if name != "Chen")
    assert response.text.startswith(f"✓ {winner}.")
    assert f"{winner}: Who speaks for us?" in response.post()
    details = " ".join((await people["dan"].says("/poll P-1")).text.split())
    assert f"Order drawn: {order[0]}, {order[1]} and {order[2]}" in details
    assert 'convenor draw --pool FILE --source "3 7 21 30" --source "9319.5" --pick 3' in details
    minutes = " ".join((await people["dan"].says("/poll show P-1 part:minutes")).text.split())
    assert "The tie was broken by a draw (RFC 3797) from EuroMillions of friday and DAX of friday" in minutes
    (entry,) = await facts(world, "poll.drawn")
    assert entry["key"] == key_of(VALUES)
    assert [["Amina", "Boris", "Chen"][pick - 1] for pick in entry["picks"]] == order  # type: ignore[attr-defined]
    assert entry["result"]["passed"] == "yes"  # type: ignore[index]
    assert "fit together" in (await people["ana"].says("/record verify")).text


async def test_details_say_what_to_do(world: World) -> None:
    people = await tied(world, CHOICE)
    assert "A facilitator can break the tie" in " ".join((await people["dan"].says("/poll P-1")).text.split())
    response = await people["ben"].says(ANNOUNCE)
    assert "Answers: 1 Geneva and 2 Nairobi" in response.post()
    shown = " ".join((await people["dan"].says("/poll P-1")).text.split())
    assert "A facilitator enters their numbers when they are out." in shown


async def test_a_choice_is_drawn_between_those_that_tie(world: World) -> None:
    people = await tied(world, CHOICE)
    await people["ben"].says(ANNOUNCE)
    response = await people["ben"].says(NUMBERS)
    (entry,) = await facts(world, "poll.drawn")
    assert entry["pool"] == ["Geneva", "Nairobi"]
    winner = ("Geneva", "Nairobi")[entry["picks"][0] - 1]  # type: ignore[index]
    assert response.text.startswith(f"✓ {winner}.")
    assert (await entries(world, "P-1"))[-3:] == ["poll.closed", "poll.draw_announced", "poll.drawn"]
    assert f"{winner}." in (await people["ben"].says("/decision list")).text, "what passes is a decision"


async def test_numbers_need_an_announcement(world: World) -> None:
    people = await tied(world)
    response = await people["ben"].says(NUMBERS)
    assert response.why is ErrorCode.MALFORMED
    assert "No sources were announced yet" in response.text


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("3 7", "2 sources were announced"),
        ("3 | 7 | 8", "2 sources were announced"),
        ("3 | nine", "is no source"),
    ],
)
async def test_each_source_has_its_numbers(world: World, text: str, expected: str) -> None:
    people = await tied(world)
    await people["ben"].says(ANNOUNCE)
    response = await people["ben"].says(f'/poll draw P-1 "{text}"')
    assert response.why is ErrorCode.MALFORMED
    assert expected in response.text
    assert await facts(world, "poll.drawn") == []


async def test_sources_are_announced_anew_in_public_as_long_as_nothing_is_drawn(world: World) -> None:
    people = await tied(world)
    await people["ben"].says(ANNOUNCE)
    response = await people["ben"].says('/poll draw P-1 "the lottery of saturday"')
    assert "the lottery of saturday" in response.post()
    assert (await people["ben"].says('/poll draw P-1 "8 9"')).ok
    assert "In the place of: EuroMillions of friday and DAX of friday" in " ".join(response.post().split())
    _, again = await facts(world, "poll.draw_announced")
    assert again["instead_of"] == ["EuroMillions of friday", "DAX of friday"]
    drawn = " ".join((await people["dan"].says("/poll show P-1")).text.split())
    assert "In the place of: EuroMillions of friday and DAX of friday" in drawn
    response = await people["ben"].says('/poll draw P-1 "8 10"')
    assert response.why is ErrorCode.CONFLICT
    assert "This tie is broken already." in response.text


async def test_who_facilitates_is_asked_for_sources_then_for_their_numbers(world: World) -> None:
    people = await tied(world)
    for name in ("ana", "ben"):
        assert "This ended in a tie: Who speaks for us?" in (await people[name].whispers("/me")).text
    response = await people["ben"].presses("Break the tie")
    assert "Numbers that nobody knows yet, such as a lottery." in " ".join(response.text.split())
    await people["ben"].says(ANNOUNCE)
    assert "The draw waits for its numbers: Who speaks for us?" in (await people["ben"].says("/me")).text
    assert "Who speaks for us?" not in (await people["dan"].says("/me")).text
    response = await people["ben"].presses("Enter numbers")
    assert "EuroMillions of friday and DAX of friday" in " ".join(response.text.split())
    assert (await people["ben"].says(NUMBERS)).ok
    for name in ("ana", "ben"):
        assert "The draw" not in (await people[name].says("/me")).text


async def test_who_may_draw_and_when(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says(CHOICE)
    assert "This poll is not closed yet" in (await ana.says(ANNOUNCE)).text
    await ana.says("/poll vote P-1 1")
    await world.passes(days=7)
    response = await ana.says(ANNOUNCE)
    assert response.why is ErrorCode.CONFLICT
    assert "This poll has no tie to break." in response.text
    assert (await ben.says(ANNOUNCE)).why is ErrorCode.NOT_ALLOWED


async def test_a_tie_that_cannot_pass_is_not_drawn(world: World) -> None:
    people = await tied(world, f"{CHOICE} threshold:2/3")
    assert "draw" not in (await people["ben"].says("/poll show P-1")).text
    assert "no tie to break" in (await people["ben"].says(ANNOUNCE)).text


async def secretly_tied(world: World) -> list[Actor]:
    actors = await seated(
        world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL, eve=CIVIL, fay=CIVIL
    )
    assert (await actors[0].says(f"{ELECTION} secret:yes")).ok
    for actor, choice in zip(actors, ("1>3", "2>1", "1>2", "2>3", "1", "2"), strict=True):
        assert (await actor.says(f"/poll vote P-1 {choice}")).ok
    await world.passes(days=7)
    return actors


async def test_a_secret_election_is_counted_again_without_anybodys_ballot(world: World) -> None:
    ana, *_ = await secretly_tied(world)
    cells = await tables(world)
    assert {cell.table for cell in cells if "#1>#3" in str(cell)} == {"poll_tie"}
    assert not [cell for cell in cells if cell.table == "poll_tie" and "civil" in str(cell)]
    await ana.says(ANNOUNCE)
    response = await ana.says(NUMBERS)
    assert response.ok, response.text
    shown = (await ana.says("/poll P-1")).text
    assert "Order drawn:" in shown
    assert "Round" not in shown
    assert not [cell for cell in await tables(world) if "#1>#3" in str(cell) or "#2>#1" in str(cell)]


async def test_debians_rule_leaves_a_tie_to_the_casting_vote(world: World) -> None:
    people = {actor.name: actor for actor in await four(world)}
    await people["ana"].says(
        '/poll open "Who speaks for us?" method:ranked rule:debian options:"Amina | Boris | Nobody"'
    )
    for name, choice in zip(people, ("1>2>3", "2>1>3", "1>2>3", "2>1>3"), strict=True):
        assert (await people[name].says(f"/poll vote P-1 {choice}")).ok
    await world.passes(days=7)
    response = await people["ana"].says(ANNOUNCE)
    assert response.why is ErrorCode.CONFLICT
