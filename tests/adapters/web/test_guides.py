"""The guides that Convenor serves under /help."""

import re
from urllib.parse import urldefrag, urljoin

import pytest

from adapters.web.routes.guides import (
    API_GUIDE_URL_PATH,
    HANDOVER_GUIDE_URL_PATH,
    SERVER_SETUP_GUIDE_URL_PATH,
)
from adapters.web.views.guides import DOCS_DIR, get_table_of_contents, index_files, search_guides
from tests.support.scenarios.email_updates import EmailUpdatesGroup
from tests.support.scenarios.web_sessions import request_link, sign_in
from tests.support.web.browser import Browser, list_accessibility_violations, measure_overflow
from tests.support.web.dom import Element, parse_html
from tests.support.web.site import Site


def test_the_server_shows_every_file_that_the_wheel_takes_from_docs() -> None:
    files = {file for file in DOCS_DIR.glob("[!_]*/**/[!.]*") if file.is_file()}
    assert files - set(index_files().values()) == {DOCS_DIR / "reference" / "openapi.json"}  # Served by the API.


async def test_all_guides_are_reachable_and_links_resolve(site: Site) -> None:
    visitor = site.make_client()
    queue, pages = [(await visitor.click("Guides", await visitor.get("/"))).url], dict[str, Element]()
    anchors = set[tuple[str, str]]()
    while queue:
        if (address := queue.pop()) in pages:
            continue
        async with visitor.http.get(address, allow_redirects=False) as response:
            assert response.status == 200, address
            page = pages[address] = parse_html(await response.text() if response.content_type == "text/html" else "")
        for link in (*page.hrefs, *page.list_attributes("[src]", "src"), *page.list_attributes("source", "srcset")):
            target, fragment = urldefrag(urljoin(address, link))
            if target.startswith(f"{site.url}/help/"):
                queue.append(target)
                anchors.add((target, fragment))
    assert {
        f"{site.url}/help/{kind}/{path.stem}"
        for kind in ("tutorials", "how-to", "reference", "explanation", "development")
        for path in (DOCS_DIR / kind).glob("*.md")
    } <= set(pages)
    assert [
        (target, fragment)
        for target, fragment in anchors
        if fragment and not pages[target].select(f"[id='{fragment}']")
    ] == []
    for invalid in ("/help", "/help/nothing", "/help/commands.py", "/help/..%2fpyproject.toml"):
        assert (await visitor.get(invalid)).url == f"{site.url}/help/"


async def test_guides_are_accessible_on_a_phone(site: Site, browser: Browser) -> None:
    async with browser.open_page(width=320) as page:
        for address in ("", "how-to/server"):
            await page.goto(f"{site.url}/help/{address}")
            assert not await list_accessibility_violations(page)
            assert await measure_overflow(page) <= 0


@pytest.mark.slow
async def test_every_browser_path_in_the_guides_works(site: Site) -> None:
    """Click the bold labels of each instruction in order, and find the fields that it then names."""
    await (six := EmailUpdatesGroup(site)).create()
    await six.submit_as_ana("group settings", stakeholders="government | civil society")
    await six.submit_as_ana("member move", who="Ben", stakeholder="government")
    ana = await sign_in(site, await request_link(site, "ana@coast.example"))
    text = "".join(guide.read_text("utf-8") for guide in sorted(DOCS_DIR.glob("how-to/*.md")))
    instructions = re.findall(r"^- \*\*In the browser:\*\*(.*)", text, re.MULTILINE)
    assert len(instructions) >= 7
    # Public comment needs a public page, which opens after 48 hours.
    page = await ana.get("/coastal-data-wg/settings/public")
    for label in ("Make group public", "Make group public"):
        page = await ana.click(label, page)
    await site.world.advance(hours=49)
    for instruction in instructions:
        visitor = six.clients["Ben"] if "your name in the list" in instruction else ana
        page = await visitor.get("/coastal-data-wg")
        named = instruction.replace("the person's name", "**Ben**").replace("your name in the list", "**Ben**")
        if "your name in the sidebar" in instruction:
            page = await visitor.get("/account")
        if "Open the poll" in instruction:  # It is opened only now, because it keeps the group from being closed.
            await six.submit_as_ana("poll open", question="Adopt the plan?")
            page = await visitor.get("/coastal-data-wg/P-2")
        if "Open the cancelled poll" in instruction:  # The guide to members, which comes earlier, has opened it.
            await six.submit_as_ana("poll cancel", poll="P-2", confirmed="yes")
            page = await visitor.get("/coastal-data-wg/P-2")
        clicks, *form_steps = re.split(r"\. (?:Under|Choose) ", re.sub(r"\(or .+?\)", "", named))
        for label in re.findall(r"\*\*(.+?)\*\*", clicks):
            if page.dom.select("summary, summary > span", text=label):
                continue  # A folded section is already on the page.
            if page.dom.select("button[popovertarget]", text=label):
                continue  # A menu's entries are already on the page.
            # A member's own name is also in the sidebar, where it leads to their account.
            rows = [row for row in page.dom.select("a.title[href*='/members/']") if row.select("bdi", text=label)]
            # A row of the settings also shows its present value.
            rows += [row for row in page.dom.select("li.later > a") if row.select(".title", text=label)]
            page = await visitor.get(rows[0]["href"]) if rows else await visitor.click(label, page)
            assert page.status == 200, (instruction, page.visible_text)
        for label in re.findall(r"\*\*(.+?)\*\*", " ".join(form_steps)):
            assert label in page.visible_text, instruction


async def test_sidebar_follows_the_index_and_marks_the_current_guide(site: Site) -> None:
    contents = get_table_of_contents()
    paths = [guide.path for guides in contents.values() for guide in guides]
    assert len(paths) == len(set(paths))
    assert {API_GUIDE_URL_PATH, HANDOVER_GUIDE_URL_PATH, SERVER_SETUP_GUIDE_URL_PATH} <= set(paths)
    assert set(contents) <= set(re.findall(r"(?m)^#+ (.+)", (DOCS_DIR / "README.md").read_text("utf-8")))
    page = await site.make_client().get(SERVER_SETUP_GUIDE_URL_PATH)
    assert page.dom.list_attributes("[aria-current]", "href") == [SERVER_SETUP_GUIDE_URL_PATH]


async def test_search_finds_sections_and_escapes_the_query(site: Site) -> None:
    visitor = site.make_client()
    page = await visitor.get("/help/search?q=DOCKER+handover.html")
    assert page.dom.select(f"a.title[href^='{HANDOVER_GUIDE_URL_PATH}#']")
    assert page.dom.select("b", text="handover.html")
    page = await visitor.get("/help/search?q=%22%3E%3Cscript%3E(")
    assert "No guide matches your search" in page.visible_text
    assert not page.dom.select("body script")


@pytest.mark.parametrize(
    ("query", "anchor"),
    [
        ("anonymous", "hold-an-anonymous-vote"),
        ("co-chair", "appoint-a-facilitator-or-coordinator"),
        ("delete", "close-or-delete-a-group"),
        ("absence", "record-an-absence"),
    ],
)
def test_everyday_word_finds_its_answer_first(query: str, anchor: str) -> None:
    assert search_guides(query)[0].section.url.endswith(f"#{anchor}")
