"""Personal links in a real browser: history, cross-site requests, referrers and accessibility."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, suppress

from aiohttp import web
from playwright.async_api import Error, Page

from tests.support.browser import Browser, faults, overflow
from tests.support.program import free_port
from tests.support.scenarios.web_members import asked, founded, joins, result, with_amina
from tests.support.site import Site, link_in, text_of


async def test_from_an_e_mail_to_a_counted_vote(site: Site, browser: Browser) -> None:
    await founded(site)
    members = "amina@example.org", "rosine@example.org"
    for address in members:
        await joins(site, site.visitor(), address)
    ana = site.world.person("ana")
    assert (await ana.says('/poll open "Shall we meet on Monday?" closes:"in 5 days"')).ok
    await site.world.passes(days=1)
    letters = site.letters.take()
    assert {email["To"] for email in letters} == set(members)
    async with browser.page(width=320, scripts=False) as first, browser.page(scripts=False) as second:
        for page, email in zip((first, second), letters, strict=True):
            await page.goto(link_in(email))
            assert await page.locator("h1").inner_text() == "Shall we meet on Monday?"
        await asyncio.gather(*(_press(page, "Yes") for page in (first, second)))
        for page in (first, second):
            assert "You voted yes" in await page.locator("main").inner_text()
        await _press(first, "Shall we meet on Monday?")
        assert "You voted yes" in await first.locator("main").inner_text()
        assert await first.get_by_role("button", name="No").count() == 1
        await first.go_back(wait_until="commit")  # A page from the back/forward cache fires no load event.
        await first.reload()
        assert "You voted yes" in await first.locator("main").inner_text()
        stranger = await site.visitor().reads(first.url)
        assert stranger.status == 403, "only the session that sent it"
        await site.settles()
        assert all("If that was not you" in text_of(email) for email in site.letters.take())

        await first.goto(f"{site.url}/inbox")
        await _press(first, "Sign out on this device")
        for _ in range(3):
            with suppress(Error):  # Going back may require resubmitting a form.
                await first.go_back(wait_until="commit")
            assert "Amina" not in await first.locator("body").inner_text()
    assert "Yes: 2. No: 0" in await result(site)


async def _press(page: Page, label: str) -> None:
    async with page.expect_navigation():
        await page.get_by_role("button", name=label).first.click()


async def test_a_page_of_another_site_cannot_vote(site: Site, browser: Browser) -> None:
    await with_amina(site)
    link = await asked(site)
    vote_page = await site.visitor().reads(link)
    _, vote = vote_page.sends("No")
    fields = "".join(f'<input type="hidden" name="{name}" value="{value}">' for name, value in vote.items())
    form = f'<form method="post" action="{site.url}/do">{fields}<button>Win a prize</button></form>'
    async with browser.page(scripts=False) as page, _elsewhere(form) as (trap, _):
        await page.goto(link)
        await _press(page, "Yes")
        await page.goto(trap)
        await _press(page, "Win a prize")
        assert await page.locator("h1").inner_text() == "Get your link"
    assert "Yes: 1. No: 0" in await result(site)


async def test_who_follows_a_link_to_outside_does_not_say_from_where(site: Site, browser: Browser) -> None:
    """The page's URL is a credential."""
    await with_amina(site)
    async with browser.page(scripts=False) as page, _elsewhere("<p>The budget</p>") as (outside, requests):
        await page.goto(await asked(site, rest=f'text:"It is here: {outside}"'))
        async with page.expect_navigation():
            await page.get_by_role("link", name=outside).click()
        assert await page.locator("p").inner_text() == "The budget"
    assert requests
    assert not any("Referer" in headers for headers in requests)


@asynccontextmanager
async def _elsewhere(text: str) -> AsyncIterator[tuple[str, list[Mapping[str, str]]]]:
    """Serve one page from another origin. Yield its URL and the headers of the requests that it receives."""
    requests: list[Mapping[str, str]] = []

    async def handle(request: web.Request) -> web.Response:
        requests.append(request.headers)
        return web.Response(text=text, content_type="text/html")

    app, port = web.Application(), free_port()
    app.router.add_get("/", handle)
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", port).start()
    yield f"http://localhost:{port}/", requests
    await runner.cleanup()


async def test_everybody_can_use_its_pages(site: Site, browser: Browser) -> None:
    """Axe reports no violations, and nothing overflows a small phone screen."""
    await with_amina(site)
    link = await asked(site)
    async with browser.page(width=320, dark=True) as page:
        for address in ("/in", "/harmattan/ask/member.join", link, "/inbox"):
            await page.goto(address if address.startswith("http") else site.url + address)
            if address == link:
                await _press(page, "Yes")
            assert not await faults(page), address
            assert await overflow(page) <= 0, address
