"""A figure or a deadline is the same in chat, on the web, in the API and in exports."""

from __future__ import annotations

import re
from datetime import UTC, datetime

import pytest

from bot.rendering.phrases import round_percent
from tests.support.harness import World
from tests.support.scenarios.consensus_group import IETF, create_determined_decision
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.poll_group import send_batch
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, fetch_page_as, fetch_response_as


def unwrap_lines(text: str) -> str:
    return " ".join(text.split())


async def test_share_of_votes_and_turnout_are_the_same_everywhere(site: Site) -> None:
    stakeholders = dict.fromkeys(("ana", "ben", "bob", "cleo", "carl", "cora", "cid"), GOVERNMENT)
    ana, *others = await create_group(site.world, members={**stakeholders, "dan": CIVIL, "dora": CIVIL})
    await ana.send("/member import @zoe")  # She has no stakeholder group.
    voters = ana, *others[:-1], site.world.get_actor("zoe")
    for number in (1, 2, 3):  # A chart needs three months.
        await site.world.advance_to(datetime(2027, number, 4, tzinfo=UTC))
        await ana.send(f'/poll "Adopt part {number}?"')
        await send_batch(site.world, ((voter, f"/vote P-{number} yes") for voter in voters))
        await site.world.advance(days=8)
    await ana.send('/poll "Still open?"')
    await others[-1].send("/vote P-4 yes")

    chat = unwrap_lines((await ana.send("/report")).text)
    assert "civil society 50%" in chat
    assert re.search(r"civil society\W+13%", chat)
    page = await fetch_page_as(ana, "/~1/reports")
    chart, _, table = page.partition("Share of votes cast")[2].partition("Stakeholder balance")
    assert "88% 13%" in chart
    assert re.search(r"(?i)civil society 22% 13%", table)
    assert "No stakeholder group" not in chart + table

    api = await create_api_client(site, ana)
    report = await api.get("reports")
    names = [group["name"].lower() for group in report["balance"]["stakeholder_groups"]]
    (votes,) = (activity["counts"] for activity in report["balance"]["activities"])
    assert round_percent(votes[names.index(CIVIL)], sum(votes)) == 13
    exported = (await fetch_response_as(ana, "/~1/reports.csv")).text.lower()
    assert "2027-03,government,7,7,100" in exported
    assert "2027-03,civil society,1,2,50" in exported


@pytest.mark.parametrize(
    ("steps", "can_challenge", "can_appeal"),
    [
        ((), True, True),
        ((("dan", "/decision accept D-1"),), True, False),
        ((("dan", '/decision appeal D-1 "No"'),), False, False),
        ((("dan", '/decision appeal D-1 "No"'), ("cleo", '/appeal decide D-1 confirmed "Yes"')), True, True),
        ((("dan", '/decision appeal D-1 "No"'), ("cleo", '/appeal decide D-1 set-aside "No"')), False, False),
    ],
    ids=["answered", "accepted", "appealed", "upheld", "overturned"],
)
async def test_page_states_only_deadlines_that_can_be_used(
    world: World, steps: tuple[tuple[str, str], ...], *, can_challenge: bool, can_appeal: bool
) -> None:
    ana, _, _, dan, eve = await create_determined_decision(world, IETF, "rough consensus")
    await dan.send('/decision challenge D-1 "Money"')
    await ana.send('/decision respond D-1 "Enough"')
    for name, line in steps:
        await world.get_actor(name).send(line)
    page = await fetch_page_as(ana, "/~1/D-1")
    assert ("Can be challenged until" in page) == can_challenge
    assert ("Can be appealed until" in page) == can_appeal
    await eve.send('/decision challenge D-1 "Time"', expect="success" if can_challenge else "refusal")
    await dan.send('/decision appeal D-1 "Again"', expect="success" if can_appeal else "refusal")
