"""Delegates share their organisation's ballot in Slack and Discord, in the browser, by email and through the API."""

import pytest

from tests.adapters.discord.simulation import Simulation
from tests.adapters.slack.harness import SlackRig
from tests.support.scenarios.web_members import add_web_member, create_web_group, open_emailed_poll
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, get_email_text
from tests.test_journeys import create_discord_group, create_slack_group, discord, slack

__all__ = ["discord", "slack"]

SETUP = ("charter propose w3c-vote", "member add ana affiliation:Benco", "member add ben affiliation:Benco")


@pytest.mark.threads
async def test_slack_tells_the_replaced_delegate_who_votes_again(slack: SlackRig) -> None:
    ana, ben = await create_slack_group(slack)
    for line in (*SETUP, 'poll "Adopt?"'):
        await ana.run_command(line)
    await ana.run_command("vote P-1 yes")

    question = await ben.run_command("vote P-1 no")
    assert "Ana has already voted for Benco." in question.block_text
    assert "This replaces Ana’s vote." in (await ben.click_button("Confirm: No", question)).block_text
    await slack.advance(minutes=10)

    form = await ana.click_for_modal("Vote again", slack.get_message("Ben has replaced your vote for Benco", to=ana))
    assert "Ben has already voted for Benco." in str(await ana.submit_modal(form, {"choice": "yes"}))
    assert slack.get_message("Turnout: 1 of 1 organisation")


@pytest.mark.threads
async def test_discord_tells_the_replaced_delegate_but_not_the_channel(discord: Simulation) -> None:
    ana, ben = await create_discord_group(discord)
    for line in (*SETUP, 'poll "Adopt?"'):
        await ana.run_line(line)
    await ana.run_command("vote", poll="P-1", choice="yes")

    question = await ben.run_command("vote", poll="P-1", choice="no")
    assert "This replaces Ana’s vote." in (await ben.click("Confirm: No", question.data)).text
    await discord.advance(minutes=10)

    assert "Ben has replaced your vote for Benco" in (await ana.run_command("inbox")).text
    assert discord.has_message("Ana has set")
    assert not discord.has_message("replaced")


async def test_a_vote_through_the_api_replaces_one_from_an_emailed_link(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    for line in (*SETUP[:2], 'member add "Amina Diallo" affiliation:Benco'):
        await ana.send(f"/{line}")
    await site.world.advance(days=3)
    site.mail_server.take_emails()
    await open_emailed_poll(site)
    await amina.click("Yes", await amina.get("/harmattan/P-1"))
    await site.world.advance(minutes=10)
    site.mail_server.take_emails()

    client = await create_api_client(site, ana)
    vote = {"ballot": {"type": "choice", "choice": "no"}}
    refused = await client.post("polls/P-1/votes", vote, expect="any")
    assert (refused.status, "Amina Diallo has already voted for Benco" in refused.text) == (409, True)
    voted = await client.post("polls/P-1/votes", {**vote, "replace": True})
    await site.world.advance(minutes=10)

    assert (voted["turnout"]["voted"], voted["turnout"]["eligible"]) == (1, 1)
    (email,) = site.mail_server.take_emails()
    assert "ana has replaced your vote for Benco" in get_email_text(email)
    assert "ana has voted for Benco" in (await amina.get("/harmattan/P-1")).visible_text
    assert "Organisation" not in (await amina.get("/harmattan/ask/member.join")).visible_text
    await site.world.advance(days=6)
    assert [vote["organisation"] for vote in (await client.get("polls/P-1/votes"))["items"]] == ["Benco"]


async def test_a_secret_vote_in_the_browser_is_asked_about_and_names_its_seat(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    for line in (*SETUP[:2], 'member add "Amina Diallo" affiliation:Benco', "member add @ivo affiliation:Certa"):
        await ana.send(f"/{line}")
    await ana.send('/poll "Adopt?" votes:secret')
    await ana.send("/vote P-1 yes")

    question = await amina.click("No", await amina.get("/harmattan/P-1"), expect="any")
    assert "A colleague has already voted for Benco." in question.visible_text
    page = await amina.click("Confirm: No", question)

    assert "Your secret vote for Benco has been recorded." in page.visible_text
    assert "Withdraw" not in page.visible_text


async def test_pages_count_seats_and_offer_no_vote_to_a_represented_delegate(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    for line in (*SETUP[:2], 'member add "Amina Diallo" affiliation:Benco', 'poll "Adopt?"'):
        await ana.send(f"/{line}")
    assert (await amina.get("/harmattan/polls")).dom.select("a.button", text="Vote")

    await ana.send("/vote P-1 yes")

    assert not (await amina.get("/harmattan/polls")).dom.select("a.button", text="Vote")


async def test_a_program_proposes_a_kind_of_decision(site: Site) -> None:
    ana = await create_web_group(site)
    client = await create_api_client(site, ana)

    poll = await client.post("rules/kinds", {"name": "Late change", "threshold": "unanimous"})

    assert (await client.get("rules"))["kinds"] == [], "a token adopts nothing alone"
    await ana.send(f"/vote {poll['id']} yes")
    await site.world.advance(days=15)
    assert [kind["name"] for kind in (await client.get("rules"))["kinds"]] == ["Late change"]


@pytest.mark.slow
async def test_page_tells_a_delegate_under_a_new_name_how_to_get_the_seat(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/member role "Amina Diallo" observer')
    for line in (*SETUP[:2], "member add @ivo affiliation:Certa", 'poll "First?" "in 8 days"', "vote P-1 yes"):
        await ana.send(f"/{line}")
    await site.world.get_actor("ivo").send("/vote P-1 yes")
    await site.world.advance(days=21)
    await ana.send('/poll "Adopt?"')
    await ana.send("/member add @ivo affiliation:Certus")

    await ana.send('/member add "Amina Diallo" affiliation:Certus')
    await ana.send('/member role "Amina Diallo" member')

    assert "If Certus is the new name of Certa" in (await amina.get("/harmattan/P-2")).visible_text
