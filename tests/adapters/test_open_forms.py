"""An edit form that was left open reverses nothing, in a browser, in Slack or in Discord.

Ana opens it, the item is changed, and she submits every control.
"""

import re
import sqlite3
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass
from typing import Any

import pytest
from sqlalchemy import make_url

from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.form_drivers import BrowserForms, DiscordForms, FormDriver, Screen, SlackForms
from tests.support.chat.parsing import SIGNATURES
from tests.support.database.sqlite_pool import ACTIVE_POOLS
from tests.support.harness import World
from tests.support.scenarios.groups import create_group

pytestmark = pytest.mark.sqlite

CONFLICT = "Someone changed this while the form was open."
BOOKKEEPING = {"draft", "handled_request", "sqlite_sequence", "heartbeat", "link_receipt", "job", "outbox"}


@dataclass
class Case:
    setup: tuple[str, ...]
    """Ana's lines."""
    target: Mapping[str, str]
    meanwhile: str
    """The line that changes the item while the form is open. It is Ana's own if nobody else may change it."""
    own: tuple[str, str]
    """The field that she changes, and its new value."""
    stored: str = ""
    """How the database spells that value, if the form never shows it."""
    is_same_field: bool = False
    """Whether the form has no other field, so that both change the same one."""


TASK = 'action add "Draft" who:Ben due:"in 9 days at 15:30" workstream:Plan'
MEETING = 'meeting schedule "every thursday 10:00" about:Budget link:"Room 1"'
CASES = {
    "action edit": Case(
        (TASK,), {"action": "A-1"}, 'ben: action edit A-1 due:"in 20 days" workstream:none', ("text", "Own")
    ),
    "action edit/assignee": Case((TASK,), {"action": "A-1"}, "ben: action edit A-1 who:Cleo", ("text", "Own")),
    "action edit/assignees": Case(
        ('action add "Draft" who:government',), {"action": "A-1"}, "ben: action edit A-1 who:Cleo", ("text", "Own")
    ),
    "note edit": Case(
        (TASK, 'action note A-1 "Begun"'),
        {"action": "A-1", "note": "1"},
        'ana: note edit A-1 1 "Later"',
        ("text", "Own"),
        is_same_field=True,
    ),
    "comment edit": Case(
        ('poll "Adopt?"', 'comment P-1 "Begun"'),
        {"objection": "O-1"},
        'ana: comment edit O-1 "Later"',
        ("text", "Own"),
        is_same_field=True,
    ),
    "poll edit": Case(
        ('poll "Lunch?" options:"Pizza | Soup" text:Details',),
        {"poll": "P-1"},
        "ben: poll add P-1 Rice",
        ("question", "Own?"),
    ),
    "poll edit/record": Case(
        ('agreed "Rent the hall" yesterday present:"Ana, Ben, Cleo"',),
        {"poll": "P-1"},
        'ana: poll edit P-1 present:"Ana, Ben"',
        ("question", "Own"),
    ),
    "poll series": Case(
        ('poll "Lunch?" options:"Pizza | Soup" every:"every monday"',),
        {"poll": "P-1"},
        'ben: poll series P-1 every:"every friday"',
        ("until", "2027-06-30"),
        "2027-06-30",
    ),
    "reminder edit": Case(
        ('remind "Agenda" "in 3 days" to:group',),
        {"reminder": "N-1"},
        'ben: reminder edit N-1 when:"in 12 days"',
        ("text", "Own"),
    ),
    "meeting edit": Case(
        (MEETING,), {"meeting": "M-1"}, 'ben: meeting edit M-1 when:"2 hours later" series:no', ("link", "Own")
    ),
    "meeting series": Case(
        (MEETING,), {"meeting": "M-1"}, "ben: meeting series M-1 about:Later", ("until", "2027-06-30"), "2027-06-30"
    ),
    "agenda edit": Case(
        (MEETING, 'agenda add M-1 "Kettle" minutes:5', 'agenda add M-1 "Cups" minutes:5'),
        {"meeting": "M-1", "item": "Kettle"},
        "ben: agenda edit M-1 Kettle position:2",
        ("minutes", "47"),
    ),
    "rotation edit": Case(
        ('rotation create chair "every monday" pool:"Ben, Cleo"',),
        {"rotation": "R-1"},
        "ben: rotation edit R-1 role:scribe announce:no",
        ("until", "2027-06-30"),
        "2027-06-30",
    ),
    "glossary edit": Case(
        ('glossary add TLD "Top-level domain" link:https://example.org/a',),
        {"term": "TLD"},
        'ben: glossary edit TLD "Later"',
        ("link", "https://example.org/own"),
    ),
    "member role": Case(
        ("member role Cleo facilitator until:2027-03-31",),
        {"who": "Cleo"},
        "ben: member role Cleo facilitator until:2027-06-30",
        ("role", "coordinator"),
    ),
    "member role/term": Case(
        ("member role Cleo facilitator until:2027-03-31",),
        {"who": "Cleo"},
        "ben: member role Cleo coordinator until:2027-03-31",
        ("until", "2027-06-30"),
    ),
    "member edit": Case(
        ("member role Cleo facilitator until:2027-03-31",),
        {"who": "Cleo"},
        'ben: member edit Cleo office:Secretary stakeholder:"civil society"',
        ("affiliation", "Own"),
    ),
    "member profile": Case(
        (), {}, "ben: member edit Ana affiliation:Later", ("affiliation", "Own"), is_same_field=True
    ),
    "group settings": Case((), {}, "ben: group settings zone:Nairobi", ("name", "Own")),
    "settings": Case(
        ("settings messages:daily quiet:friday",),
        {},
        "ana: settings messages:weekly quiet:monday zone:Lima",
        ("at", "12"),
    ),
    "disclose": Case(('disclose "None so far"',), {}, 'ana: disclose "Later"', ("text", "Own"), is_same_field=True),
    "charter kind": Case(
        ("charter kind Ballot quorum:2",), {"name": "Ballot"}, "ben: charter kind Ballot quorum:3", ("threshold", "7/9")
    ),
    "charter quorum": Case((), {}, "ana: charter quorum 7", ("quorum", "half"), is_same_field=True),
}


