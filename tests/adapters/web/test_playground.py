"""The playground: its story, its tour, and that only its own pages reach it."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from datetime import UTC, datetime
from pathlib import Path
from urllib.parse import parse_qs

import pytest
from aiohttp import ClientSession
from playwright.async_api import Page, expect

from adapters.console.callers import Callers
from adapters.console.play import perform
from adapters.console.stage import Stage
from adapters.web.playground import STORIES, TOLD, read_story
from bot.app.wiring import fresh, play_in_browser
from bot.settings import read_settings
from bot.system import VirtualClock
from tests.adapters.program import free_port, piped
from tests.browser import Browser, faults, overflow

MONDAY = datetime(2026, 12, 7, 9, tzinfo=UTC)


@pytest.fixture
async def playground(tmp_path: Path) -> AsyncIterator[str]:
    """Its address."""
    opened: asyncio.Future[str] = asyncio.get_running_loop().create_future()
    running = asyncio.create_task(play_in_browser(tmp_path, free_port(), opened.set_result))
    await asyncio.wait((running, opened), return_when=asyncio.FIRST_COMPLETED)
    yield opened.result()
    running.cancel()
    with pytest.raises(asyncio.CancelledError):
        await running


def test_it_says_at_once_that_it_prepares(tmp_path: Path) -> None:
    with piped("run", folder=tmp_path, CONVENOR_WEB_PORT=str(free_port())) as running:
        assert running.stdout.readline() == "Preparing a group to play with…\n"
        assert "you can try it here: http://127.0.0.1:" in running.stdout.readline()


@pytest.mark.parametrize("language", STORIES)
async def test_everything_in_the_story_is_accepted(language: str, tmp_path: Path) -> None:
    lines, tour = read_story(STORIES[language].read_text("utf-8"))
    stage = Stage(fresh(tmp_path), VirtualClock(MONDAY), callers=Callers(language))
    await stage.open()
    for line in lines:
        step = await perform(stage, line)
        assert step.ok, step
    await stage.close()
    assert stage.clock.now() == MONDAY + TOLD
    assert len(tour) == 4


async def tab_to(page: Page, name: str, keys: str = "Tab", most: int = 40) -> None:
    """Goes on with the keyboard until it stands on what has this name."""
    for _ in range(most):
        await page.keyboard.press(keys)
        if await page.evaluate("document.activeElement.innerText || document.activeElement.value") == name:
            return
    raise AssertionError(f"no key leads to {name!r}")


async def to_the_line(page: Page) -> None:
    """By the link that stands first on the page."""
    await tab_to(page, "Skip to the command line", "Shift+Tab")
    await page.keyboard.press("Enter")


async def test_the_tour_by_keyboard_alone(playground: str, browser: Browser, tmp_path: Path) -> None:
    async with browser.page() as page:
        await page.goto(playground)
        ticked, answer = page.locator(".tour .ok"), page.locator("#answer")

        first = page.locator("article:visible").first
        await expect(first).to_contain_text("No votes yet from")
        await expect(first).to_be_in_viewport(ratio=1)
        await tab_to(page, "Yes", most=10)
        await page.keyboard.press("Enter")
        await expect(answer).to_contain_text("You voted yes")
        await expect(answer).to_contain_text("Only you see this")
        await expect(ticked).to_have_count(1)

        await tab_to(page, "Amina", "Shift+Tab")
        await page.keyboard.press("ArrowDown")
        await expect(page.get_by_role("radio", name="Kwabena")).to_be_checked()
        await expect(answer).to_have_count(0)
        await page.keyboard.press("ArrowDown")
        await expect(page.get_by_role("radio", name="Rosine")).to_be_focused()
        await to_the_line(page)
        await tab_to(page, "Object", "Shift+Tab")
        await page.keyboard.press("Enter")
        await expect(page.get_by_label("What would go wrong?")).to_be_focused()
        await page.keyboard.type("Two languages are enough.")
        await tab_to(page, "Post objection")
        await page.keyboard.press("Enter")
        await expect(answer).to_contain_text("Objection posted")
        await expect(ticked).to_have_count(2)

        await tab_to(page, "+1 day", "Shift+Tab")
        await page.keyboard.press("Enter")
        await expect(page.get_by_role("status")).to_contain_text("New: Passed: Interpret every main session")
        await expect(page.get_by_role("status")).to_contain_text("Convenor wrote to")
        await expect(page.locator("article.new").last).to_be_in_viewport()
        await expect(ticked).to_have_count(3)
        await expect(page.get_by_role("button", name="+1 day")).to_be_focused()

        await to_the_line(page)
        await page.keyboard.type('/poll "Shall we meet in May?" friday')
        await page.keyboard.press("Enter")
        await expect(page.get_by_role("heading", name="Shall we meet in May?")).to_be_visible()
        await expect(ticked).to_have_count(4)
        await page.get_by_role("link", name="Convenor in your Slack").click()
        await expect(page.locator("body")).to_contain_text("xoxb-")
        await page.go_back()
        await expect(page.locator("#tour")).to_contain_text("That was all.")
        await page.get_by_role("link", name="Make it mine").click()
        assert not await faults(page)
        (tmp_path / ".env").write_text(await page.locator("code").inner_text())
        assert read_settings(tmp_path).mails, "these lines are enough"
        link = await page.get_by_role("link", name="Start a group").get_attribute("href")
        assert link is not None
        assert parse_qs(link.partition("?")[2])["stakeholders"][0].startswith("government | private sector")


async def test_without_scripts_each_step_is_a_page(playground: str, browser: Browser) -> None:
    async with browser.page(width=320, scripts=False) as page:
        await page.goto(playground)
        await page.get_by_role("radio", name="Rosine").check()
        await page.get_by_role("button", name="Be this person").click()
        await page.get_by_role("button", name="Agree").last.click()
        await expect(page.locator("#answer")).to_contain_text("You voted agree")
        await page.get_by_role("button", name="To what happens next").click()
        await expect(page.get_by_role("radio", name="Rosine")).to_be_checked()
        await page.get_by_role("button", name="Start again").click()
        await expect(page.locator(".clock time")).to_contain_text("10:00")
        await expect(page.locator("article").last).to_contain_text("2 of 4 voted")


async def test_everybody_can_use_it(playground: str, browser: Browser) -> None:
    for width, dark in ((320, False), (1280, True)):
        async with browser.page(width=width, dark=dark) as page:
            await page.goto(playground)
            await page.get_by_role("button", name="Object").last.click()
            await expect(page.locator("#answer textarea").first).to_be_focused()
            assert not await faults(page)
            assert await overflow(page) <= 0


async def test_only_its_own_pages_reach_it_and_it_has_public_ones(playground: str) -> None:
    elsewhere, cross = {"Host": "evil.example"}, {"Sec-Fetch-Site": "cross-site"}
    async with ClientSession() as outside:
        for path in ("/", "/convenor.css", "/play.js", "/play/changes"):
            assert (await outside.get(playground + path, headers=elsewhere)).status == 421
        for path in ("/do", "/play"):
            assert (await outside.post(playground + path, headers=cross)).status == 403
        public = await outside.get(f"{playground}/play/public")
        assert public.url.path == "/rural-access"
        assert (
            "Half of us cannot travel." in await (await outside.get(f"{playground}/rural-access/P-3")).text()
        )
        assert (await outside.get(f"{playground}/inbox")).url.path == "/"
        assert len(await (await outside.get(f"{playground}/play.js")).read()) < 15_000


async def test_it_speaks_the_language_of_the_first_browser(playground: str) -> None:
    async with ClientSession(headers={"Accept-Language": "fr-CA,fr;q=0.9"}) as outside:
        page = await (await outside.get(playground)).text()
        assert '<html lang="fr">' in page
        assert "Interpréter chaque séance plénière en quatre langues" in page
        answer = await outside.post(f"{playground}/do", data={"who": "Amina", "line": "/vote P-3 oui"})
        assert "Vous avez voté" in await answer.text()


async def test_a_form_says_what_is_wrong_in_it(playground: str) -> None:
    form = {"who": "Amina", "path": "poll open", "f-question": "Tea?", "f-method": "usual"}
    async with ClientSession() as outside:
        page = await outside.post(f"{playground}/do", data={**form, "f-closes": "2020-12-01T10:00"})
        assert "has passed. Choose a later time." in await page.text()


async def test_two_windows_show_the_same(playground: str, browser: Browser) -> None:
    async with browser.page() as one, browser.page() as other:
        await one.goto(playground)
        await other.goto(f"{playground}/?who=Rosine")
        await one.get_by_role("button", name="Agree").last.click()
        await expect(other.locator("article").last).to_contain_text("3 of 4 voted")
