"""The digest's page, its archive, and the email that leads to it."""

import re

import pytest

from bot.domain.audit_export import parse_checkpoint
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, WebClient, get_email_text
from tests.support.web.site_snapshot import cached_site_setup


@pytest.fixture
@cached_site_setup
async def amina(site: Site) -> WebClient:
    """A signed-in member of a group with a decision and an action item that is due tomorrow."""
    ana = await create_web_group(site)
    client = await add_web_member(site)
    for line in ('/poll "Adopt the <b>draft</b>?"', "/vote yes", '/action add "Book the room" who:me due:tomorrow'):
        await ana.send(line)
    await client.click("Yes", await client.get("/harmattan/P-1"))
    await ana.send("/poll close P-1")
    return client


async def test_only_members_can_read_the_page(site: Site, amina: WebClient) -> None:
    page = await amina.get("/harmattan/digest")
    assert "Adopt the <b>draft</b>?" in page.visible_text
    assert len(page.dom.select(".seat.yes")) == 2
    assert (await site.make_client().get("/harmattan/digest")).status == 404
    assert (await amina.get("/harmattan/digest?issue=1")).status == 404


async def test_earlier_issue_shows_only_its_own_results(site: Site, amina: WebClient) -> None:
    await site.world.advance(days=7)
    assert "Book the room" in (await amina.get("/harmattan/digest?issue=1")).visible_text
    await site.world.get_actor("ana").send('/poll "Later?" closes:tomorrow')
    await site.world.advance(days=7)
    first = await amina.get("/harmattan/digest?issue=1")
    issues = first.dom.list_attributes("a[href*='digest?issue=']:has(> span)", "href")
    assert [url.rpartition("=")[2] for url in issues] == ["2", "1"]
    assert [title in first.visible_text for title in ("Adopt", "Later?", "Book the room")] == [True, False, False]


async def test_subscriber_gets_one_email_that_links_to_the_issue(site: Site, amina: WebClient) -> None:
    await amina.click("Subscribe", await amina.get("/harmattan/digest"))
    await site.world.advance(days=7)
    (email,) = (email for email in site.mail_server.take_emails() if "Open the full digest" in get_email_text(email))
    assert email["Subject"].startswith("Your week in Harmattan")
    text = get_email_text(email)
    (link,) = re.findall(r"http\S+/digest\?issue=1#[0-9a-f-]+", text)
    assert parse_checkpoint(link)
    path = link.removeprefix(site.url).partition("#")[0]
    page = await amina.get(path)
    assert "Issued" in page.visible_text
    assert "Book the room" in page.visible_text
    assert "Book the room" not in (await site.make_client().get(path)).visible_text


async def test_link_of_a_digest_without_an_issue_keeps_its_period(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send("/digest show")
    (query,) = re.findall(r"/digest(\?since=\d+)#", repr(site.world.last_response))
    await site.world.advance(days=9)

    assert "Adopt" not in (await amina.get("/harmattan/digest")).visible_text
    assert "Adopt" in (await amina.get(f"/harmattan/digest{query}")).visible_text


async def test_digest_reaches_back_about_a_year_at_most(amina: WebClient) -> None:
    for start in ("0", "0001-01-01T00:00:00%2B23:00"):
        assert "Nov 2025 to" in (await amina.get(f"/harmattan/digest?since={start}")).visible_text


async def test_issue_keeps_a_record_that_has_since_become_final(site: Site, amina: WebClient) -> None:
    await site.world.advance(days=1)
    await site.world.get_actor("ana").send('/agreed "Rent the hall" present:all')
    await site.world.advance(days=8)

    text = (await amina.get("/harmattan/digest?issue=1")).visible_text

    assert "1 decision recorded" in text
    assert "Rent the hall" in text
