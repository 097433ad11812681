"""Dialogs, toasts and live cards in a real browser, and what happens when something goes wrong."""

import re

import pytest
from playwright.async_api import Route, expect

from tests.support.scenarios.email_group import EmailGroup
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.browser import Browser
from tests.support.web.journey import copy_session, open_journey, with_and_without_scripts
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient
from tests.support.web.site_snapshot import cached_site_setup


@pytest.fixture
@cached_site_setup
async def ana(site: Site) -> WebClient:
    """The coordinator, whose proposal P-1 has an objection, and who has two action items."""
    chair = await create_web_group(site)
    ben, cleo = site.world.get_actors("ben", "cleo")
    for member in (ben, cleo):
        await member.send("/join government")
    await chair.send('/poll open "Adopt the work plan?" method:consent closes:"2026-12-18 17:00"')
    await ben.send('/object P-1 "Three pilots are too many." resolve:"Start with two."')
    for task in ("Book a room", "Print the plan"):
        await chair.send(f'/action add "{task}" who:@ana')
    return await sign_in_as(site, "ana")


@with_and_without_scripts
async def test_sheet_shows_the_objection_and_ends_on_its_poll(
    ana: WebClient, browser: Browser, *, scripts: bool
) -> None:
    async with open_journey(browser, ana, "/harmattan/P-1", scripts=scripts) as journey:
        await journey.press("Respond")
        await expect(journey.sheet).to_contain_text("Adopt the work plan?")
        await expect(journey.sheet).to_contain_text("Three pilots are too many.")
        await journey.check_page()
        await journey.fill("response", "We will start with two.")
        await journey.choose("Changes will be made")
        await journey.press("Send response")

        await expect(journey.toast).to_contain_text("Response sent")
        await expect(journey.page.locator("#O-1:is(.changed, :target)")).to_contain_text("We will start with two.")
        await journey.check_page()
        await journey.press("Dismiss")
        await expect(journey.toast).to_be_hidden()


@with_and_without_scripts
async def test_menu_explains_an_unavailable_action_and_cancelling_can_be_undone(
    ana: WebClient, browser: Browser, *, scripts: bool
) -> None:
    async with open_journey(browser, ana, "/harmattan/P-1", scripts=scripts, width=375, dark=True) as journey:
        await journey.press("More actions")
        unavailable = journey.page.get_by_role("button", name="Close", disabled=True)
        await expect(unavailable.locator("small")).to_be_visible()
        await journey.check_page()
        await journey.press("Cancel poll")
        await expect(journey.sheet.locator("footer .button:visible")).to_have_text(["Cancel poll", "Keep it"])
        await journey.fill("Reason", "The draft is not ready.")
        await journey.press("Cancel poll")
        await expect(journey.toast).to_contain_text("cancelled", ignore_case=True)
        await journey.press("Undo")
        await expect(journey.toast).to_contain_text("Undone")
        await expect(journey.page.get_by_role("button", name="Agree")).to_be_visible()


async def test_lost_response_keeps_the_dialog_and_neither_retry_nor_back_repeats_it(
    site: Site, ana: WebClient, browser: Browser
) -> None:
    async def lose_response(route: Route) -> None:
        await route.fetch()
        await route.abort()

    async with open_journey(browser, ana, "/harmattan/actions") as journey:
        page = journey.page
        await journey.press("New action item")
        await page.keyboard.type("Water the plants")
        await page.route("**/do", lose_response)
        await journey.sheet.locator(".primary").press("Enter")
        await expect(journey.sheet.get_by_role("alert")).to_contain_text("could not be reached")
        await page.unroute_all(behavior="wait")
        await journey.sheet.locator(".primary").dblclick()
        await expect(page).to_have_url(f"{site.url}/harmattan/A-3")
        await expect(page.locator("h1")).to_have_text("Water the plants")

        await page.go_back()
        await expect(page.get_by_role("link", name="Water the plants")).to_have_count(1)


async def test_slow_double_click_does_not_press_the_button_that_moves_up(ana: WebClient, browser: Browser) -> None:
    async with open_journey(browser, ana, "/harmattan/actions") as journey:
        page = journey.page
        buttons = page.locator(".list").get_by_role("button", name="done")
        await buttons.first.click()
        await expect(buttons).to_have_count(1)
        await buttons.hover()
        await page.mouse.down(click_count=2)
        await page.mouse.up(click_count=2)
        await expect(page.locator("[aria-busy]")).to_have_count(0)
        await expect(buttons).to_have_count(1)


