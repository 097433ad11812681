"""The figures of a period that has ended stay as they are. What happens later is a note."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from random import Random  # noqa: TID251 - with a seed
from typing import Any

import pytest

from adapters.web.services.pages import PublicPages
from tests.support.harness import Actor, World
from tests.support.plugins.fuzz import FUZZ_SEED
from tests.support.scenarios.consensus_group import IETF, create_closed_poll, create_determined_decision
from tests.support.scenarios.elections import cast_election_votes, import_electorate
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.liaisons import LIAISON_REQUEST_LINE, TEAM, approve_subgroup
from tests.support.scenarios.read_models import run_query
from tests.support.web.site import fetch_page_as, fetch_public_page

DECEMBER = "2026-12"
NEW_YEAR = datetime(2027, 1, 1, tzinfo=UTC)
JANUARY = datetime(2027, 1, 2, 12, tzinfo=UTC)


async def read_report(actor: Actor, period: str = DECEMBER) -> dict[str, Any]:
    return await run_query(actor, "reports", period=period)


async def read_figures(actor: Actor) -> dict[str, Any]:
    """Read December's report without its notes, and without what is said to be current."""
    report = await read_report(actor)
    for line in (*report["decisions"], *report["liaison_requests"]):
        del line["later_note"]
    del report["notes"], report["available_periods"], report["balance"]["seats"]
    return report


@pytest.mark.slow
async def test_decision_that_is_set_aside_later_stays_in_its_month(world: World) -> None:
    ana, ben, _, dan, _ = await create_determined_decision(world, IETF, "rough consensus")
    await world.advance_to(JANUARY)
    before = await read_figures(ana)
    await dan.send('/decision challenge D-1 "Cost was ignored"')
    await ana.send('/decision respond D-1 "It was not"')
    await dan.send('/decision appeal D-1 "See the thread"')
    await ben.send('/appeal decide D-1 set-aside "It shows"')
    await ana.send('/decision determine P-1 "no rough consensus" "On second thoughts"')

    assert await read_figures(ana) == before
    assert [line["status_label"] for line in before["decisions"]] == ["Rough consensus."]
    views = [(await ana.send(f"/report {DECEMBER} {option}")).text for option in ("", "plain:yes")]
    for view in (*views, await fetch_page_as(ana, f"/~1/reports?period={DECEMBER}")):
        assert view.count("Set aside on") == 1, view
    (again,) = (await read_report(ana, "2027-01"))["decisions"]
    assert (again["status_label"], again["later_note"]) == ("No rough consensus.", None)


async def change_membership(ana: Actor, ben: Actor, step: str) -> None:
    if step == "lose":
        await ben.leave_workspace()
    elif step == "regain":
        await ben.rejoin_workspace()
    else:
        await ana.send(f"/member {step} @ben {'reason:Absent' if step == 'remove' else ''}")


@pytest.mark.parametrize(
    ("december", "january", "count"),
    [
        ("remove", "reinstate", 2),
        ("", "remove reinstate", 3),
        ("remove reinstate", "remove reinstate", 3),
        ("remove add", "remove reinstate", 3),
        ("remove", "add", 2),
        ("lose", "regain", 2),
        ("", "lose regain", 3),
        ("lose regain", "lose regain", 3),
        ("lose", "remove reinstate regain", 2),
        ("lose remove reinstate", "regain", 2),
    ],
)
async def test_number_of_members_stays_when_somebody_returns(
    world: World, december: str, january: str, count: int
) -> None:
    ana, ben, _ = await create_group(world, members=dict.fromkeys(("ana", "ben", "cleo"), "government"))
    await world.advance_to(NEW_YEAR - timedelta(minutes=1))
    for step in december.split():
        await change_membership(ana, ben, step)
    await world.advance(minutes=2)
    for step in january.split():
        await change_membership(ana, ben, step)
        assert f"Members: {count}." in (await ana.send(f"/report {DECEMBER}")).text, step


async def test_number_of_members_stays_after_an_undo_across_the_last_midnight(world: World) -> None:
    ana, ben, _ = await create_group(world, members=dict.fromkeys(("ana", "ben", "cleo"), "government"))
    await world.advance_to(NEW_YEAR - timedelta(minutes=1))
    await ben.send("/member leave")
    await world.advance(minutes=2)
    await ben.click("Undo")
    assert "Members: 2." in (await ana.send(f"/report {DECEMBER}")).text
    assert "Members: 3." in (await ana.send("/report 2027-01")).text


async def test_number_of_members_stays_when_a_recall_reinstates_the_successor(world: World) -> None:
    ana, ben, chi, dan = await import_electorate(world, "ben", "chi", "dan")
    await world.advance_to(NEW_YEAR - timedelta(days=1))
    await ben.send("/member recall @ana by:@dan")
    await cast_election_votes("yes", ben, chi, dan, on="P-1")
    await ana.send("/member remove @dan reason:Disloyal")
    await world.advance(days=20)
    assert "Members: 4." in (await dan.send("/report 2027-01")).text
    assert "Members: 3." in (await dan.send(f"/report {DECEMBER}")).text


