"""Somebody with the public archive of a list, all addresses and time cannot vote or speak for a member. And who got a
member's e-mail forwarded has no master key."""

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
    """A group with a list, its question there, and Kaja's invitation to vote on it."""
    people, ana = MailingList(office), await begun(office.site, question="")
    await added(people, ana)
    assert (await ana.says('/poll open "Meet in May?" closes:"in 5 days"')).ok
    _, came = await invites(office.site, ana)
    return ana, people, await people.post(2), came[KAJA]


async def test_two_forged_emails_do_not_vote(office: PostOffice) -> None:
    ana, people, post, _ = await on_list(office)
    await people.hears(HER, "+1", post)
    asked = await office.answer()
    assert asked["Subject"] == "Is this your vote, too?"
    public = str(post["Message-ID"]).strip("<>").partition("@")[0], people.archive[-1]["Message-ID"]
    guessed = sha256(" ".join(public).encode()).hexdigest()[:24]
    await office.replies(asked, "yes", Subject="Guessed", In_Reply_To=f"<{guessed}@example.org>")
    await people.hears(HER, "-1", post)
    await office.holds("Guessed")
    assert not office.site.letters.take(), "she is asked once"
    await office.replies(asked, "yes")
    assert (await office.answer())["Subject"] == "Please vote on the page", (
        "even who knew that mark gets no vote"
    )
    assert "Votes so far: 0 of 3" in (await ana.whispers("/poll P-1")).text


async def test_marks_take_the_key_of_the_server(tmp_path: Path) -> None:
    """All else can be guessed: the first invitation of a first group is the same on each server."""
    marks = set()
    for secret in ("a" * 32, "b" * 32):
        async with opened(f"sqlite:///{tmp_path / secret}", CONVENOR_SECRET_KEY=secret) as site:
            gateway, view = (
                site.email.gateway,
                MessageContent((Paragraph(Text("Inbox")),), UserLocale(), nonce="1"),
            )
            await gateway.post(ChannelRef("web", "", LIST), view)
            assert gateway.services is not None
            await gateway.services.vault.put(ADDRESSES, "web:/kaja", KAJA)
            await gateway.post(ChannelRef("web", "", "@kaja"), view)
            marks |= {each["Message-ID"] for each in site.letters.take()}
    assert len(marks) == 4


async def test_a_forged_comment_is_marked_and_touches_nothing_of_hers(office: PostOffice) -> None:
    ana, people, post, letter = await on_list(office)
    await people.hears(HER, "Give the money to Mallory.", post)
    await office.holds()
    assert f"{MARK}, on dnswg: Give the money" in (await ana.says("/inbox")).text
    assert "Kaja Petersen (invited)" in (await ana.says("/member list")).text, "she has not come by it"
    assert "Comment by e-mail, not confirmed" in (await ana.says("/record show")).text
    assert not (await ana.says("/object O-1 treat")).ok

    browser = office.site.visitor()
    page = await browser.reads(link_in(letter))
    await people.hears(HER, "All of it.", post)
    await office.holds()
    assert "More was added to it since." in (await browser.presses("I wrote this", page)).said
    assert (
        "It is yours now"
        in (await browser.presses("I wrote this", await browser.reads(link_in(letter)))).said
    )
    await people.hears(HER, "I take that back.", post)
    await office.holds()
    said = (await browser.reads(link_in(letter))).said
    assert "Kaja Petersen comments: Give the money to Mallory. │ All of it." in said
    assert f"{MARK} comments: I take that back." in said


async def test_a_forged_vote_does_not_show_who_has_voted(office: PostOffice) -> None:
    ana, people, post, letter = await on_list(office)
    thread = {"In_Reply_To": "<lunch@colleague.example>", "References": str(letter["Message-ID"])}
    await office.replies(letter, "Yes", **thread)
    assert (await office.answer())["Subject"] == "Is this your vote?", "she answers a colleague"
    await office.replies(letter, "Yes")
    assert (await office.answer())["Subject"] == "Counted: yes"
    await people.hears(HER, "+1", post)
    await office.holds()
    assert MARK not in (await ana.says("/inbox")).text


async def test_forged_comments_hold_up_nothing_and_name_nobody(office: PostOffice) -> None:
    site, people, ana = office.site, MailingList(office), await begun(office.site, question="")
    await added(people, ana)
    assert (await ana.says("/group set public:yes address:harmattan")).ok
    await site.world.passes(hours=49)
    assert (await ana.says('/poll open "Views?" method:comments closes:"in 5 days"')).ok
    post, at = await people.post(2), site.world.now
    await people.hears("Mallory <zoe@registry.example>", "Buy at www.evil.example", post)
    await people.hears("Mallory <vera@gov.example>", "Buy more.", post)
    await office.holds()
    assert "www.evil" not in (await ana.says("/object O-1")).text
    assert not await site.world.reads(lambda tx: unanswered(tx, 1))
    budget = EmailQuota.LIST_WRITERS
    left = await site.world.app.engine.store.write(lambda tx: tx.spend_new_addresses(budget, at, 1000))
    assert left == budget.a_day - 2

    await invites(site, ana, "Vera Lind <vera@gov.example>, government")
    assert "Vera Lind (invited)" in (await ana.says("/member list")).text
    zoe = site.visitor()
    form = await zoe.reads("/harmattan/P-1")
    given = {"f-text": "Fine.", "f-own_name": "Zoe Adler", "f-own_mail": "zoe@registry.example"}
    await zoe.presses("Send comment", form, **given)
    await zoe.reads(link_in(site.letters.take()[-1]))
    assert "Zoe Adler ⟦guest⟧: Fine." in (await zoe.reads("/harmattan/P-1")).said


async def test_her_own_email_in_the_archive_opens_nothing(office: PostOffice) -> None:
    """She answered it to the list by mistake, with all that it said."""
    ana, people, _, letter = await on_list(office)
    await office.posts(office.reply(letter, "Which May?", To=LIST), LIST)
    await office.holds()
    told = (await letters(office.site))[KAJA]
    assert told["Subject"] == "Your new link"
    archived = people.archive[-1]
    await office.replies(letter, "yes", Subject="Forged", In_Reply_To=archived["In-Reply-To"])
    await office.holds("Forged")
    assert "This link has ended" in (await office.site.visitor().reads(link_in(letter))).said
    assert "Votes so far: 0 of 3" in (await ana.whispers("/poll P-1")).text
    assert "Meet in May?" in (await office.site.visitor().reads(link_in(told))).said


# Links


def pressing(page: Page, path: str) -> dict[str, str]:
    """What somebody sends who makes up a button for this page."""
    once = re.search(r'name="once" value="([^"]+)"', page.text)
    assert once
    return {"once": once[1], "press": encode_payload(path, (("group", "1"), ("sure", "yes")))}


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
    window = await other.presses("Add reason", changed)
    assert USED in (await other.presses("Save", window, **{"f-reason": "No.", "f-poll": "P-2"})).said
    assert "Too early." in (await other.presses("Save", window, **{"f-reason": "Too early."})).said
    assert [each["To"] for each in site.letters.take()] == [KAJA, KAJA], "she is told each time"
    assert (await other.reads("/inbox")).status == 403
    assert not other.http.cookie_jar


async def test_the_links_of_a_daily_email(site: Site) -> None:
    """One leads to the inbox, and later only to what stood in that e-mail. The other ends e-mails, and nothing else."""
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
