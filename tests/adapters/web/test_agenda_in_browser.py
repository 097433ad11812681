"""Standing items, putting items off and ending a series, in a real browser."""

import json
from datetime import datetime

from playwright.async_api import expect

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.browser import Browser, list_accessibility_violations, measure_overflow
from tests.support.web.site import Site


async def test_organizer_keeps_an_agenda_from_call_to_call(site: Site, browser: Browser) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/member role "Amina Diallo" facilitator')
    await ana.send('/meet "Main call" "every friday 14:00"')
    await ana.send('/meet "Editors" "every monday 10:00"')
    await ana.send('/action "Draft the licence" @ana')
    async with browser.open_page(width=390) as page:
        agenda = page.locator(".agenda > li")

        async def click(label: str) -> None:
            scope = page.locator("dialog[open], body:not(:has(dialog[open])) main")
            await scope.get_by_role("button", name=label, exact=True).locator("visible=true").click()
            await expect(page.locator("[aria-busy]")).to_have_count(0)

        async def check_page(name: str) -> None:
            assert await measure_overflow(page) <= 0, name
            assert not await list_accessibility_violations(page), name

        for cookie in amina.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/harmattan/M-1")
        for text, is_standing in (("Budget\nVenue", False), ("Apologies\nLiaison reports", True)):
            await click("Add agenda item")
            await page.get_by_label("Agenda items").fill(text)
            await page.get_by_label("Every time").set_checked(is_standing)
            await check_page("new-item")
            await click("Add agenda item")
        await expect(agenda).to_contain_text(["Apologies", "Liaison reports", "Budget", "Venue", "Open tasks"])

        await site.world.advance_to(datetime.fromisoformat("2026-12-04T14:05Z"))
        await page.reload()
        await click("Options for agenda item 3")
        await check_page("running")
        await click("Put off")
        await check_page("put-off")
        await click("Put off")
        await expect(agenda.nth(2)).to_contain_text("put off")

        await site.world.advance(hours=2)
        await page.reload()
        await expect(page.locator(".minutes-part")).to_contain_text(["This item was put off."])
        await check_page("held")
        await click("Write up")
        await expect(page.get_by_text("Agenda: 1. Apologies")).to_be_visible()
        await page.get_by_text("Agenda: 1. Apologies").scroll_into_view_if_needed()
        await check_page("write-up")

        await page.goto(f"{site.url}/harmattan/search?q=budget")
        await expect(page.locator(".search-results > li")).to_contain_text(["M-3", "M-1"])
        await check_page("search")

        await page.goto(f"{site.url}/harmattan/M-3")
        await expect(agenda).to_contain_text(["every time", "every time", "put off from Fri 4 Dec"])
        await check_page("next")
        await click("More actions")
        await click("Cancel meeting")
        await click("Cancel meeting")
        await click("This and all later ones")
        await check_page("question")
        await click("Move to the next meeting")
        await page.goto(f"{site.url}/harmattan/M-2")
        await expect(agenda).to_contain_text(["Budget"])


async def test_api_gives_the_agenda_before_and_after_the_call(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send('/meet "Main call" "every friday 14:00"')
    api = await create_api_client(site, ana)
    await api.post("meetings/M-1/agenda", {"text": "Apologies", "standing": True})
    await api.post("meetings/M-1/agenda", {"text": "Budget"})
    await site.world.advance_to(datetime.fromisoformat("2026-12-04T16:00Z"))

    await api.post("meetings/M-1/agenda/postpone", {"item": "Budget"})

    for meeting, budget in (("M-1", (False, True, None)), ("M-2", (False, False, "M-1"))):
        items = json.loads((await api.get(f"meetings/{meeting}")).text)["agenda"]
        facts = {item["title"]: (item["is_standing"], item["is_put_off"], item["put_off_from"]) for item in items}
        assert (facts["Apologies"], facts["Budget"]) == ((True, False, None), budget)
