"""Reports for any period: their figures, their schedule and their recipients."""

from __future__ import annotations

from datetime import UTC, date, datetime

import pytest

from bot.models.interactions import Form
from commands.governance.reports.rules import read_period
from tests.support.harness import Actor, World
from tests.support.scenarios.adopted_report import on_page
from tests.support.scenarios.consensus_group import GNSO, declared
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, in_a_row, seated
from tests.support.scenarios.steps import says
from tests.support.snapshot import played_once

KUBERNETES = (
    "What work did the WG do this year that should be highlighted?",
    "Are there any areas and/or subprojects that your group needs help with (e.g. fewer than 2 active OWNERS)?",
)
"""The questions that the Kubernetes steering committee asks each working group once a year."""


def on(year: int, month: int, day: int) -> datetime:
    return datetime(year, month, day, 12, tzinfo=UTC)


@played_once
async def three(world: World) -> list[Actor]:
    """Add three members and disable the digest, which makes advancing the clock faster."""
    ana, *others = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    await says(ana, "/digest schedule never")
    return [ana, *others]


async def window(actor: Actor, label: str) -> Form:
    await actor.presses(label)
    assert isinstance(actor.world.answer, Form)
    return actor.world.answer


@pytest.mark.parametrize(
    ("text", "expected"),
    {
        "2026": "2026",
        "last year": "2026",
        "2027年": "2027",
        "july to september": "2027-q3",
        "jul-sep 2026": "2026-q3",
        "Q3": "2027-q3",
        "last quarter": "2027-q3",
        "juillet à septembre": "2027-q3",
        "7月到9月": "2027-q3",
        "december": "2026-12",
        "el año pasado": "2026",
        "в прошлом году": "2026",
        "上季度": "2027-q3",
        "العام الماضي": "2026",
        "q3 last year": "2026-q3",
        "Q3/2026": "2026-q3",
        "last week": "2027-09-27..2027-10-03",
        "last 30 days": "2027-09-05..2027-10-05",
        "november to february": "2026-11-01..2027-02-28",
        "2025-2026": "2025-01-01..2026-12-31",
        "1 july to today": "2027-07-01..2027-10-05",
        "since march": "2027-03-01..2027-10-05",
    }.items(),
)
def test_periods_look_back(text: str, expected: str) -> None:
    period = read_period(text, date(2027, 10, 5))
    assert str(period) == expected
    assert read_period(expected, date(2040, 1, 1)) == period, "as buttons and the record have it"


async def test_a_report_counts_its_period_and_no_other(world: World) -> None:
    ana, ben, cleo = await three(world)
    await says(ana, '/poll "Tea?"', '/poll "Milk?"', '/poll "Sugar?" method:consent', '/poll "Salt?"')
    for actor in (ana, ben):
        await says(actor, "/vote P-1 yes", "/vote P-2 yes", "/vote P-3 agree", "/vote P-4 no")
    await says(cleo, "/vote P-1 yes", '/object P-3 "Too sweet"')
    await says(ana, '/objection answer O-1 "One spoon" stays')
    await says(cleo, "/objection accept O-1")
    await world.passes(days=14)
    await says(
        ana, "/decision status D-1 done", '/action "Buy milk" @ben due:tomorrow decision:D-2 line:"C5 Trust"'
    )
    await says(
        ana, '/action "Print it" line:"c5 trust"', "/action done A-2", "/member add @dan @eve government"
    )
    await says(ana, '/member remove @dan "Not ours"', '/member remove @eve "A slip"')
    await ana.presses("Undo")
    await world.passes_until(on(2027, 2, 1))
    await says(ben, "/action done A-1")
    await says(ana, "/decision status D-2 done", '/member remove @eve "Gone"')

    year = (await cleo.says("/digest now 2026")).text
    assert year.startswith(
        "Tea, 2026\n3 decisions. 1 done, 1 under way. 1 is late.\n"
        "Voted: government 100 %, private sector 100 %, civil society 25 %.\nObjections: 1, answered.\n"
        "Members: 4.\nUse of powers: 1 person removed.\nActions by label\nC5 Trust: 1 done, 1 under way. 1 is late."
    ), year
    current = (await cleo.says("/report")).text
    assert current.startswith("Tea, 2027\nNo decisions.\nEarlier decisions: 1 done.\nMembers: 3.")
    assert "This time is not over." in current
    await cleo.presses("2026")
    copied = (await cleo.presses("Copy as text")).text
    assert "D-2 Milk? Passed. Under way, late." in copied
    assert "Voted: 75 %." in copied, "it is for others, who must not learn how often one person voted"
    await says(ana, *(f"/member role @{name} facilitator until:2027-03-31" for name in ("ben", "cleo")))
    assert "Members: 3. 2 terms end Wed 31 Mar." in (await cleo.says("/report")).text
    assert "Balance" in await on_page(cleo, "report show", period="2026")
    assert "2031 has not begun." in (await cleo.says("/digest now 2031")).text
    assert "This group began on" in (await cleo.says("/report 2025")).text


