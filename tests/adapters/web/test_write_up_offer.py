"""The ways from Overview and from an emailed digest to a call's write-up."""

import pytest
from playwright.async_api import expect

from tests.support.scenarios.invitations import collect_emails
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group
from tests.support.scenarios.weekly_call import OVERVIEW_PATH, fill_write_up, hold_weekly_call
from tests.support.web.browser import Browser
from tests.support.web.journey import open_journey
from tests.support.web.site import Site, get_email_link, parse_email_html


@pytest.mark.parametrize("width", [390, 1366])
async def test_call_is_written_up_from_overview_in_three_presses(site: Site, browser: Browser, width: int) -> None:
    ada = await hold_weekly_call(site)
    async with open_journey(browser, ada, OVERVIEW_PATH, width=width) as journey:
        await journey.check_page()
        await journey.press("Write up")
        await fill_write_up(journey)
        await journey.check_page()
        await journey.press("Preview")
        await journey.check_page()
        await journey.press("Save")
        await expect(journey.toast).to_contain_text("Undo")
        await journey.check_page()
    assert "Write up" not in (await ada.get(OVERVIEW_PATH)).visible_text
    minutes = (await ada.get(f"{OVERVIEW_PATH}/M-1")).visible_text
    for entry in ("5 of 6 members", "Adopt the budget", "Rent the town hall", "Find a caterer", "too small"):
        assert entry in minutes


@pytest.mark.parametrize("is_signed_in", [True, False])
async def test_link_in_a_digest_leads_to_the_form(site: Site, *, is_signed_in: bool) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/meet "Call" "every friday 14:00"')
    await ana.send('/meeting edit M-1 notes:"Amina Diallo"')
    await collect_emails(site, days=2)
    await ana.send("/meeting rsvp M-1 present")
    digest = (await collect_emails(site, days=2))[AMINA_EMAIL]
    (link,) = parse_email_html(digest).select("a", text="Write up")

    client = amina if is_signed_in else site.make_client()
    page = await client.get(link["href"])
    if not is_signed_in:
        assert not page.dom.select("[name=f-notes]"), "an email can be forwarded"
        await client.click("Email me a link", page)
        (email,) = site.mail_server.take_emails()
        page = await client.click("Continue", await client.get(get_email_link(email)))
    assert page.dom.list_attributes("[name=f-who][checked]", "value") == ["ana"]
    await client.click("Save", await client.click("Preview", page, **{"f-notes": "Short call."}))

    assert "Short call." in (await ana.send("/minutes")).text


async def test_dialog_asks_before_it_discards_a_write_up(site: Site, browser: Browser) -> None:
    ada = await hold_weekly_call(site)
    async with open_journey(browser, ada, OVERVIEW_PATH) as journey:
        page = journey.page
        await journey.press("Write up")
        await page.keyboard.press("Escape")  # Nothing has been entered.
        await expect(journey.sheet).to_have_count(0)

        await journey.press("Write up")
        await fill_write_up(journey)
        for step in ("Preview", "Edit"):
            for _ in range(3):  # Playwright answers the question with Cancel.
                await page.keyboard.press("Escape")
            await journey.press("Go back")
            await journey.press(step)
        await expect(journey.sheet).to_contain_text("too small")

        page.once("dialog", lambda question: question.accept())
        await page.keyboard.press("Escape")
        await expect(journey.sheet).to_have_count(0)


async def test_page_drops_an_undone_write_up_whose_form_is_abandoned(site: Site, browser: Browser) -> None:
    ada = await hold_weekly_call(site)
    async with open_journey(browser, ada, f"{OVERVIEW_PATH}/M-1") as journey:
        await journey.press("Write up")
        await fill_write_up(journey)
        for label in ("Preview", "Save", "Undo", "Edit"):
            await journey.press(label)
        await expect(journey.sheet.get_by_label("Notes")).to_have_value("The library is too small for the forum.")

        await journey.page.keyboard.press("Escape")

        await expect(journey.page.locator("main")).to_contain_text("No attendance or notes were recorded")
        await expect(journey.toast).to_have_count(0)
