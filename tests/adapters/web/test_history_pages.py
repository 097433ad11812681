"""The pages of decisions, meetings, reports and the audit log, with their files and feeds."""

import json
import re

import pytest
from icalendar import Calendar

from adapters.console.simulation import make_console_account
from adapters.web.services.page_requests import PageSession
from adapters.web.services.pages import PublicPages
from tests.support.harness import World
from tests.support.scenarios.consensus_group import GNSO, create_determined_decision
from tests.support.scenarios.groups import publish_group
from tests.support.scenarios.web_members import create_web_group, join_by_email
from tests.support.web.site import Site, WebClient, fetch_public_page
from tests.support.web.site_snapshot import cached_site_setup


@pytest.fixture
@cached_site_setup
async def amina(site: Site) -> WebClient:
    """A signed-in member from civil society. Ana and Ben are from government. A-1 predates the public page."""
    ana = await create_web_group(site, is_public=False)
    await ana.send('/action add "Call a lawyer"')
    await publish_group(ana)
    client = site.make_client()
    await join_by_email(site, client)
    await site.world.get_actor("ben").send("/member join government")
    return client


async def adopt_proposal(site: Site, question: str, settings: str = "") -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    await ana.send(f'/poll open "{question}" closes:"in 4 days" {settings}')
    await ana.send("/vote yes")
    await ben.send("/vote yes")
    await site.world.advance(days=5)


async def read_uncached(site: Site, path: str) -> str:
    """Return the HTML that the public gets now. The site's cache does not follow the virtual clock."""
    response = await fetch_public_page(PublicPages(site.world.app.engine, "https://example.org"), path)
    return response.all_text


async def test_empty_group_has_every_page(site: Site, amina: WebClient) -> None:
    expected = {
        "decisions": "No decisions yet",
        "meetings": "No meetings are scheduled.",
        "reports": "0 polls closed",
        "audit": "entries are consistent",
        "requests": "There are no open liaison requests.",
    }
    for client in (amina, site.make_client()):
        for path, text in expected.items():
            assert text in (await client.get(f"/harmattan/{path}")).visible_text


async def test_decision_page_shows_its_poll_and_is_cited_by_its_own_id(site: Site, amina: WebClient) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    await ana.send('/poll open "Withdrawn?"')
    await ana.send("/poll cancel P-1")
    await adopt_proposal(site, "Publish <b>maps</b>?")
    await ben.send('/decision minority D-1 "Too <i>soon</i>"')
    await ana.send('/action "Put them online" D-1')
    for client in (amina, site.make_client()):
        for path in ("D-1", "D-1?poll=P-1", "P-2"):
            page = await client.get(f"/harmattan/{path}")
            for text in ("Publish <b>maps</b>?", "Too <i>soon</i>", "Open action items", "Put them online"):
                assert text in page.visible_text
            assert page.dom.get("meta[name=citation_public_url]")["content"].endswith(f"/{path[:3]}")
            assert ("Add minority view" in page.all_text) is (client is amina)
        assert "Publish <b>maps</b>?" in (await client.get("/harmattan/decisions?search=maps")).visible_text
        assert "No decisions match" in (await client.get("/harmattan/decisions?state=superseded")).visible_text
    document = json.loads((await site.make_client().get("/harmattan/D-1.json")).text)
    assert (document["decision"]["state"], document["poll"]["id"]) == ("in_force", "P-2")


async def test_decision_page_shows_challenges_and_responses(world: World) -> None:
    ana, _, _, dan, _ = await create_determined_decision(world, GNSO, "consensus")

    session = PageSession(make_console_account("dan"), "k3y")
    pages = PublicPages(world.app.engine, "https://example.org")
    await dan.send('/decision challenge D-1 "Too few took part."')
    page = await fetch_public_page(pages, "/~1/D-1", session)
    assert re.search("Unanswered.*Too few took part", page.visible_text)
    await ana.send('/decision respond D-1 "Everyone was asked."')
    page = await fetch_public_page(pages, "/~1/D-1", session)
    assert re.search("Too few took part.*Outcome maintained.*Everyone was asked", page.visible_text)
    assert page.dom.select("button", text="Appeal")
    assert "Challenge You have already challenged this outcome." in page.visible_text


async def test_meeting_page_follows_the_meeting(site: Site, amina: WebClient) -> None:
    ana, visitor = site.world.get_actor("ana"), site.make_client()
    await ana.send('/meeting schedule "in 2 hours" link:"https://call.example/x"')
    await ana.send('/agenda add M-1 "The budget"')
    page = await amina.click("I will attend", await amina.get("/harmattan/M-1"))
    assert all(text in page.visible_text for text in ("You will attend.", "The budget", "call.example"))
    for path in ("M-1", "M-1.json", "meetings"):
        page = await visitor.get(f"/harmattan/{path}")
        assert page.status == 200
        assert not re.search("Amina|call.example", page.text)

    await site.world.advance(hours=2)
    await ana.send('/minutes add "Costs are rising."')
    page = await amina.click("Join speaker queue", await amina.get("/harmattan/M-1"))
    assert all(text in page.visible_text for text in ("Current item", "Costs are rising."))
    html = await read_uncached(site, "/harmattan/M-1")
    assert "Amina Diallo" in html
    assert not re.search("Costs are rising|call.example", html)

    await site.world.advance(days=1)
    assert "Note 1 by ana: Costs are rising." in await read_uncached(site, "/harmattan/M-1")
    assert "Draft minutes" in await read_uncached(site, "/harmattan/meetings")


