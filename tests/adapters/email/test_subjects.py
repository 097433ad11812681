"""An email says at a glance what it is about."""

from __future__ import annotations

import re
from datetime import UTC, datetime
from email.message import EmailMessage

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, get_email_link, get_email_text


def list_elements(email: EmailMessage, tag: str) -> list[str]:
    html = email.get_body(("html",))
    assert html is not None
    return [re.sub("<.*?>", "", inner) for inner in re.findall(rf"<{tag}\b.*?>(.*?)</{tag}>", html.get_content())]


async def test_digest_names_the_proposal_and_gives_each_date_a_paragraph(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await amina.click("Subscribe", await amina.get("/harmattan/digest"))
    await ana.send('/consensus "Publish the guidance?"')
    await ana.send('/action "Book the hall" @ana "9 december"')
    await ana.send('/action "Paint the hall" @ana "10 december"')

    await site.world.advance_to(datetime(2026, 12, 7, 10, tzinfo=UTC))

    (digest,) = (email for email in site.mail_server.take_emails() if "Coming up" in get_email_text(email))
    assert "unless you object: Publish the guidance?" in digest["Subject"]
    assert sum("the hall" in paragraph for paragraph in list_elements(digest, "p")) == 2


async def test_receipt_has_a_short_headline(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send('/consensus "Publish the guidance?"')
    await site.world.advance(days=1)
    client = site.make_client()
    page = await client.get(get_email_link(site.mail_server.take_emails()[-1]))

    await client.click("Post objection", await client.click("Object", page), **{"f-text": "It omits maps."})

    (receipt,) = site.mail_server.take_emails()
    assert list_elements(receipt, "h1") == ["Your objection was recorded"]
    assert "It omits maps." in get_email_text(receipt)


async def test_email_of_a_running_turn_gives_its_dates_and_can_decline_it(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send('/rotation create role:note-taker every:"every tuesday" pool:"Amina, @ana"')

    await site.world.advance_to(datetime(2026, 12, 8, 12, tzinfo=UTC))

    email = site.mail_server.take_emails()[-1]
    assert "began on Tue 8 Dec" in get_email_text(email)
    (link,) = re.findall(r"Decline:\s+(\S+)", get_email_text(email))
    client = site.make_client()
    await client.click("Decline", await client.get(link))
    assert "take over" in "".join((await site.world.advance(hours=1)).list_dms("ana"))
