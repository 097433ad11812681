"""Editing, pausing and handing over on the page of a rotation."""

import pytest
from playwright.async_api import expect

from storage.rotation import rotations
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.browser import Browser
from tests.support.web.journey import open_journey, with_and_without_scripts
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, fetch_page_as
from tests.support.web.site_snapshot import cached_site_setup

PATH = "/harmattan/rotation"


@pytest.fixture
@cached_site_setup
async def ana(site: Site) -> WebClient:
    """The coordinator, who holds the running turn of a weekly rotation that Ben has joined since."""
    coordinator = await create_web_group(site)
    await coordinator.send('/rotation create role:scribe every:"every monday" starts:today confirmed:yes')
    await site.world.get_actor("ben").send("/join government")
    await site.world.advance(minutes=1)
    return await sign_in_as(site, "ana")


@with_and_without_scripts
async def test_rotation_is_paused_edited_and_handed_over(
    site: Site, ana: WebClient, browser: Browser, *, scripts: bool
) -> None:
    async with open_journey(browser, ana, PATH, scripts=scripts, width=375) as journey:
        header = journey.page.locator(".head")
        await journey.press("More actions")
        await journey.press("Pause rotation")
        await journey.fill("First day", "2026-12-21")
        await journey.fill("Last day", "2027-01-03")
        await journey.press("Pause rotation")
        await expect(header).to_contain_text("a pause from Mon 21 Dec to Sun 3 Jan")
        await journey.check_page()
        await journey.press("More actions")
        await journey.press("Remove break from Mon 21 Dec to Sun 3 Jan")
        await expect(header).not_to_contain_text("a pause")
        await journey.press("Edit rotation")
        await journey.fill("Role", "host")
        await journey.choose("Everyone")
        await journey.press("Save")
        await expect(header).to_contain_text("host", ignore_case=True)
        await journey.press("Hand over")
        await journey.sheet.get_by_label("Who?").press("b")
        await journey.press("Send request")
        await expect(journey.toast).to_be_visible()
    assert "take over as host" in (await site.world.get_actor("ben").send("/inbox")).text


async def test_pause_that_ends_before_it_starts_returns_to_its_form(site: Site, ana: WebClient) -> None:
    form = await ana.click("Pause rotation", await ana.get(PATH))
    days = {"f-starts": "2027-01-03", "f-until": "2026-12-21"}
    refused = await ana.click("Pause rotation", form, expect="refusal", **days)
    assert refused.dom.select("#f-until-error")
    assert "2027-01-03" in refused.dom.field_values
    assert "Pause rotation" not in await fetch_page_as(site.world.get_actor("ben"), PATH)


async def test_one_of_two_holidays_is_removed_on_the_overview(site: Site, ana: WebClient, browser: Browser) -> None:
    await site.world.get_actor("ana").send("/group pause 21 dec to 3 jan, 6 jan")
    async with open_journey(browser, ana, "/harmattan", scripts=False, width=375) as journey:
        await journey.page.locator("summary", has_text="About this group").press("Enter")
        await journey.press("Remove break from Mon 21 Dec to Sun 3 Jan")
        await expect(journey.page.locator("main")).to_contain_text("is paused on Wed 6 Jan")


async def test_order_and_meetings_are_chosen_in_the_form(site: Site, ana: WebClient, browser: Browser) -> None:
    await site.world.get_actor("ana").send('/meet "Plenary" "every other thursday 14:00"')
    async with open_journey(browser, ana, PATH, scripts=True, width=1280) as journey:
        await journey.press("Edit rotation")
        await journey.page.get_by_label("How often?").select_option(label="With every meeting")
        await journey.sheet.locator("summary").click()
        rows = journey.page.get_by_role("group", name="in this order").get_by_role("combobox")
        await rows.nth(0).fill("ben")
        await rows.nth(0).blur()
        await rows.nth(1).fill("ana")
        await journey.press("Save")
        await expect(journey.page.locator(".head")).to_contain_text("with every meeting. Your next turn is planned for")
    assert "has listed them" in (await site.world.get_actor("ana").send("/rotation show section:order")).text


