"""The rules picker, its confirmation and its Undo button submit the values that they show."""

import pytest

from bot.contracts.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import format_charter_title
from commands.governance.charters.selectors import load_presets
from storage.charters import charters
from tests.support.scenarios.email_group import GROUP_PATH, EmailGroup, add_group_activity, submit_web_form
from tests.support.web.browser import Browser
from tests.support.web.site import Site


async def get_preset_in_force(site: Site) -> str:
    return (await site.world.read_db(lambda tx: charters.get_current(tx, 1))).rules.preset


@pytest.mark.slow
async def test_each_selected_preset_is_adopted(site: Site, email_group: EmailGroup) -> None:
    """The group already has an open poll, which predates every change."""
    hana = email_group.hana
    picker = await hana.get(f"{GROUP_PATH}/settings/rules")
    assert picker.dom.selected_values == ["consent", "person"]
    labels = picker.dom.copy_without("small").select("label:has([name=preset])")
    options = [(label.get("input").value, label.get(".grow").text) for label in labels]
    assert sorted(name for name, _ in options) == sorted(load_presets())

    for name, label in options:
        title = format_text(format_charter_title(load_presets()[name]), UserLocale(), PlainMarkup())
        assert label == title
        review = await hana.get(f"{GROUP_PATH}/settings/rules/review?preset={name}")
        if name == await get_preset_in_force(site):
            assert "already uses these decision rules" in review.visible_text
            continue
        page = await hana.click(f"Adopt {title}", review)
        assert await get_preset_in_force(site) == name, page.visible_text


async def test_picker_works_without_javascript(site: Site, email_group: EmailGroup, browser: Browser) -> None:
    hana = email_group.hana
    async with browser.open_page(width=375, scripts=False) as page:
        await page.context.add_cookies(
            [{"name": cookie.key, "value": cookie.value, "url": site.url} for cookie in hana.http.cookie_jar]
        )
        await page.goto(f"{site.url}{GROUP_PATH}/settings/rules")
        await page.get_by_text("Open source").click()
        await page.get_by_label("Apache release").check()
        for label in ("Review change", "Adopt Apache release"):
            async with page.expect_navigation():
                await page.get_by_role("button", name=label).click()
    assert await get_preset_in_force(site) == "apache-release"


async def test_comparison_shows_the_defaults_of_rules_that_a_preset_omits(email_group: EmailGroup) -> None:
    hana = email_group.hana
    text = (await hana.get(f"{GROUP_PATH}/settings/rules/review?preset=apache-lazy-consensus")).visible_text
    assert "Who can open a poll any member facilitators" in text
    assert "Poll results are binding" not in text, "they are binding under both"


async def test_change_is_put_to_a_vote_after_the_first_decision(site: Site, email_group: EmailGroup) -> None:
    hana = email_group.hana
    for name in ("femi", "luz"):
        voter = site.make_client()
        await voter.click("Agree", await voter.get(email_group.invitations[name]))
    await site.world.advance(days=9)
    review = await hana.get(f"{GROUP_PATH}/settings/rules/review?preset=majority")
    await hana.click("Put Simple majority to a vote", review)
    assert "Simple majority" in (await hana.get(f"{GROUP_PATH}/P-2")).visible_text
    assert await get_preset_in_force(site) == "consent"


@pytest.mark.slow
async def test_charter_proposal_includes_selected_preset_and_overrides(email_group: EmailGroup) -> None:
    await add_group_activity(email_group)
    hana, form = email_group.hana, await email_group.hana.get(f"{GROUP_PATH}/ask/charter.propose")
    overrides = "min_duration=10 days | quorum=1/3"
    question = await submit_web_form(hana, "Propose new decision rules", form, preset="balanced", overrides=overrides)
    differences = "Minimum voting period: 10 days.", "Quorum: 1/3 of the members."
    for words in ("balanced majority (modified)", *differences, "Members will have 7 days to vote"):
        assert words in question.visible_text
    assert "/P-7?" in (await hana.click("Put to a vote", question)).url
    ballot = (await hana.get(f"{GROUP_PATH}/P-7")).visible_text
    assert all(words in ballot for words in differences)