@pytest.fixture
async def quiet_discord_bot(discord_bot: DiscordHarness) -> DiscordHarness:
    """A bot that syncs no members in the background, which would write to the tables while a test compares them."""
    await discord_bot.stop()
    await discord_bot.start(sync_interval_seconds=3600)
    return discord_bot


@pytest.fixture(params=["browser", "slack", "discord"])
def driver(request: pytest.FixtureRequest, backend: str) -> FormDriver:
    if request.param == "browser":
        return BrowserForms(request.getfixturevalue("site"))
    if request.param == "slack":
        return SlackForms(request.getfixturevalue("rig"))
    return DiscordForms(request.getfixturevalue("quiet_discord_bot"))


async def prepare(driver: FormDriver, *lines: str) -> None:
    """Create a group that Ana and Ben coordinate, with Ana in another time zone, and run her lines."""
    await driver.run("ana", 'group create "WG" zone:UTC')
    for name in ("ben", "cleo"):
        await driver.run(name, "join government")
    for line in ("member role Ben coordinator", "settings zone:America/New_York", *lines):
        await driver.run("ana", line)


async def save(driver: FormDriver, form: Screen, changes: Mapping[str, str]) -> Screen:
    """Submit a form, for all dates of a series."""
    result = await driver.submit(form, changes)
    if "Which dates do you want to change?" in result.text:
        await driver.answer("This and all later ones", result)
    return result


def read_tables(url: str) -> dict[str, Any]:
    return {name: rows for name, rows in ACTIVE_POOLS[url].read_rows().items() if name not in BOOKKEEPING}


def test_every_edit_command_has_a_case() -> None:
    edits = {path for path, signature in SIGNATURES.items() if signature.command.form.is_edit}
    assert edits == {name.partition("/")[0] for name in CASES}
    assert edits >= {path for path in SIGNATURES if path.endswith(("edit", "settings", "series"))}


