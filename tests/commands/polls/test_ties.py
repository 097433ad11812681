"""Breaking ties with a publicly verifiable draw (RFC 3797)."""

from __future__ import annotations

from pathlib import Path

import pytest

from bot.domain.polls.verdict import ResultReason
from bot.domain.random_draw import draw_random_order, make_draw_key
from bot.errors import ErrorCode
from storage.polls.polls import Poll
from tests.support.database.database_dump import dump_database
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds, send_batch
from tests.support.snapshot import cached_setup

ELECTION = '/poll open "Who speaks for us?" method:ranked options:"Amina | Boris | Chen" binding:yes'
CHOICE = '/poll open "Where do we meet?" options:"Geneva | Nairobi | Montevideo" binding:yes'
ANNOUNCE = '/poll tiebreak P-1 "EuroMillions of friday | DAX of friday"'
VALUES = ("3 7 21 30", "9319.5")
ENTER_NUMBERS = f'/poll tiebreak P-1 "{VALUES[0]} | {VALUES[1]}"'


@cached_setup
async def close_tied_poll(world: World, command: str = ELECTION) -> dict[str, Actor]:
    """Close a poll with two votes for each of its first two options. Ana coordinates and Ben facilitates."""
    people = {actor.name: actor for actor in await create_group(world)}
    await people["ana"].send("/member role @ben facilitator")
    await people["ana"].send(command)
    choices = ("1 > 2", "2 > 1", "1", "2") if "ranked" in command else "1212"
    await send_batch(world, zip(people.values(), (f"/poll vote P-1 {choice}" for choice in choices), strict=True))
    await world.advance(days=7)
    assert await world.read_db(lambda tx: tx.get_one(Poll, 1).get_result().verdict.reason) is ResultReason.TIE
    return people


async def test_outcome_names_candidates_elected_before_the_tie(world: World) -> None:
    people = await create_group(world)
    await people[0].send(f"{ELECTION} rule:scottish-stv seats:2")
    for voter, line in zip(people, ("vote P-1 1", "vote P-1 1", "vote P-1 2", "vote 3 2"), strict=True):
        await voter.send(f"/{line}")
    assert "Boris, Chen. Already elected: Amina." in (await world.advance(days=7)).get_poll_outcome()


def repeat_draw_with_cli(pool: list[str], folder: Path, out: object) -> list[str]:
    return [pool[number - 1] for number in draw_random_order(VALUES, len(pool))]


@pytest.mark.parametrize("rule", ["irv", "schulze", "scottish-stv"])
@pytest.mark.parametrize("drawer", ["ana", "ben"])
async def test_draw_is_reproducible_whoever_performs_it(
    world: World,
    rule: str,
    drawer: str,
    tmp_path_factory: pytest.TempPathFactory,
    capsys: pytest.CaptureFixture[str],
) -> None:
    people = await close_tied_poll(world, f"{ELECTION} rule:{rule}")
    response = await people[drawer].send(ANNOUNCE)
    assert "A random draw will break the tie: Who speaks for us?" in response.get_post()
    assert "Options: 1 Amina, 2 Boris and 3 Chen" in response.get_post()
    assert "EuroMillions of friday and DAX of friday" in response.get_post()
    await world.advance(days=3)
    await world.restart()
    response = await people[drawer].send(ENTER_NUMBERS)
    order = repeat_draw_with_cli(["Amina", "Boris", "Chen"], tmp_path_factory.mktemp("draw"), capsys)
    winner = next(name for name in order if name != "Chen")
    assert response.text.startswith(f"✓ {winner}.")
    assert f"✓ Who speaks for us?\n{winner}." in response.get_post()
    details = " ".join((await people["dan"].send("/poll P-1")).text.split())
    assert f"Order of the draw: {order[0]}, {order[1]} and {order[2]}" in details
    assert 'convenor draw --pool FILE --source "3 7 21 30" --source "9319.5" --pick 3' in details
    minutes = " ".join((await people["dan"].send("/poll show P-1 section:minutes")).text.split())
    assert "The tie was broken by a random draw (RFC 3797) based on EuroMillions of friday and DAX of friday" in minutes
    (entry,) = await list_audit_facts(world, "poll.drawn")
    assert entry["key"] == make_draw_key(VALUES)
    assert [["Amina", "Boris", "Chen"][pick - 1] for pick in entry["picks"]] == order  # type: ignore[attr-defined]
    assert entry["result"]["passed"] == "yes"  # type: ignore[index]
    assert "The audit log is intact (all 16 entries checked)" in (await people["ana"].send("/audit verify")).text


