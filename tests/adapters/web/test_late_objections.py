"""A proposal's page offers **Object** to somebody who came too late for a ballot."""

import pytest
from playwright.async_api import expect

from tests.support.scenarios.groups import create_group, make_first_decision, publish_group
from tests.support.web.browser import Browser, list_accessibility_violations, measure_overflow
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


@pytest.fixture(autouse=True)
async def open_proposal(site: Site) -> None:
    ana, *others = await create_group(site.world, name="Rural")
    await make_first_decision(ana, *others)
    await publish_group(ana)
    await ana.send('/consensus "Drop the charter?"')


@pytest.mark.parametrize(("role", "is_offered"), [("member", True), ("observer", False)])
async def test_only_a_voter_is_offered_the_button(site: Site, role: str, is_offered: bool) -> None:
    await site.world.get_actor("fay").send(f"/join government role:{role}")
    page = await (await sign_in_as(site, "fay")).get("/rural/P-2")
    assert page.status == 200
    assert bool(page.dom.select("button", text="Object")) is is_offered


async def test_non_voting_member_objects_on_a_phone(site: Site, browser: Browser) -> None:
    await site.world.get_actor("fay").send('/remind me "Dentist" tomorrow')
    fay = await sign_in_as(site, "fay")
    async with browser.open_page(width=390) as page:
        for cookie in fay.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/rural/P-2")
        assert await measure_overflow(page) == 0
        assert not await list_accessibility_violations(page)
        await page.get_by_role("button", name="Object", exact=True).click()
        await page.get_by_label("Reason for your objection").fill("We need it")
        await page.get_by_role("button", name="Post objection").click()
        await expect(page.locator("dialog[open]")).to_contain_text("Objection posted", timeout=30_000)
        await page.keyboard.press("Escape")
        await expect(page.locator("main")).to_contain_text("Your objection is open.", timeout=30_000)
    assert "No consensus" in (await site.world.advance(days=8)).get_post()
