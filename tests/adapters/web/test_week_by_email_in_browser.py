"""A coordinator without a chat does a week's work from her emails, on a phone that is not signed in."""

from playwright.async_api import Page

from tests.support.scenarios.emailed_links import add_coordinator_without_chat, wait_for_link
from tests.support.scenarios.invitations import send_invitations
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.browser import Browser
from tests.support.web.site import Site


async def press(page: Page, label: str, outcome: str) -> None:
    await page.get_by_role("button", name=label, exact=True).first.click()
    await page.get_by_text(outcome).filter(visible=True).first.wait_for()


async def test_coordinator_works_from_her_emails(site: Site, browser: Browser) -> None:
    ana, _ = await add_coordinator_without_chat(site)
    async with browser.open_page(width=390) as page:
        await ana.send('/poll open "Publish the report?" method:consent closes:"in 14 days"')
        poll_link = await wait_for_link(site, "Object")
        await page.goto(poll_link)
        history_length = await page.evaluate("history.length")
        await page.get_by_label("Reason for your objection").fill("The figures are old.")
        await press(page, "Post objection", "Objection posted")
        poll_url = page.url
        assert poll_url.endswith("/P-1")
        assert await page.evaluate("history.length") == history_length, "Back does not lead to the link"
        assert "Publish" not in (await site.make_client().get(poll_url)).text

        await ana.send('/objection respond O-1 "They are from May." resolution:unchanged')
        await page.goto(await wait_for_link(site, "Read and answer"))
        await press(page, "Yes, I agree", "Objection resolved")

        await ana.send("/group settings joining:approved")
        await site.world.get_actor("zoe").send("/join government")
        await page.goto(await wait_for_link(site, "Approve"))
        await press(page, "Confirm: Approve", "Approved")
        assert "/in/" not in page.url

        await ana.send('/action add "Book the room" who:Kaja due:tomorrow')
        await page.goto(await wait_for_link(site, "Extend due date"))
        await press(page, "Confirm: Extend due date", "How much more time")
        await press(page, "1 week", "due date changed")
        await press(page, "Mark as done", "Completed")
        await press(page, "Undo", "Undone")

        await ana.send('/rotation create facilitator "every thursday" pool:"Kaja, ben"')
        await page.goto(await wait_for_link(site, "Accept"))
        await press(page, "Confirm: Accept", "turn accepted")
        assert [cookie["name"] for cookie in await page.context.cookies()] == ["timezone"]

        await page.goto(poll_link.partition("?")[0])
        await press(page, "Sign in", "Check your email")
        await site.run_pending()
        await page.goto(await wait_for_link(site, "Sign in"))
        assert await page.get_by_label("Keep me signed in").is_checked()
        await press(page, "Continue", "Publish the report?")
        assert page.url == poll_url
        assert await page.get_by_role("button", name="Edit", exact=True).is_visible()


async def test_invitee_completes_a_task_without_accepting_first(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site, is_public=False)
    await send_invitations(site, ana)
    await ana.send('/action add "Book the room" who:Kaja')
    async with browser.open_page() as page:
        await page.goto(await wait_for_link(site, "Read and respond"))
        await press(page, "Mark as done", "Completed")
