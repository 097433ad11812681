"""What members do most often, in a real browser without JavaScript. The demo's tour is in test_demo.py."""

from playwright.async_api import expect

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.browser import Browser
from tests.support.web.site import Site, get_email_html, get_email_link


async def test_vote_from_an_email_takes_two_presses_and_reasons_appear_after_the_close(
    site: Site, browser: Browser
) -> None:
    await create_web_group(site)
    await add_web_member(site)
    ana, ben = site.world.get_actors("ana", "ben")
    await ben.send("/join government")
    await ana.send('/poll open "Meet on Monday?" closes:"in 5 days"')
    await ana.send('/vote P-1 no reason:"It is a holiday here."')
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()

    async with browser.open_page(width=375, scripts=False) as page:
        await page.set_content(get_email_html(email))
        await page.get_by_role("link", name="Yes").click()
        await page.get_by_role("button", name="Confirm: Yes").click()
        main = page.locator("main")
        await expect(main).to_contain_text("Your vote: Yes")
        await expect(main).not_to_contain_text("holiday")

        await site.world.advance(days=5)
        await page.goto(get_email_link(email))
        await expect(main).to_contain_text("It is a holiday here.")
