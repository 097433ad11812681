"""Lists and texts as people paste them: layout is not content, and lines are kept."""

import json
from itertools import permutations
from pathlib import Path

import pytest

from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from bot.contracts.interactions import Form
from bot.domain.members import Role
from bot.i18n.catalog import list_languages, translate_text
from bot.parse.member_lists import PastedMemberList, list_invited_stakeholders
from storage.action_items import action_items
from storage.action_items.tables import ActionItemStatus
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import get_main_group_id, read_memberships
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

FILE = Path(__file__).parents[1] / "data" / "cases" / "pasted-texts.json"
CASES = {case["id"]: case for case in json.loads(FILE.read_text(encoding="utf-8"))["cases"]}
TASKS = [("Update Goal 9", "ben", "2027-01-15"), ("Print the badges", None, None)]
TASK_LISTS = {
    "minutes": "Tea working group, 1 December\n\n1. Ben to update Goal 9 by 15 January.\n2. Print the badges.",
    "checklist": "## Next\n- [ ] **ben**: update Goal 9 (due 15 Jan)\n- [x] Book a room\n- [ ] Print the badges",
    "word": "Follow-up\r\n•\tBen will update Goal 9 by 15 Jan 2027\r\n\r\nLogistics\r\n•\tPrint the badges",
    "quoted-email": "> We agreed:\n>\n> a) Ben to update\n>    Goal 9 by 15 January\n> b) Print the badges",
    "scribe": "Summary of the call\n=====\nACTION-1: ben to update Goal 9 - due 2027-01-15\nTODO: print the badges",
    "chat": "*After the call*\nBen – update Goal 9, deadline: 15 Jan\n---\nPrint the badges",
    "capitals": "DRAFTING\nben to update Goal 9 by 15 jan\n\nLOGISTICS\nPrint the badges",
    "markdown": "# Plan\n\n| # | **Action** | Owner(s) | Due |\n|--|:--|--|--|\n| 1 | Update Goal 9 | ben | 15 Jan |\n"
    "| 2 | Print the badges | – | |\n\nSee you soon.",
    "sections": "Work plan\t\t\nWho\tWhat\tWhen\nben\tUpdate Goal 9\t1/15/2027\nLater:\t\t\nWho\tWhat\tWhen\n"
    "\tPrint the badges\t",
    "empty-first-column": "\tTask\tOwner\tDue\n\tUpdate Goal 9\tben\t15-Jan-27\n\tPrint the badges",
    "french": "\ufeffTâche;Responsable;Échéance\r\nUpdate Goal 9;ben;15/01/2027\r\nPrint the badges;;\r\n;;",
    "jira": 'Issue key,Summary,Description,Status,Assignee,Due date\nT-1,Update Goal 9,"One,\n\n# two",Open,ben,'
    "15/Jan/27 12:00 AM\nT-2,Book a room,,Done,ben,01/Jan/26 12:00 AM\nT-3,Print the badges,,To Do,Unassigned,",
    "notion": 'Name,Assignee,Due,Status\nUpdate Goal 9,ben,"January 15, 2027",Started\nPrint the badges,,,',
    "aligned": "Task           Owner  Due\n----           -----  ---\nUpdate Goal 9  ben    15 Jan\nPrint the badges",
    "attendance": "Present: ana, ben\nApologies: cleo\n\nAI: ben to update Goal 9 by 15 Jan\nii. Print the badges",
    "two-tables": "|Who|What|Due|\n|-|-|-|\n|ben|Update<br>Goal 9|15 Jan|\n|ben|~~Book a room~~||\n\n"
    "|Task|Owner|\n|-|-|\n|Print the badges||",
    "box": "+--+--+--+\n| Task | Lead | Due |\n+--+--+--+\n| Update Goal 9 | ben | 2027-01-15 |\n"
    "| Print the badges |||",
}
ROSTERS = {
    "sections": "Chairs:\nKaja Berg <kaja@a.example>\n\nMembers (1)\nHla Win <hla@b.example>",
    "labels": "Chair: Kaja Berg <kaja@a.example>\nVice-chair: Hla Win (hla@b.example)",
    "numbered": "Tea committee 2027\n1. Kaja Berg - kaja@a.example\n2. Hla Win: hla@b.example",
    "readme": "Maintainers\n-----\n* [Kaja Berg](mailto:kaja@a.example)\n"
    "* [Hla Win](https://b.example) <hla@b.example>",
    "markdown": "## Us\nName | Contact\n--- | ---\n**Kaja Berg** | `kaja@a.example`\nHla Win | <hla@b.example>",
    "nested": "- Officers:\n  - Kaja Berg, kaja@a.example\n- Observers\n  - Hla Win, hla@b.example",
    "spreadsheet": "Tea\nRoster\nDraft\nAs of May\nNo.\tName\tEmail\n1\tKaja Berg\tkaja@a.example\nObservers\t\t\n"
    "2\tHla Win\thla@b.example",
    "aligned": "Name       Email\nKaja Berg  kaja@a.example\nHla Win    hla@b.example",
    "wiki": "|| Name || Email ||\n| Kaja Berg | kaja@a.example |\n| Hla Win | hla@b.example |",
    "two-tables": "Name,Email\nKaja Berg,kaja@a.example\n\nEmail,Company,Name\nhla@b.example,Reef,Hla Win",
    "stakeholders": "<!-- Sorted -->\nSecretary: Kaja Berg <kaja@a.example>\nCivil society\nHla Win <hla@b.example>",
    "recipients": 'To: "Berg, Kaja" <kaja@a.example>\nCc: Hla Win <hla@b.example>',
    "comments": "# Ask office@a.example, please\n[board]\nKaja Berg <kaja@a.example>\n\nHla Win <hla@b.example>",
    "contact-above": "Questions, to office@a.example\n\nName,Email\nKaja Berg,kaja@a.example\nHla Win,hla@b.example",
}


