"""A proposal's page puts what needs its reader first, and stays within its budget of words and controls."""

import re

import pytest
from playwright.async_api import expect

from bot.addresses import GROUP_ID_LINK_PREFIX
from tests.support.harness import Actor
from tests.support.scenarios.groups import create_group
from tests.support.web.browser import Browser
from tests.support.web.journey import open_journey, with_and_without_scripts
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.screen_size import check_screen_size
from tests.support.web.site import Site

pytestmark = pytest.mark.small

PATH = f"/{GROUP_ID_LINK_PREFIX}1/P-1"
MEMBERS = {"ana": "civil society", "ben": "private sector", "cleo": "government", "dan": "technical community"}
TEXT = """## Purpose
Operators publish timetable and ridership data under an open licence.
## Commitments
1. Timetables are published **within {days} days** of a change.
2. Ridership is published every {period}.
3. The policy is reviewed after one year.

See the [background paper](https://example.org/paper)."""
OBJECTION = (
    '/object P-1 "Monthly ridership figures reveal commercial secrets on competitive routes."'
    ' resolve:"Publish ridership every quarter."'
)
RESPONSE = '/objection respond O-3 "Fair point. I will make it quarterly." changes'


async def edit_text(ana: Actor, days: int, period: str) -> None:
    await ana.send(f'/poll edit P-1 text:"{TEXT.format(days=days, period=period)}" confirmed:yes')


@pytest.fixture
async def ana(site: Site) -> Actor:
    """The proposer of a draft that she has edited after a comment."""
    ana, _, cleo, _ = await create_group(site.world, name="Data", members=MEMBERS)
    text = TEXT.format(days=7, period="month")
    await ana.send(f'/poll open "Adopt the data-sharing policy?" text:"{text}" method:consent draft:yes')
    await cleo.send('/comment P-1 "Seven days is too short for small bus operators. Could we say 14?"')
    await ana.send('/comment reply O-1 "Agreed, I will change it."')
    await site.world.advance(minutes=1)
    await edit_text(ana, 14, "month")
    return ana


@pytest.fixture
async def ben(site: Site, ana: Actor) -> Actor:
    """A voter, after voting has started and Ana has agreed."""
    await ana.send("/member import zoe@example.org, government send:yes")
    await ana.send('/poll start P-1 closes:"in 7 days"')
    await ana.send("/vote P-1 agree")
    await site.world.advance(days=1)
    return site.world.get_actor("ben")


async def test_draft_and_welcome_are_brief(site: Site, ana: Actor, browser: Browser) -> None:
    async with open_journey(browser, await sign_in_as(site, "ana"), PATH, width=1366) as journey:
        await journey.check_page()
        await check_screen_size(journey.page, 155, 14)
        assert await journey.page.locator(".checks li").count() == 3
        assert "**" not in await journey.page.locator("#version-2").inner_text()
    async with open_journey(
        browser, await sign_in_as(site, "dan"), f"/{GROUP_ID_LINK_PREFIX}1/welcome", width=390
    ) as journey:
        await journey.check_page()
        await check_screen_size(journey.page, 40, 6)
        assert await journey.page.locator("main").get_by_text("Adopt the data-sharing policy?").count() == 1


async def test_blocking_objection_is_the_first_card(site: Site, ben: Actor, browser: Browser) -> None:
    await ben.send(OBJECTION)
    async with open_journey(browser, await sign_in_as(site, "ana"), PATH, width=1366, dark=True) as journey:
        await journey.check_page()
        await check_screen_size(journey.page, 220, 21)
        assert await journey.page.locator("main .card").first.locator("#O-3").count() == 1


@with_and_without_scripts
async def test_objector_sees_every_change_and_agrees_in_one_step(
    site: Site, ana: Actor, ben: Actor, browser: Browser, *, scripts: bool
) -> None:
    await ben.send(OBJECTION)
    await edit_text(ana, 14, "quarter")
    await ana.send(RESPONSE)
    await edit_text(ana, 30, "quarter")
    async with open_journey(browser, await sign_in_as(site, "ben"), PATH, scripts=scripts, width=390) as journey:
        assert await journey.page.locator("#O-3 del").all_inner_texts() == ["14", "month."]
        await journey.check_page()
        await journey.press("Yes, I agree")
        await expect(journey.page.locator("#vote h2")).to_have_text("Your vote: Agree")
        await expect(journey.page.locator("#discussion #O-3")).to_contain_text("Resolved")
        await journey.press("Undo")
        await expect(journey.page.locator(".objector")).to_be_visible()


async def test_answer_holds_only_for_the_version_that_was_shown(site: Site, ana: Actor, ben: Actor) -> None:
    await ben.send(OBJECTION)
    await ana.send(RESPONSE)
    client = await sign_in_as(site, "ben")
    page = await client.get(PATH)
    assert "The text has not changed." in page.visible_text
    await edit_text(ana, 14, "week")
    await client.click("Yes, I agree", page, expect="refusal")
    await client.click("No, keep my objection", await client.get(PATH))


async def test_objector_in_a_chat_reads_the_changes_before_resolving(ana: Actor, ben: Actor) -> None:
    await ben.send(OBJECTION)
    await ana.send(RESPONSE)
    await ben.send("/objection show O-3")
    await edit_text(ana, 14, "fortnight")
    await ben.click("Mark as resolved", expect="refusal")
    assert re.search(r"Changed since you objected\s.*month.*fortnight", (await ben.click("Read and answer")).text)
    await ben.click("Mark as resolved")


async def test_long_proposal_links_to_its_ballot(site: Site, ana: Actor, ben: Actor) -> None:
    client = await sign_in_as(site, "ben")
    assert "#vote" not in (await client.get(PATH)).dom.hrefs
    await edit_text(ana, 14, "month and " * 100)
    assert "#vote" in (await client.get(PATH)).dom.hrefs