@pytest.mark.slow
@pytest.mark.parametrize("name", CASES)
async def test_open_form_reverses_nothing(driver: FormDriver, pooled_database_url: str, name: str) -> None:
    case = CASES[name]
    path = name.partition("/")[0]
    field, value = case.own
    await prepare(driver, *case.setup)
    untouched, edited = [await driver.open(path, case.target) for _ in range(2)]
    original = read_tables(pooled_database_url)
    await driver.run(*case.meanwhile.split(": ", 1))
    theirs = (await driver.open(path, case.target)).values
    tables = read_tables(pooled_database_url)
    assert tables != original

    assert "Nothing was changed" in (await driver.submit(untouched, {})).text
    assert [name for name, rows in read_tables(pooled_database_url).items() if rows != tables.get(name)] == []

    result = await save(driver, edited, {field: value})
    assert (CONFLICT in result.text) is case.is_same_field, result.text
    if case.is_same_field:
        assert result.values[field] == theirs[field]
        result = await save(driver, result, {field: value})
    expected = theirs if case.stored else {**theirs, field: value}
    assert (await driver.open(path, case.target)).values == expected, result.text
    assert not case.stored or case.stored in str(read_tables(pooled_database_url)), result.text


async def test_conflict_shows_the_other_value_and_keeps_what_was_typed(driver: FormDriver) -> None:
    await prepare(driver, MEETING.replace("every ", ""))
    form = await driver.open("meeting edit", {"meeting": "M-1"})
    await driver.run("ben", 'meeting edit M-1 when:"2 hours later" about:Accounts duration:90')
    theirs = (await driver.open("meeting edit", {"meeting": "M-1"})).values
    later = theirs["when"][:-5] + "20:00"

    form = await driver.submit(form, {"when": later, "about": "Finance", "link": "Room 2"})
    assert f"Subject: {CONFLICT}" in form.text
    assert "Finance" in form.text
    assert f"You wrote: “{later.replace('T', ' ')}”" in form.text
    assert (form.values["when"], form.values["about"]) == (theirs["when"], "Accounts")

    await driver.submit(form, {"when": later, "link": "Room 2"} if isinstance(driver, SlackForms) else {"when": later})
    assert (await driver.open("meeting edit", {"meeting": "M-1"})).values == {**theirs, "when": later, "link": "Room 2"}


@pytest.mark.parametrize(
    ("meanwhile", "role", "office"),
    [("member", "member", ""), ("facilitator office:Chair until:2027-05-31 vote:no", "facilitator", "Chair")],
)
async def test_conflict_also_shows_the_other_changes(
    driver: FormDriver, meanwhile: str, role: str, office: str
) -> None:
    await prepare(driver, "member role Cleo facilitator office:Editor until:2027-03-31")
    form = await driver.open("member role", {"who": "Cleo"})
    await driver.run("ben", f"member role Cleo {meanwhile}")
    theirs = (await driver.open("member role", {"who": "Cleo"})).values
    form = await driver.submit(form, {"until": "2027-06-30"})
    assert set(re.findall(rf"(\w+): {CONFLICT}", form.text)) == {"term"}, "only the last day of the term"
    assert (form.values["role"], form.values["office"]) == (role, office)

    await driver.submit(form, {"until": "2027-06-30"})
    assert (await driver.open("member role", {"who": "Cleo"})).values == {**theirs, "until": "2027-06-30"}


async def test_conflict_shows_the_present_ticks(site: Any) -> None:
    driver = BrowserForms(site)
    await prepare(driver, "member role Cleo facilitator office:Editor until:2027-03-31")
    form = await driver.open("member role", {"who": "Cleo"})
    await driver.run("ben", "member role Cleo facilitator office:Chair vote:no")
    theirs = (await driver.open("member role", {"who": "Cleo"})).values
    assert theirs.items() - form.values.items() > {("office", "Chair")}
    form = await driver.submit(form, {"office": "Scribe"})
    assert {**form.values, "who": "Cleo"} == theirs
    await driver.submit(form, {"office": "Scribe"})
    assert (await driver.open("member role", {"who": "Cleo"})).values == {**theirs, "office": "Scribe"}