def list_tasks(tx: UnitOfWork) -> list[tuple[str, str | None, str | None]]:
    """List the text, first assignee and due day of the open action items."""
    return [
        (item.text, item.assignees[0].name if item.assignees else None, f"{item.due_at:%F}" if item.due_at else None)
        for item in action_items.list_action_items(tx, get_main_group_id(tx), ActionItemStatus.OPEN, 200)
    ]


async def import_tasks(world: World, text: str, count: int) -> None:
    ana, *_ = await create_group(world)
    await ana.submit_form(await ana.open_form("/action import"), items=text)
    await ana.click(f"Add all {count}" if count > 1 else "Add action item")


@pytest.mark.parametrize("name", TASK_LISTS)
async def test_layout_does_not_change_the_tasks(world: World, name: str) -> None:
    await import_tasks(world, TASK_LISTS[name], 2)
    assert await world.read_db(list_tasks) == TASKS


@pytest.mark.parametrize("name", ROSTERS)
def test_layout_does_not_change_the_people(name: str) -> None:
    pasted = PastedMemberList(ROSTERS[name])
    people = [(person.name, person.email) for row in pasted.rows for person in pasted.parse_row(row)]
    assert people == [("Kaja Berg", "kaja@a.example"), ("Hla Win", "hla@b.example")]
    assert not pasted.list_unknown_columns()


