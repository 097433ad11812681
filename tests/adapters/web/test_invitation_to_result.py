"""A member who has only email goes from her invitation to the result, and no button stops her at signing in."""

from email.message import EmailMessage

import pytest
from playwright.async_api import Page, expect

from tests.support.scenarios.emailed_links import add_coordinator_without_chat
from tests.support.scenarios.invitations import KAJA, open_draft_poll, send_invitations
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import request_link, sign_in
from tests.support.web.browser import Browser, measure_overflow
from tests.support.web.site import Site, get_email_html, get_email_link, get_email_text


async def invite_to_vote(site: Site, details: str = "civil society") -> EmailMessage:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    _, emails = await send_invitations(site, ana, f"Kaja <{KAJA}>, {details}")
    return emails[KAJA]


async def open_email(page: Page, email: EmailMessage) -> None:
    await page.goto("about:blank")
    await page.set_content(get_email_html(email))
    assert await measure_overflow(page) == 0


async def follow_large_buttons(site: Site, page: Page) -> str:
    """Check that the large buttons of all new emails work without a session, and return the emails' text."""
    emails = site.mail_server.take_emails()
    for email in emails:
        await open_email(page, email)
        for url in await page.locator(".button a, .option a").evaluate_all("links => links.map(link => link.href)"):
            target = await site.make_client().get(url)
            assert "Answering for" in target.visible_text, email["Subject"]
            assert "Email me a link" not in target.visible_text, email["Subject"]
    return "".join(map(get_email_text, emails))


@pytest.mark.parametrize("accepts_first", [True, False])
async def test_invitation_leads_to_the_result(site: Site, browser: Browser, *, accepts_first: bool) -> None:
    invitation = await invite_to_vote(site)
    async with browser.open_page(width=390) as page:
        await open_email(page, invitation)
        await page.get_by_role("link", name="Read and vote").click()
        await expect(page.get_by_label("Keep me signed in if I select")).to_be_checked()
        if accepts_first:
            await page.get_by_role("button", name="Accept invitation").click()
            await page.wait_for_url("**/P-1")
        await page.get_by_role("button", name="Yes", exact=True).click()
        await expect(page.locator("#toast")).to_contain_text("Vote")
        await expect(page.get_by_text("Answering for")).to_have_count(0 if accepts_first else 1)

        await site.run_pending()
        await site.world.get_actor("ana").send("/vote P-1 yes")
        await site.world.advance(days=14)
        assert "Passed" in await follow_large_buttons(site, page)


async def test_choice_of_a_stakeholder_group_returns_to_the_poll(site: Site) -> None:
    invitation = await invite_to_vote(site, "facilitator")
    assert "opens polls" in get_email_text(invitation)
    kaja = site.make_client()
    question = await kaja.click("Accept invitation", await kaja.get(get_email_link(invitation)))
    await kaja.click("Yes", await kaja.click("Send", question, pick="1"))


async def test_invitee_who_has_signed_in_stays_at_the_poll(site: Site) -> None:
    invitation = await invite_to_vote(site)
    kaja = await sign_in(site, await request_link(site, KAJA))
    await kaja.click("Yes", await kaja.click("Accept invitation", await kaja.get(get_email_link(invitation))))


@pytest.mark.parametrize(
    "line", ["/member role Kaja facilitator", '/rotation create facilitator weekly starts:today pool:"Kaja, ben"']
)
async def test_first_facilitator_is_told_what_the_role_is_for(site: Site, browser: Browser, line: str) -> None:
    ana, _ = await add_coordinator_without_chat(site)
    await ana.send(line)
    await site.world.advance(days=2)
    async with browser.open_page(width=390) as page:
        assert "opens polls" in await follow_large_buttons(site, page)


async def test_email_with_several_items_has_no_button_that_needs_signing_in(site: Site, browser: Browser) -> None:
    ana, _ = await add_coordinator_without_chat(site)
    await ana.send("/member role Kaja facilitator")
    await site.world.advance(hours=13)  # At night, the task waits for the same email.
    await ana.send('/action "Book the room" who:Kaja')
    await site.world.advance(days=2)
    async with browser.open_page(width=390) as page:
        text = await follow_large_buttons(site, page)
    assert "For your information" in text
    assert "opens polls" in text
