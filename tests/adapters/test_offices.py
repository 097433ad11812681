"""A chair and two vice-chairs are elected in Slack, in Discord and in the browser."""

import re

import pytest

from tests.adapters.discord.simulation import Simulation
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import add_slack_user
from tests.support.scenarios.elections import advance_elections, import_electorate
from tests.support.scenarios.offices import cast_ballots
from tests.support.web.api_client import create_api_client
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site
from tests.test_journeys import create_discord_group, create_slack_group, discord, slack

__all__ = ["discord", "slack"]

CHAIR = 'election open "Chair?" coordinator office:Chair until:2030-12-31 closes:"in 1 hour"'
FOUNDING = ("group create Forum stakeholders:none zone:UTC", "group modules on:elections")
PREVIEWED = (
    "role of coordinator",
    "These coordinators stay: Ana.",
    "3 members can vote today.",
    "Nothing has been posted",
)
FORM_VALUES = (
    {"question": "Chair?", "office": "Chair", "role": "coordinator"},
    {"question": "Vice-chairs?", "office": "Vice-chair", "role": "facilitator", "seats": "2"},
)


@pytest.mark.threads
async def test_slack_elects_a_chair_and_two_vice_chairs(slack: SlackRig) -> None:
    ana, ben = await create_slack_group(slack)
    chi = add_slack_user(slack.slack, slack.deliver, "chi")
    await chi.run_command("member join")
    await ana.run_command("group modules on:elections")
    for values in FORM_VALUES:
        await ana.submit_modal(await ana.open_modal('election open closes:"in 1 hour" until:2030-12-31'), values)
    for member, poll in ((ana, "P-1"), (ben, "P-2"), (chi, "P-2")):
        await member.run_command(f"election nominate {poll}")

    await slack.advance(minutes=61)
    for member in (ana, ben, chi):
        await member.click_button("Yes", slack.get_message("Should Ana be elected as Chair (coordinator)"))
        await member.run_command("vote P-4 yes")
    await slack.advance(minutes=61)

    members = (await ben.run_command("member list")).block_text
    assert (members.count("(Chair until"), members.count("(Vice-chair until")) == (1, 2)


@pytest.mark.threads
async def test_discord_elects_a_chair_and_two_vice_chairs(discord: Simulation) -> None:
    ana, ben = await create_discord_group(discord)
    chi = discord.add_user("chi")
    await chi.run_line("member join government")
    await ana.run_line("group modules on:elections")
    for values in FORM_VALUES:
        preview = await ana.submit_modal(await ana.run_line("election open"), until="31 December 2030", **values)
        preview = await ana.submit_modal(await ana.click("Schedule", preview.data), closes="in 1 hour")
        assert values["office"] in preview.text
        assert "3 members can vote today." in preview.text
        assert re.search(r"Closes <t:\d+:.*Voting closes <t:\d+:", preview.text, re.DOTALL)
        assert not re.search(r"in 1 hour|\d{4}-\d\d-\d\d|UTC", preview.text)
        await ana.click("Call for nominations", preview.data)
    for member, poll in ((ana, "P-1"), (ben, "P-2"), (chi, "P-2")):
        await member.run_line(f"election nominate {poll}")

    await discord.advance(minutes=61)
    assert discord.has_message("Should Ana be elected as Chair")
    for member in (ana, ben, chi):
        await member.run_line("vote P-3 yes")
        await member.run_line("vote P-4 yes")
    await discord.advance(minutes=61)

    members = (await ben.run_line("member list")).text
    assert (members.count("(Chair until"), members.count("chair until")) == (1, 2)
    for office, role in (("vice-chair", "role of facilitator"), ("Treasurer", "role of member")):
        form = await ana.run_line(f"election open office:{office}")
        assert role in (await ana.submit_modal(form, question="Next?", until="31 December 2032")).text


