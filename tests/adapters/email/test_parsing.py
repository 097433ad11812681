"""Parsing of replies from common email clients, and of emails crafted to exhaust the parser."""

from contextlib import aclosing
from email.message import EmailMessage

import pytest

from adapters.email.inbound import parser
from adapters.email.inbound.sandbox import SandboxedEmailParser, UnreadableEmailError

BOT_ADDRESS, BODY = "bot@example.org", "The islands are missing."
ORIGINAL = "Shall we publish the draft?\nCloses Tuesday."
QUOTED = "> Shall we publish the draft?\n>\n> Closes Tuesday."
SENDER = "Convenor via Dnswg <dnswg@example.org>"
ATTRIBUTION = f"On Tue, 1 Dec 2026 at 09:00, {SENDER} wrote:"
HEADERS = f"From: {SENDER}\nSent: Tuesday, December 1, 2026 9:00 AM\nTo: dnswg\nSubject: Vote"
HTML_HEADERS = "<b>From:</b> Convenor via Dnswg<br><b>Sent:</b> Tuesday<br><b>To:</b> dnswg<br><b>Subject:</b> Vote"
REPLY_STYLES = {
    "above": f"{BODY}\n\n{ATTRIBUTION}\n{QUOTED}",
    "below": f"{ATTRIBUTION}\n{QUOTED}\n\n{BODY}\n\n-- \nZoe Adler",
    "between": f"{ATTRIBUTION}\n> Shall we publish the draft?\n\n{BODY}\n\n> Closes Tuesday.",
    "wrote, in two lines": f"{BODY}\n\nOn 1 Dec 2026, Convenor via Dnswg <\ndnswg@example.org> wrote:\n\n{QUOTED}",
    "wrote, alone": f"{BODY}\n\nOn Tue, 1 Dec 2026 at 09:00, {SENDER}\nwrote:\n\n{QUOTED}",
    "wrote, in three lines": f"{BODY}\n\nOn 1 Dec 2026, Convenor\nvia Dnswg <dnswg@example.org>\nwrote:\n{QUOTED}",
    "wrote, quoted": f"{BODY}\n\n> {ATTRIBUTION}\n>\n{QUOTED}",
    "wrote, and no sign": f"{BODY}\n\n    {ATTRIBUTION}\n\n {ORIGINAL}",
    "French": f"{BODY}\n\nLe mar. 1 déc. 2026 à 09:00, {SENDER} a\nécrit\xa0:\n\n{QUOTED}",
    "Russian": f"{BODY}\n\nвт, 1 дек. 2026 г. в 09:00, Convenor via Dnswg <\ndnswg@example.org>:\n\n{QUOTED}",
    "Arabic": f"{BODY}\n\n\u202bفي الثلاثاء، 1 ديسمبر 2026 في 9:00 ص كتب {SENDER}:\u202c\n\n{QUOTED}",
    "Chinese": f"{BODY}\n\n{SENDER} 于2026年12月1日周二 09:00写道：\n\n{QUOTED}",
    "headers": f"{BODY}\n\n{HEADERS}\n\n{ORIGINAL}",
    "headers below a line": f"{BODY}\n\n________________________________\n{HEADERS}\n\n{ORIGINAL}",
    "original message": f"{BODY}\n\n-----Original Message-----\n{HEADERS}\n\n{ORIGINAL}",
    "headers in Chinese": f"{BODY}\n\n发件人: {SENDER}\n发送时间: 2026年12月1日 9:00\n收件人: dnswg\n\n{ORIGINAL}",
    "wrote, and no date": f"{BODY}\n\nHarmattan a écrit :\n{QUOTED}",
    "mutt": f"* {SENDER} [2026-12-01 09:00]:\n{QUOTED}\n\n{BODY}",
    "phone in another language": f"{BODY}\n\nVon meinem iPhone gesendet\n\n> {ATTRIBUTION}\n{QUOTED}",
    "phone in Arabic": f"{BODY}\n\nأُرسلت من الـ iPhone\n\n{QUOTED}",
    "Proton": f"{BODY}\n\nSent with Proton Mail secure email.\n\n{ATTRIBUTION}\n{QUOTED}",
    "signed": f"-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n{BODY}\n-----BEGIN PGP SIGNATURE-----\n\niQ",
    "footer of a list": f"{BODY}\n_______________________________________________\ndnswg mailing list",
    "HTML": f'<div>{BODY}</div><div class="gmail_quote"><div>On Tue, Convenor wrote:<br></div>'
    f"<blockquote>\n  <div>\n <h2>{ORIGINAL}</h2></div></blockquote></div>",
    "HTML, below": f'<div>On 01/12/2026 09:00, Convenor wrote:</div><blockquote type="cite">\n <b>{ORIGINAL}</b>'
    f"<br>\n more</blockquote><p>{BODY}</p>",
    "HTML with headers": f"<style>p {{}}</style><p>{BODY}</p><hr><div>{HTML_HEADERS}</div><p>{ORIGINAL}</p>",
    "HTML without blockquote": f'<div>{BODY}</div><div class="yahoo_quoted"><div> On Tuesday, Convenor wrote: </div>'
    f"<div><p>{ORIGINAL}</p></div></div>",
}  # fmt: skip


