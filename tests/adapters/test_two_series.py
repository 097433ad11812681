"""Ana chairs two series for two months in Chromium, Slack and Discord, and types each agenda item once.

It is Tuesday 1 December 2026. The main call is on Thursdays, and the editors meet on Fridays.
"""

import re
from dataclasses import dataclass
from datetime import datetime
from typing import Any

import pytest
from markdown_it import MarkdownIt
from playwright.async_api import Page, expect

from tests.adapters.form_drivers import BrowserForms, DiscordForms, Screen, SlackForms
from tests.adapters.test_open_forms import read_column
from tests.support.web.browser import Browser
from tests.support.web.page_crawl import sign_in_again, sign_in_as
from tests.support.web.site import Site

pytestmark = pytest.mark.sqlite

USUAL = "Apologies", "Liaison reports"
TITLES = re.compile("|".join((*USUAL, "Budget", "Open drafts", "Glossary")))
SETUP = (
    'group create "WG" zone:UTC',
    "group modules on:meetings",
    'meet "Main call" "every thursday 14:00"',
    'meet "Editors" "every friday 10:00"',
)


@dataclass
class ChatChair:
    """She uses the buttons under a meeting's details, and their forms."""

    chat: SlackForms | DiscordForms

    async def go_to(self, time: datetime) -> None:
        bot = self.chat.rig if isinstance(self.chat, SlackForms) else self.chat.bot
        (bot.app.clock if isinstance(self.chat, SlackForms) else bot.clock).advance_to(time)
        await bot.run_pending()

    async def open_form(self, meeting: str, label: str) -> Screen:
        return await self.chat.click(label, await self.chat.type(f"meeting show {meeting}"))

    async def add(self, meeting: str, text: str, *, is_standing: bool) -> None:
        form = await self.open_form(meeting, "Add agenda item")
        await self.chat.submit(form, {"text": text, "+standing": "standing" * is_standing})

    async def put_off(self, meeting: str, title: str) -> None:
        form = await self.open_form(meeting, "Put off")
        (key,) = {*re.findall(rf"'{title}'[^#]*?'value': '(item#\d+)'", form.text)}
        assert "is put off to" in (await self.chat.submit(form, {"item": key})).text

    async def cancel(self, meeting: str) -> None:
        question = await self.chat.submit(await self.open_form(meeting, "Cancel meeting"), {})
        await self.chat.answer("Only this one (Fri 4 Dec)", question)

    async def move_to_wednesday(self, meeting: str) -> None:
        await self.chat.submit(await self.open_form(meeting, "Edit series"), {"every": "every wednesday"})

    async def hold(self, meeting: str) -> str:
        await self.chat.run("ana", "meeting adjourn")
        return (await self.chat.type(f"agenda show {meeting}")).text


@dataclass
class BrowserChair:
    site: Site
    page: Page

    async def go_to(self, time: datetime) -> None:
        await self.site.world.advance_to(time)
        await self.sign_in()  # A session does not last for two months.

    async def sign_in(self) -> None:
        for cookie in sign_in_again(self.site, "ana").http.cookie_jar:
            await self.page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": self.site.url}])

    async def click(self, *labels: str | re.Pattern[str], on: str = "") -> None:
        if on:
            await self.page.goto(f"{self.site.url}/~1/{on}")
        for label in labels:
            scope = self.page.locator("dialog[open], body:not(:has(dialog[open])) main")
            await scope.get_by_role("button", name=label, exact=True).locator("visible=true").click()
            await expect(self.page.locator("[aria-busy]")).to_have_count(0)

    async def add(self, meeting: str, text: str, *, is_standing: bool) -> None:
        await self.click("Add agenda item", on=meeting)
        await self.page.get_by_label("Agenda items").fill(text)
        await self.page.get_by_label("Every time").set_checked(is_standing)
        await self.click("Add agenda item")

    async def put_off(self, meeting: str, title: str) -> None:
        await self.click(on=meeting)
        number = await self.page.locator(".agenda > li", has_text=title).locator(".id").inner_text()
        await self.click(f"Options for agenda item {number}", "Put off", "Put off")

    async def cancel(self, meeting: str) -> None:
        await self.click("More actions", "Cancel meeting", "Cancel meeting", re.compile("Only this one"), on=meeting)

    async def move_to_wednesday(self, meeting: str) -> None:
        await self.click("More actions", "Edit series", on=meeting)
        await self.page.locator("select[name^=repeat-]").select_option(label="Every Wednesday at 14:00")
        await self.click("Save")

    async def hold(self, meeting: str) -> str:
        await self.click("Adjourn meeting", on=meeting)
        await expect(self.page.get_by_text("Download as Markdown")).to_be_visible()
        return await self.page.locator(".agenda").inner_text()