@pytest.mark.parametrize(
    ("line", "task"),
    [
        ("Redraft section 4 by Friday", ("Redraft section 4", None, "2026-12-04")),
        ("ben to redraft section 4 by Friday 15:00", ("Redraft section 4", "ben", "2026-12-04")),
        ("ben to redraft section 4", ("Redraft section 4", "ben", None)),
        ("ben to review “Tea” part 2 by Friday", ("Review “Tea” part 2", "ben", "2026-12-04")),
        ("ben to call @cleo by Friday", ("Call @cleo", "ben", "2026-12-04")),
        ("ben to have it signed by the board", ("Have it signed by the board", "ben", None)),
        ("ben to agree on title, owner, status", ("Agree on title, owner, status", "ben", None)),
        ("Action items, 1 December\nPrint it", ("Print it", None, None)),
        ("ben to send the minutes of 15 September", ("Send the minutes of 15 September", "ben", None)),
        ("ben to review chapter 3 tomorrow", ("Review chapter 3", "ben", "2026-12-02")),
        ("ben to call Sam on Friday", ("Call Sam", "ben", "2026-12-04")),
        ("ben to plan Black Friday", ("Plan Black Friday", "ben", "2026-12-04")),
        ("ben to extend the call by two weeks", ("Extend the call by two weeks", "ben", None)),
        ("Sum up the call on 15 September", ("Sum up the call on 15 September", None, None)),
        ("Ask the government to reply", ("Ask the government to reply", None, None)),
        ("Send it to @ben", ("Send it to @ben", None, None)),
        ("Print it who:ben due:friday", ("Print it", "ben", "2026-12-04")),
        ("@Pria to ask the hotel by Friday", ("@Pria to ask the hotel", None, "2026-12-04")),
        ("Task,Owner,Due\nPrint it,Zed,soon,twice", ("Print it (Zed) (soon) (twice)", None, None)),
        ("Chair: Kaja Berg\nSecretary: book the room", ("Secretary: book the room", None, None)),
        ("7. ben to send the following:", ("Send the following", "ben", None)),
        ("ben: draft a reply on:", ("Draft a reply on", "ben", None)),
        ("- Tasks from the retreat need sorting", ("Tasks from the retreat need sorting", None, None)),
        ("Pria: book the room\nPresent: ana, ben", ("Pria: book the room", None, None)),
        ("Minutes: 1 December\n- Print it", ("Print it", None, None)),
        ("- ben:\n  - Print it\n- ~~Book it~~\n- [x] Send it:\nben to do:", ("Print it", None, None)),
        ("Tech: check it by Friday @ben", ("Tech: check it", "ben", "2026-12-04")),
        ("Chairs: ana and Kaja van Berg\nChairs: Read and sign", ("Chairs: Read and sign", None, None)),
        ("Check the due dates", ("Check the due dates", None, None)),
        ("ben to read [it](https://a.example) by Friday", ("Read it https://a.example", "ben", "2026-12-04")),
    ],
)
async def test_sentence_keeps_its_words(world: World, line: str, task: tuple[str | None, ...]) -> None:
    await import_tasks(world, line, 1)
    assert await world.read_db(list_tasks) == [task]


@pytest.mark.postgres
@pytest.mark.parametrize("name", ["tasks-from-a-spreadsheet", "tasks-from-a-tracker"])
async def test_table_of_tasks_is_imported(world: World, name: str) -> None:
    expected = [(item["text"], item["assignee"], item["due"]) for item in CASES[name]["items"]]
    await import_tasks(world, CASES[name]["pasted"], len(expected))
    assert await world.read_db(list_tasks) == expected


@pytest.mark.postgres
async def test_roster_with_a_title_is_imported(site: Site) -> None:
    case = CASES["a-roster-with-a-title"]
    ana = await create_web_group(site)
    form = await ana.open_form("/member import")
    await ana.submit_form(form, list=case["pasted"], columns="Account=ignore, Key=ignore")
    reply = await ana.click("Send invitations")
    assert " and ".join(person["name"] for person in case["invited"]) in reply.text


