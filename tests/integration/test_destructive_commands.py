"""Destructive commands run immediately only if their arguments are unambiguous, and they can be undone."""

from datetime import timedelta

import pytest

from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds
from tests.support.snapshot import cached_setup

UNDO_PERIOD = timedelta(hours=1)


@cached_setup
async def create_poll_and_action_item(world: World) -> Actor:
    """Create a group with a poll that has two votes and an action item, and return Ana."""
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" "in 5 days"')
    for actor in (ana, ben):
        await actor.send("/vote P-1 yes")
    await ana.send('/action "Write the report"')
    return ana


@pytest.mark.parametrize(
    "line",
    [
        "/member remove @dan as facilitator",
        "/member remove @dan reason: as facilitator",
        "/member remove @dan until january confirmed:yes",
        "/poll P-1 cancel my vote",
        "/action A-1 done except the annex",
    ],
)
async def test_ambiguous_destructive_command_needs_confirmation(world: World, line: str) -> None:
    ana = await create_poll_and_action_item(world)
    before = await list_audit_kinds(world)
    assert "Do you want to run this command?" in (await ana.send(line, expect="prompt")).text
    assert await list_audit_kinds(world) == before


@pytest.mark.parametrize(
    "line",
    [
        '/member remove @dan "as facilitator"',
        '/member remove @dan reason:"as facilitator"',
    ],
)
async def test_quoted_or_named_reason_needs_no_confirmation(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    assert (await ana.send(line)).text == "Removed: dan. “as facilitator”\n[1] Undo"


async def test_undoing_a_removal_restores_the_vote_and_action_items(world: World) -> None:
    ana, _, _, dan = await create_group(world)
    await ana.send('/poll "Adopt?" "in 5 days" binding:no')
    await dan.send("/vote P-1 yes")
    await ana.send('/action "Write the report" @dan')
    await ana.send('/member remove @dan "Has left"')
    await dan.send("/vote P-1 no", expect="refusal")
    assert (await ana.click("Undo")).text == "Undone. Membership restored for dan."
    await dan.send("/vote P-1 no")
    await world.advance(hours=2)
    assert not await list_audit_facts(world, "action.declined")
    assert "dan" in (await ana.send("/action list")).text


async def test_removal_cannot_be_undone_after_an_hour(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Write the report" @dan')
    await ana.send('/member remove @dan "Has left"')
    await world.advance(hours=UNDO_PERIOD.total_seconds() / 3600)
    assert await list_audit_facts(world, "action.declined")
    assert (await ana.click("Undo", expect="refusal")).text == "The one-hour limit for undoing this action has passed."
    rejected = await ana.send("/member reinstate @dan", expect="refusal")
    assert "has been removed in the last hour" in rejected.text


async def test_one_day_poll_runs_for_24_hours(world: World) -> None:
    ana, *_ = await create_group(world)
    await world.advance_to(world.now.replace(hour=23, minute=30))
    assert read_turnout((await ana.send('/poll "Adopt?" 1 day')).get_post()) == (0, 4)
    (opened,) = await list_audit_facts(world, "poll.opened")
    assert str(opened["closes"]).startswith(f"{world.now + timedelta(days=1):%Y-%m-%dT%H:%M}")


async def test_extension_is_added_to_the_current_deadline(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" friday')
    assert "Sun 6 Dec" in (await ana.send('/poll P-1 extend 2 days "Holidays"')).text
    await ana.send('/action "Write the report" friday')
    assert "is now due Fri 11 Dec" in (await ana.send("/action postpone A-1 1 week")).text


async def test_scottish_stv_asks_the_voter_to_resolve_equal_ranks(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Who leads?" "Ann" "Bob" "Cem" method:ranked rule:scottish-stv')
    prompt = await ben.send('/vote P-1 "Ann = Bob > Cem"', expect="refusal")
    assert prompt.text == "Options cannot be ranked equally. Which option do you rank first?\n[1] Ann  [2] Bob"
    assert "1. Bob 2. Ann 3. Cem" in (await ben.click("Bob")).text


async def test_text_without_an_id_is_reviewed_after_the_item_is_picked(world: World) -> None:
    ana = await create_poll_and_action_item(world)
    await ana.send('/action cancel reason:"Not needed"', expect="refusal")
    prompt = await ana.click("A-1 Write the report", expect="prompt")
    assert prompt.text.startswith("Do you want to run this command?")
