"""In Chromium, an election's preview follows what is typed, and the election does what the preview says."""

from playwright.async_api import expect

from tests.support.scenarios.elections import advance_elections
from tests.support.scenarios.offices import cast_ballots, list_holders, list_titles
from tests.support.web.browser import Browser
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def test_roster_of_last_week_replaces_the_treasurer(site: Site, browser: Browser) -> None:
    world = site.world
    ana, ben, chi, dan = world.get_actors("ana", "ben", "chi", "dan")
    await ana.send('/group create "Steering" stakeholders:none')
    await advance_elections(world, days=20)
    await ana.send("/member add @ben @chi @dan")
    await ana.send('/member role @ben member office:Treasurer until:"in 40 days"')
    await advance_elections(world, days=7)
    client = await sign_in_as(site, "ana")

    async with browser.open_page() as page:
        for cookie in client.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/ask/election.open?group=1")
        await page.get_by_label("Question").fill("Our next treasurer")
        await page.locator("[name=f-until]").fill("2030-12-31")
        await page.get_by_label("Title of the office").fill("Treasurer")
        await page.get_by_label("Title of the office").blur()
        for sentence in ("gets the role of member", "end with this election: ben", "4 members can vote today"):
            await expect(page.locator("#preview")).to_contain_text(sentence, timeout=15000)
        await page.get_by_role("button", name="Call for nominations").click()
        await expect(page.locator("#preview")).to_have_count(0, timeout=15000)

    await chi.send("/election nominate P-1")
    await advance_elections(world, days=15)
    await cast_ballots("P-2", "yes", ben, chi, dan)
    await advance_elections(world, days=7)
    assert (await list_titles(world), await list_holders(world)) == ({"chi": "Treasurer"}, {"ana"})
