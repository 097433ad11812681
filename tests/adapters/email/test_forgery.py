"""Forged emails and forwarded links.

An attacker with a list's public archive and all addresses cannot vote or speak for a member. A forwarded
email gives only limited access.
"""

from __future__ import annotations

import re
from collections.abc import AsyncIterator
from email.message import EmailMessage
from hashlib import sha256
from pathlib import Path

import pytest

from bot.addresses import ChannelRef
from bot.blocks import Paragraph
from bot.framework.payloads import encode_payload
from bot.i18n import Text
from bot.models.interactions import MessageContent, UserLocale
from bot.ports import ADDRESSES, EmailQuota
from commands.polls.public_comment.lookup import unanswered
from tests.adapters.email.fake_mailing_list import LIST, MailingList
from tests.adapters.email.imap_server import PostOffice, opened_office
from tests.support.harness import Actor
from tests.support.scenarios.invitations import KAJA, begun, invites, letters
from tests.support.scenarios.mailing_lists import added
from tests.support.site import Page, Site, link_in, opened, text_of

HER, MARK = f"Kaja Petersen <{KAJA}>", "Kaja Petersen ⟦by e-mail, not confirmed⟧"
USED = "This link was used already"


@pytest.fixture
async def office(story_url: str) -> AsyncIterator[PostOffice]:
    async with opened_office(story_url) as office:
        yield office


async def on_list(office: PostOffice) -> tuple[Actor, MailingList, EmailMessage, EmailMessage]:
    """Create a group with a mailing list and a poll. Return Ana, the list, the poll's post and Kaja's invitation."""
    mailing_list, ana = MailingList(office), await begun(office.site, question="")
    await added(mailing_list, ana)
    assert (await ana.says('/poll open "Meet in May?" closes:"in 5 days"')).ok
    _, emails = await invites(office.site, ana)
    return ana, mailing_list, await mailing_list.post(2), emails[KAJA]


async def test_two_forged_emails_do_not_vote(office: PostOffice) -> None:
    ana, mailing_list, post, _ = await on_list(office)
    await mailing_list.hears(HER, "+1", post)
    confirmation = await office.answer()
    assert confirmation["Subject"] == "Is this your vote, too?"
    public = str(post["Message-ID"]).strip("<>").partition("@")[0], mailing_list.archive[-1]["Message-ID"]
    guessed = sha256(" ".join(public).encode()).hexdigest()[:24]
    await office.replies(confirmation, "yes", Subject="Guessed", In_Reply_To=f"<{guessed}@example.org>")
    await mailing_list.hears(HER, "-1", post)
    await office.holds("Guessed")
    assert not office.site.letters.take(), "she is asked once"
    await office.replies(confirmation, "yes")
    assert (await office.answer())["Subject"] == "Please vote on the page", (
        "even who knew that mark gets no vote"
    )
    assert "Votes so far: 0 of 3" in (await ana.whispers("/poll P-1")).text


async def test_marks_take_the_key_of_the_server(tmp_path: Path) -> None:
    """Everything else is guessable: the first invitation of the first group is identical on every server."""
    message_ids = set()
    for secret in ("a" * 32, "b" * 32):
        async with opened(f"sqlite:///{tmp_path / secret}", CONVENOR_SECRET_KEY=secret) as site:
            gateway, content = (
                site.email.gateway,
                MessageContent((Paragraph(Text("Inbox")),), UserLocale(), nonce="1"),
            )
            await gateway.post(ChannelRef("web", "", LIST), content)
            assert gateway.services is not None
            await gateway.services.vault.put(ADDRESSES, "web:/kaja", KAJA)
            await gateway.post(ChannelRef("web", "", "@kaja"), content)
            message_ids |= {email["Message-ID"] for email in site.letters.take()}
    assert len(message_ids) == 4


async def test_a_forged_comment_is_marked_and_touches_nothing_of_hers(office: PostOffice) -> None:
    ana, mailing_list, post, invitation = await on_list(office)
    await mailing_list.hears(HER, "Give the money to Mallory.", post)
    await office.holds()
    assert f"{MARK}, on dnswg: Give the money" in (await ana.says("/inbox")).text
    assert "Kaja Petersen (invited)" in (await ana.says("/member list")).text, "she has not come by it"
    assert "Comment by e-mail, not confirmed" in (await ana.says("/record show")).text
    assert not (await ana.says("/object O-1 treat")).ok

    browser = office.site.visitor()
    page = await browser.reads(link_in(invitation))
    await mailing_list.hears(HER, "All of it.", post)
    await office.holds()
    assert "More was added to it since." in (await browser.presses("I wrote this", page)).said
    assert (
        "It is yours now"
        in (await browser.presses("I wrote this", await browser.reads(link_in(invitation)))).said
    )
    await mailing_list.hears(HER, "I take that back.", post)
    await office.holds()
    text = (await browser.reads(link_in(invitation))).said
    assert "Kaja Petersen comments: Give the money to Mallory. │ All of it." in text
    assert f"{MARK} comments: I take that back." in text


async def test_a_forged_vote_does_not_show_who_has_voted(office: PostOffice) -> None:
    ana, mailing_list, post, invitation = await on_list(office)
    thread = {"In_Reply_To": "<lunch@colleague.example>", "References": str(invitation["Message-ID"])}
    await office.replies(invitation, "Yes", **thread)
    assert (await office.answer())["Subject"] == "Is this your vote?", "she answers a colleague"
    await office.replies(invitation, "Yes")
    assert (await office.answer())["Subject"] == "Counted: yes"
    await mailing_list.hears(HER, "+1", post)
    await office.holds()
    assert MARK not in (await ana.says("/inbox")).text


