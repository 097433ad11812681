"""Editing and writing up a meeting in a real browser."""

import asyncio
from datetime import timedelta

import pytest
from playwright.async_api import Route, expect

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.browser import Browser, list_accessibility_violations, measure_overflow
from tests.support.web.journey import open_journey
from tests.support.web.site import Site


@pytest.mark.small
async def test_ordinary_member_enters_yesterdays_meeting(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/group modules on:meetings")
    async with browser.open_page(width=390) as page:

        async def click(label: str) -> None:
            scope = page.locator("dialog[open], body:not(:has(dialog[open])) main")
            await scope.get_by_role("button", name=label, exact=True).click()
            await expect(page.locator("[aria-busy]")).to_have_count(0)

        for cookie in amina.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/harmattan/meetings")
        await click("New meeting")
        await page.get_by_label("Date and time", exact=True).fill(
            f"{site.world.now - timedelta(days=1):%Y-%m-%d}T15:00"
        )
        await page.get_by_label("Subject").fill("Steering call")
        await click("Schedule meeting")
        await click("Add past meeting")
        await click("Write up")
        await page.get_by_label("Everybody").check()
        await expect(page.locator(".ticks :checked")).to_have_count(3)
        await page.locator(".ticks [type=checkbox]").last.uncheck()
        await expect(page.get_by_label("Everybody")).not_to_be_checked()
        await page.get_by_label("Everybody").check()
        await page.get_by_label("Guests").fill("Mary")
        await click("Preview")
        await click("Save")
        for decision in ("Rent the hall", "Meet monthly"):
            await click("Record decision")
            await page.get_by_label("What was agreed?").fill(decision)
            await click("Record decision")
        await click("Add action items")
        await page.get_by_role("textbox", name="Action items").fill(
            "\n".join(f"ana to write part {letter}" for letter in "ABCDEF")
        )
        await click("Preview")
        await click("Add all 6")
        await click("Add notes")
        await page.get_by_label("Note for the minutes").fill("The room was cold.\n- Bring coats")
        await click("Add note")

        minutes = await page.inner_text("#meeting")
        for expected in ("2 of 2 members", "Mary", "Rent the hall", "Meet monthly", "The room was cold."):
            assert expected in minutes
        assert minutes.count("Write part") == 6
        await expect(page.locator(".minutes li")).to_have_text("Bring coats")
        assert await measure_overflow(page) <= 0
        assert not await list_accessibility_violations(page)


async def test_organizer_names_a_chair_and_applies_a_room_to_the_series(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/meet "Call" "every thursday 14:00" link:"Room 1"')
    await ana.send("/member role Amina facilitator")
    async with browser.open_page() as page:
        for cookie in amina.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/harmattan/M-1")
        await page.get_by_role("button", name="Edit", exact=True).click()
        await page.get_by_label("Meeting link or room").fill("Room 2")
        await page.get_by_text("More options").click()
        await page.get_by_label("Chair").select_option("ana")
        await page.get_by_role("button", name="Save").click()
        await page.get_by_role("button", name="Only this one").click()
        await expect(page.get_by_text("Its chair is ana.").first).to_be_visible()
        await page.get_by_role("button", name="Apply to series").click()
        await expect(page.get_by_text("Meeting updated").first).to_be_visible()
    await ana.send("/meeting cancel M-1 confirmed:yes")
    assert "Room 2" in (await ana.send("/meeting show M-2")).text


@pytest.mark.ci
async def test_everybody_leaves_out_whoever_is_away(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member role Amina facilitator")
    await ana.send('/away "in 10 days"')
    await ana.send('/meet "Call" "in 1 hour"')
    await site.world.advance(hours=4)
    async with open_journey(browser, amina, "/harmattan/M-1") as journey:
        await journey.press("Write up")
        await journey.choose("Everybody")
        await expect(journey.sheet.locator("[type=checkbox][value=ana]")).not_to_be_checked()
        await journey.press("Preview")
        await expect(journey.sheet).to_contain_text("Amina Diallo.")
        await journey.press("Edit")
        await journey.sheet.locator("[type=checkbox][value=ana]").check()
        await journey.press("Preview")
        await journey.press("Save")
    assert "2 of 2 members" in (await ana.send("/minutes M-1")).text


@pytest.mark.ci
async def test_everybody_does_not_tick_itself(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member role Amina facilitator")
    await site.world.advance(days=2)
    await ana.send('/away "in 10 days"')
    async with open_journey(browser, amina, "/harmattan/decisions") as journey:
        await journey.press("Record a decision")
        await journey.choose("Amina")
        assert not await journey.page.get_by_label("Everybody").is_checked()


@pytest.mark.ci
async def test_unticking_an_attendee_on_leave_takes_her_off_a_record(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member role Amina facilitator")
    await ana.send('/away "in 10 days"')
    await site.world.advance(days=1)
    async with open_journey(browser, amina, "/harmattan/decisions") as journey:
        await journey.press("Record a decision")
        await journey.fill("What was agreed?", "Rent the hall")
        await journey.choose("Everybody")
        await journey.sheet.locator("[type=checkbox][value=ana]").check()
        await journey.press("Record decision")
        await journey.page.goto(f"{site.url}/harmattan/P-1")
        await journey.page.evaluate("document.querySelectorAll('main details').forEach(menu => menu.open = true)")
        await journey.press("Edit")
        await journey.choose("Everybody")
        await journey.sheet.locator("[type=checkbox][value=ana]").uncheck()
        await journey.press("Save")
    assert "1 of 2 present" in (await ana.send("/poll show P-1")).text


@pytest.mark.ci
async def test_everybody_follows_the_day_below_the_typed_list(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member role Amina facilitator")
    await ana.send('/away "4 december"')
    await site.world.advance(days=4)
    async with open_journey(browser, amina, "/harmattan/ask/decision.record?present=ana,+off+sick") as journey:
        page = journey.page
        await page.get_by_label("What was agreed?").fill("Rent the hall")
        await page.get_by_label("Everybody").check()
        await expect(page.locator(".ticks [name]:checked")).to_have_count(2)
        await page.locator("[type=date]").fill("2026-12-04")
        await expect(page.locator(".ticks [name]:checked")).to_have_count(1)
        await expect(page.locator("#typed-text")).to_contain_text("ana, off sick")
        await page.locator("[type=date]").fill("2026-12-06")
        await expect(page.locator(".ticks [name]:checked")).to_have_count(2)
        await page.locator("[type=date]").fill("2026-12-04")
        await page.get_by_role("button", name="Record decision").click()  # The form has yet to follow.
        await expect(page.locator("main")).to_contain_text("1 of 2 present")


@pytest.mark.ci
async def test_form_is_busy_while_it_waits_to_follow_a_new_day(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member role Amina facilitator")
    await site.world.advance(days=4)
    async with open_journey(browser, amina, "/harmattan/ask/decision.record") as journey:
        page = journey.page
        await page.get_by_label("What was agreed?").fill("Rent the hall")
        await page.get_by_label("Everybody").check()
        held: asyncio.Queue[Route] = asyncio.Queue()
        await page.route("**/do", held.put_nowait, times=1)
        await page.locator("[type=date]").fill("2026-12-04")
        refresh = await held.get()
        await page.get_by_role("button", name="Record decision").click()

        await expect(page.locator("form.generated")).to_have_attribute("aria-busy", "true")
        await refresh.continue_()
        await expect(page.locator("main")).to_contain_text("2 of 2 present")
