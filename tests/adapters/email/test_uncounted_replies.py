"""Whoever replies to a consensus poll by email is not silent, even if the reply cannot be counted."""

from collections.abc import AsyncIterator
from datetime import UTC, datetime
from email.message import EmailMessage

import pytest

from tests.adapters.email.fake_mailing_list import LIST_ADDRESS, FakeMailingList
from tests.adapters.email.imap_server import BOT_ADDRESS, ReplyMailbox, open_reply_mailbox
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor
from tests.support.scenarios.invitations import collect_emails
from tests.support.scenarios.mailing_lists import add_mailing_list
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group
from tests.support.web.site import fetch_response_as, get_email_link, get_email_text

OBJECTION = "I object. It is too often."
NOTE = "1 member’s reply by email could not be counted."
QUESTION = "Ask Amina Diallo by"


@pytest.fixture
async def mailbox(pooled_database_url: str) -> AsyncIterator[ReplyMailbox]:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        yield mailbox


async def ask(mailbox: ReplyMailbox, *lines: str, rules: str = "") -> tuple[Actor, EmailMessage]:
    """Have Ana open consensus polls, and return her and the email that tells Amina of them."""
    ana = await create_web_group(mailbox.site)
    if rules:
        await ana.send(f"/charter propose {rules}")
    await add_web_member(mailbox.site)
    for line in lines or ['/consensus "Meet monthly?"']:
        await ana.send(line)
    return ana, (await collect_emails(mailbox.site, minutes=5))[AMINA_EMAIL]


async def reply(mailbox: ReplyMailbox, email: EmailMessage, text: str, **headers: str) -> EmailMessage:
    """Reply to an email, and return Convenor's response."""
    await mailbox.send_reply(email, text, **headers)
    return await mailbox.wait_for_email()


async def read(actor: Actor, line: str = "/poll P-1") -> str:
    return (await actor.send(line)).text


async def read_result(ana: Actor, poll: str = "P-1") -> str:
    await ana.world.advance(days=10)
    return await read(ana, f"/poll {poll}")


@pytest.mark.slow
@pytest.mark.postgres
@pytest.mark.parametrize("command", ["consensus", "agreed present:all"])
async def test_no_view_says_that_nobody_objected(mailbox: ReplyMailbox, command: str) -> None:
    ana, email = await ask(mailbox, f'/{command} question:"Meet monthly?"')
    await reply(mailbox, email, OBJECTION)
    notices = "\n".join((await ana.world.advance(minutes=5)).posts)
    assert QUESTION in notices
    assert "too often" not in notices
    reminders = [
        get_email_text(each) for _ in range(5) for each in (await collect_emails(mailbox.site, days=1)).values()
    ]
    assert any("Your reply by email was not counted." in " ".join(text.split()) for text in reminders)

    posts = (await ana.world.advance(days=10)).posts
    explained = [await read(ana, line) for line in ("/poll P-1", "/poll show P-1 minutes", "/decision show D-1")]
    explained += [
        (await fetch_response_as(ana, f"/~1/{path}")).text for path in ("P-1", "D-1", "D-1.json", "decisions.csv")
    ]
    for view in explained:
        assert NOTE in view
    listed = [await read(ana, line) for line in ("/decision list", "/digest")]
    listed += [(await fetch_response_as(ana, f"/~1/{path}")).text for path in ("decisions", "polls")]
    for view in (*posts, *explained, *listed):
        assert not any(words in view for words in ("without objection", "Nobody disputed", "notified and silent"))
    await assert_verified(ana.world)


@pytest.mark.parametrize("has_reply", [False, True])
async def test_chair_determines_her_own_record_after_a_reply(mailbox: ReplyMailbox, has_reply: bool) -> None:
    ana, email = await ask(mailbox, '/agreed "Meet monthly" present:all', rules="gnso-working-group")
    if has_reply:
        await reply(mailbox, email, OBJECTION)
    assert ("D-1" in await read_result(ana)) is not has_reply
    assert ("Determine outcome" in await read(ana, "/inbox")) is has_reply


@pytest.mark.parametrize(
    ("text", "headers"), [("Agree", {"From": "other@elsewhere.example"}), ("No", {}), ("Thanks", {})]
)
async def test_reply_after_a_vote_is_followed_up(mailbox: ReplyMailbox, text: str, headers: dict[str, str]) -> None:
    ana, email = await ask(mailbox)
    await reply(mailbox, email, "Agree")
    assert QUESTION not in await read(ana, "/inbox")
    await reply(mailbox, email, text, **headers)
    assert QUESTION in await read(ana, "/inbox")
    await reply(mailbox, email, "Agree")
    assert QUESTION not in await read(ana, "/inbox")


@pytest.mark.parametrize(("text", "count"), [(OBJECTION, 2), ("P-2: I object", 1), ("P-1 agree, but not P-2", 2)])
async def test_reply_about_several_polls(mailbox: ReplyMailbox, text: str, count: int) -> None:
    ana, email = await ask(mailbox, '/consensus "Meet monthly?"', '/consensus "Meet online?"')
    await reply(mailbox, email, text)
    assert (await read(ana, "/inbox")).count(QUESTION) == count


