"""Forged emails and forwarded links.

An attacker with a list's public archive and all addresses cannot vote or speak for a member. A forwarded
email gives only limited access.
"""

from collections.abc import AsyncIterator
from email.message import EmailMessage
from pathlib import Path

import pytest

from bot.addresses import ChannelRef
from bot.blocks import Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.framework.payloads import encode_payload
from bot.i18n import Text
from bot.ports.vault import EMAIL_ADDRESS_NAMESPACE
from tests.adapters.email.fake_mailing_list import LIST_ADDRESS, FakeMailingList
from tests.adapters.email.imap_server import ReplyMailbox, open_reply_mailbox
from tests.support.harness import Actor
from tests.support.scenarios.invitations import KAJA, collect_emails, open_draft_poll, send_invitations
from tests.support.scenarios.mailing_lists import add_mailing_list
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import NEEDS_SESSION
from tests.support.web.site import Site, WebPage, get_email_link, get_email_text, open_site

KAJA_SENDER = f"Kaja Petersen <{KAJA}>"


@pytest.fixture
async def mailbox(pooled_database_url: str) -> AsyncIterator[ReplyMailbox]:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        yield mailbox


async def set_up_list_poll(
    mailbox: ReplyMailbox,
) -> tuple[Actor, FakeMailingList, EmailMessage, EmailMessage]:
    """Create a group with a mailing list and a poll. Return Ana, the list, the poll's post and Kaja's invitation."""
    mailing_list = FakeMailingList(mailbox)
    ana = await create_web_group(mailbox.site, is_public=False)
    await add_mailing_list(mailing_list, ana)
    await ana.send('/poll open "Meet in May?" closes:"in 5 days"')
    _, emails = await send_invitations(mailbox.site, ana)
    return ana, mailing_list, await mailing_list.wait_for_post(2), emails[KAJA]


async def test_post_on_a_list_is_neither_a_vote_nor_a_comment(mailbox: ReplyMailbox) -> None:
    ana, mailing_list, post, _ = await set_up_list_poll(mailbox)
    log = (await ana.send("/audit show")).text
    for text in ("+1", "Give the money to Mallory."):
        await mailing_list.send_post(KAJA_SENDER, text, post)
    await mailbox.wait_for_mailbox()
    assert not mailbox.site.mail_server.take_emails()
    assert (await ana.send("/audit show")).text == log
    assert "0 of 3 voted." in (await ana.send_dm("/poll P-1")).text


async def test_message_ids_depend_on_the_secret_key(tmp_path: Path) -> None:
    """Everything else is guessable: the first invitation of the first group is identical on every server."""
    message_ids = set()
    for secret in ("a" * 32, "b" * 32):
        async with open_site(f"sqlite:///{tmp_path / secret}", CONVENOR_SECRET_KEY=secret) as site:
            gateway, content = (
                site.email.gateway,
                MessageContent((Paragraph(Text("Inbox")),), UserLocale(), nonce="1"),
            )
            await gateway.post(ChannelRef("web", "", LIST_ADDRESS), content)
            assert gateway.services is not None
            await gateway.services.vault.put(EMAIL_ADDRESS_NAMESPACE, "web:/kaja", KAJA)
            await gateway.post(ChannelRef("web", "", "@kaja"), content)
            message_ids |= {email["Message-ID"] for email in site.mail_server.take_emails()}
    assert len(message_ids) == 4


async def test_reply_to_a_colleague_needs_confirming(mailbox: ReplyMailbox) -> None:
    await set_up_list_poll(mailbox)
    reminder = (await collect_emails(mailbox.site, days=4))[KAJA]
    thread = {"In_Reply_To": "<lunch@colleague.example>", "References": str(reminder["Message-ID"])}
    await mailbox.send_reply(reminder, "Yes", **thread)
    assert (await mailbox.wait_for_email())["Subject"] == "Confirm your vote: Meet in May?", "she answers a colleague"
    await mailbox.send_reply(reminder, "Yes")
    assert "has been recorded: yes" in get_email_text(await mailbox.wait_for_email())


