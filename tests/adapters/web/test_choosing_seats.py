"""One vote for each organisation can be chosen when a group is created, and in its settings."""

import pytest
from playwright.async_api import expect

from adapters.common.links.group_creation import make_create_first_group_url
from storage.charters import charters
from tests.support.harness import World
from tests.support.web.browser import Browser
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, get_email_link

MAIN_RULES = ("majority", "consent", "balanced")
FORM = {
    "f-name": "Forum",
    "f-people": "Name,Email,Organisation\nAda,ada@b.example,Benco\nBen,ben@b.example,Benco\nIvo,ivo@c.example,Certa",
    "f-own_name": "Ana Sow",
    "f-own_mail": "ana@pano.example",
    "f-zone": "Accra",
}


async def get_rules(world: World) -> tuple[str, int | None]:
    rules = (await world.read_db(lambda tx: charters.get_current(tx, 1))).rules
    return rules.preset, rules.default_poll_policy.affiliation_cap


@pytest.mark.parametrize("preset", MAIN_RULES)
async def test_colleagues_share_a_vote_under_each_main_rule(world: World, preset: str) -> None:
    ana, ada, ben = world.get_actors("ana", "ada", "ben")
    await ana.send(f"/group create Forum rules:{preset} votes:organisation")
    await ana.send("/member add @ada @ben stakeholder:government affiliation:Benco")
    await ana.send('/member add @ivo stakeholder:"civil society" affiliation:Certa')
    await ana.send('/member add @luz stakeholder:"private sector" affiliation:Lumen')
    await ana.send('/poll "Adopt?"')
    await ada.send("/vote P-1 yes")

    assert "replace" in (await ben.send("/vote P-1 yes", expect="any")).text
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.parametrize("is_suggested", [False, True])
async def test_a_new_group_gets_seats_from_the_form_or_from_its_preview(site: Site, is_suggested: bool) -> None:
    ana = site.make_client()
    form = await ana.get(make_create_first_group_url(site.platform.links))
    choices = {"f-rules": "consent", "f-votes": "person" if is_suggested else "organisation"}
    preview = await ana.click("Continue", form, **FORM | choices)
    if is_suggested:
        assert "Benco has several members" in preview.visible_text
        preview = await ana.click("Give each organisation one vote", preview)
    assert "several members" not in preview.visible_text
    await ana.click("Send me the link", preview, **{"f-stakeholder": "government"})
    (email,) = site.mail_server.take_emails()
    await ana.click("Create and invite", await ana.get(get_email_link(email)))

    assert await get_rules(site.world) == ("consent", 1)


async def test_the_settings_switch_seats_on_and_off_and_keep_them_with_other_rules(site: Site) -> None:
    chair = site.world.get_actor("ana")
    await chair.send("/group create Forum stakeholders:none")
    await chair.send("/member add @ada @ben affiliation:Benco")
    ana = await sign_in_as(site, "ana")
    for path in ("members", "settings/rules"):
        assert "Benco has several members" in (await ana.get(f"/~1/{path}")).visible_text

    for preset, title, votes, cap in (
        ("majority", "Simple majority (modified)", "organisation", 1),
        ("consent", "Consent (modified)", "organisation", 1),
        ("consent", "Consent", "person", None),
        ("w3c-vote", "W3C vote", "person", 1),
    ):
        review = await ana.get(f"/~1/settings/rules/review?preset={preset}&votes={votes}")
        await ana.click(f"Adopt {title}", review)
        assert await get_rules(site.world) == (preset, cap)
        picker = await ana.get("/~1/settings/rules")
        assert picker.dom.selected_values == [preset, "organisation" if cap else "person"]