async def test_what_was_set_aside_is_no_decision_in_a_report(world: World) -> None:
    ana, ben, _, dan, _ = await declared(world, GNSO, "consensus")
    assert "1 decision.\n" in (await dan.says("/report 2026")).text
    assert "1 outcome declared" in (await dan.says("/report 2026")).text
    await says(dan, '/decision challenge D-1 "Money"')
    await says(ana, '/decision answer D-1 "Enough"')
    await says(dan, '/decision appeal D-1 "Not enough"')
    for actor in (world.person("eve"), ben):
        await says(actor, "/decision sign D-1")
    await says(world.person("cleo"), '/decision rule D-1 set-aside "Nobody weighed it"')
    assert "no longer counts" in (await dan.says('/action "Do it" decision:D-1')).text
    assert "No decisions." in (await dan.says("/report 2026")).text
    assert "Adopt? Set aside on appeal." in await on_page(dan, "report show", period="2026")


async def test_apache_who_owes_january_and_reports_in_february_owes_april_again(world: World) -> None:
    ana, ben, _ = await three(world)
    await says(ana, '/group create "Board"', channel="#board")
    assert not (await ben.says("/report schedule quarter")).ok
    saved = await ana.says(
        '/report schedule "every 3 months" receiver:Board questions:"Any issues for the board?"'
    )
    assert "The next one is due on Fri 1 Jan" in saved.text
    reminders = [
        message
        for message in (await world.passes_until(on(2027, 2, 3))).told("ana")
        if "Write report" in message
    ]
    assert len(reminders) == 5, "each week"
    assert "Write report" not in (await ben.says("/inbox")).text

    assert "Board waits for a report: October to December 2026" in (await ana.says("/inbox")).text
    sent = await ana.fills(await window(ana, "Write report"), first="None. <!channel>")
    assert "It goes to Board, too." in sent.text
    for channel in ("#main", "#board"):
        (post,) = (
            candidate.text
            for candidate in sent.step.posts
            if candidate.channel == channel and "Any issues" in candidate.text
        )
        assert post.startswith(
            "Tea, October to December 2026\nNo decisions.\nMembers: 3.\nAny issues for the board?\nNone."
        )
    assert "Sent by ana" in (await ben.says('/report "q4 2026"')).text
    assert "Report sent" in (await ben.says("/record show")).text

    assert not any(
        "Write report" in message for message in (await world.passes_until(on(2027, 3, 31))).told("ana")
    )
    await world.passes_until(on(2027, 4, 1))
    assert "January to March 2027" in (await ana.says("/inbox")).text
    await world.passes_until(on(2027, 7, 1))
    assert "January to June 2027" in (await ana.says("/inbox")).text, "no quarter is lost"
    await says(ana, "/report schedule never")
    assert "Write report" not in (await ana.says("/inbox")).text


