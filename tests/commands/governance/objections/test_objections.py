"""Objections: raising, supporting, responding to, resolving, overruling and withdrawing them."""

from __future__ import annotations

import asyncio
from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import Reply
from storage.objections import objections
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, at_once, entries, facts, seated
from tests.support.snapshot import played_once

OBJECTS = '/object P-1 "It leaves out the islands"'


@played_once
async def five(world: World, asked: str = '/poll open "Adopt?" method:consent') -> list[Actor]:
    """Open Ana's poll P-1. Ana is the coordinator, Ben a facilitator, and Cleo, Dan and Eve are members."""
    actors = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE, dan=CIVIL, eve=CIVIL)
    assert (await actors[0].says("/member role @ben facilitator")).ok
    response = await actors[0].says(asked)
    assert response.ok, response.text
    return actors


def result(world: World) -> str:
    return text_of(Reply(world.card("P-1").blocks))


@played_once
async def objected(world: World) -> list[Actor]:
    """Open the poll and let Cleo raise objection O-1."""
    _, _, cleo, *_ = actors = await five(world)
    assert (await cleo.says(OBJECTS)).ok
    return actors


# Effect on the poll


async def test_an_objection_is_a_vote_and_stops_the_poll_while_it_is_open(world: World) -> None:
    ana, _, cleo, *_ = await five(world)
    await ana.says("/vote P-1 agree")
    await cleo.says(OBJECTS)
    assert await entries(world, "O-1") == ["objection.raised"], "written down once"
    assert "ballot.cast" in (await entries(world, "P-1"))[-1:], "objecting is taking part"
    await ana.says('/object O-1 answer "Section 2 names them" changes')
    await world.passes(days=7)
    assert "Did not pass. 1 agreed, but 1 objection is open." in result(world)
    assert (await facts(world, "poll.closed"))[0]["objections"] == {"standing": ["O-1"], "settled": []}


async def test_once_it_is_resolved_the_poll_passes(world: World) -> None:
    ana, _, cleo, *_ = await five(world)
    await ana.says("/vote P-1 agree")
    await cleo.says(OBJECTS)
    await ana.says('/object O-1 answer "Section 2 names them" changes')
    await world.restarts()
    await cleo.says("/object O-1 resolved")
    await cleo.presses("Agree")
    await world.passes(days=7)
    assert "Passed. 2 agreed. 1 objection was resolved." in result(world)
    assert "fit together" in (await cleo.says("/record verify")).text


async def test_the_same_words_after_an_answer_keep_the_objection(world: World) -> None:
    ana, _, cleo, *_ = await objected(world)
    await ana.says('/object O-1 answer "Section 2 names them" changes')
    assert (await cleo.says(OBJECTS)).text.startswith("Your objection stays open.")
    assert (await cleo.says(OBJECTS)).text == "Nothing was changed."
    assert await entries(world, "O-1") == ["objection.raised", "objection.answered", "objection.kept"]


async def test_who_promised_a_change_is_told_until_the_proposal_is_edited(world: World) -> None:
    ana, _, cleo, *_ = await objected(world)
    await ana.says('/object O-1 answer "I shall name them." changes')
    await cleo.says("/object O-1 resolved")
    notice = "cleo agrees to your change. Please edit the proposal:"
    assert [notice in text for text in (await world.passes(days=1)).told("ana")] == [True]
    digest, message = (await world.passes(days=5)).told("ana")
    assert digest.startswith("Your week in Tea")
    assert "Adopt? Closes" in message, "her vote is missing, too"
    assert notice not in message, "that was told"
    assert (await ana.says('/poll edit P-1 "Adopt section 2, with names?"')).ok
    assert notice not in (await ana.whispers("/me")).text


