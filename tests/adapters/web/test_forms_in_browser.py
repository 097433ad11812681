"""The generated forms in a real browser, by keyboard, with and without JavaScript."""

from playwright.async_api import expect

from tests.support.web.browser import Browser
from tests.support.web.journey import Journey, open_journey, with_and_without_scripts
from tests.support.web.site import Site, WebClient

NEW_POLL_PATH = "/harmattan/ask/poll.open"


async def refresh_form(journey: Journey) -> None:
    """Press the button that takes the script's place."""
    if not journey.has_scripts:
        await journey.press("Preview")


@with_and_without_scripts
async def test_poll_needs_a_majority_in_each_stakeholder_group(
    chair: WebClient, browser: Browser, *, scripts: bool
) -> None:
    async with open_journey(browser, chair, NEW_POLL_PATH, scripts=scripts) as journey:
        preview = journey.page.locator("#preview")
        await journey.fill("Question", "Submit our comments?")
        await journey.choose("A majority in each stakeholder group that votes")
        await refresh_form(journey)
        await expect(preview).to_contain_text("Submit our comments?")
        await expect(preview).to_contain_text("in each")
        await journey.check_page()
        await journey.page.get_by_label("Question").press("Enter")
        await expect(journey.page.locator("h1")).to_have_text("Submit our comments?")
        await expect(journey.page.locator("main")).to_contain_text("in each stakeholder group")


@with_and_without_scripts
async def test_options_survive_another_method_and_an_error(
    chair: WebClient, browser: Browser, *, scripts: bool
) -> None:
    async with open_journey(browser, chair, NEW_POLL_PATH, scripts=scripts, width=375, dark=True) as journey:
        page = journey.page
        await journey.fill("Question", "Where should we meet?")
        await journey.choose("Quick poll")
        await refresh_form(journey)
        await page.get_by_role("textbox", name="Options: 1").focus()
        for option in ("Paris, France", "Lima", "lima"):
            await page.keyboard.insert_text(option)
            await page.keyboard.press("Tab")
        await journey.choose("Vote")
        await refresh_form(journey)
        await expect(page.get_by_role("textbox", name="Options: 1")).to_be_hidden()
        await journey.choose("Quick poll")
        await refresh_form(journey)
        await expect(page.get_by_role("textbox", name="Options: 1")).to_have_value("Paris, France")

        await journey.press("Post poll")
        await expect(page.locator("#f-options-error")).to_contain_text("too similar")
        await journey.check_page()
        await page.get_by_role("button", name="Remove: lima", exact=True).press("Enter")
        await expect(page.locator("#preview")).to_contain_text("Paris, France")
        await journey.press("Post poll")
        await expect(page.get_by_role("button", name="Paris, France")).to_be_visible()


async def test_enter_moves_to_the_next_option_instead_of_posting(chair: WebClient, browser: Browser) -> None:
    async with open_journey(browser, chair, f"{NEW_POLL_PATH}?method=choice") as journey:
        first = journey.page.get_by_role("textbox", name="Options: 1")
        await first.fill("Geneva")
        await first.press("Enter")
        await expect(journey.page.get_by_role("textbox", name="Options: 2")).to_be_focused()


async def test_pasted_lines_become_rows(chair: WebClient, browser: Browser) -> None:
    async with open_journey(browser, chair, f"{NEW_POLL_PATH}?method=choice") as journey:
        await journey.page.get_by_text("More options").press("Enter")
        await journey.page.get_by_label("Background").fill("Nairobi\nGeneva\nLima")
        for keys in ("Control+a", "Control+x"):
            await journey.page.keyboard.press(keys)
        await journey.page.get_by_role("textbox", name="Options: 1").press("Control+v")
        await expect(journey.page.get_by_role("textbox", name="Options: 3")).to_have_value("Lima")
        await journey.check_page()


