"""Later dates of a series change only if Convenor has said so, in the same words for everything that repeats.

The kinds come from the tables, and the commands from the registry, so a new one fails here until it has a case.
Every series is weekly, and "this one" is on Friday 4 December 2026.
"""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime

import pytest
from sqlmodel import SQLModel, select

from bot.framework.params import EntityParam
from bot.framework.series import Reach
from bot.framework.signature import get_signature
from storage.action_items.tables import ActionItem, ActionItemStatus
from storage.db.base import SerializedSeries
from storage.optional.meetings.meetings import Meeting, MeetingStatus
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.reminders import Reminder
from storage.rotation.turns import Turn
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

THIS_ONE = "Only this one"
ALL_LATER = "This and all later ones"
SECOND_WEEK = datetime(2026, 12, 10, tzinfo=UTC)
END = datetime(2026, 12, 27, tzinfo=UTC)

Dates = list[tuple[datetime, object]]
"""When something takes place, and what members see of it."""


def read_polls(tx: UnitOfWork) -> Dates:
    rows = tx.exec(select(Poll).where(Poll.state != PollStatus.CANCELLED))
    return [(row.opens_at, (row.question, row.options, (row.closes_at - row.opens_at).days)) for row in rows]


def read_items(tx: UnitOfWork) -> Dates:
    rows = tx.exec(select(ActionItem).where(ActionItem.state != ActionItemStatus.CANCELLED)).unique()
    return [
        (
            row.occurrence_at or row.created_at,
            (row.text, row.due_at == row.occurrence_at, row.label, *row.assignee_numbers),
        )
        for row in rows
    ]


def read_meetings(tx: UnitOfWork) -> Dates:
    rows = tx.exec(select(Meeting).where(Meeting.state != MeetingStatus.CANCELLED))
    return [(row.starts_at, (row.title, row.link, row.chair_number)) for row in rows]


def read_reminders(tx: UnitOfWork) -> Dates:
    return [(row.fired_at, row.text) for row in tx.exec(select(Reminder)) if row.fired_at]


def read_turns(tx: UnitOfWork) -> Dates:
    return [(row.starts_at, row.rotation.role) for row in tx.exec(select(Turn)).unique() if row.holders]


@dataclass(frozen=True)
class Kind:
    table: str
    line: str
    read: Callable[[UnitOfWork], Dates]
    usual: object
    """What each date looks like unless it was changed."""


KINDS = {
    "poll": Kind(
        "poll_recurrence",
        '/poll "Report" Red, Green, Blue every:"every friday 15:00"',
        read_polls,
        ("Report", ("Red", "Green", "Blue"), 7),
    ),
    "action": Kind(
        "action_item", '/action "Report" @ben due:"every friday 15:00"', read_items, ("Report", True, "", 2)
    ),
    "meeting": Kind("meeting_template", '/meet "Report" "every friday 15:00"', read_meetings, ("Report", "", None)),
    "reminder": Kind("reminder", '/remind "Report" "every friday 15:00" to:group', read_reminders, "Report"),
    "rotation": Kind("rotation", '/rotation create "Report" "every friday 15:00" starts:friday', read_turns, "Report"),
}
TABLES_WITHOUT_DATES = {"digest_schedule": "An issue cannot be edited or cancelled by itself."}
NOT_ABOUT_DATES = {
    **dict.fromkeys(("action done", "poll close"), "It finishes one date, as is usual."),
    **dict.fromkeys(("note edit", "note hide", "note delete", "answer remove"), "No later date copies those."),
    **dict.fromkeys(("agenda edit", "agenda remove"), "Only a standing item repeats, and its receipt says so."),
    "agenda postpone": "It moves one item, and names the call that gets it.",
    **dict.fromkeys(("poll start", "election withdraw"), "Such a poll never repeats."),
    **dict.fromkeys(("reminder snooze", "rotation pause"), "It names the time until which the series rests."),
}


@dataclass(frozen=True)
class Case:
    line: str
    reach: Reach
    is_late: bool = False
    """Whether this one has opened or is overdue, so that the next exists already."""

    def __str__(self) -> str:
        return self.line + " late" * self.is_late

    @property
    def path(self) -> str:
        return " ".join(self.line.removeprefix("/").split()[:2])