async def test_kubernetes_asks_its_working_groups_two_questions_a_year(world: World) -> None:
    ana, ben, _ = await three(world)
    await ana.says("/manage")
    await ana.fills(await window(ana, "Report"), every="year", questions="\n".join(KUBERNETES))
    await world.passes_until(on(2027, 1, 4))
    await ana.says("/inbox")
    form = await window(ana, "Write report")
    assert len(form.fields) == 2
    assert not (await ana.says('/report write "Only one answer"')).ok

    await says(ana, '/report schedule year questions:"Why? | Why not?"')
    assert "The questions have changed." in (await ana.fills(form, first="A new guide", second="No")).text
    await says(ana, f'/report schedule year questions:"{" | ".join(KUBERNETES)}"')
    assert (await ana.fills(form, first="A new guide", second="No")).ok
    assert f"{KUBERNETES[0]}\nA new guide\n{KUBERNETES[1]}\nNo" in (await ben.says("/report 2026")).text
    assert not any(
        "Write report" in message for message in (await world.passes_until(on(2027, 12, 31))).told("ana")
    )
    await world.passes_until(on(2028, 1, 3))
    assert "A report is due: 2027" in (await ana.says("/inbox")).text


async def test_nobody_floods_a_stranger_with_reports(world: World) -> None:
    ana, _, _ = await three(world)
    await says(world.person("zoe"), '/group create "Secret"', channel="#secret")
    assert not (await ana.says("/report schedule quarter receiver:Secret")).ok
    await says(world.person("zoe"), "/group set public:yes", channel="#secret")
    await world.passes(days=3)
    assert "does not know your group" in (await ana.says("/report schedule quarter receiver:Secret")).text
    await says(ana, *('/report write "Hello"',) * 3)
    assert "Send the next one tomorrow." in (await ana.says('/report write "Hello"')).text


async def test_in_january_the_pinned_card_leads_to_the_last_year(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=PRIVATE)
    await world.passes_until(on(2027, 1, 4))
    assert (await ana.presses("Read 2026")).text.startswith("Tea, 2026")
    await world.passes_until(on(2027, 2, 9))
    assert not (await ana.presses("Read 2026")).ok


async def test_what_happens_later_does_not_change_an_old_report(world: World) -> None:
    ana, ben, _ = await three(world)
    await says(ana, '/poll "Review?" parts:"Data | Users | Staff"', '/poll "Old rule?"', '/poll "Oops?"')
    await says(ben, '/object P-3 "No way"', "/vote P-1 yes", "/vote P-2 yes")
    await says(ana, '/poll cancel P-3 "A slip"', "/vote P-1 yes", "/vote P-2 yes")
    await world.passes(days=14)
    await says(ana, '/action "Late" due:tomorrow D-1.1 line:C5', '/action "Dropped" D-1.2 line:C5')
    await says(ana, '/action "Reopened" line:C5', "/action done A-3", "/decision status D-2 done")
    await world.passes_until(on(2027, 1, 4))
    before = (await ben.says("/report 2026")).text
    assert before.startswith(
        "Tea, 2026\n2 decisions. 1 done, 1 under way. 1 is late.\n"
        "Their parts: 2 under way, 1 not started. 1 is late.\n"
    )
    assert "C5: 1 done, 2 under way. 1 is late." in before
    assert "Objections" not in before, "nobody can answer one in a poll that was cancelled"

    await says(ana, '/action due A-1 "30 june"', "/action drop A-2", "/action reopen A-3")
    await says(ana, '/poll "New rule?" closes:"in 4 days"', "/vote yes")
    await says(ben, "/vote yes")
    await world.passes(days=5)
    await says(ana, "/decision supersede D-2 by:D-3", "/decision supersede D-1.1 by:D-3")
    assert (await ben.says("/report 2026")).text == before
    since = (await ben.says('/report "2026 to 2027"')).text
    assert "3 decisions. Replaced: 1.\n" in since
    assert "C5: 2 under way.\n" in since


async def test_a_chat_has_no_room_to_copy_very_many_decisions(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT)
    world.stage.looks = False
    for number in range(1, 42):
        line = f'/poll "Question {number}?" closes:"in 1 hour"'
        await in_a_row(world, ((ana, line), (ana, f"/vote P-{number} yes")))
        await world.passes(hours=1)
    assert "D-40 Question 40? Passed.\nand 1 more\n" in (await ana.says("/report 2026 plain:yes")).text
    assert "D-41 Question 41?" in await on_page(ana, "report show", period="2026", plain="yes")
