"""What people come to do, on a phone, and how many presses it takes. Typing is no press."""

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
    """`sound`: the titles of the pages on which axe found nothing."""

    page: Page
    sound: set[str]
    presses: int = 0

    async def begins(self, address: str) -> None:
        self.presses = 0
        await self.page.goto(address)
        await self._looks()

    async def follows(self, link: str) -> None:
        """In an e-mail."""
        self.presses += 1
        await self.page.goto(link)
        await self._looks()

    async def press(self, label: str) -> str:
        """A link or a button. Returns what the next page says."""
        self.presses += 1
        target = self.page.locator("a, button").get_by_text(label, exact=True)
        assert await target.count(), f"no {label!r} in: {await self.page.inner_text('body')}"
        async with self.page.expect_navigation():
            await target.first.click()
        await self._looks()
        return await self.page.inner_text("main")

    async def types(self, typed: dict[str, str]) -> None:
        for label, text in typed.items():
            asked = self.page.get_by_label(label, exact=True)
            assert await asked.is_visible(), f"{label!r} is not in sight"
            await asked.fill(text)

    async def _looks(self) -> None:
        assert await overflow(self.page) <= 0, self.page.url
        if (title := await self.page.title()) not in self.sound:
            assert not await faults(self.page), self.page.url
            self.sound.add(title)


@pytest.mark.slow
async def test_the_tasks_of_a_group_without_a_chat(site: Site, browser: Browser) -> None:
    home, sound = site.url + AT, set[str]()

    @asynccontextmanager
    async def phone_of(who: Visitor | None = None, *, dark: bool = False) -> AsyncIterator[Phone]:
        async with browser.page(width=PHONE, dark=dark) as page:
            for cookie in who.http.cookie_jar if who else ():
                await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
            yield Phone(page, sound)

    coastal = await started(site)
    async with phone_of() as noor:
        await noor.begins(coastal.invitations["noor"])
        assert "You voted agree" in await noor.press("Agree")
        assert noor.presses == 1, "a member votes from the invitation"

    await at_work(coastal)
    async with phone_of(coastal.members["luz"], dark=True) as luz:
        await luz.begins(home)
        text = await luz.press("Read and vote")
        assert luz.page.url == f"{home}/P-5"
        assert text.index(REPORT) < text.index("Old readings stay online") < text.index("Agree to all")
        assert "You agree to all 3 parts" in await luz.press("Agree to all")
        assert luz.presses == 2, "a member reads a report in parts, and agrees"

    async with phone_of(coastal.hana) as hana:
        for what, typed, button, done in (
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
            await hana.press(what)
            await hana.types(typed)
            assert done in await hana.press(button)
            assert hana.presses == 3, f"a coordinator begins: {what}"
        assert "They cost 900." in await hana.press("Buy buoys?")

    async with phone_of() as zoe:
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

    async with phone_of() as journalist:
        await journalist.begins(home)
        await journalist.press("Publish the sensor data each month?")
        assert journalist.presses == 1, "a journalist cites a decision"
        await journalist.page.emulate_media(media="print")
        paper = " ".join((await journalist.page.inner_text("body")).split())
        cited = (
            "Coastal Data WG (2026). Publish the sensor data each month? Decision D-2 of 19 December 2026."
        )
        for told in (f"{cited} {home}/D-2", "Passed 19 December 2026. 5 agreed.", "5 of 6", f"{home}/record"):
            assert told in paper
        assert "Sign in" not in paper
        await journalist.page.emulate_media(media="screen")
        await journalist.begins(f"{home}/M-1")
