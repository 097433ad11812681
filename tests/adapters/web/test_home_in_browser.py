"""The number of clicks that common tasks take on a phone. Typing is not counted."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass

from playwright.async_api import Page, expect

from tests.support.scenarios.email_group import GROUP_PATH, REPORT, EmailGroup, add_group_activity
from tests.support.web.browser import Browser, list_accessibility_violations, measure_overflow
from tests.support.web.site import Site, WebClient, get_email_link

PHONE_WIDTH = 375


@dataclass(slots=True)
class Phone:
    """A phone-sized page that counts clicks. `checked_titles` holds the pages that have passed axe."""

    page: Page
    checked_titles: set[str]
    clicks: int = 0

    async def start_at(self, address: str) -> None:
        self.clicks = 0
        await self.page.goto(address)
        await self._check_page()

    async def follow_email_link(self, link: str) -> None:
        self.clicks += 1
        await self.page.goto(link)
        await self._check_page()

    async def click(self, label: str) -> str:
        """Click a link or button, and return the main text of the next page."""
        self.clicks += 1
        target = self.page.locator("a, button").get_by_text(label, exact=True).filter(visible=True)
        assert await target.count(), f"no {label!r} in: {await self.page.inner_text('body')}"
        await target.first.click()
        await expect(self.page.locator("[aria-busy]")).to_have_count(0)
        await self._check_page()
        return await self.page.inner_text("body")

    async def fill(self, values: dict[str, str]) -> None:
        for label, text in values.items():
            field = self.page.get_by_label(label, exact=True)
            assert await field.is_visible(), f"{label!r} is not in sight"
            await field.fill(text)

    async def _check_page(self) -> None:
        assert await measure_overflow(self.page) <= 0, self.page.url
        if (title := await self.page.title()) not in self.checked_titles:
            assert not await list_accessibility_violations(self.page), self.page.url
            self.checked_titles.add(title)


async def test_common_tasks_take_at_most_three_clicks(site: Site, email_group: EmailGroup, browser: Browser) -> None:
    home, checked_titles = site.url + GROUP_PATH, set[str]()

    @asynccontextmanager
    async def open_phone(visitor: WebClient | None = None, *, dark: bool = False) -> AsyncIterator[Phone]:
        async with browser.open_page(width=PHONE_WIDTH, dark=dark) as page:
            for cookie in visitor.http.cookie_jar if visitor else ():
                await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
            yield Phone(page, checked_titles)

    async with open_phone() as noor:
        await noor.start_at(email_group.invitations["noor"])
        assert "Your vote: Agree" in await noor.click("Agree")
        assert noor.clicks == 1, "a member votes from the invitation"

    await add_group_activity(email_group)
    async with open_phone(email_group.members["luz"], dark=True) as luz:
        await luz.start_at(home)
        text = await luz.click("Read and respond")
        assert luz.page.url == f"{home}/P-5"
        assert text.index(REPORT) < text.index("Old readings stay online") < text.index("Stand aside")
        assert "Your vote: Agree" in await luz.click("Agree")
        assert luz.clicks == 2, "a member reads a report, and agrees"

    async with open_phone(email_group.hana) as hana:
        for kind, values, button, expected in (
            ("Meeting", {"Date and time": "2027-01-12T15:00"}, "Schedule meeting", "Tue 12 Jan 2027, 15:00"),
            ("Public comment", {"Question": "Which harbours?"}, "Open for comments", "Anyone can comment"),
            (
                "Vote",
                {"Question": "Buy buoys?", "Background": "They cost 900."},
                "Post poll",
                "0 of 6 voted",
            ),
        ):
            await hana.start_at(home)
            await hana.page.get_by_role("button", name="New", exact=True).click()
            hana.clicks += 1
            await hana.click(kind)
            await hana.fill(values)
            assert expected in await hana.click(button)
            assert hana.clicks == 3, f"a coordinator begins: {kind}"
        assert "They cost 900." in await hana.page.inner_text("main")

    async with open_phone() as zoe:
        await zoe.start_at(home)
        await zoe.click("Read and comment")
        await zoe.fill(
            {"Your name": "Zoe Adler", "Your email address": "zoe@example.org", "Your comment": "Keep Tema."}
        )
        site.mail_server.take_emails()
        await zoe.click("Submit comment")
        await site.run_pending()
        await zoe.follow_email_link(get_email_link(site.mail_server.take_emails()[0]))
        assert "Comments 1" in await zoe.page.inner_text("main")
        assert "Keep Tema." in await zoe.page.inner_text("main")
        assert zoe.clicks == 3, "an outsider comments, with the link in the e-mail"

    async with open_phone() as journalist:
        await journalist.start_at(home)
        await journalist.click("Publish the sensor data each month?")
        assert journalist.clicks == 1, "a journalist cites a decision"
        await journalist.page.emulate_media(media="print")
        printed = " ".join((await journalist.page.inner_text("body")).split())
        cited = "Coastal Data WG (2026). Publish the sensor data each month? Decision D-2, 19 December 2026."
        for expected_text in (
            f"{cited} {home}/D-2",
            "Passed",
            "5 agreed.",
            "5 of 6",
            f"{home}/audit",
        ):
            assert expected_text in printed, printed
        assert "Sign in" not in printed
        await journalist.page.emulate_media(media="screen")
        await journalist.start_at(f"{home}/M-1")
