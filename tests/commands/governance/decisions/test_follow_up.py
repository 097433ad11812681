"""Tracking the implementation of a decision and of its items."""

from __future__ import annotations

import json
from datetime import UTC, datetime

import pytest

from bot.contracts.interactions import Form
from bot.ids import ParticipantNumber
from storage import audit
from storage.audit_kinds import DecisionAudit
from tests.support.harness import World
from tests.support.scenarios.adopted_report import RECOMMENDATIONS, UPDATES, adopt_report, run_query
from tests.support.scenarios.consensus_group import GNSO, create_determined_decision


async def test_one_command_sets_the_status_of_thirty_items(world: World) -> None:
    ana, ben, _ = await adopt_report(world)
    response = await ana.send('/decision status D-1 "implemented = 16 to 18, 30 | in progress = others"')
    assert "4 implemented: 16–18, 30 · 26 in progress: 1–15, 19–29" in response.text
    assert "4 implemented: 16–18, 30" in (await ben.send("/poll P-1")).text
    assert ". 4 implemented, 26 in progress." in (await ben.send("/decision list")).text
    await ben.send("/decision status D-1 implemented", expect="refusal")

    response = await ana.send('/decision status D-1 "implemented = 1 | discontinued = others"')
    assert "5 implemented: 1, 16–18, 30 · 25 discontinued" in response.text, "what is done stays done"
    assert "4 implemented: 16–18, 30 · 26 in progress" in (await ana.click("Undo")).text

    await ana.send('/decision status P-1.3 "referred" "To the council"')
    entry = await world.read_db(lambda tx: audit.list_latest_entries(tx, 1, limit=1)[0])
    assert (entry.subject, json.loads(entry.body)["facts"]) == ("D-1", {"items": {"referred": ["3"]}})
    assert "Implementation status: Referred\nTo the council" in (await ben.send("/poll P-1.3")).text