async def test_new_background_is_no_conflict_and_no_new_question(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt?" text:"Three pilots"')
    await ben.send("/vote P-1 yes")
    form = await ana.open_form("/poll edit P-1")
    await ana.send('/poll edit P-1 text:"Two pilots" confirmed:yes')
    await world.advance(minutes=5)
    assert "The text was edited" in str(world.get_message("Two pilots").blocks)
    review = await ana.submit_form(form, question="Adopt now?", text="Three pilots", expect="any")
    assert "Publish version 3?" in review.text
    await ana.click("Publish")
    await world.advance(minutes=5)
    card = (await ana.send("/poll P-1")).text
    assert "Adopt now?" in card
    assert "Two pilots" in card


async def test_open_form_of_a_cancelled_reminder_says_that_it_has_ended(driver: FormDriver) -> None:
    await prepare(driver, 'remind "Agenda" "in 3 days" to:group')
    form = await driver.open("reminder edit", {"reminder": "N-1"})
    await driver.run("ben", "reminder cancel N-1 reason:Done")
    assert "This reminder has already ended." in (await driver.submit(form, {"text": "Own"})).text


HELD = 'meeting schedule "yesterday 15:00" about:Budget confirmed:yes'


def read_column(url: str, query: str) -> set[Any]:
    with closing(sqlite3.connect(make_url(url).database)) as db:
        return {value for (value,) in db.execute(query)}


@pytest.mark.parametrize("label", ["Edit attendance", "Write up"])
@pytest.mark.parametrize(
    ("present", "meanwhile", "expected"),
    [
        ("Ana, Ben, Cleo", "ben: meeting rsvp M-1 absent who:Cleo", {1, 2}),
        ("Ana, Ben", "ben: meeting rsvp M-1 present who:Cleo", {1, 2, 3}),
        ("Ana, Ben, Cleo", "dev: join government", {1, 2, 3}),
    ],
)
async def test_open_attendance_list_reverses_nothing(
    driver: FormDriver, pooled_database_url: str, label: str, present: str, meanwhile: str, expected: set[int]
) -> None:
    """Ana, Ben and Cleo are participants 1, 2 and 3."""
    await prepare(driver, HELD, f'meeting rsvp M-1 present who:"{present}"')
    if label == "Write up":
        form = await driver.open("minutes write", {"meeting": "M-1"})
    elif isinstance(driver, BrowserForms):
        form = await driver.click(label, await driver.read_page("M-1"))
    else:
        (key,) = read_column(pooled_database_url, "SELECT key FROM meeting")
        form = await driver.press("meeting rsvp", {"meeting": key, "answer": "present", "complete": "yes"})
    await driver.run(*meanwhile.split(": ", 1))
    reply = await driver.submit(form, {"others": "Kim Lee"})
    assert ("recorded otherwise: " in reply.text) is ("Cleo" in meanwhile), reply.text
    if label == "Write up":
        await driver.answer("Save", reply)
    guest = 5 if "join" in meanwhile else 4
    query = "SELECT participant_number FROM attendance WHERE arrived_at IS NOT NULL"
    assert read_column(pooled_database_url, query) == {*expected, guest}


@pytest.mark.parametrize("path", ["decision record", "meeting decide"])
async def test_open_record_form_puts_nobody_back(driver: FormDriver, pooled_database_url: str, path: str) -> None:
    await prepare(driver, HELD, 'meeting rsvp M-1 present who:"Ana, Ben, Cleo"')
    is_general = path == "decision record"
    form = await driver.open(path, {"on": "2026-11-30"} if is_general else {"meeting": "M-1"})
    await driver.run("ben", "meeting rsvp M-1 absent who:Cleo")
    reply = await driver.submit(form, {"decision" if is_general else "text": "Rent the hall"})
    assert "taken off the attendance list: " in reply.text
    for table in ("agreement_attendee", "attendance WHERE arrived_at IS NOT NULL"):
        assert read_column(pooled_database_url, f"SELECT participant_number FROM {table}") == {1, 2}


@pytest.mark.slow
async def test_doubtful_list_becomes_boxes_and_a_correction_asks(driver: FormDriver, pooled_database_url: str) -> None:
    await prepare(driver, HELD)
    form = await driver.open("minutes write", {"meeting": "M-1"})
    form = await driver.submit(form, {"others": "Ben, Cleo, off sick, Kim", "decisions": "Rent the hall"})
    assert "Ben, Cleo, off sick, Kim" in form.text
    assert (form.values["who"], form.values["others"]) == ("", "")
    await driver.answer("Save", await driver.submit(form, {"who": "Ana|Ben", "others": "‘Kim’", "decisions": "Tea"}))
    query = "SELECT participant_number FROM attendance WHERE arrived_at IS NOT NULL"
    assert read_column(pooled_database_url, query) == {1, 2, 4}

    question = await driver.submit(await driver.open("poll edit", {"poll": "P-1"}), {"present": "Ana"})
    await driver.answer("The whole meeting", question)
    assert read_column(pooled_database_url, query) == {1, 4}


async def test_redrawn_form_reverses_nothing(site: Any) -> None:
    driver = BrowserForms(site)
    await prepare(driver, 'action add "Draft" who:Ben due:"in 9 days"')
    form = await driver.open("action edit", {"action": "A-1"})
    await driver.run("ben", 'action edit A-1 text:"Redraft" workstream:Plan due:"in 20 days"')
    theirs = (await driver.open("action edit", {"action": "A-1"})).values
    form = await driver.submit(form, {}, ("refresh", "1"))
    assert "Nothing was changed" in (await driver.submit(form, {})).text
    assert (await driver.open("action edit", {"action": "A-1"})).values == theirs


async def test_reworded_task_stays_with_its_stakeholder_group(driver: FormDriver, pooled_database_url: str) -> None:
    await prepare(driver, 'action add "Draft" who:government every:"every friday"')
    await save(driver, await driver.open("action edit", {"action": "A-1"}), {"text": "Own"})
    assert read_column(pooled_database_url, "SELECT text FROM action_item") == {"Own"}
    assert read_column(pooled_database_url, "SELECT stakeholder_id FROM action_audience") == {1}


async def test_edit_form_cannot_be_pointed_at_another_item(driver: FormDriver) -> None:
    await prepare(driver, MEETING, 'agenda add M-1 "Kettle"', 'agenda add M-1 "Cups"')
    form = await driver.open("agenda edit", {"meeting": "M-1", "item": "1"})
    await driver.run("ben", "agenda remove M-1 Kettle")
    assert "no longer on the agenda" in (await driver.submit(form, {"minutes": "47"})).text
    assert (await driver.open("agenda edit", {"meeting": "M-1", "item": "1"})).values["minutes"] == ""


async def test_form_without_its_shown_values_saves_every_field(site: Any) -> None:
    driver = BrowserForms(site)
    await prepare(driver, TASK)
    form = await driver.open("action edit", {"action": "A-1"})
    form.source.dom.get("[name=f-shown]").node.decompose()
    await driver.submit(form, {"text": "Own"})
    assert (await driver.open("action edit", {"action": "A-1"})).values == {**form.values, "text": "Own"}


@pytest.mark.parametrize("due", ["2026-12-10 15:30", "2026-12-10"])
async def test_line_that_is_finished_in_a_form_keeps_its_hour(driver: FormDriver, due: str) -> None:
    await prepare(driver)
    reply = await driver.submit(await driver.open("action add", {"due": due, "who": "Ben"}), {"text": "Draft"})
    form = await driver.open("action edit", {"action": "A-1"})
    reply = await driver.submit(form, {"due": "2026-12-14"})
    # Slack and Discord write an instant as a timestamp.
    assert any(hour in reply.text for hour in ("15:30", "1797280200")) is due.endswith("15:30"), reply.text


@pytest.mark.parametrize("date", ["2026-12-04T15:00", "2026-12-23T08:30"])
async def test_reminder_that_stops_repeating_takes_the_date_beside_that_choice(
    site: Any, pooled_database_url: str, date: str
) -> None:
    driver = BrowserForms(site)
    await prepare(driver, 'remind "Report" "every friday 15:00"')
    form = await driver.open("reminder edit", {"reminder": "N-1"})
    form.source.dom.get("[name=repeat-when] [value='phrase:never']").node.attrs["selected"] = "selected"
    assert "no longer repeats" in (await driver.submit(form, {"when": date})).text
    assert (await driver.open("reminder edit", {"reminder": "N-1"})).values["when"] == date
    assert read_column(pooled_database_url, "SELECT series FROM reminder") == {None}


@pytest.mark.parametrize("preset", ["w3c-vote", "consent"])
async def test_settings_form_says_that_a_seat_needs_approval(driver: FormDriver, preset: str) -> None:
    await prepare(driver, f"charter propose {preset}")
    if isinstance(driver, SlackForms):
        reply = await driver.get_user("ana").run_command("group settings joining:everybody zone:Nowhere")
        form = Screen("", {}, reply)
    else:
        form = await driver.open("group settings", {"joining": "everybody", "zone": "Nowhere"})
    form = form if form.values else await driver.click("Edit", form)
    assert form.values["joining"] == "everybody"
    assert ("joining with a vote still needs approval" in form.text) is (preset == "w3c-vote")
