"""Convenor serves its guides as pages."""

from __future__ import annotations

import re
from urllib.parse import urldefrag, urljoin

from adapters.common.links.signing import LinkClaims
from adapters.web.routes.guides import FOLDER
from tests.support.browser import Browser, faults, overflow
from tests.support.scenarios.email_updates import Six
from tests.support.site import Site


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
    for odd in ("/help", "/help/nothing", "/help/commands.py", "/help/..%2fpyproject.toml"):
        assert (await visitor.reads(odd)).address == f"{site.url}/help/"


async def test_everybody_can_read_them_on_a_phone(site: Site, browser: Browser) -> None:
    async with browser.page(width=320) as page:
        for address in ("", "guides/server"):
            await page.goto(f"{site.url}/help/{address}")
            assert not await faults(page)
            assert await overflow(page) <= 0


async def test_each_way_in_the_guide_of_tasks_is_there(site: Site) -> None:
    """Presses what stands in bold, one after the other."""
    await (six := Six(site)).begins()
    ana, text = site.visitor(), (FOLDER / "guides" / "tasks.md").read_text("utf-8")
    await ana.presses("Settings", await ana.reads(site.platform.links.link(LinkClaims("ana"))))
    ways = re.findall(r"^- \*\*In the browser:\*\*(.*)", text, re.MULTILINE)
    assert len(ways) >= 8
    for way in ways:
        await site.world.passes(hours=49 if "Call for comments" in way else 0)  # The page is public by then.
        reader = six.browsers["Ben"] if "Leave group" in way else ana
        page = await reader.reads("/coastal-data-wg")
        named = way.replace("the name of the person", "**Ben**").replace("your own name", "**Ana**")
        for label in re.findall(r"\*\*(.+?)\*\*", named):
            page = await reader.presses(label, page)
            assert page.status == 200, (way, page.said)
