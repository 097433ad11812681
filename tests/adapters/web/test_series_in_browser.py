"""Changing a repeating reminder in a real browser, from another time zone than the group's."""

from playwright.async_api import expect
from sqlmodel import select

from storage.reminders import Reminder
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.browser import Browser
from tests.support.web.site import Site


async def test_personal_reminder_keeps_its_series_and_follows_its_owner(site: Site, browser: Browser) -> None:
    await create_web_group(site)
    amina = await add_web_member(site)

    async def move_to(zone: str) -> None:
        _, hidden = (await amina.get("/harmattan/ask/reminder.add")).get_submission("Set reminder")
        await amina.post("/do", {**hidden, "draft": "", "path": "settings", "f-zone": zone})

    async def read_due() -> str:
        return await site.world.read_db(lambda tx: f"{tx.exec(select(Reminder)).one().due_at:%d %H:%M}")

    await move_to("Tokyo")
    async with browser.open_page() as page:
        for cookie in amina.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/harmattan/reminders")
        await page.get_by_label("About").fill("Water the plants")
        await page.locator("[name=date-when]").fill("2026-12-08T06:00")
        await page.locator("[name=repeat-when]").select_option("week")
        await page.get_by_role("button", name="Set reminder").click()
        row = page.locator("#N-1")
        await expect(row).to_contain_text("every Tuesday at 06:00")

        await row.get_by_role("button", name="Options for").click()
        await row.get_by_text("Edit").click()
        dialog = page.get_by_role("dialog")
        await expect(dialog.locator("[name=date-when]")).to_have_value("2026-12-08T06:00")
        await dialog.locator("[name=date-when]").fill("2026-12-09T07:00")
        await dialog.get_by_role("button", name="Save").click()
        await expect(page.get_by_role("button", name="This and all later ones")).to_be_visible()
        await page.get_by_role("button", name="Only this one").click()
        await expect(row).to_contain_text("07:00")
        await expect(row).to_contain_text("every Tuesday at 06:00")

    assert await read_due() == "08 22:00"
    await site.world.advance(days=7)
    await move_to("Bogota")
    assert await read_due() == "15 11:00"
