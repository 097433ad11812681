"""Journeys in a real browser, by keyboard alone, with and without JavaScript.

Example:
    @with_and_without_scripts
    async def test_vote(site: Site, amina: WebClient, browser: Browser, *, scripts: bool) -> None:
        async with open_journey(browser, amina, "/harmattan/P-1", scripts=scripts) as journey:
            await journey.press("Yes")
            await expect(journey.toast).to_contain_text("Vote cast")
            await journey.check_page()
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest
from playwright.async_api import BrowserContext, ConsoleMessage, Error, Locator, Page, expect

from bot.frozen import frozen
from tests.support.web.browser import Browser, list_accessibility_violations, measure_overflow
from tests.support.web.site import WebClient

with_and_without_scripts = pytest.mark.parametrize("scripts", [True, False], ids=["scripts", "no-scripts"])


@frozen
class Journey:
    """A browser page whose controls are found by their accessible names, in the dialog if one is open."""

    page: Page
    has_scripts: bool

    @property
    def toast(self) -> Locator:
        """The reply to the latest change."""
        return self.page.locator("#toast")

    @property
    def sheet(self) -> Locator:
        """The sheet, which is in a dialog with JavaScript, and in the page without."""
        return self.page.locator("dialog[open] #sheet" if self.has_scripts else "main #sheet")

    @property
    def _scope(self) -> Locator:
        return self.page.locator("dialog[open], body:not(:has(dialog[open]))")

    async def press(self, name: str) -> None:
        """Press Enter on the first button or link whose name contains `name`, and wait for the response."""
        control = self._scope.get_by_role("button", name=name).or_(self._scope.get_by_role("link", name=name))
        await control.first.press("Enter")
        await expect(self.page.locator("[aria-busy]")).to_have_count(0)
        await self.page.wait_for_load_state()

    async def fill(self, label: str, text: str) -> None:
        """Replace the text of a field, and leave it with Tab."""
        field = self._scope.get_by_label(label).and_(self.page.locator("input, textarea")).first
        await field.fill(text)
        await field.press("Tab")

    async def choose(self, name: str) -> None:
        """Press Space on a radio button or a checkbox."""
        control = self._scope.get_by_role("radio", name=name).or_(self._scope.get_by_role("checkbox", name=name))
        await control.first.press("Space")

    async def check_page(self) -> None:
        """Assert that the page fits the screen and, with JavaScript, that axe-core finds nothing."""
        assert await measure_overflow(self.page) == 0
        if self.has_scripts:
            assert await list_accessibility_violations(self.page) == []


async def copy_session(client: WebClient, context: BrowserContext) -> None:
    """Give a browser the cookies of a client."""
    url = client.site.url
    await context.add_cookies(
        [{"name": cookie.key, "value": cookie.value, "url": url} for cookie in client.http.cookie_jar]
    )


@asynccontextmanager
async def open_journey(
    browser: Browser, client: WebClient, path: str, *, scripts: bool = True, width: int = 1280, dark: bool = False
) -> AsyncIterator[Journey]:
    """Open a page with a client's session. The test fails on any CSP violation or uncaught error of the script."""
    problems: list[str] = []

    def record_violation(message: ConsoleMessage) -> None:
        if "Content Security Policy" in message.text:
            problems.append(message.text)

    def record_error(error: Error) -> None:
        problems.append(error.stack or error.message)

    async with browser.open_page(width=width, dark=dark, scripts=scripts) as page:
        url = client.site.url
        await copy_session(client, page.context)
        page.on("console", record_violation)
        page.on("pageerror", record_error)
        await page.goto(url + path.removeprefix(url))
        try:
            yield Journey(page, has_scripts=scripts)
        finally:
            assert problems == []
        page.remove_listener("console", record_violation)
        page.remove_listener("pageerror", record_error)