def iter_lines(random: Random, step: int) -> Iterator[tuple[str, str]]:
    """Yield a few related acts. Many will be refused."""
    poll, decision, objection, task = (f"{prefix}-{random.randint(1, 3)}" for prefix in "PDOA")
    member = random.choice(("dan", "eve"))
    level = random.choice(("rough consensus", "no rough consensus"))
    text = f'"Text {step}"'
    yield from random.choice(
        (
            [("ana", f'/decision determine {poll} "{level}" {text}')],
            [(member, f"/decision challenge {decision} {text}")],
            [
                ("ana", f'/decision respond {decision} {text} designation:"{level}"'),
                (member, f"/decision appeal {decision} {text}"),
            ],
            [("ben", f"/appeal decide {decision} {random.choice(('confirmed', 'set-aside'))} {text}")],
            [("ben", f"/decision supersede D-1 by:{decision}")],
            [(member, f"/object P-4 {text}"), (member, f"/comment P-5 {text}")],
            [("ana", f"/objection respond O-{random.randint(4, 7)} {text} {random.choice(('changes', 'unchanged'))}")],
            [(member, f"/objection {random.choice(('withdraw', 'resolve', 'maintain'))} {objection}")],
            [(member, f"/objection withdraw O-{random.randint(4, 7)}")],
            [("ana", f"/action {random.choice(('done', 'reopen', 'cancel'))} {task}")],
            [("ana", f'/action edit {task} due:"in {random.randint(1, 9)} days"')],
        )
    )


@pytest.mark.slow
@pytest.mark.seeds(2, fuzz=20)
async def test_figures_of_a_finished_month_stay_in_random_histories(world: World, seed: int) -> None:
    random = Random(seed)
    ana, _, _, dan, eve = await create_closed_poll(
        world, IETF, ana="live", ben="live", cleo="live", dan='object reason:"No budget"'
    )
    await ana.send("/digest schedule never")
    await ana.send('/objection respond O-1 "Page 4" unchanged')
    await ana.send('/decision determine P-1 "rough consensus" "All was weighed"')
    for number in (2, 3):
        await ana.send(f'/poll open "Motion {number}?" closes:"in 20 days"')
        await eve.send(f'/object P-{number} "Too soon"')
        await ana.send(f'/objection respond O-{number} "It is not" unchanged')
        for member in world.get_actors("ana", "ben", "cleo", "dan"):
            await member.send(f"/vote P-{number} live")
        await ana.send(f"/poll close P-{number} confirmed:yes")
    for number in (1, 2, 3):
        await ana.send(f'/action add "Task {number}" @ana tomorrow workstream:"Stream {number % 2}"')
    await publish_group(ana)
    await ana.send('/poll open "Motion 4?" closes:"in 20 days"')
    await ana.send('/poll open "The draft" method:comments closes:"in 20 days"')
    await dan.send('/object P-4 "Too late"')
    await dan.send('/comment P-5 "Too long"')

    async def act(step: int) -> int:
        results = [await world.get_actor(name).send(line, expect="any") for name, line in iter_lines(random, step)]
        return sum(result.ok for result in results)

    for step in range(20):
        await act(step)
    await world.advance_to(JANUARY)
    before = await read_figures(ana)
    change_count = 0
    for step in range(20, 60):
        if await act(step):
            change_count += 1
            assert await read_figures(ana) == before, f"after step {step}"
    await ana.send('/poll cancel P-4 reason:"Enough" confirmed:yes')
    assert await read_figures(ana) == before
    if FUZZ_SEED is None:  # A fresh history may happen to change little.
        assert change_count >= 8
        assert (await read_report(ana))["notes"]


async def test_report_lists_liaison_requests_and_subgroups_as_at_its_end(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    await ana.send(LIAISON_REQUEST_LINE)
    await world.advance_to(JANUARY)
    before = await read_figures(ana)
    assert [(line["id"], line["status_label"]) for line in before["liaison_requests"]] == [
        ("Q-1", "Sent to Drafting team. Pending.")
    ]
    assert before["subgroups"] == ["Drafting team"]
    assert "Liaison requests: 1 sent, 0 received.\nSubgroups: Drafting team." in (await ana.send("/report 2026")).text
    assert "Liaison requests: 0 sent, 1 received." in (await dan.send("/report 2026", TEAM)).text

    await dan.send('/liaison respond Q-1 "Here they are"', TEAM)
    await ana.send('/subgroup remove "Drafting team" confirmed:yes')

    assert await read_figures(ana) == before
    for view in (
        (await ana.send(f"/report {DECEMBER}")).text,
        await fetch_page_as(ana, f"/~1/reports?period={DECEMBER}"),
    ):
        assert "Status since Sat 2 Jan: Response sent." in view
    january = (await ana.send("/report 2027-01")).text
    assert "0 sent, 0 received. 1 was answered.\nSubgroups: Drafting team (ended)." in january
    assert "Drafting team (ended)" in await fetch_page_as(ana, "/~1/reports?period=2027-01")
    await world.advance(days=31)
    february = await read_report(ana, "2027-02")
    assert (february["subgroups"], february["liaison_requests"]) == ([], [])


async def test_offer_of_help_is_not_reported_as_a_request(world: World) -> None:
    ana, *_ = await approve_subgroup(world)
    await ana.send('/liaison offer "I can translate"')
    report = (await ana.send(f"/report {DECEMBER}")).text
    assert "Offers of help: 1." in report
    assert "Liaison requests" not in report
    (line,) = (await read_report(ana))["liaison_requests"]
    assert line["status_label"] == "A member offered help to related groups. Help on offer."


async def test_public_report_names_no_private_subgroup_and_no_earlier_request(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    await ana.send(LIAISON_REQUEST_LINE)
    await publish_group(ana)
    await dan.send('/liaison send "A private question" who:Council due:"30 june"', TEAM)
    await ana.send('/liaison send "A public question" who:"Drafting team" due:"30 june"')
    page = (await fetch_public_page(PublicPages(world.app.engine, ""), f"/council/reports?period={DECEMBER}")).all_text
    assert "A public question" in page
    assert not any(text in page for text in ("closed names", "A private question", "Drafting team"))
    assert "Drafting team" not in (await ana.send("/report 2026 plain:yes")).text
