"""A subject says the news."""

from __future__ import annotations

import pytest

from adapters.email.gateway import MAX_SUBJECT_LENGTH
from tests.support.scenarios.invitations import collect_emails
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group, open_emailed_poll
from tests.support.scenarios.web_sessions import submit_command
from tests.support.web.site import Site, get_email_text

pytestmark = pytest.mark.small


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