async def test_a_vote_to_object_has_its_objection_and_another_vote_withdraws_it(world: World) -> None:
    _, _, cleo, *_ = await five(world)
    response = await cleo.says('/vote P-1 object reason:"Islands!"')
    assert response.text == "Objection posted: “Islands!”\nana is asked to answer.\n[1] Withdraw\nAdopt?"
    assert "Your objection is withdrawn." in (await cleo.says("/vote P-1 agree")).text
    assert "Blocked" not in result(world)
    await cleo.says('/object P-1 "Nor does it name the lakes"')
    assert "cleo objects. Nor does it name the lakes" in result(world)
    assert await entries(world, "O-1") == ["objection.raised", "objection.withdrawn", "objection.reworded"]


async def test_what_polls_read_of_them(world: World) -> None:
    *_, dan, eve = await objected(world)
    await dan.says("/object O-1 support")
    await eve.says('/object P-1 "Too dear"')
    summary = await world.reads(lambda tx: objections.summarize_objections(tx, 1))
    assert summary.standing == summary.unanswered == ("O-1", "O-2")
    assert summary.latest is not None
    assert (summary.latest.name, summary.latest.text) == ("eve", "Too dear")
    assert len(summary.holders) == 3, "they never count as in favour"
    await eve.says("/object O-2 withdraw")
    summary = await world.reads(lambda tx: objections.summarize_objections(tx, 1))
    assert summary.standing == ("O-1",)


async def test_in_a_vote_it_counts_as_no_and_votes_decide(world: World) -> None:
    ana, ben, cleo, *_ = await five(world, '/poll open "Adopt?" method:vote')
    assert "It counts as no, unless you vote." in (await cleo.says(OBJECTS)).text
    assert "cleo objects. It leaves out the islands" in result(world)
    for actor in (ana, ben):
        await actor.says("/vote P-1 yes")
    await world.passes(days=7)
    assert "Passed. Yes: 2. No: 1." in result(world)


async def test_a_comment_never_blocks(world: World) -> None:
    ana, _, cleo, *_ = await five(world)
    zoe = world.person("zoe")
    assert "Only members can object." in (await zoe.says(OBJECTS)).text
    await zoe.says("/member join government role:observer")
    assert "you can add a comment" in (await zoe.says(OBJECTS)).text, "observers cannot vote"
    response = await zoe.says('/object P-1 "It is long" kind:concern')
    assert response.text.startswith(
        "Comment posted: “It is long”\nana is asked to answer.\nIt does not block."
    )
    assert "comment" not in result(world)
    assert "A comment does not block" in (await ana.says('/object O-1 overrule "No"')).text
    await cleo.says("/vote P-1 agree")
    await world.passes(days=7)
    assert "Passed." in result(world)


# Late objections


async def test_an_objection_in_the_last_day_gives_more_time_once(world: World) -> None:
    ana, _, cleo, dan, _ = await five(world)
    await world.passes(days=6, hours=20)
    assert (await cleo.says(OBJECTS)).ok
    assert "later than planned: there is a new objection." in result(world)
    closes = world.now + timedelta(hours=48)
    assert [entry["closes"] for entry in await facts(world, "poll.put-off")] == [
        f"{closes:%Y-%m-%dT%H:%M}:00.000000Z"
    ]
    await ana.says('/object O-1 answer "Page 2" stays')
    await cleo.says("/object O-1 resolved")
    await world.passes(hours=47)
    await dan.says('/object P-1 "Too dear"')
    await world.passes(hours=1)
    assert "Did not pass." in result(world), "it moves once"


async def test_published_rules_can_forbid_that(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, cleo=PRIVATE)
    await ana.says("/group charter propose alac-no-objection")
    await ana.says('/call "Adopt?"')
    await world.passes(days=6, hours=20)
    assert (await world.person("cleo").says(OBJECTS)).ok
    assert await facts(world, "poll.put-off") == []
    await world.passes(hours=4)
    assert "Did not pass." in result(world)


async def test_at_the_instant_of_the_close_it_is_too_late(world: World) -> None:
    *_, dan, _ = await objected(world)
    closes = world.now.replace(day=8)
    for line in ('/object P-1 "No"', "/object O-1 support"):
        assert "Too late: this poll closed" in text_of(await at_once(world, closes, dan, line))


