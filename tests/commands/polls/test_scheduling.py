"""Scheduling polls with spans, choosing their time, and moving a poll that has not opened."""

import pytest
from sqlmodel import select

from bot.contracts.interactions import Form
from bot.ids import ParticipantNumber
from storage import audit
from storage.audit_kinds import PollAudit
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork
from tests.support.database.verification import assert_verified
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts

BUDGET_CALL = (
    '/poll "Budget call" options:"10 dec 14:00-15:30, 11 dec 9:00-9:45, 11 dec 16:00"'
    " method:availability link:https://example.org/call"
)


@pytest.mark.parametrize(
    ("typed", "stored"),
    [
        ("5-7 july", "2027-07-05/2027-07-07"),
        ("july 5-7", "2027-07-05/2027-07-07"),
        ("30 dec to 2 jan", "2026-12-30/2027-01-02"),
        ("monday to wednesday", "2026-12-07/2026-12-09"),
        ("friday 10-12", "2026-12-04T10:00Z/2026-12-04T12:00Z"),
        ("10 dec 2-3pm", "2026-12-10T14:00Z/2026-12-10T15:00Z"),
        ("10 dec 10-12", "2026-12-10T10:00Z/2026-12-10T12:00Z"),
        ("10 dec 23:00 for 2 hours", "2026-12-10T23:00Z/2026-12-11T01:00Z"),
    ],
)
async def test_option_keeps_its_end_when_typed_and_edited(world: World, typed: str, stored: str) -> None:
    ana, *_ = await create_group(world, timezone="UTC")
    await ana.send(f'/poll "When?" options:"{typed} | 2027-09-01" method:availability')
    await ana.send("/poll show P-1")
    await ana.click("Edit", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    options = next(field.value for field in form.fields if field.name == "options")
    await ana.submit_form(form, question="Which date?", options=options)
    for kind in ("poll.opened", "poll.edited"):
        assert (await list_audit_facts(world, kind))[0]["options"] == [stored, "2027-09-01"]


async def test_reversed_or_impossible_span_is_refused(world: World) -> None:
    ana, *_ = await create_group(world)
    for typed in ("7 july to 5 july", "10 dec 15:00-14:00", "2027-07-07/2027-07-05", "2027-07-05/2027-99-99"):
        reply = await ana.send(f'/poll "When?" options:"{typed} | 2027-09-01" method:availability', expect="refusal")
        assert typed in reply.text


async def test_chosen_time_closes_the_poll_and_is_announced(world: World) -> None:
    ana, ben, *_ = await create_group(world, timezone="UTC")
    await ana.send(BUDGET_CALL)
    assert "Thu 10 Dec, 14:00–15:30" in (await ben.send("/vote P-1 10 dec")).text
    await ana.send("/poll show P-1")
    await ana.click("Choose final time", expect="prompt")
    await ben.send("/poll choose P-1 1", expect="refusal")
    assert "not one of this poll’s times" in (await ana.send("/poll choose P-1 10", expect="refusal")).text
    assert "Which one" in (await ana.send("/poll choose P-1 friday", expect="refusal")).text
    chosen = await ana.send("/poll choose P-1 friday 9:00")
    assert "Fri 11 Dec, 09:00–09:45" in chosen.get_poll_outcome()
    await ben.send("/vote P-1 2", expect="refusal")
    assert not await list_audit_facts(world, "meeting.scheduled")
    await ana.send("/audit verify")


@pytest.mark.parametrize(
    "line",
    [BUDGET_CALL, '/meet 10 dec 14:00-15:30, 11 dec 9:00-9:45 about:"Budget call" link:https://example.org/call'],
)
@pytest.mark.all_modules
async def test_meeting_gets_the_title_link_and_length(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send(line)
    assert "Meeting scheduled" in (await ana.send("/poll choose P-1 2")).text
    (facts,) = await list_audit_facts(world, "meeting.scheduled")
    assert (facts["about"], facts["minutes"]) == ("Budget call", 45)
    assert "https://example.org/call" in (await ana.send("/meeting show M-1")).text


async def test_opening_date_can_be_moved_until_the_poll_opens(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" opens:"3 dec 9:00" closes:"5 dec 9:00"')
    await ana.send("/poll show P-1")
    await ana.click("Change opening date", expect="prompt")
    await ben.send("/poll reschedule P-1 10 dec", expect="refusal")
    await ana.send('/poll reschedule P-1 10 dec closes:"9 dec"', expect="refusal")
    await ana.send("/poll reschedule P-1 20 dec")
    assert "3 Dec" in (await ana.click("Undo")).text
    assert "12 Dec, 09:00" in (await ana.send("/poll reschedule P-1 10 dec 9:00")).text
    await world.advance(days=5)
    await ben.send("/vote P-1 yes", expect="refusal")
    await world.advance(days=5)
    await ben.send("/vote P-1 yes")
    assert "already opened" in (await ana.send("/poll reschedule P-1 20 dec", expect="refusal")).text
    await ana.send("/audit verify")


async def test_opening_date_is_moved_in_the_same_words_as_other_dates(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" opens:"3 dec 14:00"')
    assert "opens Mon 7 Dec, 14:00" in (await ana.send("/poll reschedule P-1 to monday")).text
    assert "opens Wed 9 Dec, 14:00" in (await ana.send("/poll reschedule P-1 2 days later")).text


@pytest.mark.parametrize(("line", "is_logged"), [('/poll "Go ahead?"', True), (BUDGET_CALL, False)])
async def test_verification_accepts_no_other_reopening(world: World, line: str, *, is_logged: bool) -> None:
    ana, *_ = await create_group(world)
    await ana.send(line)
    await world.advance(days=8)

    def reopen(tx: UnitOfWork) -> None:
        poll = tx.exec(select(Poll)).one()
        kind = PollAudit.TIME_WITHDRAWN if is_logged else PollAudit.REOPENED
        audit.append_entry(tx, poll.group_id, kind, world.now, actor=ParticipantNumber(1), subject="P-1")
        poll.state = PollStatus.OPEN

    await assert_verified(world)
    await world.app.engine.store.write(reopen)
    with pytest.raises(AssertionError):
        await assert_verified(world)