async def chair_for_two_months(chair: ChatChair | BrowserChair, url: str) -> None:
    async def hold(start: str, *expected: str) -> None:
        await chair.go_to(datetime.fromisoformat(f"{start}:05Z"))
        (number,) = read_column(url, "SELECT number FROM meeting WHERE state = 'running'")
        assert TITLES.findall(await chair.hold(f"M-{number}")) == [*expected], start

    await chair.add("M-1", "\n".join(USUAL), is_standing=True)
    await chair.add("M-1", "Budget", is_standing=False)
    await chair.add("M-2", "Open drafts", is_standing=True)
    await chair.add("M-2", "Glossary", is_standing=False)

    await chair.go_to(datetime.fromisoformat("2026-12-03T14:02Z"))
    await chair.put_off("M-1", "Budget")
    await hold("2026-12-03T14", *USUAL, "Budget")
    await chair.cancel("M-2")
    await chair.put_off("M-3", "Budget")
    await hold("2026-12-10T14", *USUAL)
    await hold("2026-12-11T10", "Open drafts", "Glossary")

    await chair.move_to_wednesday("M-5")
    await hold("2026-12-16T14", *USUAL, "Budget")
    await hold("2026-12-18T10", "Open drafts")
    for wednesday, friday in (
        ("2026-12-23", "2026-12-25"),
        ("2026-12-30", "2027-01-01"),
        *((f"2027-01-{day:02}", f"2027-01-{day + 2:02}") for day in (6, 13, 20, 27)),
    ):
        await hold(f"{wednesday}T14", *USUAL)
        await hold(f"{friday}T10", "Open drafts")


@pytest.fixture(params=["slack", "discord"])
def chat(request: pytest.FixtureRequest, backend: str) -> SlackForms | DiscordForms:
    if request.param == "slack":
        return SlackForms(request.getfixturevalue("rig"))
    return DiscordForms(request.getfixturevalue("discord_bot"))


@pytest.mark.slow
async def test_two_months_in_chat(chat: SlackForms | DiscordForms, pooled_database_url: str) -> None:
    for line in SETUP:
        await chat.run("ana", line)
    await chair_for_two_months(ChatChair(chat), pooled_database_url)


async def test_two_months_in_chromium(site: Site, browser: Browser, pooled_database_url: str) -> None:
    for line in SETUP:
        await BrowserForms(site).run("ana", line)
    await sign_in_as(site, "ana")
    async with browser.open_page() as page:
        chair = BrowserChair(site, page)
        await chair.sign_in()
        await chair_for_two_months(chair, pooled_database_url)
        file = await page.request.get(f"{site.url}/~1/M-1.md")
        await page.set_content(MarkdownIt().render(await file.text()))
        await expect(page.locator("h3")).to_have_text(["1. Apologies", "3. Budget", "Also on the agenda"])
        await expect(page.locator("h3:has-text('Budget') + p")).to_have_text("This item was put off.")


async def test_discord_has_room_for_more_of_the_agenda_in_the_write_up(discord_bot: Any) -> None:
    chat = DiscordForms(discord_bot)
    titles = [f"The report of region {letter}" for letter in "ABCDEF"]
    for line in (*SETUP, f'agenda add M-1 "{" | ".join(titles)}"'):
        await chat.run("ana", line)
    await chat.run("olga", "join government role:observer")
    await ChatChair(chat).go_to(datetime.fromisoformat("2026-12-03T14:05Z"))

    *_, notes = (await chat.open("minutes write", {"meeting": "M-1"})).source.data["components"]
    intro, *_ = (await chat.get_user("olga").run_line("minutes write M-1")).data["components"]

    for text in (f"{notes['description']} {notes['component']['placeholder']}", intro["content"]):
        assert re.findall("The report of region .", text) == titles
