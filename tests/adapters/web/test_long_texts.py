"""Long texts are stored whole, or come back whole with an error."""

from playwright.async_api import expect

from bot.contracts.interactions import Form
from storage.polls.polls import Poll
from tests.support.chat.platform_limits import read_all_pages
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.browser import Browser
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

LONGEST = ("𠮷" * 99 + "\n") * 199 + "𠮷" * 100
"""20,000 characters, nearly all of four bytes."""


async def test_longest_proposal_is_edited_through_the_link_in_the_chat_form(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send('/poll "Adopt?"')
    await ana.send("/poll P-1")
    await ana.click("Edit", expect="prompt")
    form = site.world.last_response
    assert isinstance(form, Form)
    field = form.find_field("text")
    assert field is not None
    assert field.browser_url is not None
    browser = await sign_in_as(site, "ana")
    page = await browser.get(field.browser_url)
    assert not page.dom.select("[maxlength='20000']")
    assert "Adopt?" in page.dom.field_values
    for text in ("я" * 20_001, "я" * 70_000):
        page = await browser.click("Save", page, expect="refusal", **{"f-poll": "P-1", "f-text": text})
        assert text in page.dom.field_values
        assert page.visible_text.count("the limit is 20,000") == 1
    await browser.click("Save", page, **{"f-poll": "P-1", "f-text": LONGEST.replace("\n", "\r\n")})
    assert await site.world.read_db(lambda tx: tx.get_one(Poll, 1).text) == LONGEST
    for line, copies in (("/poll P-1", 1), ("/poll show P-1 version page:2", 2)):  # A version also shows its changes.
        for received in read_all_pages(await site.world.dispatch(ana.make_request(line), expect="success")):
            assert received.count("𠮷") == copies * LONGEST.count("𠮷")


async def test_long_name_of_a_visitor_is_refused(site: Site) -> None:
    await create_web_group(site)
    browser = site.make_client()
    form = await browser.get("/harmattan/ask/member.join")
    fields = {"f-own_name": "A" * 81, "f-own_mail": "a@example.org", "f-stakeholder": "civil society"}
    assert "A" * 81 in (await browser.click("Join", form, expect="refusal", **fields)).text


async def test_error_of_a_long_text_is_in_view(site: Site, browser: Browser) -> None:
    await create_web_group(site)
    client = await sign_in_as(site, "ana")
    text = "Run three pilots now. " * 1000
    async with browser.open_page() as page:
        for cookie in client.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/harmattan/ask/poll.open")
        await page.locator("[name=f-question]").fill("Adopt the plan?")
        await page.locator("[name=f-text]").fill(text)
        await page.get_by_role("button", name="Post poll").click()
        await expect(page.locator(".field .error")).to_be_in_viewport(timeout=30_000)
        await expect(page.locator("[name=f-text]")).to_have_value(text)