async def test_forged_comments_hold_up_nothing_and_name_nobody(office: PostOffice) -> None:
    site, mailing_list, ana = office.site, MailingList(office), await begun(office.site, question="")
    await added(mailing_list, ana)
    assert (await ana.says("/group set public:yes address:harmattan")).ok
    await site.world.passes(hours=49)
    assert (await ana.says('/poll open "Views?" method:comments closes:"in 5 days"')).ok
    post, now = await mailing_list.post(2), site.world.now
    await mailing_list.hears("Mallory <zoe@registry.example>", "Buy at www.evil.example", post)
    await mailing_list.hears("Mallory <vera@gov.example>", "Buy more.", post)
    await office.holds()
    assert "www.evil" not in (await ana.says("/object O-1")).text
    assert not await site.world.reads(lambda tx: unanswered(tx, 1))
    quota = EmailQuota.LIST_WRITERS
    remaining = await site.world.app.engine.store.write(lambda tx: tx.spend_new_addresses(quota, now, 1000))
    assert remaining == quota.a_day - 2

    await invites(site, ana, "Vera Lind <vera@gov.example>, government")
    assert "Vera Lind (invited)" in (await ana.says("/member list")).text
    zoe = site.visitor()
    form = await zoe.reads("/harmattan/P-1")
    fields = {"f-text": "Fine.", "f-own_name": "Zoe Adler", "f-own_mail": "zoe@registry.example"}
    await zoe.presses("Send comment", form, **fields)
    await zoe.reads(link_in(site.letters.take()[-1]))
    assert "Zoe Adler ⟦guest⟧: Fine." in (await zoe.reads("/harmattan/P-1")).said


async def test_her_own_email_in_the_archive_opens_nothing(office: PostOffice) -> None:
    """Kaja replies to the list by mistake, quoting her whole invitation."""
    ana, mailing_list, _, invitation = await on_list(office)
    await office.posts(office.reply(invitation, "Which May?", To=LIST), LIST)
    await office.holds()
    notice = (await letters(office.site))[KAJA]
    assert notice["Subject"] == "Your new link"
    archived = mailing_list.archive[-1]
    await office.replies(invitation, "yes", Subject="Forged", In_Reply_To=archived["In-Reply-To"])
    await office.holds("Forged")
    assert "This link has ended" in (await office.site.visitor().reads(link_in(invitation))).said
    assert "Votes so far: 0 of 3" in (await ana.whispers("/poll P-1")).text
    assert "Meet in May?" in (await office.site.visitor().reads(link_in(notice))).said


# Links


def pressing(page: Page, path: str) -> dict[str, str]:
    """Return the form data of a forged button click on this page."""
    match = re.search(r'name="once" value="([^"]+)"', page.text)
    assert match
    return {"once": match[1], "press": encode_payload(path, (("group", "1"), ("sure", "yes")))}


async def test_a_link_that_was_used_opens_only_what_it_is_about(site: Site) -> None:
    ana = await begun(site)
    link = link_in((await invites(site, ana))[1][KAJA])
    assert (await ana.says('/poll open "Who pays?" closes:"in 5 days"')).ok
    kaja, other = site.visitor(), site.visitor()
    early = await other.reads(link)
    assert "You voted yes." in (await kaja.presses("Yes", await kaja.reads(link))).said
    assert "Who pays?" in (await kaja.reads("/inbox")).said, "the first form signs her in"
    site.letters.take()

    for page in (early, await other.reads(link), await other.reads(f"{link}/no")):
        for button in ("me", "privacy erase", "member link", "poll list"):
            assert USED in (await other.sends("/do", pressing(page, button))).said, button
        form = {"once": pressing(page, "me")["once"], "path": "poll vote", "f-poll": "P-2", "f-choice": "yes"}
        assert USED in (await other.sends("/do", form)).said
        assert (await other.sends("/in", {"once": form["once"], "do": "keep"})).status == 403
    changed = await other.presses("No", await other.reads(link))
    assert "now vote no" in changed.said
    reason_form = await other.presses("Add reason", changed)
    assert USED in (await other.presses("Save", reason_form, **{"f-reason": "No.", "f-poll": "P-2"})).said
    assert "Too early." in (await other.presses("Save", reason_form, **{"f-reason": "Too early."})).said
    assert [email["To"] for email in site.letters.take()] == [KAJA, KAJA], "she is told each time"
    assert (await other.reads("/inbox")).status == 403
    assert not other.http.cookie_jar


async def test_the_links_of_a_daily_email(site: Site) -> None:
    """Once used, the inbox link shows only the items in that email. The unsubscribe link can only unsubscribe."""
    ana = await begun(site)
    kaja, other = site.visitor(), site.visitor()
    await kaja.presses("Yes", await kaja.reads(link_in((await invites(site, ana))[1][KAJA])))
    for question in ("Who pays?", "Meet in May?"):
        assert (await ana.says(f'/poll open "{question}" closes:"in 5 days"')).ok
    daily = (await letters(site, days=1))[KAJA]
    stop = await other.reads(text_of(daily).split()[-1])
    assert USED in (await other.sends("/do", pressing(stop, "me"))).said
    await kaja.presses("Yes", await kaja.reads(link_in(daily)))
    assert (await ana.says('/poll open "Dismiss the chair?" closes:"in 5 days"')).ok
    page = await other.reads(link_in(daily))
    assert ("Meet in May?" in page.said, "Dismiss" in page.said) == (True, False)
    assert "You voted yes." in (await other.presses("Yes", page)).said
    assert USED in (await other.reads(link_in(daily))).said
    assert (await other.presses("Stop them", stop)).status == 200
    assert not other.http.cookie_jar
