"""Voting by email reply: unambiguous votes are counted, and other replies get a link or are ignored."""

from __future__ import annotations

import asyncio
import shutil
from asyncio.subprocess import PIPE, STDOUT
from collections.abc import AsyncIterator
from email.message import EmailMessage
from email.policy import default
from functools import partial
from pathlib import Path

import pytest

from adapters.email.inbound import parser
from adapters.email.inbound.imap import Handling, Mailbox
from bot.addresses import ChannelRef
from bot.framework.buttons import LETTER_ANSWER
from bot.models.delivery_log import DeliveryState, Reason
from bot.models.interactions import Request, RequestSource, SystemActor
from bot.rendering.reply_json import deserialize_reply
from bot.system import VirtualClock
from commands.polls.email_replies.handlers import A_DAY
from storage.account import delivery_log
from storage.db.base import ALWAYS
from storage.engine.sent_emails import answer as answer_of
from tests.adapters.email.imap_server import US, PostOffice, opened_office
from tests.support.expected_views import as_in_book
from tests.support.harness import PATIENCE, START, Actor
from tests.support.program import free_port
from tests.support.scenarios.invitations import HLA, KAJA, begun, invites, letters
from tests.support.site import Site, link_in, opened, text_of
from tests.support.site_snapshot import played_once

OTHER = "k@elsewhere.example"


@pytest.fixture
async def office(story_url: str) -> AsyncIterator[PostOffice]:
    async with opened_office(story_url) as office:
        yield office


@played_once
async def invited(site: Site) -> tuple[Actor, EmailMessage]:
    """Create a group with a poll, and return Ana and Kaja's invitation."""
    ana = await begun(site)
    _, emails = await invites(site, ana)
    return ana, emails[KAJA]


async def votes(ana: Actor, poll: str = "P-1") -> str:
    return (await ana.whispers(f"/poll {poll}")).text


async def test_an_answer_is_counted_once_and_deleted(office: PostOffice) -> None:
    ana, invitation = await invited(office.site)
    assert "Or answer this e-mail: write yes, no or abstain in the first line." in text_of(invitation)
    assert invitation["Reply-To"] is None, "the answer comes to us"
    reply = await office.replies(invitation, "Yes because the budget is fine", Subject="A vote")
    receipt = await office.answer()
    assert (receipt["To"], receipt["Subject"]) == (KAJA, "Counted: yes")
    assert "is counted: yes, because the budget is fine." in text_of(receipt)
    assert (receipt["In-Reply-To"], receipt["Auto-Submitted"]) == (reply["Message-ID"], "auto-replied")
    await office.posts(reply)
    await office.holds()
    assert "Votes so far: 1 of 3" in await votes(ana)
    assert not office.site.letters.take(), "what comes twice is answered once"
    await office.replies(invitation, "No")
    second = await office.answer()
    assert second["Subject"] == "Change your vote?"
    await office.replies(second, "No")
    assert (await office.answer())["Subject"] == "Change your vote?", "only the page can confirm it"
    browser = office.site.visitor()
    page = await browser.reads(link_in(second))
    assert 'value="no" checked' in page.text
    assert "now vote no" in (await browser.presses("Vote", page, **{"f-choice": "no"})).said
    assert "Votes so far: 1 of 3" in await votes(ana)


async def test_our_answers_are_as_in_the_book(office: PostOffice) -> None:
    ana, invitation = await invited(office.site)
    message_id = str(invitation["Message-ID"]).strip("<>").partition("@")[0]
    channel, question = ChannelRef("web", "", "@somebody"), "Shall we publish the draft?"
    for surface, text in (
        ("letter-unclear", "Yes, but section 3 …"),
        ("letter-counted", "yes because it is short"),
        ("letter-second", "no"),
    ):
        arguments = {"letter": message_id, "text": text, "message": "<1@home.example>"}
        request = Request(
            surface, SystemActor.PLACE, channel, RequestSource.PLACE, path=LETTER_ANSWER, given=arguments
        )
        await office.site.world.app.engine.handle(request)
        stored = await office.site.world.reads(partial(answer_of, key=surface))
        assert stored is not None
        blocks = deserialize_reply(stored.reply).blocks[:-1]  # The last block is the unsubscribe footer.
        as_in_book(surface, blocks, question=question, text=text, reason="because it is short", who=ana.name)