@pytest.mark.all_modules
async def test_one_form_sets_the_status_of_thirty_items(world: World) -> None:
    ana, *_ = await adopt_report(world, rejected_item="4")
    await ana.send("/poll P-1")
    await ana.click("Update status", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    for invalid, message in (
        ("2, 99", "Item 99 was not found in this poll."),
        ("4", "Item 4 was not adopted."),
    ):
        assert message in (await ana.submit_form(form, **{"state implemented=": invalid}, expect="refusal")).text
    assert (
        "Item 2 is listed more than once"
        in (
            await ana.submit_form(form, **{"state implemented=": "2", "state discontinued=": "1-3"}, expect="refusal")
        ).text
    )
    values = {"state implemented=": "1 to 6", "state in-progress=": "others", "note": "The board has agreed."}
    assert "5 implemented: 1–3, 5, 6 · 24 in progress: 7–30" in (await ana.submit_form(form, **values)).text


async def test_action_items_drive_the_implementation_status(world: World) -> None:
    ana, ben, cleo = await adopt_report(world, range(1, 9))
    await ana.send('/action "Draft it" @ben due:"10 december" decision:D-1.7')
    await ana.send('/action "Translate it" @cleo poll:P-1 item:7')
    await ana.send('/action "A slip" poll:P-1.2')
    await ana.click("Undo")
    await world.advance(days=7)
    assert (
        "1 in progress: 7\n7 not started: 1–6, 8\nOverdue: 7. Assigned to ben, due Thu 10 Dec"
        in (await cleo.send("/decision D-1")).text
    )

    await world.advance(days=14)
    assert "Draft it\nben, was due Thu 10 Dec" in (await ana.send("/digest show")).text
    await ben.send("/action done A-1")
    assert "item 7" not in (await ana.send("/inbox")).text, "one action is open"
    await cleo.send("/action done A-2")
    assert "item 7" not in (await ben.send("/inbox")).text
    await ana.send("/decision status D-1 discontinued 8")
    assert (
        "The action items for item 7 are complete. Has this item been implemented?" in (await ana.send("/inbox")).text
    )
    assert "1 implemented: 7" in (await ana.click("Mark as done")).text
    assert "item 7" not in (await ana.send("/inbox")).text

    await cleo.send("/action reopen A-2")
    assert "1 implemented: 7" in (await cleo.send("/decision D-1")).text, "only a facilitator reopens a part"
    await ana.send('/decision status D-1 "in-progress 7"')
    await cleo.send("/action done A-2")
    await ana.send("/inbox")
    await ana.click("Not yet")
    assert "item 7" not in (await ana.send("/inbox")).text


async def test_facilitator_is_asked_for_an_update_quarterly_while_items_are_open(world: World) -> None:
    ana, ben, _ = await adopt_report(world, range(1, 4))
    assert any(
        "3 items have not been started. Are there any updates?" in message
        for message in (await world.advance(days=95)).list_dms("ana")
    )
    await ana.send('/decision status D-1 "implemented = 1 | in progress = others"')
    await world.advance(days=90)
    assert "any update" not in (await ana.send("/inbox")).text
    await world.advance(days=2)
    assert "any update" not in (await ben.send("/inbox")).text
    assert "2 items are in progress. Are there any updates?" in (await ana.send("/inbox")).text
    assert "1 implemented: 1" in (await ana.click("No change")).text
    assert "any update" not in (await ana.send("/inbox")).text
    assert any("Are there any updates?" in message for message in (await world.advance(days=95)).list_dms("ana"))
    await ana.send("/decision status D-1 implemented")
    await world.advance(days=95)
    assert "any update" not in (await ana.send("/inbox")).text


async def test_rejected_proposal_has_no_implementation_status(world: World) -> None:
    ana, *_ = await create_determined_decision(world, GNSO, "divergence")
    assert "nothing to implement" in (await ana.send("/decision status D-1 implemented", expect="refusal")).text
    assert "Update status" not in (await ana.send("/poll P-1")).text


@pytest.mark.fuzz
async def test_icann_review_of_17_recommendations_is_tracked_over_11_updates(world: World) -> None:
    ana, ben, _ = await adopt_report(world, RECOMMENDATIONS)
    await ana.send("/digest schedule never")
    for quarter, update in enumerate(UPDATES):
        await world.advance_to(datetime(2027 + quarter // 4, quarter % 4 * 3 + 2, 15, tzinfo=UTC))
        await ana.send(f'/decision status D-1 "{update}"')
    assert "5 implemented: 16–18, 30, 31\n12 in progress: 1–13, 20–26" in (await ben.send("/decision D-1")).text
    decision = await run_query(ben, "decisions/{decision}", decision="D-1")
    rows = [quarter["counts"] for quarter in decision["progress"]["quarters"]]
    assert [row["implemented"] for row in rows] == [3, 3, 3, 4, 5, 5, 5, 5, 5, 5, 5]
    assert [row["in-progress"] for row in rows] == [4, 4, 5, 11, 12, 12, 12, 12, 12, 12, 12]
    assert (
        "Individual items: 3 implemented, 5 in progress, 9 not started." in (await ben.send('/report "q3 2027"')).text
    )


async def test_older_audit_entries_for_single_items_are_understood(world: World) -> None:
    _, ben, _ = await adopt_report(world, range(1, 4))
    await world.advance(days=40)

    async def record_status(subject: str, state: str) -> str:
        await world.app.store.write(
            lambda tx: audit.append_entry(
                tx,
                1,
                DecisionAudit.PROGRESS_REPORTED,
                world.now,
                actor=ParticipantNumber(1),
                subject=subject,
                facts={"state": state},
            )
        )
        return (await ben.send("/decision D-1")).text

    assert "1 referred: 2\n2 not started: 1, 3" in await record_status("D-1.2", "reported-back")
    assert "Individual items: 1 referred, 2 not started." in (await ben.send("/report 2027")).text
    assert "3 implemented: 1–3" in await record_status("D-1", "implemented")
