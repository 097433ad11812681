"""Statements of interest, and the restrictions that follow from them."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.polls.selectors import determination
from storage import audit
from storage.polls import interests, polls
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, format_response
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.snapshot import cached_setup


@cached_setup
async def open_tea_poll(world: World, arguments: str = "") -> list[Actor]:
    actors = await create_group(world)
    await actors[0].send(f'/poll open "Buy tea from Leaf?" closes:"in 3 days" {arguments}')
    return actors


# Declaring


async def test_latest_statement_is_shown_to_members_but_not_observers(world: World) -> None:
    _, ben, cleo, _ = await create_group(world)
    assert "Members can read your statement" in (await ben.send('/disclose interest "I advise Leaf Ltd."')).text
    assert "I advise Leaf Ltd." in (await cleo.send("/member show @ben")).text
    assert (
        await ben.send('/disclose interest "I advise Leaf Ltd."', expect="refusal")
    ).error_code is ErrorCode.CONFLICT, "said already"
    await ben.send('/disclose interest "I advise nobody."')
    shown = (await cleo.send("/member show @ben")).text
    assert "I advise nobody." in shown
    assert "Leaf" not in shown
    (eve,) = world.get_actors("eve")
    await eve.send("/member join government role:observer")
    assert "nobody" not in (await eve.send("/member show @ben")).text, "observers do not read it"


async def test_statement_text_is_kept_out_of_the_audit_entry(world: World) -> None:
    _, ben, _cleo, _ = await create_group(world)
    await ben.send('/disclose interest "I advise Leaf Ltd."')

    def query(tx: UnitOfWork) -> str:
        return "".join(entry.body for entry in audit.iter_entries(tx, 1) if entry.kind == "member.interest_declared")

    assert "Leaf" not in await world.read_db(query)


@pytest.mark.parametrize(
    ("line", "code"),
    [
        ("/disclose interest", ErrorCode.INCOMPLETE),
        (f"/disclose interest {'x' * 2001}", ErrorCode.MALFORMED),
        ('/disclose P-9 interest "I sell tea"', ErrorCode.NOT_FOUND),
        ('/disclose interest "P-1"', ErrorCode.MALFORMED),
    ],
)
async def test_invalid_statement_is_rejected(world: World, line: str, code: ErrorCode) -> None:
    _, ben, _, _ = await open_tea_poll(world)
    assert (await ben.send(line, expect="refusal")).error_code is code
    assert "member.interest_declared" not in await list_audit_kinds(world)


async def test_trailing_poll_id_attaches_the_statement_to_that_poll(world: World) -> None:
    """Otherwise an interest in one poll would silently become a general statement."""
    _, ben, _, _ = await open_tea_poll(world)
    form = await ben.open_form('/disclose interest "I advise Leaf Ltd." P-1')
    assert "Members can read your statement in the poll." in (await ben.submit_form(form, **{"+recuse": ""})).text
    await ben.send("/vote P-1 yes")  # Without the tick the vote stays.


async def test_one_form_declares_an_interest_and_recuses(world: World) -> None:
    _, ben, cleo, dan = await open_tea_poll(world)
    declaring = await ben.open_form('/disclose P-1 interest "I sell tea."')
    recusing = await cleo.open_form('/poll recuse P-1 "I sell coffee."')
    assert (declaring.path, declaring.title) == (recusing.path, recusing.title)
    assert [field.value for field in declaring.fields if field.name != "poll"] == ["I sell tea.", ""]
    assert [field.value for field in recusing.fields if field.name != "poll"] == ["I sell coffee.", "recuse"]
    assert "I recuse myself from this poll" in format_response(recusing)
    assert "You have recused yourself from" in (await cleo.submit_form(recusing, **{"+recuse": "recuse"})).text
    await cleo.send("/vote P-1 yes", expect="refusal")
    assert "1 member has recused themselves. 1 person declared an interest." in (await dan.send("/poll P-1")).text
    assert "I sell coffee." in (await dan.send("/poll P-1 section:voters")).text
    assert [field.name for field in (await dan.open_form("/disclose interest")).fields] == ["answer"], (
        "no poll, no vote"
    )


# Scoring


async def test_empty_score_form_casts_no_ballot(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Grade the workshops" Cables, Radio method:score')
    form = await ben.open_form("/vote P-1")
    await ben.submit_form(form, **{field.name: "" for field in form.fields}, expect="refusal")
    assert "ballot.cast" not in await list_audit_kinds(world)


# Neutrality


async def test_facilitator_with_an_interest_cannot_overrule_objections(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world, charter="consent")
    await ana.send('/poll "Adopt?"')
    await ana.send("/member role @ben facilitator")
    await ana.send("/member role @dan facilitator")
    await cleo.send('/objection raise P-1 "Too dear"')
    await ben.send('/disclose P-1 interest "I sell tea" recuse:no')
    rejected = await ben.send('/objection overrule O-1 "It is cheap"', expect="refusal")
    assert rejected.error_code is ErrorCode.NOT_ALLOWED
    assert "You have declared a conflict of interest" in rejected.text
    assert (
        await ben.send('/objection respond O-1 "It is cheap"', expect="prompt")
    ).error_code is not ErrorCode.NOT_ALLOWED
    await dan.send('/objection overrule O-1 "It is cheap"')


async def test_proposer_and_member_with_an_interest_are_not_neutral(world: World) -> None:
    _, ben, cleo, _ = await open_tea_poll(world)
    await ben.send('/disclose P-1 interest "I sell tea" recuse:no')
    await cleo.send('/disclose interest "I sell coffee"')

    def query(tx: UnitOfWork) -> list[str]:
        poll = polls.find_by_number(tx, 1, 1)
        assert poll is not None
        assert interests.list_conflicted_participant_numbers(tx, poll.id) == [2]
        reasons = [determination.find_neutrality_conflict(tx, poll, ParticipantNumber(number)) for number in (1, 2, 3)]
        return [reason.source if isinstance(reason, Text) else "" for reason in reasons]

    assert await world.read_db(query) == [
        "You proposed this poll.",
        "You have declared a conflict of interest.",
        "",
    ]