async def test_an_answer_waits_for_the_mail_server(office: PostOffice) -> None:
    """The response is stored with the vote, so the incoming email can be deleted at once."""
    ana, invitation = await invited(office.site)
    office.site.letters.away = True
    for text in ("Maybe", "Dear all, I agree. Kind regards"):
        await office.arrives(office.reply(invitation, text))
    await office.holds()
    assert "Votes so far: 1 of 3" in await votes(ana)
    assert not await letters(office.site, minutes=5)
    office.site.letters.away = False
    await office.site.world.passes(minutes=10)
    assert [message["Subject"] for message in office.site.letters.take()] == [
        "Is this your vote?",
        "Counted: yes",
    ]


async def test_two_instances_answer_once(postgres_url: str) -> None:
    async with (
        opened_office(postgres_url) as office,
        opened(postgres_url, CONVENOR_IMAP_URL=office.url) as other,
    ):
        _, invitation = await invited(office.site)
        await other.world.passes(minutes=1)
        for number in range(A_DAY):
            await office.replies(invitation, f"Thought {number}.")
        await office.holds()
        await other.settles()
        answered = [
            message["In-Reply-To"] for site in (office.site, other) for message in site.letters.take()
        ]
        assert len(answered) == len(set(answered)) == A_DAY


async def test_yes_counts_only_if_the_email_held_the_whole_text_and_asked_one_thing(
    office: PostOffice,
) -> None:
    ana, invitation = await invited(office.site)
    await office.replies(invitation, "yes")
    await office.answer()

    async def reply_agree(*lines: str) -> tuple[str, str]:
        """Run the commands, and return the text of Kaja's email and the subject of the response to "I agree"."""
        for line in lines:
            assert (await ana.says(line)).ok, line
        email = (await letters(office.site, days=1))[KAJA]
        await office.replies(email, "I agree")
        response = await office.answer()
        return " ".join(text_of(email).split()), str(response["Subject"])

    text, subject = await reply_agree(
        '/call "The plan" text:"It costs 40 dollars." parts:"Purpose\nAccess" closes:"in 30 days"'
    )
    assert "It costs 40 dollars. 1 Purpose 2 Access" in text
    assert subject == "Counted: agree"
    text, subject = await reply_agree(
        f'/poll "Adopt the report?" text:"{"word " * 300} And we disband." closes:"in 30 days"'
    )
    assert (text.count("word"), "disband" in text, "Or answer" in text) == (300, False, False)
    assert subject == "Please vote on the page"
    text, subject = await reply_agree(
        '/poll "Publish it?" closes:"in 30 days"', '/meeting plan "in 2 days 14:00"'
    )
    assert "2 things wait" in text
    assert subject == "Please vote on the page"
    assert "Votes so far: 0 of 3" in await votes(ana, "P-3")
    assert "Votes so far: 0 of 3" in await votes(ana, "P-4")


async def test_what_is_not_certain_is_no_vote(office: PostOffice) -> None:
    """Violate each condition in the table of the operator's guide, then vote on the page."""
    ana, invitation = await invited(office.site)
    answers: list[EmailMessage] = []
    ignored_headers = {
        "Auto-Submitted": "auto-replied",
        "Precedence": "bulk",
        "List-Id": "<x.example.org>",
        "Resent-From": OTHER,
        "Return-Path": "<>",
    }
    await office.replies(invitation, "Yes", Subject="No answer to ours", In_Reply_To="<other@example.org>")
    for name, value in ignored_headers.items():
        await office.replies(invitation, "Yes", Subject=name, **{name: value})
    forged = {"Authentication-Results": "mx.example.org; dmarc=fail"}
    for text in (
        "Yes from me.",
        "Yes, I will look at it",
        "Yes\nbut only if section 3 changes",
        "👍",
        "The islands are missing.",
        "",
    ):
        await office.replies(invitation, text)
        assert (await office.answer())["Subject"] == "Is this your vote?", text
    for headers in ({"From": f"{KAJA}, {OTHER}"}, forged, {"From": f"'{KAJA}"}, {"From": OTHER}):
        await office.replies(invitation, "Yes", **headers)
        answers.append(await office.answer())
        assert (answers[-1]["To"], answers[-1]["Subject"]) == (KAJA, "Was that you?"), "never to the sender"
    await office.holds("No answer to ours")
    assert "Votes so far: 0 of 3" in await votes(ana)

    assert f"from {OTHER}." in text_of(answers[-1])
    page = await office.site.visitor().reads(link_in(answers[-1]))
    assert "Nothing is counted yet." in page.said
    assert "You voted yes." in (await office.site.visitor().presses("Vote", page, **{"f-choice": "yes"})).said
    assert "Votes so far: 1 of 3" in await votes(ana)