async def test_action_during_a_slow_request_is_not_lost(ana: WebClient, browser: Browser) -> None:
    async with open_journey(browser, ana, "/harmattan/actions") as journey:
        buttons = journey.page.locator(".list").get_by_role("button", name="done")
        await buttons.evaluate_all("buttons => buttons.forEach(button => button.click())")
        await expect(buttons).to_have_count(0)


async def test_vote_changed_during_a_slow_request_counts(site: Site, ana: WebClient, browser: Browser) -> None:
    await site.world.get_actor("ana").send('/poll open "Which drink?" options:"Tea | Coffee"')
    async with open_journey(browser, ana, "/harmattan/P-2") as journey:
        choices = journey.page.get_by_role("button", name=re.compile("Tea|Coffee"))
        await choices.evaluate_all("all => all.forEach(choice => choice.click())")
        await expect(journey.page.locator("#vote [aria-current]")).to_contain_text("Coffee")


async def test_button_counts_again_after_its_opposite(site: Site, ana: WebClient, browser: Browser) -> None:
    await site.world.get_actor("ana").send('/meet "in 3 days"')
    async with open_journey(browser, ana, "/harmattan/M-1") as journey:
        buttons = journey.page.locator(".rsvp + form button")
        await buttons.evaluate_all("([attend, decline]) => [attend, decline, attend].forEach(each => each.click())")
        await expect(journey.page.locator("[aria-busy]")).to_have_count(0)
        await expect(journey.page.locator(".rsvp")).to_have_text("You will attend.")


@pytest.mark.ci
async def test_link_cannot_show_an_export_as_a_page(site: Site, ana: WebClient, browser: Browser) -> None:
    link = f"{site.url}/api/v1/groups/harmattan/polls/P-2#/ask/"
    await site.world.get_actor("ana").send(f'/poll open "<main id=main><h1 id=forged>Tea?" text:"See {link}"')
    async with open_journey(browser, ana, "/harmattan/P-2") as journey:
        await journey.page.locator(f"a[href='{link}']").click()
        await expect(journey.page.locator("#failure, #forged")).to_have_id("failure")


async def test_unsent_reply_stays_in_its_thread(site: Site, ana: WebClient, browser: Browser) -> None:
    ben = site.world.get_actor("ben")
    for text in ("Who pays?", "Who hosts?", "Who reports?"):
        await ben.send(f'/object P-1 "{text}" kind:comment')
    async with open_journey(browser, ana, "/harmattan/P-1") as journey:
        page = journey.page
        thread = page.get_by_role("article").filter(has_text="Who hosts?")
        await thread.locator("summary").click()
        await thread.get_by_label("Your reply").fill("I will.")
        await ben.send("/comment delete O-2")
        await page.get_by_label("Add a comment").fill("Thank you.")
        await page.locator(".discussion .primary").last.click()
        await expect(journey.toast).to_be_visible()
        await expect(thread.get_by_label("Your reply")).to_have_value("I will.")


async def test_sheet_names_a_reminder(site: Site, ana: WebClient) -> None:
    await site.world.get_actor("ana").send('/remind "in 3 days" "Send the agenda"')
    assert "Edit reminder Send the agenda" in (await ana.get("/harmattan/ask/reminder.edit?reminder=N-1")).visible_text


async def test_secret_has_a_copy_button_and_escape_closes_its_dialog(ana: WebClient, browser: Browser) -> None:
    async with open_journey(browser, ana, "/harmattan/settings/webhooks") as journey:
        page = journey.page
        await page.context.grant_permissions(["clipboard-read", "clipboard-write"])
        await journey.press("Add webhook")
        await page.keyboard.type("https://example.org/hook")
        await journey.sheet.locator(".primary").press("Enter")
        await journey.press("Copy")
        await expect(journey.sheet).to_contain_text("Copied")
        assert (await page.evaluate("navigator.clipboard.readText()")).startswith("whsec_")
        await page.keyboard.press("Escape")
        await expect(page.locator("main")).to_contain_text("example.org")
        await expect(page.locator("body")).not_to_contain_text("whsec_")


