"""Recording a decision in the browser and through the API, and disputing it from an email."""

import pytest

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, get_email_link, get_email_text

pytestmark = pytest.mark.small


async def test_record_is_posted_and_edited_in_the_browser(site: Site) -> None:
    await create_web_group(site)
    amina = await add_web_member(site)
    form = await amina.get("/harmattan/ask/decision.record")
    page = await amina.click("Record decision", form, **{"f-decision": "Rent the hall", "f-present": "all"})
    assert "2 of 2 present" in page.visible_text
    assert "Your vote" not in page.visible_text
    form = await amina.click("Record another", page)
    page = await amina.click("Record decision", form, **{"f-decision": "Buy a piano", "f-present": "all"})
    page = await amina.click("Save", await amina.click("Edit", page), **{"f-present": "ana"})
    assert "1 of 2 present" in page.visible_text
    visitor = site.make_client()
    assert "as recorded by Amina Diallo" in (await visitor.get("/harmattan/decisions")).visible_text
    await site.world.advance(days=7)
    for path in ("decisions", "decisions.csv", "D-1", "search?q=hall"):
        page = await visitor.get(f"/harmattan/{path}")
        assert "as recorded by Amina Diallo" in page.visible_text, path
        assert "government" not in page.visible_text.lower(), "the public sees only how many were present"


async def test_record_from_the_api_is_disputed_from_its_email(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    api = await create_api_client(site, ana)
    site.mail_server.take_emails()
    record = await api.post("records", {"decision": "Rent the hall", "on": "2026-11-30", "present": ["all"]})
    assert record["agreement"]["agreed_on"] == "2026-11-30"
    assert (record["attendance"]["count"], record["turnout"], record["result"]) == (2, None, None)
    await site.world.advance(hours=1)
    (email,) = site.mail_server.take_emails()
    assert "with you present" in get_email_text(email)
    browser = site.make_client()
    form = await browser.click("Dispute", await browser.get(get_email_link(email)))
    await browser.click("Dispute", form, **{"f-text": "We agreed only to ask for a price"})
    await site.world.advance(days=7)
    assert (await api.get("polls/P-1"))["outcome"]["label"] == "Disputed"
