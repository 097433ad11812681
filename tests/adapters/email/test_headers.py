"""Nobody's text can add a header to an email."""

from email import message_from_bytes
from email.headerregistry import Address
from email.message import EmailMessage

import pytest

from adapters.email.smtp import BODY_POLICY, encode_email
from tests.adapters.email.fake_mailing_list import FakeMailingList
from tests.adapters.email.imap_server import open_reply_mailbox
from tests.support.scenarios.invitations import KAJA, collect_emails, send_invitations
from tests.support.scenarios.mailing_lists import add_mailing_list
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.site import get_email_link

ENCODED_HEADER = "=?utf-8?q?=0D=0AX-Added=3A_yes?="


async def test_question_and_group_name_stay_text(pooled_database_url: str) -> None:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        mailing_list, ana = FakeMailingList(mailbox), mailbox.site.world.get_actor("ana")
        await ana.send(f'/group create "Tea {ENCODED_HEADER}"')
        await add_mailing_list(mailing_list, ana)
        _, invitations = await send_invitations(mailbox.site, ana)
        await sign_in(mailbox.site, get_email_link(invitations[KAJA]))

        await ana.send(f'/poll "{ENCODED_HEADER} today?" closes:"in 5 days"')

        email, post = (await collect_emails(mailbox.site, days=1))[KAJA], await mailing_list.wait_for_post(2)
        assert "X-Added" not in email
        assert "X-Added" not in post
        for header in (post["Subject"], email["Subject"], email["From"], email["Convenor-Record"]):
            assert ENCODED_HEADER in header.replace("\N{WORD JOINER}", "")


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("Subject", "Lunch\r\nX-Added: yes"),
        ("In-Reply-To", f"<{ENCODED_HEADER}@example.org>"),
        ("References", ENCODED_HEADER),
        ("To", Address("", ENCODED_HEADER, "example.org")),
        ("Reply-To", (Address("", ENCODED_HEADER, "example.org"), Address("", "bot", "example.org"))),
    ],
)
@pytest.mark.parametrize("utf8", [False, True])
def test_header_stays_one_header(name: str, value, utf8: bool) -> None:
    message = EmailMessage(BODY_POLICY)
    message[name] = value
    assert message_from_bytes(encode_email(message, utf8=utf8)).keys() == [name]


@pytest.mark.parametrize("message_id", ["<1.JavaMail.ana@example.org@host>", "<1@host:8080>", "<a,b(c@example.org>"])
@pytest.mark.parametrize("name", ["In-Reply-To", "References"])
def test_irregular_message_id_is_repeated_exactly(name: str, message_id: str) -> None:
    """Otherwise the member's client cannot place the receipt in its thread."""
    message = EmailMessage(BODY_POLICY)
    message[name] = message_id
    assert message_from_bytes(encode_email(message, utf8=False))[name] == message_id
