"""Mediation after a challenge, and the suspension of the appeal period."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest

from bot.contracts.interactions import Form
from storage.decisions import decisions
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, create_determined_decision
from tests.support.scenarios.poll_group import list_audit_kinds

MEDIATE = '/action mediate "Find a budget" who:@eve decision:D-1'


async def create_answered_challenge(world: World) -> list[Actor]:
    """Create a decision that Ana determined and Dan challenged. He has seven days to appeal her response."""
    actors = await create_determined_decision(world, GNSO, "consensus", "challenge_period=7 days")
    await actors[3].send('/decision challenge D-1 "Money"')
    assert "only after the response to your challenge" in (await actors[3].send(MEDIATE, expect="refusal")).text
    await actors[0].send('/decision respond D-1 "Enough"')
    return actors


async def get_appeal_deadline(world: World) -> datetime:
    decision = await world.read_db(lambda tx: decisions.find_by_number(tx, 1, 1))
    assert decision is not None
    assert decision.appeal_until is not None
    return decision.appeal_until


async def test_appeal_period_is_suspended_once_while_the_mediation_is_open(world: World) -> None:
    _, _, _, dan, eve = await create_answered_challenge(world)
    deadline = await get_appeal_deadline(world)
    assert "Request mediation" not in (await eve.send("/decision show D-1")).text
    assert "Request mediation" in (await dan.send_dm("/inbox")).text
    await dan.send("/decision show D-1")
    await dan.click("Request mediation", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert form.fields[0].value == "Mediate the dispute over D-1: Adopt?"
    added = await dan.submit_form(form, text=form.fields[0].value, who="eve")
    assert "The appeal period is suspended" in added.text
    assert "already in mediation" in (await dan.send(MEDIATE, expect="refusal")).text

    await world.advance(days=10)
    await eve.send("/action done A-1")
    assert await get_appeal_deadline(world) == deadline + timedelta(days=10)
    await eve.send("/action reopen A-1")
    await world.advance(days=1)
    await eve.send("/action done A-1")
    assert "suspended only once" in (await dan.send(MEDIATE)).text
    assert await get_appeal_deadline(world) == deadline + timedelta(days=10)
    kinds = await list_audit_kinds(world, "D-1")
    assert kinds[-2:] == ["decision.appeal_period_suspended", "decision.appeal_period_resumed"]


async def test_undo_restores_the_suspension_with_its_original_limit(world: World) -> None:
    _, _, _, dan, eve = await create_answered_challenge(world)
    deadline = await get_appeal_deadline(world)
    await dan.send(MEDIATE)
    await world.advance(days=10)
    await eve.send("/action done A-1")
    await world.advance(minutes=5)
    await eve.send("/undo confirmed:yes")
    assert await get_appeal_deadline(world) == deadline + timedelta(days=30)
    await world.advance(days=2)
    await eve.send("/action done A-1")
    assert await get_appeal_deadline(world) == deadline + timedelta(days=12, minutes=5)


@pytest.mark.parametrize(("days", "can_appeal"), [(0, True), (36, True), (37, False)])
async def test_suspension_lasts_thirty_days_at_most(world: World, days: int, can_appeal: bool) -> None:
    _, _, _, dan, _ = await create_answered_challenge(world)
    await dan.send(MEDIATE)
    await world.advance(days=days)
    await dan.send('/decision appeal D-1 "Still no budget"', expect="success" if can_appeal else "refusal")


async def test_mediator_is_neither_party(world: World) -> None:
    _, _, _, dan, eve = await create_answered_challenge(world)
    assert "only after the response to your challenge" in (await eve.send(MEDIATE, expect="refusal")).text
    for party in ("ana", "dan"):
        assert f"{party} cannot mediate" in (await dan.send(MEDIATE.replace("eve", party), expect="refusal")).text
    assert "action.added" not in await list_audit_kinds(world)
    deadline = await get_appeal_deadline(world)
    await dan.send(MEDIATE)
    assert "ana cannot mediate" in (await eve.send("/action assign A-1 @ana", expect="refusal")).text

    # A declined item would return to the challenger, so it is cancelled.
    await world.advance(days=2)
    assert "was cancelled" in (await eve.send("/action decline A-1")).text
    assert "Find a budget" in (await dan.send_dm("/inbox")).text
    assert await get_appeal_deadline(world) == deadline + timedelta(days=2)


async def test_mediation_cannot_revive_an_expired_appeal_period(world: World) -> None:
    _, _, _, dan, _ = await create_answered_challenge(world)
    await world.advance(days=7)
    assert "within the appeal period" in (await dan.send(MEDIATE, expect="refusal")).text


async def test_response_to_another_challenge_keeps_the_suspension(world: World) -> None:
    ana, ben, _, dan, eve = await create_answered_challenge(world)
    await dan.send(MEDIATE)
    await ben.send('/decision challenge D-1 "Time"')
    await ana.send('/decision respond D-1 "Enough"')
    await world.advance(days=20)
    await eve.send("/action done A-1")
    assert await get_appeal_deadline(world) == world.now + timedelta(days=7)
