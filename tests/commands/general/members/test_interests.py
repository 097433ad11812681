"""Statements of interest, and the restrictions that follow from them."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from bot.framework.registry import Registry
from bot.i18n import Text
from commands import FEATURES
from commands.polls.api.results import determination
from storage import audit
from storage.members import interests
from storage.polls import polls
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.poll_group import entries, facts, four
from tests.support.snapshot import played_once

REGISTRY = Registry(FEATURES)


@played_once
async def a_poll(world: World, more: str = "") -> list[Actor]:
    actors = await four(world)
    response = await actors[0].says(f'/poll open "Buy tea from Leaf?" closes:"in 3 days" {more}')
    assert response.ok, response.text
    return actors


# Declaring


async def test_an_interest_stands_on_the_member(world: World) -> None:
    _, ben, cleo, _ = await four(world)
    assert "Saved: “I advise Leaf Ltd.”" in (await ben.says('/member declare "I advise Leaf Ltd."')).text
    assert "I advise Leaf Ltd." in (await cleo.says("/member show @ben")).text
    assert (await ben.says('/member declare "I advise Leaf Ltd."')).why is ErrorCode.CONFLICT, "said already"
    await ben.says('/member declare "I advise nobody."')
    shown = (await cleo.says("/member show @ben")).text
    assert "I advise nobody." in shown
    assert "Leaf" not in shown
    (eve,) = world.people("eve")
    await eve.says("/member join government role:observer")
    assert "nobody" not in (await eve.says("/member show @ben")).text, "observers do not read it"


async def test_the_text_can_be_erased_and_the_record_holds(world: World) -> None:
    _, ben, _cleo, _ = await four(world)
    await ben.says('/member declare "I advise Leaf Ltd."')

    def query(tx: UnitOfWork) -> str:
        return "".join(entry.body for entry in audit.entries(tx, 1) if entry.kind == "member.declared")

    assert "Leaf" not in await world.reads(query)


@pytest.mark.parametrize(
    ("line", "code"),
    [
        ("/member declare", ErrorCode.INCOMPLETE),
        (f"/member declare {'x' * 2001}", ErrorCode.MALFORMED),
        ('/member declare "I sell tea" poll:P-9', ErrorCode.NOT_FOUND),
        ('/member declare "P-1"', ErrorCode.MALFORMED),
    ],
)
async def test_what_cannot_be_declared(world: World, line: str, code: ErrorCode) -> None:
    _, ben, _, _ = await a_poll(world)
    assert (await ben.says(line)).why is code
    assert "member.declared" not in await entries(world)


async def test_the_poll_may_be_named_at_the_end(world: World) -> None:
    """Otherwise an interest in one poll would silently become a general statement."""
    _, ben, _, _ = await a_poll(world)
    form = await ben.opens('/member declare "I advise Leaf Ltd. P-1"')
    assert "Members can read it in P-1." in (await ben.fills(form, **{"+recuse": ""})).text
    assert (await ben.says("/vote P-1 yes")).ok, "without the tick the vote stays"


async def test_one_window_declares_an_interest_and_gives_up_the_vote(world: World) -> None:
    _, ben, cleo, dan = await a_poll(world)
    declaring = await ben.opens('/member declare "I sell tea." poll:P-1')
    recusing = await cleo.opens('/poll recuse P-1 "I sell coffee."')
    assert (declaring.path, declaring.title) == (recusing.path, recusing.title)
    assert [field.value for field in declaring.fields if field.name != "poll"] == ["I sell tea.", ""]
    assert [field.value for field in recusing.fields if field.name != "poll"] == ["I sell coffee.", "recuse"]
    assert "I do not vote on this" in text_of(recusing)
    assert "You gave up your vote" in (await cleo.fills(recusing, **{"+recuse": "recuse"})).text
    assert not (await cleo.says("/vote P-1 yes")).ok
    assert "1 person gave up their vote. 1 person declared an interest." in (await dan.says("/poll P-1")).text
    assert "I sell coffee." in (await dan.says("/poll P-1 part:voters")).text
    assert [field.name for field in (await dan.opens("/member declare")).fields] == ["text"], (
        "no poll, no vote"
    )


# Scoring

GRADE = '/poll "Grade the workshops" parts:"Cables | Radio" method:score'


async def test_who_declares_an_interest_in_a_proposal_does_not_grade_it(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await ana.says(GRADE)
    await ben.says("/vote P-1 1=3, 2=5")
    await cleo.says("/vote P-1 1=2, 2=1")
    form = await ben.opens('/member declare "I proposed it." poll:P-1.2')
    assert "you do not grade it" in (await ben.fills(form, **{"+recuse": ""})).text
    assert (await ben.says('/member declare "I proposed it." poll:P-1.2 recuse:yes')).ok
    assert "You have no vote on part 2." in (await ben.says("/vote P-1 2=5")).text
    assert not (await ben.says("/vote P-1.2 5")).ok
    await world.passes(days=7)
    assert "1 Cables: Average 2.5\n2 Radio: Average 1.0" in (await ana.says("/poll P-1")).text


async def test_an_empty_window_gives_no_points(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says(GRADE)
    form = await ben.opens("/vote P-1")
    assert not (await ben.fills(form, **{field.name: "" for field in form.fields})).ok
    assert "ballot.cast" not in await entries(world)


async def test_an_interest_that_was_declared_before_grading_opens_holds(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await ana.says(f'{GRADE} opens:"in 1 day"')
    assert (await ben.says('/member declare "I proposed it." poll:P-1.2')).ok
    assert (await cleo.says('/member declare "I proposed both." poll:P-1')).ok
    await world.passes(days=1)
    for actor, line in ((ben, "/vote P-1.2 5"), (cleo, "/vote P-1 5"), (cleo, "/vote P-1.1 5")):
        assert "you do not grade it" in (await actor.says(line)).text
    assert (await ben.says("/vote P-1 5")).ok
    await world.passes(days=8)
    assert "2 Radio: No result" in (await ana.says("/poll P-1")).text


# Neutrality


async def test_a_facilitator_with_an_interest_is_asked_to_hand_over(world: World) -> None:
    ana, _, _, dan = await a_poll(world)
    await ana.says("/member role @ben facilitator")
    declared = await ana.says('/member declare "I advise Leaf" poll:P-1 recuse:no')
    assert "Somebody else has to decide about P-1." in declared.text
    assert "You declared an interest in P-1. Hand it over" in (await ana.whispers("/me")).text
    await world.restarts()
    prompt = await ana.presses("Hand over")
    assert "who" in prompt.text
    reassigned = await ana.says("/poll handover P-1 @ben")
    assert reassigned.ok
    assert reassigned.text.startswith("Handed over to ben:")
    assert "You look after this now:" in (await world.person("ben").says("/me")).text
    assert "Hand it over" not in (await ana.whispers("/me")).text
    assert await facts(world, "poll.handed") == [{"to": 2}]
    assert (await ana.says("/poll handover P-1 @ben")).why is ErrorCode.CONFLICT
    assert "ana handed it over to ben." in (await dan.says("/poll show P-1")).text


async def test_a_member_who_opened_it_is_asked_too(world: World) -> None:
    """The proposer remains responsible for a poll after losing the facilitator role."""
    ana, ben, _, _ = await four(world)
    await ana.says("/member role @ben facilitator")
    await ben.says('/poll open "Buy tea?" closes:"in 3 days"')
    await ana.says("/member role @ben member")
    declared = await ben.says('/member declare "I sell tea" poll:P-1 recuse:no')
    assert "Somebody else has to decide" in declared.text
    assert (await ben.says("/poll handover P-1 @ana")).ok


async def test_who_cannot_hand_over_to_whom(world: World) -> None:
    ana, _, cleo, _ = await a_poll(world)
    await ana.says("/member role @cleo facilitator")
    await ana.says("/member role @dan facilitator")
    await cleo.says('/member declare "I sell tea" poll:P-1 recuse:no')
    await ana.says('/poll open "Never?"')
    await ana.says('/poll withdraw P-2 "asked too early"')
    for name, line, code, expected in [
        ("ben", "/poll handover P-1 @ana", ErrorCode.NOT_ALLOWED, "Only ana or a facilitator"),
        ("ana", "/poll handover P-1 @ana", ErrorCode.MALFORMED, "That is you"),
        ("ana", "/poll handover P-1 @ben", ErrorCode.MALFORMED, "not a facilitator"),
        ("ana", "/poll handover P-1 @zoe", ErrorCode.NOT_FOUND, "zoe"),
        ("ana", "/poll handover P-1 @cleo", ErrorCode.MALFORMED, "cleo is not neutral"),
        ("ana", "/poll handover P-2 @dan", ErrorCode.CONFLICT, "cancelled"),
    ]:
        rejected = await world.person(name).says(line)
        assert rejected.why is code, line
        assert expected in rejected.text
        assert await facts(world, "poll.handed") == []


async def test_who_has_an_interest_does_not_rule_on_objections(world: World) -> None:
    ana, ben, cleo, dan = await a_poll(world, "method:consent")
    await ana.says("/member role @ben facilitator")
    await ana.says("/member role @dan facilitator")
    await cleo.says('/objection raise P-1 "Too dear"')
    await ben.says('/member declare "I sell tea" poll:P-1 recuse:no')
    rejected = await ben.says('/objection rule O-1 "It is cheap"')
    assert rejected.why is ErrorCode.NOT_ALLOWED
    assert "You declared an interest" in rejected.text
    assert (await ben.says('/objection answer O-1 "It is cheap"')).why is not ErrorCode.NOT_ALLOWED
    assert (await dan.says('/objection rule O-1 "It is cheap"')).ok


async def test_whoever_judges_can_ask_who_may_not(world: World) -> None:
    _, ben, cleo, _ = await a_poll(world)
    await ben.says('/member declare "I sell tea" poll:P-1 recuse:no')
    await cleo.says('/member declare "I sell coffee"')

    def query(tx: UnitOfWork) -> list[str]:
        poll = polls.find_by_number(tx, 1, 1, None)
        assert poll is not None
        assert interests.declared(tx, poll.id) == [2]
        reasons = [determination.why_not_neutral(tx, poll, number) for number in (1, 2, 3)]
        return [reason.source if isinstance(reason, Text) else "" for reason in reasons]

    assert await world.reads(query) == ["You asked the question.", "You declared an interest.", ""]