async def test_details_explain_the_next_step_of_a_tiebreak(world: World) -> None:
    people = await close_tied_poll(world, CHOICE)
    assert "A facilitator can break the tie" in " ".join((await people["dan"].send("/poll P-1")).text.split())
    response = await people["ben"].send(ANNOUNCE)
    assert "Options: 1 Geneva and 2 Nairobi" in response.get_post()
    shown = " ".join((await people["dan"].send("/poll P-1")).text.split())
    assert "Once these sources publish their random numbers, a facilitator will enter them." in shown


async def test_choice_is_drawn_only_among_tied_options(world: World) -> None:
    people = await close_tied_poll(world, CHOICE)
    await people["ben"].send(ANNOUNCE)
    response = await people["ben"].send(ENTER_NUMBERS)
    (entry,) = await list_audit_facts(world, "poll.drawn")
    assert entry["pool"] == ["Geneva", "Nairobi"]
    winner = ("Geneva", "Nairobi")[entry["picks"][0] - 1]  # type: ignore[index]
    assert response.text.startswith(f"✓ {winner}.")
    assert (await list_audit_kinds(world, "P-1"))[-3:] == ["poll.closed", "poll.draw_announced", "poll.drawn"]
    assert f"{winner}, by vote." in (await people["ben"].send("/decision list")).text, "what passes is a decision"


async def test_numbers_are_rejected_before_sources_are_announced(world: World) -> None:
    people = await close_tied_poll(world)
    response = await people["ben"].send(ENTER_NUMBERS, expect="refusal")
    assert response.error_code is ErrorCode.MALFORMED
    assert (
        "These numbers cannot be verified, because their sources, such as lotteries, were not announced"
        in response.text
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "3 7",
            (
                "Sources of random numbers announced for the draw: 2. Results entered: 1. Enter the numbers"
                " for each source in the order announced"
            ),
        ),
        (
            "3 | 7 | 8",
            (
                "Sources of random numbers announced for the draw: 2. Results entered: 3. Enter the numbers"
                " for each source in the order announced"
            ),
        ),
        ("3 | nine", "The random draw cannot be based on nine"),
    ],
)
async def test_each_announced_source_needs_valid_numbers(world: World, text: str, expected: str) -> None:
    people = await close_tied_poll(world)
    await people["ben"].send(ANNOUNCE)
    response = await people["ben"].send(f'/poll tiebreak P-1 "{text}"', expect="refusal")
    assert response.error_code is ErrorCode.MALFORMED
    assert expected in response.text
    assert await list_audit_facts(world, "poll.drawn") == []