# Permissions


async def test_who_answers_resolves_and_overrules(world: World) -> None:
    ana, ben, cleo, dan, eve = await objected(world)
    await dan.says("/object O-1 support")
    for actor, line in (
        (cleo, '/object O-1 answer "No" stays'),
        (eve, '/object O-1 answer "No" stays'),
        (eve, "/object O-1 resolved"),
        (eve, "/object O-1 withdraw"),
        (ana, '/object O-1 overrule "No"'),
    ):
        response = await actor.says(line)
        assert response.why is ErrorCode.NOT_ALLOWED, (line, response.text)
    assert "Only ana or a facilitator can answer" in (await eve.says('/object O-1 answer "No" stays')).text
    await ana.says("/member role @dan facilitator")
    response = await dan.says('/object O-1 overrule "No"')
    assert response.text == "Only a neutral facilitator can overrule it. You supported an objection."
    assert (await ben.says('/object O-1 overrule "Page 4"')).ok
    response = await cleo.says('/object P-1 "But the islands"')
    assert response.text == "ben overruled your objection. You can add a comment.\n[1] Add a comment"
    response = await cleo.says('/vote P-1 object "But the islands"')
    assert response.text == "ben overruled your objection, so it does not block.\n[1] Withdraw\nAdopt?"


async def test_a_facilitator_answers_for_who_objects_to_their_own_question(world: World) -> None:
    ana, ben, cleo, *_ = await five(world)
    await ana.says(OBJECTS)
    await ana.says('/poll open "Print it?" method:consent')
    await cleo.says('/object P-2 "Too dear"')
    inbox = (await ben.whispers("/inbox")).text
    assert "ana objects to “Adopt?”" in inbox
    assert "cleo objects" not in inbox, "that is for Ana to answer"


async def test_each_sees_the_buttons_of_what_they_can_do(world: World) -> None:
    actors = await five(world)
    ana, ben, cleo, dan, _ = actors
    await cleo.says(OBJECTS)
    seen = {
        actor.name: (await actor.says("/object O-1")).text.splitlines()[-1] for actor in (ana, ben, cleo, dan)
    }
    assert seen == {
        "ana": "[1] Answer  [2] Support",
        "ben": "[1] Answer  [2] Support  [3] Overrule",
        "cleo": "[1] Withdraw  [2] Edit",
        "dan": "[1] Support",
    }


async def test_who_supports_hears_that_nobody_objects_any_more(world: World) -> None:
    _, _, cleo, dan, _ = await objected(world)
    await dan.says("/object O-1 support")
    await cleo.says("/object O-1 withdraw")
    assert "cleo no longer objects." in (await dan.whispers("/me")).text


async def test_it_stands_in_the_daily_message_and_in_the_digest(world: World) -> None:
    ana, *_ = await objected(world)
    response = await world.passes(days=1)
    assert any("cleo objects to “Adopt?”" in text for text in response.told("ana"))
    response = await world.passes(days=5)
    assert any("cleo waits for an answer to an objection: Adopt?" in text for text in response.told("ana"))
    response = await ana.says('/object O-1 answer "Page 2" stays')
    messages = (*response.told("cleo"), *(await world.passes(hours=1)).told("cleo"))
    assert any("ana answered your objection: Page 2" in text for text in messages), (
        "at once: it closes tomorrow"
    )


async def test_who_left_can_object_again_once_they_are_back(world: World) -> None:
    _, _, cleo, *_ = await five(world)
    await cleo.says("/member leave")
    assert not (await cleo.says(OBJECTS)).ok
    assert (await cleo.says("/join private sector")).ok
    assert (await cleo.says(OBJECTS)).ok
    assert (await cleo.says("/object O-1 withdraw")).ok


@pytest.mark.parametrize("line", ["answer No stays", "support", "resolved", "withdraw", "overrule No"])
async def test_what_is_settled_stays_so(world: World, line: str) -> None:
    _, ben, cleo, *_ = await objected(world)
    await cleo.says("/object O-1 withdraw")
    assert (await ben.says(f"/object O-1 {line}")).text == "This objection is settled: withdrawn."


