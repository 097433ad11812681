"""Reports for any period, and their figures."""

from datetime import UTC, date, datetime

import pytest

from commands.optional.reports.domain import parse_reporting_period
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, create_determined_decision
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.scenarios.read_models import run_query
from tests.support.snapshot import cached_setup


def noon_on(year: int, month: int, day: int) -> datetime:
    return datetime(year, month, day, 12, tzinfo=UTC)


@cached_setup
async def add_three_members(world: World) -> list[Actor]:
    """Add three members and disable the digest, which makes advancing the clock faster."""
    ana, *others = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await ana.send("/digest schedule never")
    return [ana, *others]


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
def test_periods_are_parsed_as_lying_in_the_past(text: str, expected: str) -> None:
    period = parse_reporting_period(text, date(2027, 10, 5))
    assert str(period) == expected
    assert parse_reporting_period(expected, date(2040, 1, 1)) == period, "as buttons and the record have it"


async def test_report_counts_only_its_own_period(world: World) -> None:
    ana, ben, cleo = await add_three_members(world)
    await ana.send('/poll "Tea?"')
    await ana.send('/poll "Milk?"')
    await ana.send('/poll "Sugar?" method:consent')
    await ana.send('/poll "Salt?"')
    for actor in (ana, ben):
        await actor.send("/vote P-1 yes")
        await actor.send("/vote P-2 yes")
        await actor.send("/vote P-3 agree")
        await actor.send("/vote P-4 no")
    await cleo.send("/vote P-1 yes")
    await cleo.send('/object P-3 "Too sweet"')
    await ana.send('/objection respond O-1 "One spoon" unchanged')
    await cleo.send("/objection resolve O-1")
    await world.advance(days=14)
    await ana.send('/action "Buy milk" @ben due:tomorrow decision:D-2 workstream:"C5 Trust"')
    await ana.send('/action "Print it" workstream:"c5 trust"')
    await ana.send("/action done A-2")
    await ana.send("/member add @dan @eve government")
    await ana.send('/member remove @dan "Not ours"')
    await ana.send('/member remove @eve "A slip"')
    await ana.click("Undo")
    await world.advance_to(noon_on(2027, 2, 1))
    await ben.send("/action done A-1")
    await ana.send('/member remove @eve "Gone"')

    year = (await cleo.send("/report show 2026")).text
    assert year.startswith(
        "Tea, 2026\n4 decisions. Proposals not adopted: 1.\n"
        "Turnout: government 100%,"
        " private sector 100%, civil society 25%.\nObjections: 1 (answered).\nMembers: 4.\nAdministrative"
        " actions: 2 people added, 2 people removed, 1 person reinstated.\nAction items by label\n"
        "C5 Trust: 1 implemented, 1 in progress. 1 is overdue."
    ), year
    current = (await cleo.send("/report")).text
    assert current.startswith("Tea, 2027\nNo decisions.\nMembers: 3.")
    assert "This period has not ended yet." in current
    await cleo.click("2026")
    copied = (await cleo.click("Copy as text")).text
    assert "D-2 Milk? Passed." in copied
    assert "Turnout: 75%." in copied, "it is for others, who must not learn how often one person voted"
    for line in (f"/member role @{name} facilitator until:2027-03-31" for name in ("ben", "cleo")):
        await ana.send(line)
    assert "Members: 3. 2 terms of office end on Wed 31 Mar." in (await cleo.send("/report")).text
    assert (await run_query(cleo, "reports", period="2026"))["balance"]["activities"]
    assert "The period 2031 has not started yet." in (await cleo.send("/report show 2031", expect="refusal")).text
    assert "This group was created on" in (await cleo.send("/report 2025", expect="refusal")).text


async def test_decision_set_aside_is_not_counted(world: World) -> None:
    ana, ben, _, dan, _ = await create_determined_decision(world, GNSO, "consensus")
    assert "1 decision.\n" in (await dan.send("/report 2026")).text
    assert "1 outcome determined" in (await dan.send("/report 2026")).text
    await dan.send('/decision challenge D-1 "Money"')
    await ana.send('/decision respond D-1 "Enough"')
    await dan.send('/decision appeal D-1 "Not enough"')
    for actor in (world.get_actor("eve"), ben):
        await actor.send("/appeal support D-1")
    await world.get_actor("cleo").send('/appeal decide D-1 set-aside "Nobody weighed it"')
    assert "no longer in force" in (await dan.send('/action "Do it" decision:D-1', expect="refusal")).text
    assert "No decisions." in (await dan.send("/report 2026")).text
    (line,) = (await run_query(dan, "reports", period="2026"))["decisions"]
    assert (line["title"], line["status_label"]) == ("Adopt?", "Overturned on appeal.")


async def test_pinned_card_links_to_last_years_report_in_january(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    await world.advance_to(noon_on(2027, 1, 4))
    assert (await ana.click("View 2026 report")).text.startswith("Tea, 2026")
    await world.advance_to(noon_on(2027, 2, 9))
    await ana.click("View 2026 report", expect="refusal")


async def test_later_events_do_not_change_a_past_report(world: World) -> None:
    ana, ben, _ = await add_three_members(world)
    await ana.send('/poll "Review?"')
    await ana.send('/poll "Old rule?"')
    await ana.send('/poll "Oops?"')
    await ben.send('/object P-3 "No way"')
    await ben.send("/vote P-1 yes")
    await ben.send("/vote P-2 yes")
    await ana.send('/poll cancel P-3 "A slip"')
    await ana.send("/vote P-1 yes")
    await ana.send("/vote P-2 yes")
    await world.advance(days=14)
    await ana.send('/action "Late" due:tomorrow D-1 workstream:C5')
    await ana.send('/action "Dropped" D-1 workstream:C5')
    await ana.send('/action "Reopened" workstream:C5')
    await ana.send("/action done A-3")
    await world.advance_to(noon_on(2027, 1, 4))
    before = (await ben.send("/report 2026")).text
    assert before.startswith("Tea, 2026\n2 decisions.\n")
    assert "C5: 1 implemented, 2 in progress. 1 is overdue." in before
    assert "Objections" not in before, "nobody can answer one in a poll that was cancelled"

    await ana.send('/action edit A-1 "30 june"')
    await ana.send("/action cancel A-2")
    await ana.send("/action reopen A-3")
    await ana.send('/poll "New rule?" closes:"in 4 days"')
    await ana.send("/vote yes")
    await ben.send("/vote yes")
    await world.advance(days=5)
    await ana.send("/decision supersede D-2 by:D-3")
    assert (await ben.send("/report 2026")).text == f"{before}\nD-2: Superseded by D-3 on Sat 9 Jan."
    since = (await ben.send('/report "2026 to 2027"')).text
    assert "3 decisions. Decisions superseded: 1.\n" in since
    assert "C5: 2 in progress.\n" in since


@pytest.mark.slow
async def test_plain_text_report_is_truncated_in_chat_but_not_on_the_web(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT})
    world.simulation.checks_limits = False
    for number in range(1, 42):
        line = f'/poll "Question {number}?" closes:"in 1 hour"'
        await send_batch(world, ((ana, line), (ana, f"/vote P-{number} yes")))
        await world.advance(hours=1)
    assert "D-40 Question 40? Passed.\nand 1 more\n" in (await ana.send("/report 2026 plain:yes")).text
    assert "D-41 Question 41? Passed." in (await run_query(ana, "reports/text", period="2026"))["lines"]
