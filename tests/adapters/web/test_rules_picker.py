"""The rules picker, its confirmation and its Undo button submit the values that they show."""

from __future__ import annotations

import pytest

from bot.models.charters import load_charter
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import rules_name
from commands.governance.charters.lookup import presets
from storage.charters import charters
from tests.support.browser import Browser, faults
from tests.support.scenarios.email_group import AT, at_work, sends, started
from tests.support.site import Site


async def get_preset_in_force(site: Site) -> str:
    return load_charter((await site.world.reads(lambda tx: charters.get_current(tx, 1))).rules).preset


@pytest.mark.slow
async def test_each_selected_preset_is_adopted_and_can_be_undone(site: Site, browser: Browser) -> None:
    """The group already has an open poll, which predates every change."""
    hana = (await started(site)).hana
    async with browser.page() as page:
        for cookie in hana.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])

        async def click(label: str) -> None:
            async with page.expect_navigation():
                await page.get_by_role("button", name=label, exact=True).click()

        picker = f"{site.url}{AT}/rules?preset=majority"
        await page.goto(picker)
        assert await page.locator("input:checked").get_attribute("value") == "majority"
        assert not await faults(page)
        await page.get_by_label("Balanced between stakeholder groups").check()
        await click("Read all rules")
        assert await page.inner_text("h1") == "Balanced between stakeholder groups"

        for name, preset in presets().items():
            if name == "consent":
                continue
            await page.goto(picker)
            await page.get_by_label(
                format_text(rules_name(preset), UserLocale(), PlainMarkup()), exact=True
            ).check()
            await click("Use these rules")
            assert await get_preset_in_force(site) == name, await page.inner_text("main")
            await click("Undo")
            assert await get_preset_in_force(site) == "consent", await page.inner_text("main")


async def test_members_are_asked_about_the_rules_and_overrides_in_the_form(site: Site) -> None:
    coastal = await started(site)
    await at_work(coastal)
    hana, form = coastal.hana, await coastal.hana.reads(f"{AT}/ask/group.charter.propose")
    overrides = "minimum=10 days | quorum=1/3"
    question = await sends(hana, "Send", form, preset="balanced", overrides=overrides)
    assert "Balanced between stakeholder groups Members vote on this" in question.said
    assert "decides about Balanced" in (await hana.presses("Ask the group", question)).said
    assert overrides in (await hana.reads(f"{AT}/P-7")).said