@with_and_without_scripts
async def test_times_from_two_weeks_lead_to_a_meeting(
    site: Site, chair: WebClient, browser: Browser, *, scripts: bool
) -> None:
    async with open_journey(browser, chair, NEW_POLL_PATH, scripts=scripts) as journey:
        page = journey.page
        await journey.choose("Find a time")
        await refresh_form(journey)
        await journey.fill("Title", "December plenary")
        await journey.choose("Wed 9 Dec, 09:00")
        await journey.press("Next week")
        await journey.choose("Thu 17 Dec, 16:00")
        await page.get_by_label("Duration").select_option("90")
        await refresh_form(journey)
        await expect(page.locator("#proposed-times li")).to_contain_text(["10:30 Night for 1 member", "17:30 Daytime"])
        await journey.check_page()
        await journey.press("Post poll")
        await expect(page.locator("h1")).to_have_text("December plenary")

        await site.world.get_actor("ben").send("/vote P-1 2")
        await page.goto(f"{site.url}/harmattan/P-1")
        await journey.check_page()
        await journey.press("Schedule this time")
        await expect(page.locator(".head")).to_contain_text("Thu 17 Dec, 16:00–17:30")
        assert "/M-1" in page.url
        await journey.check_page()


@with_and_without_scripts
async def test_rotation_starts_as_previewed(chair: WebClient, browser: Browser, *, scripts: bool) -> None:
    async with open_journey(browser, chair, "/harmattan/ask/rotation.create", scripts=scripts) as journey:
        page = journey.page
        await journey.fill("First turn", "2026-12-07")
        await page.get_by_label("How often?").select_option("fortnight")
        await refresh_form(journey)
        await expect(page.locator(".timeline thead")).to_contain_text("7 Dec 21 Dec 4 Jan")
        await journey.check_page()
        cells = [page.locator(f".timeline td:nth-of-type({number}) .turn") for number in range(1, 5)]
        previewed = [await cell.inner_text() for cell in cells]
        await journey.press("Start rotation")
        await expect(journey.toast).to_be_visible()
        assert [await cell.inner_text() for cell in cells] == previewed


@with_and_without_scripts
async def test_schedules_are_derived_from_the_date(chair: WebClient, browser: Browser, *, scripts: bool) -> None:
    async with open_journey(browser, chair, "/harmattan/ask/reminder.add", scripts=scripts) as journey:
        await journey.fill("About", "Send the update")
        await journey.fill("When", "2027-01-29T15:00")
        await journey.page.get_by_label("Repeats").focus()
        await refresh_form(journey)
        await journey.page.get_by_label("Repeats").select_option("weekday")
        await journey.check_page()
        await journey.press("Set reminder")
        await expect(journey.page.locator(".reminders")).to_contain_text("last Friday")


async def test_quick_poll_asks_for_a_ranking(chair: WebClient, browser: Browser) -> None:
    async with open_journey(browser, chair, f"{NEW_POLL_PATH}?method=choice") as journey:
        await journey.page.get_by_label("People choose").select_option("ranked")
        await expect(journey.page.locator("#preview")).to_contain_text("Rank options")


@with_and_without_scripts
async def test_time_poll_with_an_agenda_switches_on_meetings(
    site: Site, chair: WebClient, browser: Browser, *, scripts: bool
) -> None:
    await site.world.get_actor("ana").send("/group modules off:meetings")
    async with open_journey(browser, chair, NEW_POLL_PATH, scripts=scripts) as journey:
        page = journey.page
        await journey.choose("Find a time")
        await refresh_form(journey)
        await journey.fill("Title", "Weekly call")
        await journey.choose("With an agenda and minutes")
        await journey.choose("Wed 9 Dec, 09:00")
        await journey.press("Next week")
        await journey.choose("Thu 17 Dec, 16:00")
        await refresh_form(journey)
        await expect(page.get_by_role("checkbox", name="With an agenda and minutes")).to_be_checked()
        await journey.check_page()
        await journey.press("Post poll")
        await expect(page.locator("h1")).to_have_text("Weekly call")

        await site.world.get_actor("ben").send("/vote P-1 2")
        await page.goto(f"{site.url}/harmattan/P-1")
        await journey.press("Schedule this time")
        await expect(page.locator("main")).to_contain_text("Add agenda item")
