"""Poll detail views: open and closed polls, voters, votes, the text for minutes, and management."""

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import Actor, World
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.twelve_members import DRAFT, click_vote_buttons

MANAGE_OPTIONS = "Edit; Change deadline; Close now; Send reminder; Cancel poll"


async def test_open_poll_details_match_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    ana = people[0]
    await ana.send('/poll "Shall we begin?" "in 1 hour" binding:no')
    await world.advance(hours=1)
    await activate_group(world)
    await ana.send(f'/poll "{DRAFT}" text:"It has 12 pages."')
    await click_vote_buttons(people, *["Yes"] * 8, on="P-2")
    await ana.click("Details", on="P-2")
    assert format_view(world.last_response) == snapshot


async def test_manage_menu_is_shown_only_to_the_proposer_and_facilitators(
    world: World, twelve_members: list[Actor]
) -> None:
    people = twelve_members
    ana, ben, *_ = people
    await ana.send("/member role @kofi facilitator")
    await ana.send(f'/poll "{DRAFT}"')
    menu = f"[[Manage poll|{MANAGE_OPTIONS.replace('Close now; ', '')}]]"
    for person, is_shown in ((ana, True), (people[3], True), (ben, False)):
        await person.send("/poll P-1")
        assert (menu in render_notation(world.last_response)) is is_shown
    await click_vote_buttons(people, *["Yes"] * 12)
    await ana.send("/poll P-1")
    assert f"[[Manage poll|{MANAGE_OPTIONS.replace('Send reminder; ', '')}]]" in render_notation(world.last_response)


@pytest.mark.all_modules
async def test_closed_poll_details_match_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send(f'/poll "{DRAFT}"')
    await click_vote_buttons(people, "Yes", "Yes")
    await people[3].send("/vote P-1 yes")
    await people[4].send("/vote P-1 yes")
    await people[6].send("/vote P-1 yes")
    await people[7].send("/vote P-1 no")
    await people[8].send('/vote P-1 no "It is too long."')
    await world.advance(days=10)
    await people[0].send("/poll P-1")
    manage_menu = render_notation(world.last_response)[-1]
    assert manage_menu.startswith("[[Manage poll|Repeat poll")
    assert format_view(world.last_response) == snapshot


async def test_text_for_minutes_matches_approved_view(
    world: World, twelve_members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    people = twelve_members
    await people[0].send("/charter propose balanced")
    await people[0].send('/poll "Send the draft report to the board?"')
    for number, choice in ((0, "yes"), (1, "yes"), (3, "yes"), (4, "yes"), (6, "yes"), (7, "no"), (8, "no")):
        await people[number].send(f"/vote P-1 {choice}")
    await world.advance(days=10)
    await people[1].send("/poll P-1")
    await people[1].click("Summary for minutes")
    assert format_view(world.last_response) == snapshot


async def test_voters_are_listed_and_votes_are_shown_after_closing(world: World, twelve_members: list[Actor]) -> None:
    people = twelve_members
    ana, ben, *_ = people
    await ana.send(f'/poll "{DRAFT}"')
    await ben.send('/vote P-1 no "It is too long."')
    await ben.send("/poll P-1")
    await ben.click("View voters")
    assert render_notation(world.last_response) == [
        "# Eligible voters",
        "**Civil society:** chloé, ines, maya and omar",
        "**Government:** ana, ben and hla",
        "**Private sector:** fay, kofi and lea",
        "**Youth:** noor and tom",
        "-# A simple majority is required. At least 3 people must vote. Abstentions do not count for or against.",
    ]
    assert (await ana.send("/poll show P-1 section:votes", expect="refusal")).text.startswith(
        "Voters’ names will be shown when the poll closes"
    )
    await world.advance(days=7)
    await ana.send("/poll P-1")
    await ana.click("View votes")
    assert render_notation(world.last_response) == ["# Votes", "**ben:** no: “It is too long.”"]
