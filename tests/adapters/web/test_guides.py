"""The guides that Convenor serves under /help."""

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
    queue, pages = [(await visitor.presses("Guides", await visitor.reads("/"))).address], dict[str, str]()
    anchors = set[tuple[str, str]]()
    while queue:
        if (address := queue.pop()) in pages:
            continue
        async with visitor.http.get(address, allow_redirects=False) as response:
            assert response.status == 200, address
            pages[address] = await response.text() if response.content_type == "text/html" else ""
        for link in re.findall(r'(?:href|src|srcset)="([^"]+)"', pages[address].partition("<footer")[0]):
            target, fragment = urldefrag(urljoin(address, link))
            if target.startswith(f"{site.url}/help/"):
                queue.append(target)
                anchors.add((target, fragment))
    assert {f"{site.url}/help/guides/{path.stem}" for path in (FOLDER / "guides").glob("*.md")} <= set(pages)
    assert [
        (target, fragment)
        for target, fragment in anchors
        if fragment and f'id="{fragment}"' not in pages[target]
    ] == []
    for invalid in ("/help", "/help/nothing", "/help/commands.py", "/help/..%2fpyproject.toml"):
        assert (await visitor.reads(invalid)).address == f"{site.url}/help/"


async def test_everybody_can_read_them_on_a_phone(site: Site, browser: Browser) -> None:
    async with browser.page(width=320) as page:
        for address in ("", "guides/server"):
            await page.goto(f"{site.url}/help/{address}")
            assert not await faults(page)
            assert await overflow(page) <= 0


async def test_each_way_in_the_guide_of_tasks_is_there(site: Site) -> None:
    """Click the bold labels of each instruction in order."""
    await (six := Six(site)).begins()
    ana, text = site.visitor(), (FOLDER / "guides" / "tasks.md").read_text("utf-8")
    await ana.presses("Settings", await ana.reads(site.platform.links.link(LinkClaims("ana"))))
    instructions = re.findall(r"^- \*\*In the browser:\*\*(.*)", text, re.MULTILINE)
    assert len(instructions) >= 8
    for instruction in instructions:
        # The group becomes public after 48 hours.
        await site.world.passes(hours=49 if "Call for comments" in instruction else 0)
        visitor = six.browsers["Ben"] if "Leave group" in instruction else ana
        page = await visitor.reads("/coastal-data-wg")
        named = instruction.replace("the name of the person", "**Ben**").replace("your own name", "**Ana**")
        for label in re.findall(r"\*\*(.+?)\*\*", named):
            page = await visitor.presses(label, page)
            assert page.status == 200, (instruction, page.said)