CASES = (
    Case('/poll edit P-1 "Summary"', Reach.EITHER, is_late=True),
    Case('/poll edit P-1 "Summary"', Reach.ALL_LATER),
    Case("/poll add P-1 Pink", Reach.EITHER, is_late=True),
    Case("/poll remove P-1 Red", Reach.EITHER, is_late=True),
    Case('/poll extend P-1 "14 dec" "More time"', Reach.THIS_ONE, is_late=True),
    Case("/poll reschedule P-1 saturday", Reach.THIS_ONE),
    Case('/poll series P-1 every:"every saturday"', Reach.ALL_LATER),
    Case("/poll cancel P-1", Reach.EITHER),
    Case("/poll cancel P-1", Reach.EITHER, is_late=True),
    Case('/action edit A-1 "Summary"', Reach.EITHER),
    Case('/action edit A-1 "Summary"', Reach.EITHER, is_late=True),
    Case("/action edit A-1 due:saturday", Reach.THIS_ONE),
    Case("/action edit A-1 due:none", Reach.EITHER),
    Case("/action edit A-1 workstream:Outreach", Reach.ALL_LATER),
    Case("/action edit A-1 workstream:Outreach", Reach.THIS_ONE, is_late=True),
    Case("/action assign A-1 @ana", Reach.EITHER),
    Case("/action assign A-1 @ana", Reach.EITHER, is_late=True),
    Case("/action cancel A-1", Reach.EITHER),
    Case("/action cancel A-1", Reach.EITHER, is_late=True),
    Case("/meeting edit M-1 about:Summary", Reach.EITHER),
    Case("/meeting edit M-1 thursday", Reach.EITHER),
    Case("/meeting edit M-1 16:00", Reach.EITHER),
    Case("/meeting edit M-1 chair:@ben", Reach.THIS_ONE),
    Case("/meeting edit M-1 every saturday", Reach.ALL_LATER),
    Case("/meeting series M-1 link:Hotel", Reach.ALL_LATER),
    Case("/meeting cancel M-1", Reach.EITHER),
    Case("/reminder edit N-1 text:Summary", Reach.ALL_LATER),
    Case("/reminder edit N-1 when:thursday", Reach.EITHER),
    Case("/reminder edit N-1 when:saturday", Reach.EITHER),
    Case("/reminder edit N-1 when:16:00", Reach.EITHER),
    Case('/reminder edit N-1 when:"every saturday"', Reach.ALL_LATER),
    Case("/reminder edit N-1 when:never", Reach.ALL_LATER),
    Case("/reminder cancel N-1", Reach.EITHER),
    Case("/rotation edit R-1 role:Summary", Reach.ALL_LATER),
    Case('/rotation skip R-1 "4 dec"', Reach.THIS_ONE),
    Case("/rotation end R-1", Reach.ALL_LATER),
)


async def start(world: World, kind: str, *, is_late: bool = False) -> Actor:
    ana, *_ = await create_group(world)
    await ana.send(KINDS[kind].line)
    if is_late:
        await world.advance(days=3, hours=7)
    return ana


async def run_three_periods(world: World, kind: str) -> tuple[bool, bool]:
    """Return whether this one, and whether the later ones, have differed from the series as it was set up."""
    dates = set()
    for day in (7, 14, 21, 27):
        await world.advance_to(END.replace(day=day))
        dates |= {date for date in await world.read_db(KINDS[kind].read) if date[0] < END}
    first, *usual = ((datetime(2026, 12, day, 15, tzinfo=UTC), KINDS[kind].usual) for day in (4, 11, 18, 25))
    later = {date for date in dates if date[0] >= SECOND_WEEK}
    assert later == set(usual) or later.isdisjoint(usual), "only some of the later ones have changed"
    return dates - later != {first}, later != set(usual)


async def test_every_kind_of_series_has_cases(world: World) -> None:
    registry = world.app.engine.registry
    tables = {
        table.name
        for table in SQLModel.metadata.tables.values()
        if any(isinstance(column.type, SerializedSeries) for column in table.columns)
    }
    assert tables == {kind.table for kind in KINDS.values()} | TABLES_WITHOUT_DATES.keys()
    assert {kind for kind, lookup in registry.entities.items() if lookup.find_series} == KINDS.keys()

    changing = set()
    for path, handler in registry.commands.items():
        signature = get_signature(handler.command)
        param = signature.entity_param
        if param and isinstance(param.type, EntityParam) and param.type.kind in KINDS:
            command = handler.command
            is_change = command.form.is_edit or command.confirm.ends_entity or signature.has_date_param
            if handler.reach or (is_change and not command.read_only):
                changing.add(path)
    assert sorted(changing - {case.path for case in CASES}) == sorted(NOT_ABOUT_DATES)
    assert {case.path for case in CASES} <= changing