async def test_line_that_is_only_a_name_needs_a_preview(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/member import @eve | Steering committee | @fay")
    assert "Steering" not in (await ana.send("/member list")).text


@pytest.mark.parametrize(
    "text",
    [
        *(f"Task,Due\nPrint it,{due}" for due in ("soon", "12:00 AM", "31/Feb/27 9:12 AM", "46400")),
        *(
            f"Fold it\nPrint it {due}"
            for due in ("by 45/13/2027", "(due soon)", "05/Okt/27 9:12 AM", "by 3 Janury 27x")
        ),
    ],
)
async def test_unreadable_date_stays_in_the_title(world: World, text: str) -> None:
    ana, *_ = await create_group(world)
    assert "No due date" in (await ana.send(f'/action import "{text}" confirmed:yes')).text
    title, _, due = (await world.read_db(list_tasks))[-1]
    assert text.partition("Print it")[2][1:] in title
    assert due is None


@pytest.mark.parametrize("heading", ["", "Aufgabe\tWer\tDeadline\n"])
async def test_unknown_columns_of_tasks_are_asked_about(world: World, heading: str) -> None:
    ana, *_ = await create_group(world)
    text = f"{heading}Update Goal 9\tben\t2027-01-15\nPrint the badges\t\t"
    await ana.submit_form(await ana.open_form("/action import"), items=text, expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    answers = dict(zip((field.name for field in form.fields if field.choices), ("text", "who", "due"), strict=False))
    await ana.submit_form(form, "#main", expect="success", **answers)
    await ana.click("Add all 2")
    assert await world.read_db(list_tasks) == TASKS


async def test_list_is_kept_while_its_author_joins(world: World) -> None:
    await create_group(world)
    lines, _ = parse_script('zoe: /action import Print it | Fold it\nzoe: press "Government"')
    steps = [await run_script_line(world.simulation, line) for line in lines]
    assert "Fold it" in steps[-1].text


def test_markdown_is_read_only_up_to_a_limit() -> None:
    rows = PastedMemberList("**Kaja** **Berg**\n" * 1000).rows
    assert "*" not in rows[0].text
    assert "*" in rows[-1].text


async def test_hundred_tasks_fit_in_a_chat(world: World) -> None:
    await import_tasks(world, "\n".join(f"Review chapter {number}" for number in range(100)), 100)
    assert len(await world.read_db(list_tasks)) == 100


@pytest.mark.slow
async def test_facilitator_assigns_a_hundred_tasks_in_the_browser(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send("/member add @ben role:facilitator")
    site.world.app.engine.registry.enforces_quotas = True
    ben = await sign_in_as(site, "ben")
    text = "\n".join(f"- ana to review chapter {number} of the annual report by 15 January" for number in range(100))
    preview = await ben.click(
        "Preview", await ben.get("/harmattan/ask/action.import"), expect="success", **{"f-items": text}
    )
    assert "chapter 99" in preview.visible_text
    await ben.click("Add all 100", preview)
    assert len(await site.world.read_db(list_tasks)) == 100


@pytest.mark.postgres
async def test_reminder_keeps_its_lines(world: World) -> None:
    case = CASES["a-reminder-of-three-lines"]
    ana, *_ = await create_group(world)
    await ana.submit_form(await ana.open_form("/reminder add"), text=case["pasted"], when="in 1 hour")
    (message,) = (await world.advance(hours=1)).list_dms("ana")
    assert case["delivered"] in message


async def test_page_shows_the_lines_of_a_note(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send('/action "Draft"')
    await ana.send('/action note A-1 "One\nTwo"')
    page = await (await sign_in_as(site, "ana")).get("/harmattan/A-1")
    assert "One " in page.dom.get("main :has(> br)").text


async def test_error_names_the_option_that_is_too_long(world: World) -> None:
    ana, *_ = await create_group(world)
    reply = await ana.send(f'/poll open "Which?" options:"{"a" * 300} | {"b" * 301}"', expect="refusal")
    assert "b" * 3 in reply.text
    assert "a" * 3 not in reply.text


@pytest.mark.parametrize(
    ("text", "role", "stakeholder"),
    [
        ("Observers:|Fay", Role.OBSERVER, ""),
        ("## 2. Co-chairs (2)|Fay", Role.FACILITATOR, ""),
        ("Chairs:|Eve|Others:|Fay", Role.MEMBER, ""),
        ("Chair: Eve|Fay", Role.MEMBER, ""),
        ("Observers:|Eve|Europe:|Fay", Role.OBSERVER, ""),
        ("Observers:|Eve|Board members:|Fay", Role.MEMBER, ""),
        ("Observers:|Government|Eve|Civil society|Fay", Role.OBSERVER, "Civil society"),
        ("Government:|Fay, academia", Role.MEMBER, "academia"),
        ("Non-voting members:|Fay", Role.OBSERVER, ""),
        ("Observateurs|Fay", Role.OBSERVER, ""),
        ("Name,Company|Eve,Reef|Observers,|Fay,Pano", Role.OBSERVER, ""),
        ("Name,Role|Fay,Adviser", Role.OBSERVER, ""),
        ("Fay <fay@a.example> (observer)", Role.OBSERVER, ""),
        ("Observer: Fay", Role.OBSERVER, ""),
        ("Observers: Eve, Fay", Role.OBSERVER, ""),
        ("Government: Fay", Role.MEMBER, "Government"),
        ("Name,Email|Fay,fay@nowhere", Role.MEMBER, ""),
        ("Fay, liaison", Role.OBSERVER, ""),
        ("Secretariat:|Fay", Role.OBSERVER, ""),
        ("Admin:|Fay", Role.OBSERVER, ""),
        ("Name,Role|Fay,Secretary", Role.MEMBER, ""),
        ("Name,Role|Fay,Admin", Role.COORDINATOR, ""),
        ("Coordinators:|Fay", Role.COORDINATOR, ""),
        ("Name,Role|Fay,Board member", Role.MEMBER, ""),
        ("Members without vote:|Fay", Role.OBSERVER, ""),
        ("Inactive members:|Fay", Role.OBSERVER, ""),
        ("Observers from industry: Eve, Fay", Role.OBSERVER, ""),
        ("Fay (Reef, non-voting)", Role.OBSERVER, ""),
    ],
)
def test_headings_apply_and_unknown_roles_give_no_vote(text: str, role: Role, stakeholder: str) -> None:
    pasted = PastedMemberList(text)
    person = pasted.parse_row(pasted.rows[-1])[-1]
    assert (person.name, person.role, person.stakeholder) == ("Fay", role, stakeholder)


@pytest.mark.parametrize(
    ("values", "stakeholder", "role", "affiliation"),
    [
        *(
            (", ".join(values), "government", Role.OBSERVER, "Reef")
            for values in permutations(("government", "observer", "Reef"))
        ),
        ("Reef, Inc., private sector", "private sector", Role.MEMBER, "Reef, Inc."),
        ("Alumni Association, academia", "academia", Role.MEMBER, "Alumni Association"),
        ("government, member, Africa, Reef", "government", Role.MEMBER, "Reef"),
        ("government, member, Latin America & the Caribbean", "government", Role.MEMBER, ""),
        ("government, member, African Union", "government", Role.MEMBER, "African Union"),
        ("government, , Highlands", "government", Role.MEMBER, ""),
        ("Reef, member, non-voting", "", Role.OBSERVER, "Reef"),
        ("government, IETF liaison", "government", Role.OBSERVER, ""),
        ("goverment", "", Role.MEMBER, "goverment"),
        ("observr", "", Role.MEMBER, "observr"),
    ],
)
def test_value_in_a_short_row_is_what_it_says(values: str, stakeholder: str, role: Role, affiliation: str) -> None:
    pasted = PastedMemberList(f"Fay, {values}", find_stakeholder=lambda text: "")
    (person,) = pasted.parse_row(pasted.rows[0])
    assert (person.stakeholder, person.role, person.affiliation) == (stakeholder, role, affiliation)


def test_only_a_row_without_a_known_stakeholder_group_brings_a_new_one() -> None:
    pasted = PastedMemberList("Eve <eve@a.example>, Reef, government | Fay <fay@a.example>, Registries, Pano")
    assert list_invited_stakeholders(pasted) == ["government", "Registries"]


async def test_roster_with_unclear_terms_is_invited(site: Site) -> None:
    (case,) = json.loads(FILE.with_name("a-roster-with-terms.json").read_text(encoding="utf-8"))["cases"]
    ana = await create_web_group(site)
    preview = await ana.submit_form(await ana.open_form("/member import"), list=case["pasted"])
    assert "January 2026 - December 2027" in preview.text
    receipt = await ana.click("Send invitations")
    assert " and ".join(person["name"] for person in case["invited"]) in receipt.text
    assert "January 2026 - December 2027" in receipt.text


async def test_known_column_is_ignored_from_the_preview(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/member import Name, Role | Fay, Engineer")
    await ana.click("Edit list", expect="prompt")
    assert isinstance(world.last_response, Form)
    await ana.submit_form(world.last_response, "#main", expect="success", **{"columns role=": "ignore"})
    await ana.click("Save")
    assert (await read_memberships(world))["Fay"].role is Role.MEMBER


async def test_shortened_preview_begins_with_the_marked_rows(world: World) -> None:
    ana, *_ = await create_group(world)
    preview = await ana.send(f"/action import {'Print it | ' * 25} Zed: fold it")
    assert preview.text.index("fold it") < preview.text.index("Print it")


async def test_long_task_keeps_its_words_in_a_note(world: World) -> None:
    await import_tasks(world, f"Read {'and read ' * 40}the annex", 1)
    assert "annex" in (await world.get_actor("ana").send("/action show A-1")).text


async def test_lettered_option_is_chosen_by_its_text(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Which?" "a) Tea" "b) Coffee"')
    assert "b) Coffee" in (await ana.send("/vote P-1 coffee")).text


async def test_api_keeps_doubtful_rows(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    result = await client.post("actions/import", {"items": "Zed: print it by Friday\nben to fold it this week"})
    assert result["doubtful_rows"][1] == "Fold it this week: ben · No due date. “this week” is unclear."
    assert await site.world.read_db(list_tasks) == [
        ("Zed: print it", None, "2026-12-04"),
        ("Fold it this week", "ben", None),
    ]


async def test_api_says_how_to_answer_for_each_column(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    body = {"items": "Task,Owner,Due,Foo\nBook it,ben,04/03/2027,x"}
    dates, unknown = (await client.post("actions/import", body, expect="refusal"))["errors"]
    assert dates["field"] == unknown["field"] == "columns"
    assert "due=day_first, due=month_first" in dates["detail"]
    assert "foo=ignore" in unknown["detail"]
    refusal = await client.post("actions/import", {**body, "columns": "foo=ignore"}, expect="refusal")
    assert refusal["errors"] == [dates]
    await client.post("actions/import", {**body, "columns": "foo=ignore, due=day_first"})
    assert await site.world.read_db(list_tasks) == [("Book it", "ben", "2027-03-04")]


async def test_options_keep_the_numbers_that_they_refer_to(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Which?" options:"1) Tea | 2) Coffee | 3) Both 1 and 2"')
    assert "2) Coffee" in (await ana.send("/vote P-1 2")).text
    await ana.send('/poll "Where?" options:"i) Oslo | ii) Lima"')
    assert "ii) Lima" in (await ana.send("/vote P-2 ii")).text
    await ana.send('/poll "When?" method:availability options:"a) 10 Dec 14:00 | b) 11 Dec 14:00"')


async def test_title_in_a_typed_list_names_no_parameter(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/action import Action items:\nFor the next meeting:\nben to print it confirmed:yes")
    assert await world.read_db(list_tasks) == [("Print it", "ben", None)]


@pytest.mark.parametrize("language", list_languages())
async def test_example_list_has_a_due_date_in_every_language(world: World, language: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f"/settings language:{language}")
    example = translate_text("/action import @ben to draft the summary by tomorrow | @ana to book the room", language)
    await ana.send(f"{example} confirmed:yes")
    assert [task[1:] for task in await world.read_db(list_tasks)] == [("ben", "2026-12-02"), ("ana", None)]


async def test_french_pour_sets_a_deadline_only_before_a_date(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/action import Relire pour vendredi | Traduire pour Sam | Louer pour deux semaines confirmed:yes")
    assert await world.read_db(list_tasks) == [
        ("Relire", None, "2026-12-04"),
        ("Traduire pour Sam", None, None),
        ("Louer pour deux semaines", None, None),
    ]


@pytest.mark.parametrize(
    ("answers", "columns"),
    [
        ("", ["name", "", "ignore", "password"]),
        ("delegate=name", ["ignore", "name", "ignore", "password"]),
        ("member=organisation | delegate=name | id=status", ["affiliation", "name", "status", "password"]),
        ("member=name | delegate=name", ["", "", "ignore", "password"]),
        ("member=nonsense | delegate=ignore", ["", "ignore", "ignore", "password"]),
        ("delegate=ignore | password=region", ["name", "ignore", "ignore", ""]),
    ],
)
def test_answer_about_a_column_beats_a_guess_but_not_another_answer(answers: str, columns: list[str]) -> None:
    table = "Member,Delegate,Id,Password\nReef,Kaja,1,secret"
    earlier = PastedMemberList(table, "member=name").format_answers()
    assert PastedMemberList(table, earlier, answers).columns == columns


def test_column_that_is_ignored_without_a_question_has_a_menu_unless_it_is_empty() -> None:
    pasted = PastedMemberList("Id,Name,Notes,Role\nReef,Kaja,,member")
    assert [menu.value for menu in pasted.questions.values()] == ["name", "role", "ignore"]
    assert not pasted.list_unknown_columns()


def test_every_menu_offers_every_meaning_and_its_default_is_accepted() -> None:
    table = "Name,Role,Seat,Banned,Deleted\nKaja,member,observer,no,no"
    menus = PastedMemberList(table).questions.values()
    for menu in menus:
        assert {choice.value for choice in menu.choices} > PastedMemberList.column_labels.keys()
    defaults = (menu.name.removeprefix("columns ") + menu.value for menu in menus)
    assert not PastedMemberList(table, *defaults).list_unknown_columns()


@pytest.mark.parametrize(
    ("text", "marked"),
    [
        ("Max, Reef | Industry | Uma, Pano", ["Industry"]),
        ("Max (Reef) | Industry | Uma <uma@a.example>", ["Industry"]),
        ("Name,Company | Max,Reef | Industry, | Uma,Pano", ["Industry"]),
        ("Max, Reef | Industry: | Uma, Pano | Fay", []),
        ("Tea Forum | Industry | Max, Reef | Donors | Uma, Pano", ["Tea Forum", "Industry", "Donors"]),
        ("Chair: Fay | @ben | Max, Reef | Uma, Pano", []),
        ("Max | Fay | Uma, Pano", []),
    ],
)
def test_bare_line_among_details_is_kept_and_marked(text: str, marked: list[str]) -> None:
    pasted = PastedMemberList(text)
    people = [person for row in pasted.rows for person in pasted.parse_row(row)]
    assert [person.name for person in people if person.doubts or person.unknown_role] == marked


async def test_preview_says_how_a_value_after_the_role_becomes_a_region(world: World) -> None:
    ana, *_ = await create_group(world)
    row = "Fay, government, member, Afrique"
    assert "heading row" in (await ana.send(f"/member import {row}")).text
    assert "heading row" not in (await ana.send("/member import Fay, Reef, member, government")).text
    await ana.send(f"/member import Name, Stakeholder group, Role, Region | {row}")
    await ana.click("Save")
    assert (await read_memberships(world))["Fay"].region == "Afrique"
