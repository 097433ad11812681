"""Parsing of replies from common email clients, and of emails crafted to exhaust the parser."""

from __future__ import annotations

from contextlib import aclosing
from email.message import EmailMessage

import pytest

from adapters.email.inbound import parser
from adapters.email.inbound.sandbox import MailReader, Unreadable

US, OWN = "bot@example.org", "The islands are missing."
ASKED = "Shall we publish the draft?\nCloses Tuesday."
QUOTED = "> Shall we publish the draft?\n>\n> Closes Tuesday."
LIST = "Convenor via Dnswg <dnswg@example.org>"
ON = f"On Tue, 1 Dec 2026 at 09:00, {LIST} wrote:"
HEADERS = f"From: {LIST}\nSent: Tuesday, December 1, 2026 9:00 AM\nTo: dnswg\nSubject: Vote"
HTML_HEADERS = (
    "<b>From:</b> Convenor via Dnswg<br><b>Sent:</b> Tuesday<br><b>To:</b> dnswg<br><b>Subject:</b> Vote"
)
WRITTEN = {
    "above": f"{OWN}\n\n{ON}\n{QUOTED}",
    "below": f"{ON}\n{QUOTED}\n\n{OWN}\n\n-- \nZoe Adler",
    "between": f"{ON}\n> Shall we publish the draft?\n\n{OWN}\n\n> Closes Tuesday.",
    "wrote, in two lines": f"{OWN}\n\nOn 1 Dec 2026, Convenor via Dnswg <\ndnswg@example.org> wrote:\n\n{QUOTED}",
    "wrote, alone": f"{OWN}\n\nOn Tue, 1 Dec 2026 at 09:00, {LIST}\nwrote:\n\n{QUOTED}",
    "wrote, in three lines": f"{OWN}\n\nOn 1 Dec 2026, Convenor\nvia Dnswg <dnswg@example.org>\nwrote:\n{QUOTED}",
    "wrote, quoted": f"{OWN}\n\n> {ON}\n>\n{QUOTED}",
    "wrote, and no sign": f"{OWN}\n\n    {ON}\n\n {ASKED}",
    "French": f"{OWN}\n\nLe mar. 1 déc. 2026 à 09:00, {LIST} a\nécrit\xa0:\n\n{QUOTED}",
    "Russian": f"{OWN}\n\nвт, 1 дек. 2026 г. в 09:00, Convenor via Dnswg <\ndnswg@example.org>:\n\n{QUOTED}",
    "Arabic": f"{OWN}\n\n\u202bفي الثلاثاء، 1 ديسمبر 2026 في 9:00 ص كتب {LIST}:\u202c\n\n{QUOTED}",
    "Chinese": f"{OWN}\n\n{LIST} 于2026年12月1日周二 09:00写道：\n\n{QUOTED}",
    "headers": f"{OWN}\n\n{HEADERS}\n\n{ASKED}",
    "headers below a line": f"{OWN}\n\n________________________________\n{HEADERS}\n\n{ASKED}",
    "original message": f"{OWN}\n\n-----Original Message-----\n{HEADERS}\n\n{ASKED}",
    "headers in Chinese": f"{OWN}\n\n发件人: {LIST}\n发送时间: 2026年12月1日 9:00\n收件人: dnswg\n\n{ASKED}",
    "wrote, and no date": f"{OWN}\n\nHarmattan a écrit :\n{QUOTED}",
    "mutt": f"* {LIST} [2026-12-01 09:00]:\n{QUOTED}\n\n{OWN}",
    "phone in another language": f"{OWN}\n\nVon meinem iPhone gesendet\n\n> {ON}\n{QUOTED}",
    "phone in Arabic": f"{OWN}\n\nأُرسلت من الـ iPhone\n\n{QUOTED}",
    "Proton": f"{OWN}\n\nSent with Proton Mail secure email.\n\n{ON}\n{QUOTED}",
    "signed": f"-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n{OWN}\n-----BEGIN PGP SIGNATURE-----\n\niQ",
    "footer of a list": f"{OWN}\n_______________________________________________\ndnswg mailing list",
    "HTML": f'<div>{OWN}</div><div class="gmail_quote"><div>On Tue, Convenor wrote:<br></div>'
    f"<blockquote>\n  <div>\n <h2>{ASKED}</h2></div></blockquote></div>",
    "HTML, below": f'<div>On 01/12/2026 09:00, Convenor wrote:</div><blockquote type="cite">\n <b>{ASKED}</b>'
    f"<br>\n more</blockquote><p>{OWN}</p>",
    "HTML with headers": f"<style>p {{}}</style><p>{OWN}</p><hr><div>{HTML_HEADERS}</div><p>{ASKED}</p>",
    "HTML without blockquote": f'<div>{OWN}</div><div class="yahoo_quoted"><div> On Tuesday, Convenor wrote: </div>'
    f"<div><p>{ASKED}</p></div></div>",
}  # fmt: skip