def make_email(text: str, **headers: str) -> bytes:
    email = EmailMessage()
    for name, value in {"From": "zoe@registry.example", **headers}.items():
        email[name] = value
    email.set_content(text, subtype="html" if text.startswith("<") else "plain")
    return email.as_bytes()


@pytest.mark.parametrize("style", REPLY_STYLES)
def test_quotes_and_signatures_are_stripped(style: str) -> None:
    assert parser.parse_email(make_email(REPLY_STYLES[style]), BOT_ADDRESS).unquoted_text == BODY


@pytest.mark.parametrize(
    ("condition", "attribution"),
    [
        ("On one condition", f"{ATTRIBUTION}\n"),
        ("But only if you strike this line:", ""),
        ("Except for the budget of 2027\nand this:", ""),
        ("Only if we wait until 2027", f"вт, 1 дек. 2026 г. в 09:00, {SENDER}:\n"),
        ("Part 1: fine\nPart 2: not before 10:30\nPart 3: no", ""),
    ],
)
def test_condition_is_not_mistaken_for_an_attribution_line(condition: str, attribution: str) -> None:
    assert (
        parser.parse_email(make_email(f"Yes\n{condition}\n{attribution}{QUOTED}"), BOT_ADDRESS).unquoted_text
        == f"Yes\n{condition}"
    )


@pytest.mark.parametrize(
    ("declared", "actual", "text"),
    [
        ("gb2312", "gbk", "同意 喆"),
        ("windows-874", "cp874", "ใช่"),
        ("iso-8859-1", "cp1252", "I don’t agree"),
        ("windows-31j", "cp932", "賛成です①"),
        ("x-gbk", "gbk", "同意"),
        ("euc-kr", "cp949", "똠 찬성"),
        ("ks_c_5601-1987", "cp949", "찬성"),
        ("unknown-8bit", "utf-8", "Oui, déjà"),
    ],
)
def test_mislabeled_charset_is_decoded_as_its_superset(declared: str, actual: str, text: str) -> None:
    head = f"From: Zoë <zoë@home.example>\nContent-Type: text/plain; charset={declared}\n\n"
    email = parser.parse_email(head.encode() + text.encode(actual), BOT_ADDRESS)
    assert (email.sender_address, email.unquoted_text) == ("zoë@home.example", text)


@pytest.mark.parametrize("headers", [{"X-Autoreply": "yes"}, {"Precedence": "auto_reply"}])
def test_automatic_reply_is_detected_without_auto_submitted(headers: dict[str, str]) -> None:
    assert parser.parse_email(make_email("Back in May.", **headers), BOT_ADDRESS).is_automatic_or_relayed


async def test_parser_recovers_after_a_timeout() -> None:
    async with aclosing(SandboxedEmailParser(BOT_ADDRESS, cpu_seconds=0.03)) as reader:
        with pytest.raises(UnreadableEmailError):
            await reader.parse(b"Content-Type: text/html\n\n" + b"<b>x" * 65_000)
        assert (await reader.parse(b"Message-ID: <next@home.example>\n")).message_id == "<next@home.example>"


async def test_blank_lines_and_quotes_are_not_parsed_in_quadratic_time() -> None:
    async with aclosing(SandboxedEmailParser(BOT_ADDRESS)) as reader:
        assert (await reader.parse(f"\n{BODY}".encode() + b"\n" * 29_000 + b">\n" * 15_000)).unquoted_text == BODY


@pytest.mark.parametrize(
    ("header", "sender"),
    [
        ("Ana (Gov, Brazil) <ana@example.org>", "ana@example.org"),
        ("ana@example.org (Silva, Ana)", "ana@example.org"),
        ('"Silva, Ana (Gov, Brazil)" <ana@example.org>', "ana@example.org"),
        ("Ana (Gov) <ana@example.org>, Ben (Gov) <ben@example.org>", None),
        ('"(" <ana@example.org>, ")" <ben@example.org>', None),
    ],
)
def test_comma_in_a_comment_is_no_second_sender(header: str, sender: str | None) -> None:
    email = parser.parse_email(f"From: {header}\r\nTo: {BOT_ADDRESS}\r\n\r\nYes".encode(), BOT_ADDRESS)
    assert (email.sender_address or None) == sender