@pytest.mark.slow
@pytest.mark.parametrize("way", ["entered", "page", "same vote on the page", "comment"])
async def test_an_answer_settles_the_reply(mailbox: ReplyMailbox, way: str) -> None:
    ana, email = await ask(mailbox)
    if way == "same vote on the page":
        await reply(mailbox, email, "Agree")
    response = await reply(mailbox, email, "I object to nothing here.")
    browser = mailbox.site.make_client()
    page = await browser.get(get_email_link(response))
    if way == "entered":
        await ana.send('/vote P-1 agree for:"Amina Diallo"')
    elif way == "comment":
        await browser.click("Post as comment", page)
    else:
        await browser.click("Vote", page, **{"f-choice": "agree", "f-text": ""})
    assert QUESTION not in await read(ana, "/inbox")
    assert "Passed without objection" in await read_result(ana)


async def test_automatic_replies_and_posts_to_the_list_are_no_replies(mailbox: ReplyMailbox) -> None:
    ana, email = await ask(mailbox)
    await add_mailing_list(FakeMailingList(mailbox), ana)
    await mailbox.send_reply(email, "I am away.", Auto_Submitted="auto-replied")
    await mailbox.send_reply(email, "Which Monday?", To=f"{BOT_ADDRESS}, {LIST_ADDRESS}")
    await mailbox.wait_for_mailbox()
    assert "Passed without objection" in await read_result(ana)


@pytest.mark.parametrize("is_late", [False, True])
async def test_late_reply_extends_the_poll_once(mailbox: ReplyMailbox, *, is_late: bool) -> None:
    ana, email = await ask(mailbox, '/consensus "Meet monthly?" closes:"10 december 12:00"')
    world = ana.world
    await world.advance_to(datetime(2026, 12, 9 if is_late else 7, 12, tzinfo=UTC))
    mailbox.site.mail_server.take_emails()
    await reply(mailbox, email, OBJECTION)
    await world.advance_to(datetime(2026, 12, 10, 12, 30, tzinfo=UTC))
    assert ("Mon 14 Dec" in await read(ana)) is is_late
    assert (NOTE in await read(ana)) is not is_late
    if is_late:
        assert "Mon 14 Dec" in await read(ana, "/inbox")
        assert "was not counted" in " ".join(map(get_email_text, (await collect_emails(mailbox.site, days=1)).values()))
        await reply(mailbox, email, OBJECTION)
        await world.advance_to(datetime(2026, 12, 14, 12, 30, tzinfo=UTC))
        assert NOTE in await read(ana)
    await assert_verified(world)


async def test_poll_does_not_close_early_over_a_recent_reply(mailbox: ReplyMailbox) -> None:
    ana, email = await ask(mailbox)
    await ana.send("/vote P-1 agree")
    await reply(mailbox, email, "Agree")
    await reply(mailbox, email, OBJECTION)
    assert "could not be counted" in (await ana.send("/poll close P-1", expect="refusal")).text
    assert "Everyone has responded" not in await read(ana, "/inbox")


async def test_chair_is_told_of_the_reply_when_asked_for_the_outcome(mailbox: ReplyMailbox) -> None:
    ana, email = await ask(mailbox, '/consensus "Meet monthly?"', rules="ietf-rough-consensus")
    await reply(mailbox, email, OBJECTION)
    await ana.world.advance(days=16)
    assert f"no unresolved objections. {NOTE}" in await read(ana, "/inbox")


async def test_support_for_an_objection_settles_the_reply(mailbox: ReplyMailbox) -> None:
    ana, email = await ask(mailbox, "/member import @ben, government", '/consensus "Meet monthly?"')
    ben = ana.world.get_actor("ben")
    await reply(mailbox, email, OBJECTION)
    await ben.send('/object P-1 "It is too often."')
    browser = mailbox.site.make_client()
    page = await browser.get(get_email_link(email))
    await browser.click("I also object", await browser.click("I also object", page, expect="any"))
    await ben.send("/objection resolve O-1")
    assert QUESTION not in await read(ana, "/inbox")


async def test_reply_to_a_secret_ballot_names_nobody(mailbox: ReplyMailbox) -> None:
    ana, email = await ask(mailbox, "/member add @ben @cleo @dan", '/poll "Adopt?" votes:never closes:"in 1 hour"')
    await reply(mailbox, email, OBJECTION)
    assert "Amina" not in await read(ana, "/inbox")
    assert "reply" not in await read_result(ana)


@pytest.mark.parametrize("has_voted", [False, True])
async def test_entering_the_answer_is_suggested_only_if_it_is_possible(mailbox: ReplyMailbox, has_voted: bool) -> None:
    ana, email = await ask(mailbox)
    if has_voted:
        browser = mailbox.site.make_client()
        await browser.click("Agree", await browser.get(get_email_link(email)))
        await collect_emails(mailbox.site, minutes=5)
    await reply(mailbox, email, OBJECTION)
    inbox = await read(ana, "/inbox")
    assert "may be an objection" in inbox
    assert ("a facilitator can enter" in inbox) is not has_voted
    await ana.send('/vote P-1 agree for:"Amina Diallo"', expect="refusal" if has_voted else "success")
