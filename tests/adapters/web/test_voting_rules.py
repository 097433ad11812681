"""The rules of treaty bodies on the web and in the API."""

from tests.support.scenarios.elections import OPEN_ELECTION_LINE
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.poll_group import list_audit_facts, send_batch
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def test_page_shows_the_limit_on_abstentions(site: Site) -> None:
    ana, *others = await create_group(
        site.world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "chi": GOVERNMENT, "dan": GOVERNMENT, "eve": CIVIL}
    )
    await ana.send('/charter propose majority overrides:"max_share_abstaining=1/2"')
    await ana.send('/poll "Adopt?" closes:"in 1 hour"')
    choices = ("yes", "yes", "yes", "no", "no")
    await send_batch(site.world, zip((ana, *others), (f"/vote P-1 {choice}" for choice in choices), strict=True))
    await site.world.advance(hours=1)
    page = (await (await sign_in_as(site, "ana")).get("/~1/P-1")).visible_text
    assert "Not too many abstentions Met. Votes: 0 (at most 2 allowed)." in page


async def test_nominations_are_reopened_on_the_page(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send(f"{OPEN_ELECTION_LINE.replace('coordinator seats', 'facilitator seats')}")
    await site.world.advance(hours=1)
    browser = await sign_in_as(site, "ana")
    form = await browser.click("Reopen nominations", await browser.get("/~1/P-1"))
    values = {"f-question": "Who coordinates in 2028?", "f-until": "2028-12-31", "f-seats": "2"}
    assert all(form.dom.select(f"[value='{value}']") for value in values.values())
    await browser.click("Call for nominations", form, **values, **{"f-role": "facilitator"})
    first, second = await list_audit_facts(site.world, "election.nominations_opened")
    assert first == second