@pytest.mark.threads
async def test_slack_previews_a_typed_election_for_last_weeks_roster(slack: SlackRig) -> None:
    ana = add_slack_user(slack.slack, slack.deliver, "ana")
    ben, chi = voters = [add_slack_user(slack.slack, slack.deliver, name) for name in ("ben", "chi")]
    for line in FOUNDING:
        await ana.run_command(line)
    await slack.advance(days=20)
    await ana.run_command(f"member add <@{ben.id}> <@{chi.id}>")
    await slack.advance(days=7)

    preview = await ana.run_command(CHAIR)
    assert [sentence for sentence in PREVIEWED if sentence not in preview.block_text] == []
    assert "Chair?" in str(await ana.click_for_modal("Edit", preview))
    assert "Chair?" not in (await ben.run_command("poll list")).block_text
    for _ in range(2):
        assert "Election opened." in (await ana.click_button("Call for nominations", preview)).block_text
    await ben.run_command("election nominate P-1")
    await slack.advance(minutes=61)
    for voter in voters:
        await voter.click_button("Yes", slack.get_message("Should Ben be elected as Chair"))
    await slack.advance(minutes=61)

    assert "(Chair until" in (await ben.run_command("member list")).block_text


@pytest.mark.threads
async def test_discord_previews_a_typed_election_for_last_weeks_roster(discord: Simulation) -> None:
    ana = discord.add_user("ana", can_manage_channels=True)
    ben, chi = voters = [discord.add_user(name) for name in ("ben", "chi")]
    for line in FOUNDING:
        await ana.run_line(line)
    await discord.advance(days=20)
    await ana.run_line(f"member add <@{ben.actor.id}> <@{chi.actor.id}>")
    await discord.advance(days=7)

    preview = await ana.run_line(CHAIR)
    assert [sentence for sentence in PREVIEWED if sentence not in preview.text] == []
    assert "Chair?" in str((await ana.click("Edit", preview.data)).data)
    assert "Chair?" not in (await ben.run_line("poll list")).text
    assert "Election opened." in (await ana.click("Call for nominations", preview.data)).text
    await ben.run_line("election nominate P-1")
    await discord.advance(minutes=61)
    for voter in voters:
        await voter.run_line("vote P-2 yes")
    await discord.advance(minutes=61)

    assert "(Chair until" in (await ben.run_line("member list")).text


async def test_nominee_accepts_on_the_page_and_titles_reach_pages_api_and_csv(site: Site) -> None:
    ana, ben, chi = voters = await import_electorate(site.world, "ben", "chi")
    await ana.send("/member role @ana coordinator office:Chair")
    await ana.send("/member role @chi member office:=Editor")
    await ana.send(f'/{CHAIR} starts:"1 March"')
    await chi.send('/election nominate P-1 @ben "You listen."')
    client, other = await sign_in_as(site, "ben"), await sign_in_as(site, "ana")

    page = await client.get("/~1/P-1")
    assert "chi has nominated you. Accept or decline by" in page.visible_text
    assert "You listen." not in (await other.get("/~1/P-1")).all_text
    assert "chi has nominated you." in (await ben.send("/poll P-1")).text
    await client.click("Accept", page)
    await advance_elections(site.world, hours=1)
    await cast_ballots("P-2", "yes", *voters)
    await advance_elections(site.world, hours=1)

    assert "Chair: ana. From Mon 1 Mar 2027: ben." in (await client.get("/~1")).visible_text
    assert "=Editor" in (await client.get("/~1/members")).visible_text
    assert ",'=Editor" in (await client.get("/~1/members.csv")).text
    members = await (await create_api_client(site, ana)).get("members")
    assert [member["office"] for member in members["items"]] == ["Chair", None, "=Editor"]


async def test_titles_reach_the_navigation_and_the_facilitating_card(site: Site) -> None:
    ana, *_ = await import_electorate(site.world, "ben")
    await ana.send("/member role @ana coordinator office:Chair")
    await ana.send("/member role @ben facilitator office:Vice-chair")
    await ana.send('/poll "Tea?"')

    client = await sign_in_as(site, "ana")
    text = (await client.get("/~1")).visible_text
    assert "Chair · Coordinator" in text
    assert "Facilitating ben Vice-chair" in text
