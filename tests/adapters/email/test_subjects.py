"""An email says at a glance what it is about."""

import re
from datetime import UTC, datetime
from email.message import EmailMessage

import pytest

from adapters.email.subjects import MAX_SUBJECT_LENGTH
from tests.support.scenarios.invitations import collect_emails
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group, open_emailed_poll
from tests.support.scenarios.web_sessions import submit_command
from tests.support.web.site import Site, get_email_link, get_email_text, parse_email_html

pytestmark = pytest.mark.small


def list_elements(email: EmailMessage, tag: str) -> list[str]:
    return parse_email_html(email).list_texts(tag)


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


@pytest.mark.slow
@pytest.mark.parametrize(("role", "date"), [("note-taker", "began on Tue 8 Dec"), ("facilitator", "until Mon 14 Dec")])
async def test_email_of_a_running_turn_gives_its_dates_and_can_decline_it(site: Site, role: str, date: str) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send(f'/rotation create role:{role} every:"every tuesday" pool:"Amina, @ana"')

    await site.world.advance_to(datetime(2026, 12, 8, 12, tzinfo=UTC))

    email = site.mail_server.take_emails()[-1]
    assert date in get_email_text(email)
    (link,) = re.findall(r"Decline:\s+(\S+)", get_email_text(email))
    client = site.make_client()
    await client.click("Decline", await client.get(link))
    assert "take over" in "".join((await site.world.advance(hours=1)).list_dms("ana"))


async def test_proposal_outranks_a_quick_poll_and_only_its_title_is_shortened(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await site.world.advance(days=4)
    await ana.send('/poll open "Lunch?" binding:no closes:"in 3 days"')
    await ana.send(f'/poll open "Café (draft) été {"très " * 20}long?" closes:"in 73 hours"')
    for wait in ({"minutes": 5}, {"days": 4}):  # The requests, and then the results.
        subject = (await collect_emails(site, **wait))[AMINA_EMAIL]["Subject"]
        assert ": Café (draft) été très" in subject
        assert subject.endswith("… (and 1 more)")
        assert len(subject) <= MAX_SUBJECT_LENGTH


async def test_receipt_omits_a_secret_vote(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send("/member import @ben, government | @cleo, government | @dan, government")
    link = await open_emailed_poll(site, "Adopt?", "votes:secret")
    phone = site.make_client()
    await phone.click("Abstain", await phone.get(link))
    (receipt,) = site.mail_server.take_emails()
    assert receipt["Subject"] == "Your vote was recorded: Adopt?"
    assert "abstain" not in get_email_text(receipt).lower()
    assert "Sign out everywhere" in get_email_text(receipt)


async def test_objection_is_named_and_ends_the_promise_to_pass(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await submit_command(amina, "poll open", question="Tea?", method="consensus")
    await ana.send('/object P-1 "It is too late."')
    assert (await collect_emails(site, minutes=5))[AMINA_EMAIL]["Subject"] == "Respond to an objection: Tea?"
    inbox = (await amina.get("/inbox")).visible_text
    assert "It is too late." in inbox
    assert "unless somebody objects" not in inbox