async def test_live_cards_and_times_follow_without_a_reload(site: Site, ana: WebClient, browser: Browser) -> None:
    chair, cleo = site.world.get_actors("ana", "cleo")
    await chair.send('/meet "in 1 hour"')
    await site.world.advance(hours=1)
    # A clock and a time zone cannot be removed again, so the page is not one of the pool.
    async with await browser.chromium.new_context(timezone_id="America/Los_Angeles") as context:
        await copy_session(ana, context)
        await context.clock.install()
        page = await context.new_page()
        await page.goto(f"{site.url}/harmattan/P-1")
        await expect(page.locator(".head")).to_contain_text("Fri 18 Dec, 09:00")
        await cleo.send("/vote P-1 agree")
        await context.clock.run_for(30_000)
        await expect(page.locator("#turnout")).to_contain_text("2 of 3")

        await page.goto(f"{site.url}/harmattan/M-1")
        note = page.get_by_label("Note for the minutes")
        await note.fill("We need")
        await cleo.send("/meeting speak")
        await context.clock.run_for(5000)
        await expect(page.get_by_role("listitem").filter(has_text="cleo")).to_be_visible()
        await page.keyboard.type(" a budget.")
        await page.get_by_role("button", name="Next speaker").press("Enter")
        await expect(page.locator("#toast")).to_be_visible()
        await page.get_by_role("button", name="Add note").press("Enter")
        await expect(page.get_by_role("listitem").filter(has_text="We need a budget.")).to_be_visible()
        await expect(note).to_have_value("")


async def test_browser_zone_applies_until_the_member_sets_one(site: Site, ana: WebClient) -> None:
    visitor = site.make_client()
    for zone, time in (("Asia/Tokyo", "02:00"), ("../etc", "17:00"), ("Asia/Calcutta", "22:30")):
        for client in (ana, visitor):
            assert time in (await client.get("/harmattan/P-1", Cookie=f"timezone={zone}")).visible_text
    await site.world.get_actor("ana").send("/settings zone:Nairobi")
    assert "18 Dec, 20:00" in (await ana.get("/harmattan/P-1", Cookie="timezone=Asia/Tokyo")).visible_text


async def test_refused_form_returns_with_its_values(site: Site, ana: WebClient) -> None:
    form = await ana.get("/harmattan/ask/meeting.decide")
    page = await ana.click("Record decision", form, expect="refusal", **{"f-text": "June", "f-on": "2030-01-01"})
    assert "is in the future" in page.visible_text
    assert "June" in page.dom.field_values


async def test_second_tab_neither_repeats_an_action_nor_loses_its_text(ana: WebClient) -> None:
    first, second = [await ana.click("Cancel poll", await ana.get("/harmattan/P-1")) for _ in range(2)]
    await ana.click("Cancel poll", first, **{"f-reason": "We meet online."})
    page = await ana.click("Cancel poll", second, expect="refusal", **{"f-reason": "The room is closed."})
    assert "Adopt the work plan?" in page.visible_text
    assert "The room is closed." in page.visible_text


async def test_invitation_can_be_accepted(site: Site, email_group: EmailGroup) -> None:
    link = next(iter(email_group.invitations.values()))
    invitee = site.make_client()
    page = await invitee.click("Accept invitation", await invitee.get(link))
    assert "Your vote" in page.visible_text
    assert "Meet every month?" in page.visible_text
    assert "Decline" not in (await invitee.get(link)).visible_text


@pytest.mark.ci
@with_and_without_scripts
async def test_vote_is_cast_explained_changed_and_withdrawn(ana: WebClient, browser: Browser, *, scripts: bool) -> None:
    async with open_journey(browser, ana, "/harmattan/P-1", scripts=scripts, width=375) as journey:
        ballot = journey.page.locator("#vote")
        await journey.press("Agree")
        await expect(ballot.locator("h2")).to_have_text("Your vote: Agree")
        await journey.press("Add reason")
        await journey.fill("Reason", "It is realistic.")
        await journey.sheet.locator("footer .primary").press("Enter")
        await expect(ballot).to_contain_text("It is realistic.")
        await journey.check_page()
        for button, heading in (("Stand aside", "Your vote: Stand aside"), ("Withdraw vote", "Your vote")):
            await expect(ballot.get_by_text("Withdraw vote")).to_be_hidden()
            await ballot.get_by_text("Change vote").press("Enter")
            await journey.press(button)
            await expect(ballot.locator("h2")).to_have_text(heading)