async def test_a_longer_text_becomes_a_comment_or_an_objection(office: PostOffice) -> None:
    ana, invitation = await invited(office.site)
    await office.replies(invitation, "The islands are missing in section 3 of the draft.")
    page = await office.site.visitor().reads(link_in(await office.answer()))
    text = "The islands are missing in section 3 of the draft."
    assert f"\n{text}</textarea>" in page.text
    posted = await office.site.visitor().presses("Object with this", page, **{"f-text": text})
    assert f"Objection posted: “{text}”" in posted.said
    assert "Kaja Petersen objects to" in (await ana.whispers("/me")).text


async def test_several_secret_changed_and_closed_questions(office: PostOffice) -> None:
    ana, invitation = await invited(office.site)
    assert (await ana.says('/poll amend P-1 text:"With the names of all members."')).ok
    await office.replies(invitation, "yes")
    changed = await office.answer()
    assert changed["Subject"] == "The question has changed"
    browser = office.site.visitor()
    await browser.presses("Yes", await browser.reads(link_in(changed)))
    assert (await ana.says('/poll "Who pays?" options:"Members|The fund" closes:"in 5 days"')).ok
    assert (await ana.says('/poll "Meet in May?" closes:"in 5 days"')).ok
    both = (await letters(office.site, days=2))[KAJA]
    assert "Or answer" not in text_of(both)
    await office.replies(both, "yes")
    assert (await office.answer())["Subject"] == "Please answer on the page"
    await office.replies(both, "P-2: 2")
    assert "Who pays?" in (await office.site.visitor().reads(link_in(await office.answer()))).said
    assert "Votes so far: 0 of 3" in await votes(ana, "P-2")

    assert (await ana.says('/poll "Whom do we send?" options:"Ana|Ben" secret:yes closes:"in 4 days"')).ok
    secret = (await letters(office.site, days=1))[KAJA]
    await office.replies(secret, "P-4 1")
    assert (await office.answer())["Subject"] == "Please vote on the page"
    await letters(office.site, days=9)
    await office.replies(both, "P-2: 1")
    late = await office.answer()
    assert late["Subject"] == "Too late"
    assert "The poll closed" in text_of(late)


async def test_stop_ends_our_emails_and_reports_of_refusal_are_understood(office: PostOffice) -> None:
    ana, invitation = await invited(office.site)
    await office.posts(_report(invitation))
    await office.holds()
    await office.site.world.passes(minutes=1)
    assert "E-mail to Kaja Petersen does not arrive." in (await ana.says("/inbox")).text
    await office.replies(invitation, "stop")
    assert "You get no more e-mails from Harmattan." in text_of(await office.answer())
    assert "Kaja" not in (await ana.says("/member list")).text

    findings = {finding.about: finding for finding in await office.site.email.check(())}
    assert "an e-mail came back after" in findings["answers"].found
    await office.holds()


async def test_a_bounce_that_arrives_later_is_in_the_delivery_log(office: PostOffice) -> None:
    ana, invitation = await invited(office.site)
    await office.replies(invitation, "yes")
    await office.answer()
    assert (await ana.says('/poll open "Meet in May?" closes:"in 5 days"')).ok
    email = (await letters(office.site, days=1))[KAJA]

    await office.posts(_report(email))
    await office.holds()

    log = await office.site.world.reads(lambda tx: delivery_log.list_log(tx, ALWAYS))
    failed = [entry for entry in log if entry.notification.state is DeliveryState.FAILED]
    assert [(entry.person, entry.notification.short_id, entry.notification.reason) for entry in failed] == [
        ("Kaja Petersen", "P-2", Reason.BOUNCED)
    ]


def _report(letter: EmailMessage) -> bytes:
    """Return a delivery status notification for the email (RFC 3464)."""
    return f"""From: MAILER-DAEMON@mx.example.org
To: {letter["From"]}
Subject: Undelivered Mail Returned to Sender
Message-ID: <report@mx.example.org>
Content-Type: multipart/report; report-type=delivery-status; boundary="b"

--b
Content-Type: text/plain

I am sorry.
--b
Content-Type: message/delivery-status

Reporting-MTA: dns; mx.example.org

Final-Recipient: rfc822; {letter["To"]}
Action: failed
Status: 5.1.1

--b
Content-Type: message/rfc822

{letter.as_string(policy=default.clone(refold_source="none"))}
--b--
""".encode()


