"""Personal links in a real browser: history, cross-site requests, referrers and accessibility."""

import asyncio
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, suppress

import pytest
from aiohttp import web
from playwright.async_api import Error, Page

from tests.support.processes.program import get_free_port
from tests.support.scenarios.web_members import (
    add_web_member,
    create_web_group,
    join_by_email,
    open_emailed_poll,
    read_poll_result,
)
from tests.support.scenarios.web_sessions import request_link
from tests.support.web.browser import Browser, list_accessibility_violations, measure_overflow
from tests.support.web.site import Site, get_email_link, get_email_text


@pytest.mark.ci
async def test_concurrent_votes_count_and_history_is_private_after_sign_out(site: Site, browser: Browser) -> None:
    await create_web_group(site)
    members = "amina@example.org", "rosine@example.org"
    for address in members:
        await join_by_email(site, site.make_client(), address)
    ana = site.world.get_actor("ana")
    await ana.send('/poll open "Shall we meet on Monday?" closes:"in 5 days"')
    await site.world.advance(days=1)
    letters = site.mail_server.take_emails()
    assert {email["To"] for email in letters} == set(members)
    async with (
        browser.open_page(width=320, scripts=False) as first,
        browser.open_page(scripts=False) as second,
    ):
        for page, email in zip((first, second), letters, strict=True):
            await page.goto(get_email_link(email))
            assert await page.locator("h1").inner_text() == "Shall we meet on Monday?"
        await asyncio.gather(*(_click_button(page, "Yes") for page in (first, second)))
        for page in (first, second):
            assert "Your vote: Yes" in await page.locator("main").inner_text()
        assert await first.locator("h1").inner_text() == "Shall we meet on Monday?"
        assert await first.get_by_text("Change vote").count() == 1
        await first.reload()  # This sends the form again.
        assert "Your vote: Yes" in await first.locator("main").inner_text()
        stranger = await site.make_client().get(first.url)
        assert "Your vote:" not in stranger.visible_text, "only the session that sent it"
        await site.run_pending()
        assert all("Not you?" in get_email_text(email) for email in site.mail_server.take_emails())

        await first.goto(await request_link(site, str(letters[0]["To"])))
        await _click_button(first, "Continue")
        await first.goto(f"{site.url}/account")
        await _click_button(first, "Sign out on this device")
        for _ in range(3):
            with suppress(Error):  # Going back may require resubmitting a form.
                await first.go_back()
            assert "Amina" not in await first.locator("body").inner_text()
    assert "Yes: 2. No: 0" in await read_poll_result(site)


async def test_link_stays_in_the_address_bar_until_it_has_answered(site: Site, browser: Browser) -> None:
    """A phone may reload the page while its owner looks something up for a form."""
    await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site, options="method:consent")
    async with browser.open_page(width=390) as page:
        await page.goto(link)
        await page.get_by_role("button", name="Object", exact=True).click()
        await page.get_by_label("Reason for your objection").fill("Too soon")
        assert page.url == link
        await page.get_by_role("button", name="Post objection").click()
        await page.wait_for_url("**/P-1")


async def _click_button(page: Page, label: str) -> None:
    async with page.expect_navigation():
        await page.get_by_role("button", name=label).first.click()


@pytest.mark.ci
async def test_cross_site_form_cannot_vote(site: Site, browser: Browser) -> None:
    await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site)
    vote_page = await site.make_client().get(link)
    _, vote = vote_page.get_submission("No")
    fields = "".join(f'<input type="hidden" name="{name}" value="{value}">' for name, value in vote.items())
    form = f'<form method="post" action="{site.url}/do">{fields}<button>Win a prize</button></form>'
    async with browser.open_page(scripts=False) as page, _serve_external_site(form) as (trap, _):
        await page.goto(link)
        await _click_button(page, "Yes")
        await page.goto(trap)
        await _click_button(page, "Win a prize")
        assert await page.locator("h1").inner_text() == "Please sign in again"
    assert "Yes: 1. No: 0" in await read_poll_result(site)


@pytest.mark.ci
async def test_external_link_sends_no_referrer(site: Site, browser: Browser) -> None:
    """The page's URL is a credential."""
    await create_web_group(site)
    await add_web_member(site)
    async with (
        browser.open_page(scripts=False) as page,
        _serve_external_site("<p>The budget</p>") as (outside, requests),
    ):
        await page.goto(await open_emailed_poll(site, options=f'text:"It is here: {outside}"'))
        async with page.expect_navigation():
            await page.get_by_role("link", name=outside).click()
        assert await page.locator("p").inner_text() == "The budget"
    assert requests
    assert not any("Referer" in headers for headers in requests)


@asynccontextmanager
async def _serve_external_site(text: str) -> AsyncIterator[tuple[str, list[Mapping[str, str]]]]:
    """Serve one page from another origin. Yield its URL and the headers of the requests that it receives."""
    requests: list[Mapping[str, str]] = []

    async def handle(request: web.Request) -> web.Response:
        requests.append(request.headers)
        return web.Response(text=text, content_type="text/html")

    app, port = web.Application(), get_free_port()
    app.router.add_get("/", handle)
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", port).start()
    yield f"http://localhost:{port}/", requests
    await runner.cleanup()


async def test_personal_pages_are_accessible(site: Site, browser: Browser) -> None:
    """Axe reports no violations, and nothing overflows a small phone screen."""
    await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site)
    async with browser.open_page(width=320, dark=True) as page:
        for address in ("/in", "/harmattan/ask/member.join", link, "/inbox"):
            await page.goto(address if address.startswith("http") else site.url + address)
            if address == link:
                await _click_button(page, "Yes")
            assert not await list_accessibility_violations(page), address
            assert await measure_overflow(page) <= 0, address