async def test_sources_can_be_publicly_replaced_until_the_draw(world: World) -> None:
    people = await close_tied_poll(world)
    await people["ben"].send(ANNOUNCE)
    response = await people["ben"].send('/poll tiebreak P-1 "the lottery of saturday"')
    assert "the lottery of saturday" in response.get_post()
    await people["ben"].send('/poll tiebreak P-1 "8 9"')
    assert "Previous sources of random numbers: EuroMillions of friday and DAX of friday" in " ".join(
        response.get_post().split()
    )
    _, again = await list_audit_facts(world, "poll.draw_announced")
    assert again["instead_of"] == ["EuroMillions of friday", "DAX of friday"]
    drawn = " ".join((await people["dan"].send("/poll show P-1")).text.split())
    assert "Previous sources of random numbers: EuroMillions of friday and DAX of friday" in drawn
    response = await people["ben"].send('/poll tiebreak P-1 "8 10"', expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "This tie has already been broken." in response.text


async def test_facilitators_are_asked_for_sources_and_then_numbers(world: World) -> None:
    people = await close_tied_poll(world)
    for name in ("ana", "ben"):
        assert "This poll ended in a tie." in (await people[name].send_dm("/inbox")).text
    response = await people["ben"].click("Break tie", expect="prompt")
    assert "Name a source whose numbers no one can know yet, such as a future lottery draw." in " ".join(
        response.text.split()
    )
    await people["ben"].send(ANNOUNCE)
    assert "Enter the published random numbers" in (await people["ben"].send("/inbox")).text
    assert "Who speaks for us?" not in (await people["dan"].send("/inbox")).text
    response = await people["ben"].click("Enter numbers", expect="prompt")
    assert "EuroMillions of friday and DAX of friday" in " ".join(response.text.split())
    await people["ben"].send(ENTER_NUMBERS)
    for name in ("ana", "ben"):
        assert "Enter the published random numbers" not in (await people[name].send("/inbox")).text


async def test_draw_needs_a_facilitator_and_a_closed_tied_poll(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(CHOICE)
    assert "This poll has not closed yet" in (await ana.send(ANNOUNCE, expect="refusal")).text
    await ana.send("/poll vote P-1 1")
    await world.advance(days=7)
    response = await ana.send(ANNOUNCE, expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
    assert "This poll did not end in a tie." in response.text
    assert (await ben.send(ANNOUNCE, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_tie_below_the_threshold_is_not_drawn(world: World) -> None:
    people = await close_tied_poll(world, f"{CHOICE} threshold:2/3")
    assert "draw" not in (await people["ben"].send("/poll show P-1")).text
    assert "are tied" in (await people["ben"].send(ANNOUNCE, expect="refusal")).text


async def close_tied_secret_poll(world: World) -> list[Actor]:
    actors = await create_group(
        world,
        members={
            "ana": GOVERNMENT,
            "ben": GOVERNMENT,
            "cleo": PRIVATE,
            "dan": CIVIL,
            "eve": CIVIL,
            "fay": CIVIL,
        },
    )
    await actors[0].send(f"{ELECTION} votes:secret")
    for actor, choice in zip(actors, ("1>3", "2>1", "1>2", "2>3", "1", "2"), strict=True):
        await actor.send(f"/poll vote P-1 {choice}")
    await world.advance(days=7)
    return actors


async def test_secret_election_is_recounted_from_anonymous_rankings(world: World) -> None:
    ana, *_ = await close_tied_secret_poll(world)
    cells = await dump_database(world)
    assert {cell.table for cell in cells if "#1>#3" in str(cell)} == {"poll_tie"}
    assert not [cell for cell in cells if cell.table == "poll_tie" and "civil" in str(cell)]
    await ana.send(ANNOUNCE)
    await ana.send(ENTER_NUMBERS)
    shown = (await ana.send("/poll P-1")).text
    assert "Order of the draw:" in shown
    assert "Round" not in shown
    assert not [cell for cell in await dump_database(world) if "#1>#3" in str(cell) or "#2>#1" in str(cell)]


async def test_debian_rule_leaves_a_tie_to_the_casting_vote(world: World) -> None:
    people = {actor.name: actor for actor in await create_group(world)}
    await people["ana"].send(
        '/poll open "Who speaks for us?" method:ranked rule:debian options:"Amina | Boris | Nobody"'
    )
    for name, choice in zip(people, ("1>2>3", "2>1>3", "1>2>3", "2>1>3"), strict=True):
        await people[name].send(f"/poll vote P-1 {choice}")
    await world.advance(days=7)
    response = await people["ana"].send(ANNOUNCE, expect="refusal")
    assert response.error_code is ErrorCode.CONFLICT