async def test_the_same_objection_to_a_changed_question_is_a_new_vote(world: World) -> None:
    ana, _, cleo, *_ = await objected(world)
    assert (await ana.says('/poll P-1 edit "Adopt the second draft?"')).ok
    assert (await cleo.says(OBJECTS)).text.startswith("Objection posted")
    assert (await cleo.says(OBJECTS)).text == "Nothing was changed."


async def test_an_objection_is_found_by_its_poll(world: World) -> None:
    ana, ben, cleo, *_ = await objected(world)
    await ben.says('/object P-1 "Too long"')
    response = await ana.says('/objection P-1 answer "Page 2" stays')
    assert response.text.startswith("Which one do you mean?")
    assert (await cleo.says("/object P-1 withdraw")).text.startswith("Withdrawn.")
    assert (await ana.says('/objection P-1 answer "Page 2" stays')).text.startswith("Answer sent: “Page 2”")


async def test_typed_alone_it_offers_the_open_proposals(world: World) -> None:
    _, _, cleo, *_ = await five(world)
    assert "Adopt?" in (await cleo.says("/object")).text
    await cleo.presses("Adopt?")
    assert "Object to P-1" in text_of(world.answer)


# Invariants


async def test_the_words_are_beside_the_record_and_not_in_it(world: World) -> None:
    _, _, cleo, *_ = await objected(world)
    assert await facts(world, "objection.raised") == [{"poll": "P-1", "kind": "objection"}]
    await cleo.whispers("/privacy erase sure:yes")
    assert "islands" not in result(world)


async def test_an_objection_of_another_group_is_none(world: World) -> None:
    _, _, cleo, *_ = await objected(world)
    await cleo.says('/group create "Coffee"', "#side")
    assert (await cleo.says("/objection show O-1", "#side")).why is ErrorCode.NOT_FOUND


async def test_many_object_at_once(world: World) -> None:
    actors = await five(world)
    responses = await asyncio.gather(*(world.sends(actor.request(OBJECTS)) for actor in actors))
    assert all(isinstance(response, Reply) and response.accepted for response in responses)
    summary = await world.reads(lambda tx: objections.summarize_objections(tx, 1))
    assert len(summary.standing) == 5


async def test_who_supports_an_open_objection_has_taken_part(world: World) -> None:
    ana, ben, cleo, dan, eve = await objected(world)
    response = await dan.says("/object O-1 support")
    assert "2 of 5 voted" in response.post()
    assert (await dan.says("/vote")).text.startswith("No poll waits for your vote.")
    for actor in (ana, ben, eve):
        await actor.says("/vote P-1 agree")
    assert (await ana.says("/poll P-1 close")).text.startswith("An objection is open."), "nobody is missing"
    assert "Close now" not in (await ana.says("/inbox")).text
    await cleo.says("/object O-1 withdraw")
    assert "Adopt?" in (await dan.says("/vote")).text, "now Dan is asked again"


async def test_a_withdrawn_objection_is_no_vote_any_more(world: World) -> None:
    ana, _, cleo, *_ = await five(world)
    await ana.says("/vote P-1 agree")
    await cleo.says(OBJECTS)
    response = await cleo.says("/object O-1 withdraw")
    assert response.text == "Withdrawn.\nIt leaves out the islands\n[1] Agree  [2] Stand aside  [3] Undo"
    assert "1 of 5 voted" in response.post()
    await world.passes(days=7)
    assert "object" not in (await ana.says("/poll P-1 votes")).text


async def test_an_overruled_objection_is_told_with_the_result(world: World) -> None:
    ana, ben, cleo, *_ = await five(world)
    await ana.says("/vote P-1 agree")
    await cleo.says(OBJECTS)
    await ben.says('/object O-1 overrule "Page 4 has them."')
    await world.passes(days=7)
    assert "Passed. 1 agreed. 1 objection was overruled." in result(world)
