"""The form that repeats a poll, as a browser submits it."""

import re

import pytest

from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.repeated_polls import SETTINGS, assert_copies_are_faithful
from tests.support.web.browser import Browser
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


@pytest.mark.parametrize("batch", SETTINGS)
async def test_repeated_poll_keeps_its_rules(site: Site, browser: Browser, batch: str) -> None:
    ana, *_ = await create_group(site.world, name="Harmattan")
    await publish_group(ana)
    chair = await sign_in_as(site, "ana")
    await ana.send("/settings zone:Asia/Tokyo")
    async with browser.open_page() as page:
        for cookie in chair.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])

        async def repeat(poll: str) -> None:
            await ana.send(f'/poll cancel {poll} reason:"Too early"')
            await page.goto(f"{site.url}/harmattan/ask/poll.open?like={poll}")
            await page.get_by_role("button", name="Post poll").last.click()
            await page.wait_for_url(re.compile(r"/harmattan/P-\d+"))

        await assert_copies_are_faithful(site.world.app.store, batch, lambda line: ana.send(f"/{line}"), repeat)