async def test_invitation_leaked_to_the_list_is_revoked(mailbox: ReplyMailbox) -> None:
    """Kaja replies to the list by mistake, quoting her whole invitation."""
    ana, mailing_list, _, invitation = await set_up_list_poll(mailbox)
    await mailbox.send_email(mailbox.make_reply(invitation, "Which May?", To=LIST_ADDRESS), LIST_ADDRESS)
    await mailbox.wait_for_mailbox()
    notice = (await collect_emails(mailbox.site))[KAJA]
    assert notice["Subject"] == "Your links have been revoked"
    archived = mailing_list.archive[-1]
    await mailbox.send_reply(invitation, "yes", Subject="Forged", In_Reply_To=archived["In-Reply-To"])
    await mailbox.wait_for_mailbox("Forged (set aside)")
    assert "This link has expired" in (await mailbox.site.make_client().get(get_email_link(invitation))).visible_text
    assert "0 of 3 voted." in (await ana.send_dm("/poll P-1")).text
    assert NEEDS_SESSION in (await mailbox.site.make_client().get(get_email_link(notice))).visible_text


# Links


def forge_click(page: WebPage, path: str) -> dict[str, str]:
    """Return the form data of a forged button click on this page."""
    return {"once": page.form_token, "press": encode_payload(path, (("group", "1"), ("confirmed", "yes")))}


async def test_link_gives_access_only_to_its_poll(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    link = get_email_link((await send_invitations(site, ana))[1][KAJA])
    await ana.send('/poll open "Who pays?" closes:"in 5 days"')
    kaja, other = site.make_client(), site.make_client()
    early = await other.get(link)
    assert "Your vote: Yes" in (await kaja.click("Yes", await kaja.get(link))).visible_text
    site.mail_server.take_emails()

    for page in (early, await other.get(link), await other.get(f"{link}/no")):
        for button in ("inbox", "privacy erase", "account link", "poll list"):
            assert (
                NEEDS_SESSION in (await other.post("/do", forge_click(page, button), expect="refusal")).visible_text
            ), button
        form = {
            "once": forge_click(page, "inbox")["once"],
            "path": "poll vote",
            "f-poll": "P-2",
            "f-choice": "yes",
        }
        assert NEEDS_SESSION in (await other.post("/do", form, expect="refusal")).visible_text
        assert (await other.post("/in", {"once": form["once"], "do": "keep"}, expect="refusal")).status == 403
    changed = await other.click("No", await other.get(link))
    assert "Your vote: No" in changed.visible_text
    reason_form = await other.click("Add reason", changed)
    assert (
        NEEDS_SESSION
        in (
            await other.click("Save", reason_form, **{"f-reason": "No.", "f-poll": "P-2"}, expect="refusal")
        ).visible_text
    )
    assert "Too early." in (await other.click("Save", reason_form, **{"f-reason": "Too early."})).visible_text
    assert [email["To"] for email in site.mail_server.take_emails()] == [KAJA, KAJA], "she is told each time"
    assert (await other.get("/inbox")).status == 403
    assert not other.http.cookie_jar


@pytest.mark.small
async def test_used_link_can_object_to_its_own_poll(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send('/consensus "Meet monthly?" closes:"in 7 days"')
    link = get_email_link((await send_invitations(site, ana))[1][KAJA])
    kaja, phone = site.make_client(), site.make_client()
    await kaja.click("Accept invitation", await kaja.get(link))
    site.mail_server.take_emails()

    await phone.click("Post objection", await phone.get(f"{link}?choice=object"), **{"f-text": "Too dear."})

    assert "Too dear." in (await ana.send("/inbox")).text
    assert [email["Subject"] for email in site.mail_server.take_emails()] == [
        "Your objection was recorded: Meet monthly?"
    ]


async def test_daily_email_links_are_limited_in_scope(site: Site) -> None:
    """Each link shows only its own item. The unsubscribe link can only unsubscribe."""
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    kaja, other = site.make_client(), site.make_client()
    await kaja.click("Yes", await kaja.get(get_email_link((await send_invitations(site, ana))[1][KAJA])))
    for question in ("Who pays?", "Meet in May?"):
        await ana.send(f'/poll open "{question}" closes:"in 5 days"')
    daily = (await collect_emails(site, days=1))[KAJA]
    stop = await other.get(get_email_text(daily).split()[-1])
    assert NEEDS_SESSION in (await other.post("/do", forge_click(stop, "inbox"), expect="refusal")).visible_text
    await kaja.click("Yes", await kaja.get(get_email_link(daily)))
    await ana.send('/poll open "Dismiss the chair?" closes:"in 5 days"')
    assert "Dismiss" not in (await other.get(get_email_link(daily))).text
    inbox_link = get_email_link(daily).partition("?")[0]  # Anybody can remove the part that selects an item.
    assert NEEDS_SESSION in (await other.get(inbox_link)).visible_text
    assert (await other.click("Stop all emails", stop)).status == 200
    assert not other.http.cookie_jar