def written(text: str, **headers: str) -> bytes:
    email = EmailMessage()
    for name, value in {"From": "zoe@registry.example", **headers}.items():
        email[name] = value
    email.set_content(text, subtype="html" if text.startswith("<") else "plain")
    return email.as_bytes()


@pytest.mark.parametrize("style", WRITTEN)
def test_only_their_own_words_are_read(style: str) -> None:
    assert parser.read(written(WRITTEN[style]), US).text == OWN


@pytest.mark.parametrize(
    ("condition", "attribution"),
    [
        ("On one condition", f"{ON}\n"),
        ("But only if you strike this line:", ""),
        ("Except for the budget of 2027\nand this:", ""),
        ("Only if we wait until 2027", f"вт, 1 дек. 2026 г. в 09:00, {LIST}:\n"),
        ("Part 1: fine\nPart 2: not before 10:30\nPart 3: no", ""),
    ],
)
def test_a_condition_is_not_taken_for_the_line_above_a_quote(condition: str, attribution: str) -> None:
    assert parser.read(written(f"Yes\n{condition}\n{attribution}{QUOTED}"), US).text == f"Yes\n{condition}"


@pytest.mark.parametrize(
    ("declared", "actual", "text"),
    [("gb2312", "gbk", "同意 喆"), ("windows-874", "cp874", "ใช่"), ("iso-8859-1", "cp1252", "I don’t agree")],
)
def test_letters_are_read_as_programs_mean_them(declared: str, actual: str, text: str) -> None:
    head = f"From: Zoë <zoë@home.example>\nContent-Type: text/plain; charset={declared}\n\n"
    email = parser.read(head.encode() + text.encode(actual), US)
    assert (email.name, email.sender, email.text) == ("Zoë", "zoë@home.example", text)


@pytest.mark.parametrize(
    ("text", "headers", "is_away"),
    [
        ("Back in May.", {"Subject": "Automatic reply: Vote by Tuesday"}, True),
        ("Back in May.", {"Subject": "[dnswg] Réponse automatique : Vote"}, True),
        ("Back in May.", {"Subject": "Re: Vote by Tuesday (Out of office)"}, True),
        ("Back in May.", {"X-Autoreply": "yes"}, True),
        ("Back in May.", {"Precedence": "auto_reply"}, True),
        ("Thank you for your message. I am out of the office until 4 January.", {}, True),
        ("I am out of the office until Monday, but will reply on my return.", {}, True),
        ("Ich bin bis zum 4. Januar nicht im Büro.", {}, True),
        ("Je serai absente du 20 décembre au 4 janvier.", {}, True),
        ("I am travelling to the meeting. Section 3 is wrong.", {}, False),
        ("I am on holiday, but the islands are missing.", {}, False),
        (OWN, {"Subject": "Absence of a quorum (vacation time)"}, False),
        (OWN, {"Subject": "Re: Vote by Tuesday: Out of office rules?", "Precedence": "list"}, False),
    ],
)
def test_holiday_replies_without_the_usual_header(text: str, headers: dict[str, str], is_away: bool) -> None:
    email = parser.read(written(text, **headers), US)
    assert (email.is_automatic or email.seems_away) is is_away


async def test_an_email_that_takes_too_long_ends_only_the_process_that_reads_it() -> None:
    async with aclosing(MailReader(US, seconds=0.03)) as reader:
        with pytest.raises(Unreadable):
            await reader.read(b"Content-Type: text/html\n\n" + b"<b>x" * 65_000)
        assert (await reader.read(b"Message-ID: <next@home.example>\n")).id == "<next@home.example>"


async def test_blank_lines_and_quotes_do_not_take_the_square_of_their_length() -> None:
    async with aclosing(MailReader(US)) as reader:
        assert (await reader.read(f"\n{OWN}".encode() + b"\n" * 29_000 + b">\n" * 15_000)).text == OWN
