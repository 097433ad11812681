"""Recusal: a member permanently leaves a poll's roll, quorum and thresholds."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import Reply
from commands.polls.handlers.details import get_roll
from storage.polls import polls
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.poll_group import (
    CIVIL,
    GOVERNMENT,
    PRIVATE,
    at_once,
    entries,
    facts,
    four,
    seated,
)
from tests.support.snapshot import played_once

SURE = "sure:yes"
"""The argument that skips the confirmation."""


@played_once
async def opened(world: World, more: str = "") -> list[Actor]:
    """Add four members and open a poll."""
    actors = await four(world)
    response = await actors[0].says(f'/poll open "Buy tea?" closes:"in 3 days" {more}')
    assert response.ok, response.text
    return actors


async def test_who_steps_aside_is_out_and_the_ballot_is_void(world: World) -> None:
    ana, ben, cleo, _ = await opened(world, "quorum:1")
    await ben.says("/poll vote P-1 no")
    recused = await ben.says(f'/poll recuse P-1 "I sell tea." {SURE}')
    assert recused.ok
    assert "What you had voted does not count." in recused.text
    assert "0 of 3 voted" in recused.post()
    voters = (await cleo.says("/poll show P-1 part:voters")).text
    assert "ben (gave up the vote)" in voters
    assert "I sell tea." in voters
    shown = (await ben.says("/poll P-1")).text
    assert "You gave up your vote on this." in shown
    assert "1 person gave up their vote." in shown
    assert "You have not voted" not in shown
    assert await entries(world, "P-1") == ["poll.opened", "ballot.cast", "ballot.voided", "poll.recused"]
    assert await facts(world, "poll.recused") == [
        {"participant": 2, "roll": {"stakeholder": GOVERNMENT, "seats": 1, "available": 1}}
    ]
    assert (await ana.says("/record verify")).ok


async def test_the_others_make_the_quorum_and_can_close_early(world: World) -> None:
    ana, ben, cleo, dan = await opened(world, "quorum:1")
    for actor in (ana, cleo, dan):
        await actor.says("/poll vote P-1 yes")
    assert (await ana.says("/poll close P-1")).why is ErrorCode.CONFLICT
    await ben.says(f'/poll recuse P-1 "I sell tea" {SURE}')
    closed = await ana.says("/poll close P-1")
    assert closed.ok
    assert closed.text.startswith("✓ Passed. Yes: 3. No: 0.")


async def test_nobody_steps_aside_by_mistake(world: World) -> None:
    _, ben, _, _ = await opened(world)
    response = await ben.says('/poll recuse P-1 "I sell tea."')
    assert response.why is ErrorCode.INCOMPLETE
    assert "cannot be undone" in response.text
    assert await entries(world, "P-1") == ["poll.opened"]
    assert (await ben.says("/poll vote P-1 yes")).ok


async def test_it_cannot_be_undone(world: World) -> None:
    _, ben, _, _ = await opened(world)
    await ben.says(f'/poll recuse P-1 "x" {SURE}')
    again = await ben.says(f'/poll recuse P-1 "x" {SURE}')
    assert again.why is ErrorCode.CONFLICT
    assert "cannot be undone" in again.text
    for line in ("/poll vote P-1 yes", "/poll vote P-1 none"):
        rejected = await ben.says(line)
        assert rejected.why is ErrorCode.NOT_ALLOWED
        assert "You gave up your vote" in rejected.text
    await world.restarts()
    assert (await ben.says("/poll vote P-1 yes")).why is ErrorCode.NOT_ALLOWED
    assert "Buy tea?" not in (await ben.whispers("/me")).text


async def test_who_left_the_group_has_no_vote_to_give_up(world: World) -> None:
    _, ben, _, _ = await opened(world)
    await ben.says("/member leave")
    assert not (await ben.says(f'/poll recuse P-1 "x" {SURE}')).ok


@pytest.mark.parametrize(
    ("name", "line", "code", "expected"),
    [
        ("eve", f'/poll recuse P-1 "x" {SURE}', ErrorCode.NOT_ALLOWED, "You have no vote in this poll"),
        ("zoe", f'/poll recuse P-1 "x" {SURE}', ErrorCode.NOT_ALLOWED, "You have no vote in this poll"),
        ("ben", f'/poll recuse P-9 "x" {SURE}', ErrorCode.NOT_FOUND, "P-9"),
        ("ben", f'/poll recuse P-2 "x" {SURE}', ErrorCode.CONFLICT, "Voting opens"),
    ],
)
async def test_who_cannot_step_aside(
    world: World, name: str, line: str, code: ErrorCode, expected: str
) -> None:
    ana, *_ = await opened(world)
    await world.person("eve").says("/member join government role:observer")
    await ana.says('/poll open "Later?" opens:tomorrow')
    rejected = await world.person(name).says(line)
    assert rejected.why is code
    assert expected in rejected.text


async def test_not_after_the_close(world: World) -> None:
    _, ben, _, _ = await opened(world)
    closes = world.now + timedelta(days=3)
    late = await at_once(world, closes, ben, f'/poll recuse P-1 "x" {SURE}')
    assert isinstance(late, Reply)
    assert late.why is ErrorCode.CONFLICT
    assert "closed" in text_of(late)
    await world.passes(minutes=1)
    assert "Too late" in (await ben.says(f'/poll recuse P-1 "x" {SURE}')).text


async def test_an_objection_of_the_ballot_goes_with_it(world: World) -> None:
    _, ben, *_ = await opened(world, "method:consent")
    await ben.says('/objection raise P-1 "It is too dear."')
    recused = await ben.says(f'/poll recuse P-1 "x" {SURE}')
    assert "Your objection is withdrawn." in recused.text


# Secret polls


async def test_a_secret_ballot_is_taken_out_and_nobody_learns_whether_it_was_there(world: World) -> None:
    stakeholders = dict.fromkeys(("ana", "ben", "cleo", "dan", "eve", "fay"), GOVERNMENT)
    ana, ben, cleo, *others = await seated(world, **stakeholders)
    await ana.says('/poll open "Elect ana?" closes:"in 3 days" secret:yes')
    await ben.says("/poll vote P-1 no")
    voted = await ben.says(f'/poll recuse P-1 "x" {SURE}')
    silent = await cleo.says(f'/poll recuse P-1 "x" {SURE}')
    assert voted.text == silent.text
    assert await entries(world, "P-1") == ["poll.opened", "poll.recused", "poll.recused"]
    assert await secret_rows(world) == (0, 0)
    for actor in (ana, *others):
        await actor.says("/poll vote P-1 yes")
    assert await secret_rows(world) == (4, 4)
    closed = await world.passes(days=3)
    assert closed.outcome().startswith("Passed")


async def secret_rows(world: World) -> tuple[int, int]:
    """Return the number of secret ballots and the number of turnout rows."""
    import sqlalchemy as sa

    from storage.polls.ballots import TURNOUT
    from storage.polls.secret_ballots import SECRET_BALLOT

    def query(tx: UnitOfWork) -> tuple[int, int]:
        box = tx.scalars(sa.select(sa.func.count()).select_from(SECRET_BALLOT)).first()
        turnout = tx.scalars(sa.select(sa.func.count()).select_from(TURNOUT)).first()
        return box or 0, turnout or 0

    return await world.reads(query)


async def test_too_few_are_left_for_a_secret_to_pass(world: World) -> None:
    """With a single voter, the outcome would reveal the vote."""
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/poll open "Elect ana?" closes:"in 3 days" secret:yes')
    await ana.says("/poll vote P-1 yes")
    assert (await ben.says(f'/poll recuse P-1 "x" {SURE}')).ok
    closed = await world.passes(days=3)
    assert closed.outcome().startswith("No result")
    assert "1 yes" not in closed.post()


# Neutrality and the voter roll


async def test_who_stepped_aside_judges_nothing(world: World) -> None:
    ana, ben, cleo, _ = await opened(world, "method:consent")
    await ana.says("/member role @ben facilitator")
    await cleo.says('/objection raise P-1 "Too dear"')
    await ben.says(f'/poll recuse P-1 "x" {SURE}')
    rejected = await ben.says('/objection rule O-1 "No"')
    assert rejected.why is ErrorCode.NOT_ALLOWED
    assert "You stepped aside." in rejected.text


async def test_the_sizes_of_the_roll_are_those_of_its_rows(world: World) -> None:
    ana, ben, cleo, dan = await opened(world)
    for actor in (dan, ana, cleo):
        await actor.says(f'/poll recuse P-1 "x" {SURE}')
        await world.restarts()
    poll = await world.reads(lambda tx: polls.find_by_number(tx, 1, 1, None))
    assert poll is not None
    assert {name: size for name, size, *_ in json.loads(poll.roll)} == {
        GOVERNMENT: 1,
        PRIVATE: 0,
        CIVIL: 0,
        "technical community": 0,
    }
    await ben.says("/poll vote P-1 yes")
    assert (await world.passes(days=3)).outcome().startswith("Passed. Yes: 1. No: 0.")


async def test_who_gave_up_a_vote_on_a_part_has_none_after_more_time(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    for actor in (ana, ben):
        await actor.says("/join government")
    await ana.says('/poll "Adopt all?" parts:"Green tea\nBlack tea\nWhite tea" closes:"in 5 days"')
    assert (await ben.says("/poll recuse P-1.2 sure:yes")).ok
    assert (await ana.says('/poll extend P-1 "in 9 days" "came late"')).ok
    assert not (await ben.says("/vote P-1.2 yes")).ok


async def test_who_steps_aside_from_a_part_counts_for_the_others_only(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Adopt all?" parts:"Green tea | Black tea"')
    assert (await ben.says(f"/poll recuse P-1.2 {SURE}")).ok

    def count_voters(tx: UnitOfWork) -> list[int]:
        return [sum(size.available for size in get_roll(item)) for item in polls.list_items(tx, 1)]

    assert await world.reads(count_voters) == [4, 3]