async def test_member_volunteers_and_the_holder_can_keep_the_turn(site: Site, ana: WebClient, browser: Browser) -> None:
    coordinator = site.world.get_actor("ana")
    await coordinator.send("/member add @cleo civil society")
    await coordinator.send("/member add @dan")
    await coordinator.send('/rotation create facilitator "every monday" pool:"@ben, @ana"')
    assert "from Mon 7 Dec" in (await ana.get("/harmattan")).visible_text
    async with open_journey(browser, ana, "/harmattan/R-2", scripts=True, width=1280) as journey:
        await journey.press("Volunteer")
        await expect(journey.toast).to_contain_text("Undo")
    assert "Keep my turn" in await fetch_page_as(site.world.get_actor("ben"), PATH)


async def test_observer_is_named_in_the_preview_and_can_be_assigned(
    site: Site, ana: WebClient, browser: Browser
) -> None:
    await site.world.get_actor("ana").send('/member add @finn "private sector" role:observer')
    async with open_journey(browser, ana, "/harmattan/ask/rotation.create", scripts=False) as journey:
        await expect(journey.page.locator("#preview")).to_contain_text("finn has no vote")
    async with open_journey(browser, ana, "/harmattan/T-1", scripts=False) as journey:
        await journey.press("Assign turn")
        await journey.page.get_by_label("Who?").select_option(label="finn")
        await journey.press("Save")
    assert "Decline" in await fetch_page_as(site.world.get_actor("finn"), PATH)


async def test_ticked_stakeholder_groups_have_no_order(site: Site, ana: WebClient) -> None:
    form = await ana.get("/harmattan/ask/rotation.create")
    fields = {"f-role": "host", "f-every": "every monday", "f-pool": "government"}
    await ana.click("Start rotation", form, expect="success", **fields)
    form = await ana.click("Edit rotation", await ana.get("/harmattan/R-1"))
    await ana.click("Save", form, expect="success", **{"f-pool": "government"})
    stored = await site.world.read_db(lambda tx: rotations.list_with_pools(tx, 1))
    assert [(len(row.stakeholder_group_ids), row.stakeholder_order) for row in stored] == [(1, ())] * 2


async def test_coinciding_list_is_shifted_on_its_page(site: Site, ana: WebClient, browser: Browser) -> None:
    for role in ("host", "guide"):
        await site.world.get_actor("ana").send(f'/rotation create role:{role} every:"every monday" pool:"@ben, @ana"')
    async with open_journey(browser, ana, "/harmattan/R-3", scripts=False, width=375) as journey:
        await journey.press("Start one place later")
        await expect(journey.toast).to_contain_text("Undo")
        await expect(journey.page.locator("main")).not_to_contain_text("coincides")


@pytest.mark.parametrize("width", [390, 1366])
async def test_turns_have_equal_bars_of_one_line(site: Site, ana: WebClient, browser: Browser, width: int) -> None:
    await site.world.get_actor("ana").send("/member add @oluwadamilola government")
    async with open_journey(browser, ana, PATH, width=width) as journey:
        bars = journey.page.locator(".timeline .turn:visible")
        assert "oluwadamilola" in await bars.all_inner_texts()
        widths = await bars.evaluate_all("bars => bars.flatMap(bar => [bar.clientWidth, bar.scrollWidth])")
        assert max(widths) - min(widths) <= 1
        assert len(set(await bars.evaluate_all("bars => bars.map(bar => bar.clientHeight)"))) == 1


async def test_turn_is_assigned_by_its_day_and_both_see_a_swap_request(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send("/member add @ben @cleo government")
    await ana.send('/rotation create scribe "every monday" pool:"ana, ben, cleo" confirmed:yes')
    assert (
        "ben (government) serves as scribe from Mon 21 Dec"
        in (await ana.send('/rotation assign "23 december" @ben')).text
    )
    assert "from Mon 28 Dec" in (await ana.send("/rotation assign 30 december @cleo")).text
    assert "No turn is planned" in (await ana.send('/rotation assign "2 december" @ben', expect="refusal")).text
    await ana.send("/rotation swap T-1 @ben for:T-3")
    asker, asked, other = [await (await sign_in_as(site, name)).get(PATH) for name in ("ana", "ben", "cleo")]
    assert "You have asked ben to swap it for their turn from Mon 21 Dec." in asker.visible_text
    assert "ana would like to swap it for your turn from Mon 21 Dec." in asked.visible_text
    assert "swap it" not in other.visible_text