async def test_report_merges_small_groups_for_the_public(site: Site, amina: WebClient) -> None:
    await adopt_proposal(site, "Publish maps?")
    page = await amina.get("/harmattan/reports")
    assert re.search("government 100%.*civil society 0%.*Stakeholder balance", page.visible_text, re.IGNORECASE)
    assert "2026-12,government,2,2,100" in (await amina.get("/harmattan/reports.csv")).text.lower()
    visitor = site.make_client()
    for path in ("reports", "2026", "reports.json", "reports.csv", "reports/text"):
        page = await visitor.get(f"/harmattan/{path}")
        assert "67" in page.text
        assert not re.search("civil society|Stakeholder balance", page.all_text, re.IGNORECASE)


async def test_only_members_see_the_whole_audit_log(site: Site, amina: WebClient) -> None:
    await adopt_proposal(site, "Publish maps?")
    assert "/harmattan/A-1" in (await amina.get("/harmattan/audit?search=a-1")).text
    assert re.search(r"Vote cast · Publish maps\? \d", (await amina.get("/harmattan/audit")).visible_text), "no name"
    visitor = site.make_client()
    for path in ("audit", "audit?search=A-1", "audit.json"):
        page = await visitor.get(f"/harmattan/{path}")
        assert "Decision recorded" in page.visible_text
        assert "A-1" not in page.visible_text
        assert "/harmattan/A-1" not in page.text
    saved = json.loads((await visitor.get("/harmattan/audit.json")).text)["verification"]["latest_hash"]
    assert "This hash matches entry" in (await visitor.get(f"/harmattan/audit?hash={saved}")).visible_text
    assert "Enter all 64 characters" in (await visitor.get(f"/harmattan/audit?hash={saved[:20]}")).visible_text


async def test_feed_reader_follows_a_private_group_by_its_link(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send("/group settings public:no")
    await adopt_proposal(site, "Publish maps?")
    (link,) = (await amina.get("/harmattan")).dom.list_attributes("a[href^='/harmattan.atom']", "href")
    reader = site.make_client(cookies=False)
    assert "D-1 Publish maps?" in (await reader.get(link)).text
    for path in ("/harmattan.atom", "/harmattan.atom?for=forged", link.replace(".atom", ".json")):
        assert (await reader.get(path)).status == 404


async def test_calendar_events_link_to_their_pages(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/meeting schedule "in 2 hours"')
    await site.world.get_actor("ana").send('/poll open "Publish maps?"')
    calendar = Calendar.from_ical((await amina.get("/harmattan.ics")).text)
    urls = {str(event["url"]) for event in calendar.walk("VEVENT")}
    assert {url.rpartition("/harmattan/")[2] for url in urls} == {"M-1", "P-1"}


async def test_visitors_are_not_given_a_private_decision_that_was_superseded(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await site.world.get_actor("ben").send("/member join government")
    await adopt_proposal(site, "Meet in May?")
    await publish_group(ana)
    await adopt_proposal(site, "Meet in June?")
    await ana.send("/decision supersede D-1 by:D-2")
    assert "Supersedes D-1" in (await ana.send("/decision show D-2")).text

    visitor = site.make_client()
    for path in ("/harmattan/D-2", "/harmattan/D-2.json", "/api/v1/groups/harmattan/decisions"):
        text = (await visitor.get(path)).text
        assert "Meet in June?" in text
        assert not re.search(r"\bD-1\b", text), path


async def test_visitors_are_not_given_a_private_decision_that_supersedes(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    ben = site.world.get_actor("ben")
    await ben.send("/member join government")
    await ana.send('/poll open "Meet in May?" closes:"in 12 days"')
    await publish_group(ana)
    await ana.send('/poll open "Meet in June?" closes:"in 4 days"')
    for poll in ("P-2", "P-1"):
        for member in (ana, ben):
            await member.send(f"/vote {poll} yes")
        await site.world.advance(days=6)
    await ana.send("/decision supersede D-1 by:D-2")
    assert "Superseded by D-2" in (await ana.send("/decision show D-1")).text

    visitor = site.make_client()
    for path in ("D-1", "D-1.json", "P-2", "decisions", "/api/v1/groups/harmattan/decisions"):
        text = (await visitor.get(path if path.startswith("/") else f"/harmattan/{path}")).text
        assert "Superseded by a later decision" in text, path
        assert not re.search(r"\bD-2\b", text), path