@pytest.mark.parametrize("kind", KINDS)
async def test_a_series_that_nobody_touches_stays_as_it_is(world: World, kind: str) -> None:
    await start(world, kind)
    assert await run_three_periods(world, kind) == (False, False)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("case", "answer"),
    [
        pytest.param(case, answer, id=f"{case}: {answer}")
        for case in CASES
        for answer, other in ((THIS_ONE, Reach.ALL_LATER), (ALL_LATER, Reach.THIS_ONE))
        if case.reach is not other
    ],
)
async def test_later_dates_change_only_if_that_was_said(world: World, case: Case, answer: str) -> None:
    kind = case.path.split()[0]
    ana = await start(world, kind, is_late=case.is_late)
    reply = await ana.send(case.line, expect="prompt" if case.reach is Reach.EITHER else "success")
    if case.reach is Reach.EITHER:
        assert ALL_LATER in reply.text
        reply = await ana.click(f"{THIS_ONE} (Fri 4 Dec)" if answer == THIS_ONE else ALL_LATER)
    assert f"Applies to: {answer}" in reply.text

    has_this_changed, have_later_changed = await run_three_periods(world, kind)
    assert has_this_changed or case.line.endswith("when:never")  # That one is sent once more.
    assert have_later_changed == (answer == ALL_LATER)


@pytest.mark.slow
@pytest.mark.parametrize("case", [case for case in CASES if case.reach is Reach.EITHER], ids=str)
async def test_the_question_changes_nothing_and_undo_reverses_either_answer(world: World, case: Case) -> None:
    kind = case.path.split()[0]
    ana = await start(world, kind, is_late=case.is_late)
    await ana.send(case.line, expect="prompt")
    for answer in ("no", "yes") if kind != "poll" or "cancel" in case.line else ():  # A rewording has no Undo.
        await ana.send(f"{case.line} series:{answer}")
        await ana.click("Undo")
    assert await run_three_periods(world, kind) == (False, False)


@pytest.mark.parametrize(
    ("kind", "is_late", "line", "answer"),
    [
        ("poll", False, "/poll edit P-1", ALL_LATER),
        ("poll", True, "/poll extend P-1", THIS_ONE),
        ("poll", False, "/poll reschedule P-1", THIS_ONE),
        ("action", False, "/action edit A-1", THIS_ONE),
        ("meeting", False, "/meeting series M-1", ALL_LATER),
        ("reminder", False, "/reminder edit N-1", ALL_LATER),
        ("rotation", False, "/rotation edit R-1", ALL_LATER),
        ("rotation", False, "/rotation skip R-1", THIS_ONE),
    ],
)
async def test_a_form_states_the_only_answer(world: World, kind: str, is_late: bool, line: str, answer: str) -> None:
    ana = await start(world, kind, is_late=is_late)
    form = await ana.open_form(line)
    assert form.find_field("series") is None
    assert answer in str([form.note, *(field.hint for field in form.fields)])


async def test_the_question_names_what_its_answer_does_not_affect(world: World) -> None:
    ana = await start(world, "reminder")
    question = await ana.send("/reminder edit N-1 text:Summary when:thursday", expect="prompt")
    assert "Whichever you choose, “Text” changes for this and all later ones." in question.text
    assert f"Date and time: {THIS_ONE} (Fri 4 Dec)." in (await ana.click(f"{THIS_ONE} (Fri 4 Dec)")).text


async def test_one_date_is_refused_where_all_would_change(world: World) -> None:
    ana = await start(world, "reminder")
    await ana.send("/reminder edit N-1 text:Summary series:no", expect="refusal")
    await ana.send('/reminder edit N-1 when:"12 dec" series:no', expect="refusal")  # It would silence the next.
    assert await run_three_periods(world, "reminder") == (False, False)


async def test_a_line_with_several_ids_asks_about_the_repeating_one(world: World) -> None:
    ana = await start(world, "action")
    await ana.send('/action "Once" @ben')
    await ana.send("/action cancel A-1 A-2", expect="prompt")
    await ana.click("Cancel action item", expect="prompt")
    await ana.click(f"{THIS_ONE} (Fri 4 Dec)")
    rows = await world.read_db(lambda tx: tx.exec(select(ActionItem).order_by(ActionItem.number)).unique().all())
    assert [row.state for row in rows] == ["cancelled", "cancelled", "open"]


async def test_skipping_the_confirmation_ends_no_series(world: World) -> None:
    ana = await start(world, "poll")
    assert THIS_ONE in (await ana.send("/poll cancel P-1 confirmed:yes")).text
    assert await run_three_periods(world, "poll") == (True, False)


async def test_whoever_may_not_cancel_is_not_asked(world: World) -> None:
    await start(world, "poll")
    assert ALL_LATER not in (await world.get_actor("ben").send("/poll cancel P-1", expect="refusal")).text


async def test_author_hears_why_one_date_of_a_reminder_was_cancelled(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send(KINDS["reminder"].line)
    await ana.send('/reminder cancel N-1 reason:"It is a holiday" series:no')
    assert "It is a holiday" in (await ben.send("/inbox")).text
