"""Tracking the implementation of a decision and of its items."""

from __future__ import annotations

import json
from datetime import UTC, datetime

from bot.models.interactions import Form
from storage import audit
from storage.decisions.implementation import UPDATED
from tests.support.harness import World
from tests.support.scenarios.adopted_report import RECOMMENDATIONS, UPDATES, adopted, on_page
from tests.support.scenarios.consensus_group import GNSO, declared


async def test_thirty_parts_in_one_line(world: World) -> None:
    ana, ben, _ = await adopted(world)
    response = await ana.says('/decision status D-1 "done = 16 to 18, 30 | under way = others"')
    assert "4 done: 16–18, 30\n26 under way: 1–15, 19–29" in response.text
    assert "4 done: 16–18, 30" in (await ben.says("/poll P-1")).text
    assert "Passed. 4 done, 26 under way." in (await ben.says("/decision list")).text
    assert not (await ben.says("/decision status D-1 done")).ok

    response = await ana.says('/decision status D-1 "done = 1 | stopped = others"')
    assert "5 done: 1, 16–18, 30\n25 stopped" in response.text, "what is done stays done"
    assert "4 done: 16–18, 30\n26 under way" in (await ana.presses("Undo")).text

    await ana.says('/decision status P-1.3 "passed on" "To the council"')
    entry = await world.reads(lambda tx: audit.latest(tx, 1, most=1)[0])
    assert (entry.subject, json.loads(entry.body)["facts"]) == ("D-1", {"parts": {"passed-on": ["3"]}})
    assert "Follow-up: Passed on\nTo the council" in (await ben.says("/poll P-1.3")).text


async def test_thirty_parts_in_one_window(world: World) -> None:
    ana, *_ = await adopted(world, but="4")
    await ana.says("/poll P-1")
    await ana.presses("Follow-up")
    form = world.answer
    assert isinstance(form, Form)
    for invalid, message in (("2, 99", "There is no part 99 here."), ("4", "Part 4 was not adopted.")):
        assert message in (await ana.fills(form, **{"state done=": invalid})).text
    assert "part 2 twice" in (await ana.fills(form, **{"state done=": "2", "state stopped=": "1-3"})).text
    values = {"state done=": "1 to 6", "state under-way=": "others", "note": "The board has agreed."}
    assert (
        "5 done: 1–3, 5, 6\n24 under way: 7–30\nThe board has agreed."
        in (await ana.fills(form, **values)).text
    )


async def test_actions_speak_for_themselves(world: World) -> None:
    ana, ben, cleo = await adopted(world, range(1, 9))
    assert (await ana.says('/action "Draft it" @ben due:"10 december" decision:D-1.7')).ok
    assert (await ana.says('/action "Translate it" @cleo poll:P-1 part:7')).ok
    assert (await ana.says('/action "A slip" poll:P-1.2')).ok
    await ana.presses("Undo")
    await world.passes(days=7)
    assert (
        "1 under way: 7\n7 not started: 1–6, 8\nLate: 7. ben, due Thu 10 Dec"
        in (await cleo.says("/decision D-1")).text
    )

    await world.passes(days=14)
    assert "Late since Thu 10 Dec: Draft it. ben" in (await ana.says("/digest now")).text, "more than a week"
    await ben.says("/action done A-1")
    assert "part 7" not in (await ana.says("/inbox")).text, "one action is open"
    await cleo.says("/action done A-2")
    assert "part 7" not in (await ben.says("/inbox")).text
    await ana.says("/decision status D-1 stopped 8")
    assert "The actions for part 7 are done. Is this part done?" in (await ana.says("/inbox")).text
    assert "1 done: 7" in (await ana.presses("Mark as done")).text
    assert "part 7" not in (await ana.says("/inbox")).text

    await cleo.says("/action reopen A-2")
    assert "1 done: 7" in (await cleo.says("/decision D-1")).text, "only a facilitator reopens a part"
    await ana.says('/decision status D-1 "under-way 7"')
    await cleo.says("/action done A-2")
    await ana.says("/inbox")
    await ana.presses("Not yet")
    assert "part 7" not in (await ana.says("/inbox")).text


async def test_the_facilitator_is_asked_each_quarter_while_parts_are_open(world: World) -> None:
    ana, ben, _ = await adopted(world, range(1, 4))
    assert any(
        "3 parts have not started. What changed?" in message
        for message in (await world.passes(days=95)).told("ana")
    )
    await ana.says('/decision status D-1 "done = 1 | under way = others"')
    await world.passes(days=90)
    assert "What changed?" not in (await ana.says("/inbox")).text
    await world.passes(days=2)
    assert "What changed?" not in (await ben.says("/inbox")).text
    assert "2 parts are under way. What changed?" in (await ana.says("/inbox")).text
    assert "1 done: 1" in (await ana.presses("Nothing new")).text
    assert "What changed?" not in (await ana.says("/inbox")).text
    assert any("What changed?" in message for message in (await world.passes(days=95)).told("ana"))
    await ana.says("/decision status D-1 done")
    await world.passes(days=95)
    assert "What changed?" not in (await ana.says("/inbox")).text


async def test_what_was_not_adopted_is_not_carried_out(world: World) -> None:
    ana, *_ = await declared(world, GNSO, "divergence")
    assert "nothing to carry out" in (await ana.says("/decision status D-1 done")).text
    assert "Follow-up" not in (await ana.says("/poll P-1")).text


async def test_icanns_17_recommendations_over_11_updates(world: World) -> None:
    ana, ben, _ = await adopted(world, RECOMMENDATIONS)
    await ana.says("/digest schedule never")
    for quarter, update in enumerate(UPDATES):
        await world.passes_until(datetime(2027 + quarter // 4, quarter % 4 * 3 + 2, 15, tzinfo=UTC))
        assert (await ana.says(f'/decision status D-1 "{update}"')).ok
    assert "5 done: 16–18, 30, 31\n12 under way: 1–13, 20–26" in (await ben.says("/decision D-1")).text
    page = await on_page(ben, "decision show", decision="D-1")
    rows = [line.split() for line in page.partition("By quarter")[2].splitlines() if " Q" in line]
    assert [int(row[2]) for row in rows] == [3, 3, 3, 4, 5, 5, 5, 5, 5, 5, 5]
    assert [int(row[3]) for row in rows] == [4, 4, 5, 11, 12, 12, 12, 12, 12, 12, 12]
    assert "Their parts: 3 done, 5 under way, 9 not started." in (await ben.says('/report "q3 2027"')).text


async def test_an_old_record_has_entries_on_single_parts(world: World) -> None:
    _, ben, _ = await adopted(world, range(1, 4))
    await world.passes(days=40)

    async def record_status(subject: str, state: str) -> str:
        await world.app.store.write(
            lambda tx: audit.append_entry(
                tx, 1, UPDATED, world.now, by=1, subject=subject, facts={"state": state}
            )
        )
        return (await ben.says("/decision D-1")).text

    assert "1 passed on: 2\n2 not started: 1, 3" in await record_status("D-1.2", "reported-back")
    assert "Their parts: 1 passed on, 2 not started." in (await ben.says("/report 2027")).text
    assert "3 done: 1–3" in await record_status("D-1", "done")
