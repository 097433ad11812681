"""The page of reminders."""

import pytest
from playwright.async_api import expect

from tests.support.scenarios.web_members import create_web_group
from tests.support.web.browser import Browser
from tests.support.web.journey import open_journey, with_and_without_scripts
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient
from tests.support.web.site_snapshot import cached_site_setup

PATH = "/harmattan/reminders"


@pytest.fixture
@cached_site_setup
async def ana(site: Site) -> WebClient:
    """The coordinator, for whom N-1 and N-2 are due. N-3 repeats for the group, and N-4 and N-5 are Ben's own."""
    coordinator = await create_web_group(site)
    ben = site.world.get_actor("ben")
    await ben.send("/join government")
    await coordinator.send('/remind "Ring the <b>ministry</b>" "in 1 hour"')
    await ben.send('/remind "Bring the keys" "in 1 hour" to:@ana')
    await coordinator.send('/remind "Add your items" "every monday 10:00" to:group')
    await ben.send('/remind "See the dentist" "in 1 hour"')
    await ben.send('/remind "Pay the dentist" "in 20 days"')
    await site.world.advance(hours=2)
    return await sign_in_as(site, "ana")


async def list_ids(client: WebClient, view: str = "all") -> list[str]:
    return (await client.get(f"{PATH}?view={view}")).dom.list_attributes("li[id^=N-]", "id")


async def test_nobody_sees_the_personal_reminders_of_another_member(site: Site, ana: WebClient) -> None:
    assert await list_ids(ana) == ["N-1", "N-2", "N-3"]
    assert await list_ids(await sign_in_as(site, "ben")) == ["N-4", "N-3", "N-5"]
    for outsider in ("", "zoe"):
        assert (await (await sign_in_as(site, outsider)).get(PATH)).status == 404
    assert (await ana.get("/nowhere/reminders")).status == 404


async def test_list_is_filtered_and_due_reminders_leave_it_when_done(ana: WebClient) -> None:
    assert [await list_ids(ana, view) for view in ("mine", "group", "repeating")] == [["N-1", "N-2"], ["N-3"], ["N-3"]]
    page = await ana.get(PATH)
    assert "<b>ministry" not in page.text
    await ana.click("Mark as done", await ana.click("Mark as done", page))
    assert await list_ids(ana) == ["N-3"]


@with_and_without_scripts
async def test_reminder_is_set_edited_and_stopped(ana: WebClient, browser: Browser, *, scripts: bool) -> None:
    async with open_journey(browser, ana, PATH, scripts=scripts, width=375) as journey:
        row = journey.page.locator("#N-6")
        await journey.fill("About", "Send the update")
        await journey.fill("When", "2027-01-29T15:00")
        await journey.press("Set reminder")
        await expect(row).to_contain_text("15:00")
        await journey.check_page()
        await journey.press("Options for Send the update")
        await journey.press("Edit")
        await journey.fill("About", "Send the report")
        await journey.press("Save")
        await journey.press("Options for Send the report")
        await journey.press("Stop")
        await expect(row).to_have_count(0)
        await journey.press("Undo")
        await expect(row).to_contain_text("Send the report")


async def test_facilitator_gives_a_reason_for_stopping_a_reminder(site: Site, ana: WebClient) -> None:
    ben = site.world.get_actor("ben")
    await ben.send('/remind "Hurry up" "every day 12:00" to:@ana')
    form = await ana.click("Stop for everyone", await ana.get(PATH))
    await ana.click("Stop", form, **{"f-reason": "Too frequent"})
    assert "Too frequent" in (await ben.send("/inbox")).text


async def test_toast_says_when_voters_are_reminded(site: Site, ana: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt?"')
    page = await ana.click("Send reminder", await ana.get("/harmattan/P-1"))
    assert page.toast == "Those who have not responded will be reminded."


async def test_audience_is_a_menu_in_a_large_group(site: Site, ana: WebClient) -> None:
    people = " | ".join(f"Member {letter}{letter}, government" for letter in "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
    await site.world.get_actor("ana").send(f'/member import "{people}" send:yes')
    page = await ana.get("/harmattan/ask/reminder.add")
    recipients = page.dom.get("select#f-to")
    assert recipients.selected_values == ["me"]
    assert "Member ZZ" in recipients.text
    assert "cannot be reached" not in page.visible_text
