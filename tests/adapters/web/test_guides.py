"""Convenor serves its guides as pages."""

from __future__ import annotations

import re
from urllib.parse import urldefrag, urljoin

from adapters.web.guides import FOLDER
from tests.adapters.web.site import Site
from tests.browser import Browser, faults, overflow


async def test_from_the_first_page_each_link_leads_to_a_guide(site: Site) -> None:
    visitor = site.visitor()
    waiting, pages = [(await visitor.presses("Guides", await visitor.reads("/"))).address], dict[str, str]()
    places = set[tuple[str, str]]()
    while waiting:
        if (address := waiting.pop()) in pages:
            continue
        async with visitor.http.get(address, allow_redirects=False) as answer:
            assert answer.status == 200, address
            pages[address] = await answer.text() if answer.content_type == "text/html" else ""
        for link in re.findall(r'(?:href|src|srcset)="([^"]+)"', pages[address].partition("<footer")[0]):
            to, place = urldefrag(urljoin(address, link))
            if to.startswith(f"{site.url}/help/"):
                waiting.append(to)
                places.add((to, place))
    assert {f"{site.url}/help/guides/{each.stem}" for each in (FOLDER / "guides").glob("*.md")} <= set(pages)
    assert [(to, place) for to, place in places if place and f'id="{place}"' not in pages[to]] == []
    for odd in ("/help", "/help/nothing", "/help/commands.py", "/help/%2e%2e/pyproject.toml"):
        assert (await visitor.reads(odd)).address == f"{site.url}/help/"


async def test_everybody_can_read_them_on_a_phone(site: Site, browser: Browser) -> None:
    async with browser.page(width=320) as page:
        for address in ("", "guides/server"):
            await page.goto(f"{site.url}/help/{address}")
            assert not await faults(page)
            assert await overflow(page) <= 0