async def test_machines_do_not_talk_for_ever_and_broken_emails_harm_nothing(office: PostOffice) -> None:
    """An autoresponder replies to every email without identifying itself as automatic."""
    _, invitation = await invited(office.site)
    for number in range(A_DAY + 2):
        await office.replies(invitation, f"I am away. Ticket {number}.")
    message_id = f"In-Reply-To: {invitation['Message-ID']}\n".encode()
    await office.posts(b"Subject: Broken\n" + message_id + b"From: \xff\n\n\xfe\x00")
    huge = EmailMessage()
    huge["From"], huge["Subject"], huge["In-Reply-To"] = HLA, "Huge", invitation["Message-ID"]
    huge.set_content("yes")
    huge.add_attachment(b"x" * parser.MOST, maintype="image", subtype="png", filename="x.png")
    parsed = parser.read(huge.as_bytes(), US)
    assert (parsed.text, parsed.has_files) == ("yes", True)
    deep = b"".join(b"Content-Type: multipart/mixed; boundary=b%d\n\n--b%d\n" % (n, n) for n in range(30))
    await office.posts(b"Subject: Deep\n" + message_id + deep)
    await office.replies(invitation, "yes")
    await office.holds("Deep (set aside)")
    subjects = [message["Subject"] for message in office.site.letters.take()]
    assert (len(subjects), subjects[-1]) == (A_DAY + 1, "Counted: yes"), "that is always told"
    assert office.site.email.set_aside() == 1

    received: list[bytes] = []  # After a restart, the flagged email is skipped.
    has_received = asyncio.Event()

    async def handle(raw: bytes, is_whole: bool) -> Handling:
        received.append(raw)
        has_received.set()
        return Handling.LEAVE

    await office.posts(b"Subject: Next\n\n")
    task = asyncio.create_task(Mailbox(office.url, office.site.world.stage.clock).run(handle))
    await asyncio.wait_for(has_received.wait(), PATIENCE)
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)
    assert received[0].startswith(b"Subject: Next")


async def test_news_that_comes_with_the_start_of_the_wait_is_heard() -> None:
    """Otherwise a reply that arrives at that moment stays unread for five minutes."""
    searched: asyncio.Future[None] = asyncio.get_running_loop().create_future()
    untagged = {b"CAPABILITY": b"IMAP4rev1 IDLE", b"SEARCH": b""}

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        has_waited = False
        writer.write(b"* OK\r\n")
        while line := await reader.readline():
            tag, *args = line.split()
            if args == [b"IDLE"]:
                writer.write(b"+ idling\r\n" if has_waited else b"+ idling\r\n* 1 EXISTS\r\n")
                has_waited = bool(await reader.readline())
            elif b"SEARCH" in args and has_waited:
                searched.set_result(None)
            writer.writelines(b"* %s %s\r\n" % item for item in untagged.items() if item[0] in args)
            writer.write(tag + b" OK done\r\n")
        writer.close()

    async def handle(raw: bytes, is_whole: bool) -> Handling:
        raise AssertionError("the search finds nothing")

    async with await asyncio.start_server(serve, "127.0.0.1", port := free_port()):
        task = asyncio.create_task(
            Mailbox(f"imap://bot:secret@127.0.0.1:{port}", VirtualClock(START)).run(handle)
        )
        await asyncio.wait_for(searched, PATIENCE)
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)


@pytest.mark.parametrize("program", ["s-nail", "swaks"])
async def test_with_a_real_program(office: PostOffice, program: str, tmp_path: Path) -> None:
    if shutil.which(program) is None:
        pytest.skip(f"{program} is not installed")
    ana, invitation = await invited(office.site)
    port, message_id = office.site.letters.port, str(invitation["Message-ID"])
    if program == "swaks":
        args = [
            "--server",
            f"127.0.0.1:{port}",
            "--from",
            KAJA,
            "--to",
            US,
            "--header",
            f"In-Reply-To: {message_id}",
            "--body",
            "No, because it is too early",
        ]
        stdin = ""
    else:  # s-nail reads an mbox file and replies to its first message.
        folder = tmp_path / "inbox"
        folder.write_bytes(b"From bot Tue Dec  1 09:00:00 2026\n" + invitation.as_bytes() + b"\n")
        args = [
            "-n",
            "-#",
            "-S",
            f"mta=smtp://127.0.0.1:{port}",
            "-S",
            "smtp-auth=none",
            "-S",
            f"from={KAJA}",
            "-S",
            "hostname=home.example",
            "-S",
            "sendwait",
            "-f",
            str(folder),
        ]
        stdin = "reply 1\nNo because it is too early\n~.\nexit\n"
    process = await asyncio.create_subprocess_exec(program, *args, stdin=PIPE, stdout=PIPE, stderr=STDOUT)
    output, _ = await process.communicate(stdin.encode())
    assert process.returncode == 0, output.decode()
    assert (await office.answer())["Subject"] == "Counted: no"
    assert "Votes so far: 1 of 3" in await votes(ana)
