"""Delegates are sent away during a vote, and organisations elect a chair, in Slack, Discord and a real browser."""

from datetime import UTC, datetime

import pytest
from playwright.async_api import expect

from adapters.discord.member_sync import DiscordMemberSource
from bot.jobs.member_sync import MemberSync
from tests.adapters.discord.fake_permissions import VIEW_CHANNEL
from tests.adapters.discord.scenarios.test_channel_access import sync
from tests.adapters.discord.simulation import Simulation
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import add_slack_user
from tests.integration.test_features_together import AT_MEETING, NO_BALLOT, create_forum
from tests.support.web.browser import Browser
from tests.support.web.journey import open_journey
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site
from tests.test_journeys import create_discord_group, create_slack_group, discord, slack

__all__ = ["discord", "slack"]

SETUP = (
    "charter propose w3c-vote",
    "group modules on:elections",
    "member add ana affiliation:Anco",
    "member add ben affiliation:Benco",
    "member add ada affiliation:Benco",
    "member role ana coordinator office:Chair",
    'charter kind "Late change" threshold:unanimous quorum:2 duration:"1 hour"',
)
ELECTION = 'election open "Chair?" office:Chair closes:"in 7 days 12:00" lasts:"30 minutes" until:2029-11-30'
QUESTION = "Should we adopt the correction that the editors sent to the list this morning?"
DURING_HOLIDAY = ('group pause "8 dec to 13 dec"', f'poll "{QUESTION}" kind:"Late change" closes:"in 1 hour"')


@pytest.mark.threads
async def test_slack_elects_by_seats_and_removes_a_delegate_during_a_holiday_vote(slack: SlackRig) -> None:
    ana, ben = await create_slack_group(slack)
    ada = add_slack_user(slack.slack, slack.deliver, "ada")
    await ada.run_command("member join")
    for line in (*SETUP, f"{ELECTION} confirmed:yes"):
        await ana.run_command(line)
    await ben.run_command("election nominate P-1")
    await slack.advance(days=7, hours=3, minutes=1)
    ballot = slack.get_message("Should Ben be elected")
    await ada.click_button("No", ballot)
    await ben.click_button("Confirm: Yes", await ben.click_button("Yes", ballot))
    await ana.click_button("Yes", ballot)
    await slack.advance(minutes=30)
    assert "Elected: Ben" in ballot.block_text
    assert "2 of 2 organisations" in ballot.block_text

    for line in (*DURING_HOLIDAY, "member remove ada reason:Left"):
        await ben.run_command(line)
    await slack.run_pending()
    card = slack.get_message("Late change. Required")
    assert NO_BALLOT in (await ada.click_button("No", card)).block_text
    for member in (ana, ben):
        await member.click_button("Yes", card)
    await slack.advance(hours=1)
    assert "Passed" in card.block_text

    (button,) = (await ben.run_command("decision supersede")).buttons
    assert button["text"]["text"].endswith("… Passed by vote, 2 to 0."), "a long label keeps its outcome"


@pytest.mark.slow
@pytest.mark.threads
async def test_discord_elects_by_seats_and_shuts_a_delegate_out_during_a_holiday_vote(discord: Simulation) -> None:
    ana, ben = await create_discord_group(discord)
    await MemberSync(discord.app.engine, discord.clock, DiscordMemberSource(discord.gateway.client, 0)).start()
    ada = discord.add_user("ada")
    await ada.run_line("member join government")
    for line in (*SETUP, f"{ELECTION} confirmed:yes"):
        await ana.run_line(line)
    await ben.run_line("election nominate P-1")
    await discord.advance(days=7, hours=3, minutes=1)
    ballot = discord.get_message("Passes with a majority")
    await ada.click("No", ballot)
    await ben.click("Confirm: Yes", (await ben.click("Yes", ballot)).data)
    await ana.click("Yes", ballot)
    await discord.advance(minutes=30)
    assert "Ben (Chair until" in (await ana.run_line("member list")).text

    for line in DURING_HOLIDAY:
        await ben.run_line(line)
    await sync(discord, minutes=1)
    discord.deny_permissions(ada.actor.id, VIEW_CHANNEL)
    await ben.run_line('poll "Later?"')
    await sync(discord, minutes=1)
    shown = await ada.run_line("poll P-3", private=True)
    assert NO_BALLOT in shown.text
    assert "Abstain" not in str(shown.data)
    assert NO_BALLOT in (await ada.run_line("vote P-3 no", private=True)).text

    discord.deny_permissions(ada.actor.id, 0)
    assert "for Benco" in (await ada.run_line("vote P-3 no")).text
    await ana.run_line("vote P-3 yes")
    await discord.advance(hours=1)
    assert "2 of 2 organisations" in (await ana.run_line("poll P-3")).text


async def test_browser_enters_a_removed_delegates_vote_and_elects_by_seats(site: Site, browser: Browser) -> None:
    ana, _, ben, cy, _ = await create_forum(site.world)
    await ana.send("/member import Ivo,,,,Ivoco confirmed:yes")
    await ana.send('/poll "Adopt?" kind:Ballot')
    await ana.send("/member remove Ivo reason:Left")
    await ana.send("/member add @ada affiliation:Cleco")
    await ana.send(f'/election open "Chair?" office:Chair {AT_MEETING}')
    await ben.send("/election nominate P-2")
    chair, delegate = await sign_in_as(site, "ana"), await sign_in_as(site, "ada")

    async with open_journey(browser, chair, "/~1/P-1") as journey:
        page = journey.page
        await page.get_by_text("Votes, rule and record").click()
        await page.get_by_text("Enter a member’s vote").click()
        await page.get_by_label("On behalf of").select_option(label="Ivo (removed from the group)")
        await page.locator("dialog[open]").get_by_label("No", exact=True).check()
        await page.locator("dialog[open]").get_by_role("button", name="Vote").click()
        await expect(page.get_by_text("1 of 5").first).to_be_visible()

    async with open_journey(browser, delegate, "/~1/P-1") as journey:
        page = journey.page
        await expect(page.get_by_text(NO_BALLOT)).to_be_visible()
        await expect(page.get_by_role("button", name="Abstain")).to_have_count(0)

    await site.world.advance_to(datetime(2026, 12, 24, 12, 1, tzinfo=UTC))
    async with open_journey(browser, chair, "/~1/P-3") as journey:
        page = journey.page
        await page.get_by_role("button", name="Yes", exact=True).click()
        await expect(page.get_by_text("1 of 4").first).to_be_visible()
        for voter in (ben, cy):
            await voter.send("/vote P-3 yes")
        await site.world.advance(minutes=30)
        await page.reload()
        await expect(page.get_by_text("ana serves until then").first).to_be_visible()
