"""The number of clicks that common tasks take on a phone. Typing is not counted."""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass

import pytest
from playwright.async_api import Page

from tests.support.browser import Browser, faults, overflow
from tests.support.scenarios.email_group import AT, REPORT, at_work, started
from tests.support.site import Site, Visitor, link_in

PHONE = 375


@dataclass(slots=True)
class Phone:
    """A phone-sized page that counts clicks. `checked_titles` holds the pages that have passed axe."""

    page: Page
    sound: set[str]
    presses: int = 0

    async def begins(self, address: str) -> None:
        self.presses = 0
        await self.page.goto(address)
        await self._looks()

    async def follows(self, link: str) -> None:
        self.presses += 1
        await self.page.goto(link)
        await self._looks()

    async def press(self, label: str) -> str:
        """Click a link or button, and return the main text of the next page."""
        self.presses += 1
        target = self.page.locator("a, button").get_by_text(label, exact=True)
        assert await target.count(), f"no {label!r} in: {await self.page.inner_text('body')}"
        async with self.page.expect_navigation():
            await target.first.click()
        await self._looks()
        return await self.page.inner_text("main")

    async def types(self, typed: dict[str, str]) -> None:
        for label, text in typed.items():
            field = self.page.get_by_label(label, exact=True)
            assert await field.is_visible(), f"{label!r} is not in sight"
            await field.fill(text)

    async def _looks(self) -> None:
        assert await overflow(self.page) <= 0, self.page.url
        if (title := await self.page.title()) not in self.sound:
            assert not await faults(self.page), self.page.url
            self.sound.add(title)


@pytest.mark.slow
async def test_the_tasks_of_a_group_without_a_chat(site: Site, browser: Browser) -> None:
    home, checked_titles = site.url + AT, set[str]()

    @asynccontextmanager
    async def open_phone(visitor: Visitor | None = None, *, dark: bool = False) -> AsyncIterator[Phone]:
        async with browser.page(width=PHONE, dark=dark) as page:
            for cookie in visitor.http.cookie_jar if visitor else ():
                await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
            yield Phone(page, checked_titles)

    coastal = await started(site)
    async with open_phone() as noor:
        await noor.begins(coastal.invitations["noor"])
        assert "You voted agree" in await noor.press("Agree")
        assert noor.presses == 1, "a member votes from the invitation"

    await at_work(coastal)
    async with open_phone(coastal.members["luz"], dark=True) as luz:
        await luz.begins(home)
        text = await luz.press("Read and vote")
        assert luz.page.url == f"{home}/P-5"
        assert text.index(REPORT) < text.index("Old readings stay online") < text.index("Agree to all")
        assert "You agree to all 3 parts" in await luz.press("Agree to all")
        assert luz.presses == 2, "a member reads a report in parts, and agrees"

    async with open_phone(coastal.hana) as hana:
        for kind, values, button, expected in (
            ("Meeting", {"When?": "tuesday 15:00"}, "Invite 6 people", "Planned"),
            ("Call for comments", {"Question": "Which harbours?"}, "Ask everybody", "Everybody can comment"),
            (
                "Question",
                {"Question": "Buy buoys?", "Background": "They cost 900."},
                "Ask 6 people",
                "Posted",
            ),
        ):
            await hana.begins(home)
            await hana.press("New")
            await hana.press(kind)
            await hana.types(values)
            assert expected in await hana.press(button)
            assert hana.presses == 3, f"a coordinator begins: {kind}"
        assert "They cost 900." in await hana.press("Buy buoys?")

    async with open_phone() as zoe:
        await zoe.begins(home)
        await zoe.press("Read and comment")
        await zoe.types(
            {"Your name": "Zoe Adler", "Your e-mail address": "zoe@example.org", "Your comment": "Keep Tema."}
        )
        site.letters.take()
        await zoe.press("Send comment")
        await site.settles()
        await zoe.follows(link_in(site.letters.take()[0]))
        assert "Comment posted: “Keep Tema.”" in await zoe.page.inner_text("main")
        assert zoe.presses == 3, "an outsider comments, with the link in the e-mail"

    async with open_phone() as journalist:
        await journalist.begins(home)
        await journalist.press("Publish the sensor data each month?")
        assert journalist.presses == 1, "a journalist cites a decision"
        await journalist.page.emulate_media(media="print")
        printed = " ".join((await journalist.page.inner_text("body")).split())
        cited = (
            "Coastal Data WG (2026). Publish the sensor data each month? Decision D-2 of 19 December 2026."
        )
        for expected_text in (
            f"{cited} {home}/D-2",
            "Passed 19 December 2026. 5 agreed.",
            "5 of 6",
            f"{home}/record",
        ):
            assert expected_text in printed
        assert "Sign in" not in printed
        await journalist.page.emulate_media(media="screen")
        await journalist.begins(f"{home}/M-1")