async def test_changing_who_has_a_vote_keeps_the_other_settings(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Forum")
    await ana.send('/charter propose majority overrides:"threshold=2/3"')

    for votes, cap in (("organisation", 1), ("person", None)):
        await ana.send(f"/charter propose majority votes:{votes}")
        again = await ana.send(f"/charter propose majority votes:{votes}", expect="refusal")
        assert "already uses these decision rules" in again.text
        policy = (await world.read_db(lambda tx: charters.get_current(tx, 1))).rules.default_poll_policy
        assert (policy.affiliation_cap, policy.threshold) == (cap, ">=2/3 of voting")


async def test_the_settings_lead_back_to_the_unmodified_preset(site: Site) -> None:
    chair = site.world.get_actor("ana")
    await chair.send("/group create Forum")
    await chair.send('/charter propose majority overrides:"threshold=2/3"')
    ana = await sign_in_as(site, "ana")

    await ana.click("Adopt Simple majority", await ana.get("/~1/settings/rules/review?preset=majority&votes=person"))

    assert not (await site.world.read_db(lambda tx: charters.get_current(tx, 1))).overrides


@pytest.mark.parametrize("votes", ["person", "organisation"])
async def test_a_group_with_seats_returns_to_the_unmodified_preset_with_one_change(site: Site, votes: str) -> None:
    chair = site.world.get_actor("ana")
    await chair.send("/group create Forum votes:organisation")
    ana = await sign_in_as(site, "ana")
    path = f"/~1/settings/rules/review?preset=majority&votes={votes}"
    assert "without your changes" not in (await ana.get(path)).visible_text
    await chair.send('/charter propose majority overrides:"threshold=2/3"')

    review = await ana.click("Review these rules without your changes", await ana.get(path))
    await ana.click("Adopt Simple majority", review)

    assert not (await site.world.read_db(lambda tx: charters.get_current(tx, 1))).overrides


async def test_the_settings_count_the_seats_of_each_stakeholder_group(site: Site) -> None:
    chair = site.world.get_actor("ana")
    await chair.send('/group create Forum stakeholders:"Issuers, Users" votes:organisation')
    await chair.send("/member add @ada @ben stakeholder:Issuers affiliation:Benco")
    ana = await sign_in_as(site, "ana")
    assert (await ana.get("/~1/settings/stakeholders")).dom.list_texts("td.number") == ["1 seat", "0 seats"]

    await chair.send("/charter propose majority votes:person")
    assert (await ana.get("/~1/settings/stakeholders")).dom.list_texts("td.number") == ["2 voting", "0 voting"]


async def test_a_vote_on_the_rules_can_introduce_seats(world: World) -> None:
    ana, *others = world.get_actors("ana", "ada", "ben")
    await ana.send("/group create Forum stakeholders:none")
    await ana.send("/member add @ada @ben")
    await others[0].send("/charter propose majority votes:organisation")
    for voter in (ana, *others):
        await voter.send("/vote P-1 yes")
    await world.advance(days=15)

    assert await get_rules(world) == ("majority", 1)


async def test_rules_with_their_own_seats_cannot_give_votes_to_people(world: World) -> None:
    ana = world.get_actor("ana")
    for line, outcome in (
        ("/group create Forum rules:w3c-vote votes:person", "always give votes to organisations"),
        ("/group create Forum", "ready"),
        ("/charter propose w3c-vote votes:person", "always give votes to organisations"),
    ):
        assert outcome in (await ana.send(line, expect="any")).text


@pytest.mark.parametrize("scripts", [True, False])
async def test_remove_keeps_the_form_open_and_enter_removes_nothing(
    site: Site, browser: Browser, scripts: bool
) -> None:
    async with browser.open_page(scripts=scripts) as page:
        await page.goto(make_create_first_group_url(site.platform.links))
        await page.get_by_label("Group name").fill("Forum")
        await page.get_by_role("button", name="Remove: Government").click()

        await expect(page.get_by_role("button", name="Remove: Government")).to_have_count(0)
        await expect(page.get_by_label("Group name")).to_have_value("Forum")
        await expect(page.locator(".error")).to_have_count(0)
        await page.get_by_label("Your name").fill("Ana Sow")
        await page.get_by_label("Your email address").fill("ana@pano.example")
        await page.get_by_label("Your email address").press("Enter")

        await expect(page.get_by_role("heading", name="Create Forum?")).to_be_visible()
        await expect(page.get_by_label("Private sector")).to_be_visible()
        await expect(page.get_by_label("Government")).to_have_count(0)
