"""E-mails that come in: who wrote one, what it answers, and the writer's own words. It may be broken, or a lie. Only
the process of `sandbox.py` calls `read`: nobody can tell how long a hostile e-mail takes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from email import message_from_bytes
from email.header import decode_header, make_header
from email.message import Message
from email.utils import getaddresses
from hashlib import sha256
from itertools import islice
from typing import Any, Final

from adapters.email.inbound.quotes import html_as_text, own_words
from bot.addresses import normalize_email
from bot.frozen import frozen

MOST: Final = 256 * 1024
"""Bytes that are read. The text comes before what is attached."""
_PARTS, _DEEP = 20, 5
"""Parts of an e-mail that are looked at, and how deep they may lie in each other."""
_NAMED, _NAME = 20, 80
"""Addresses or Message-IDs of one kind that are kept, and characters of a name."""
_ID: Final = re.compile(r"<([!-;=?A-~]{1,200})@([!-;=?A-~]{1,255})>")
_CONTAINERS: Final = re.compile(rb"(?im)^content-type:\s*(?:multipart|message)/")
_CHARSETS: Final = {
    "us-ascii": "utf-8",
    "iso-8859-1": "cp1252",
    "gb2312": "gb18030",
    "gbk": "gb18030",
    "windows-874": "cp874",
    "iso-8859-8-i": "iso-8859-8",
    "ks_c_5601-1987": "cp949",
}
"""What mail programs mean by these names."""
_AUTOMATIC: Final = ("X-Autoreply", "X-Autorespond", "X-Autoresponder", "X-Vacation", "X-AutoReply-From")
"""Headers that some programs write in place of `Auto-Submitted`."""
_AWAY: Final = (
    r"auto(?:matic|mated)?[ -]?(?:reply|response)|out of (?:the )?office(?: auto ?reply| reply)?|abwesenheitsnotiz"
    r"|automatische antwort|automatisch antwoord|réponse automatique|respuesta automática|resposta automática"
    r"|risposta automatica|fuera de la oficina|автоответ|автоматический ответ|رد تلقائي|自动回复|自動返信"
)
_AWAY_SUBJECT: Final = re.compile(
    rf"(?i)^(?:\[[^\]]*\]\s*)?(?:auto|{_AWAY})\s*(?:[:：]|re:|$)|[(\[](?:{_AWAY})[)\]]"
)
"""Before our own subject, or in brackets beside it."""
_AWAY_TEXT: Final = re.compile(
    r"(?i)(?:I am|I[’']m|I will be) (?:currently |now )?(?:out of (?:the )?office|away|travell?ing"
    r"|on (?:\w+ )?(?:holiday|vacation|leave))|this is an automat|limited access to (?:my )?e-?mail|office is closed"
    r"|no longer works? (?:for|at)|je (?:suis|serai) (?:actuellement )?(?:absent|en congé)|nicht im büro|im urlaub"
    r"|est(?:oy|aré) (?:fuera de la oficina|de vacaciones|ausente)|est(?:ou|arei) (?:de férias|ausente)"
    r"|я (?:нахожусь )?в отпуске|أنا في إجازة|我正在休假"
)
_MEANWHILE: Final = re.compile(
    r"(?i)\b(?:until|till|back|return\w*|urgent\w*|automat\w+|access|please (?:write|contact)|jusqu\w*|au|retour|bis"
    r"|hasta|até|до|حتى)\b|回复|返回|至"
)
"""A holiday reply also says how long, or whom to ask."""
_GOES_ON: Final = re.compile(
    r"(?i)\b(?:but(?! (?:I )?will)|however|object|agree|I support|mais|aber|pero|mas|но|لكن)\b|但"
)
"""A person who is away, and answers all the same."""
_AWAY_WITHIN: Final = 250
"""Characters at the beginning of a text."""


@frozen
class IncomingEmail:
    """An e-mail as far as we can tell. Nothing in it is longer than a comment."""

    id: str
    """Its Message-ID, or one that we make of its bytes: the same where it comes twice."""
    answers: tuple[str, ...]
    """The marks of e-mails of ours that it names, the one that it answers first."""
    parent: str
    """The Message-ID of the e-mail that it answers. A "yes" further down in a thread may be for somebody else."""
    sender: str
    """The one address in `From`; empty where there is none, or several."""
    name: str
    by_machine: bool
    """It is never a vote, and never answered (RFC 3834)."""
    is_automatic: bool
    """The same for a post on a mailing list: those come by machines, but people write them."""
    seems_away: bool
    """No header says so, but it reads like a holiday reply."""
    from_list: bool
    is_report: bool
    """Of delivery (RFC 3464). It names our e-mail in its body."""
    sent_to: tuple[str, ...]
    """Among them may be a mailing list."""
    writers: tuple[tuple[str, str], ...]
    """Name and address of all who may have written it, the likeliest first: lists put their own address into `From`."""
    is_forged: bool
    """The server that took it knows that the sender is wrong. That it says nothing proves nothing."""
    failed: bool
    """It reports that an e-mail did not arrive, and never will."""
    text: str
    """What its writer wrote: first the line that may be an answer."""
    has_files: bool


def marks(text: str, us: str) -> tuple[str, ...]:
    """The marks of our own e-mails that are named there. `us`: the address from which they come."""
    domain = us.rpartition("@")[2].casefold()
    ours = (mark for mark, where in _ID.findall(text) if where.casefold() == domain)
    return tuple(dict.fromkeys(ours))[:_NAMED]


def read(raw: bytes, us: str) -> IncomingEmail:
    """Of a whole e-mail, or of its headers. Raises ValueError for parts that lie too deep, and whatever the standard
    library raises for a broken one."""
    if len(_CONTAINERS.findall(raw, 0, MOST)) > _PARTS:  # Each lies in the one before.
        raise ValueError("a broken e-mail")
    mail = message_from_bytes(raw[:MOST])
    parts = [*islice(_parts(mail), _PARTS)]
    senders = getaddresses(_all(mail, "From"))
    name, sender = senders[0] if len(senders) == 1 else ("", "")
    report = mail.get_content_type() == "multipart/report"
    told = _told(mail) if report else ""
    named = " ".join((*_all(mail, "In-Reply-To"), *reversed(" ".join(_all(mail, "References")).split())))
    own_id = _ID.search(" ".join(_all(mail, "Message-ID")))
    text, is_automatic = own_words(_written(parts), us), report or _is_automatic(mail)
    writers = ((name, _valid(each)) for name, each in getaddresses(_written_by(mail))[:_NAMED])
    return IncomingEmail(
        id=own_id[0] if own_id else f"<{sha256(raw).hexdigest()[:24]}@unknown.invalid>",
        answers=marks(named, us) or marks(told, us),
        parent=parent[0] if (parent := _ID.search(named)) else "",
        sender=_valid(sender),
        name=_printable(name),
        by_machine=is_automatic or any(name in mail for name in ("List-Id", "Precedence", "Resent-From")),
        is_automatic=is_automatic,
        seems_away=_seems_away(_decoded(" ".join(_all(mail, "Subject"))), text),
        from_list="List-Id" in mail,
        is_report=report,
        sent_to=tuple(islice(_addresses(mail, "List-Post", "To", "Cc"), _NAMED)),
        writers=tuple((_printable(name), each) for name, each in writers if each),
        is_forged=len(senders) != 1 or any(map(_fails, _all(mail, "Authentication-Results"))),
        failed=bool(re.search(r"(?im)^action:\s*failed", told) and re.search(r"(?im)^status:\s*5", told)),
        text=text,
        has_files=any(part.get_filename() for part in parts) or len(raw) > MOST,
    )


def _all(mail: Message, name: str) -> list[str]:
    """Some programs write UTF-8 into headers as it is (RFC 6532)."""
    values = (value for key, value in mail.raw_items() if key.lower() == name.lower())
    return [str(value).encode(errors="surrogateescape").decode(errors="replace") for value in values]


def _decoded(text: str) -> str:
    try:
        return str(make_header(decode_header(text)))
    except (LookupError, ValueError):
        return text


def _printable(name: str) -> str:
    return "".join(filter(str.isprintable, " ".join(_decoded(name).split())))[:_NAME]


def _valid(address: str) -> str:
    """Empty for what is no address."""
    try:
        # Quotes are not stripped here: `'ana@example.org` must not pass for Ana's address.
        return normalize_email(address)
    except ValueError:
        return ""


def _fails(result: str) -> bool:
    return re.search(r"(?i)\bdmarc\s*=\s*fail\b", result) is not None


def _written_by(mail: Message) -> list[str]:
    return [value for name in ("Author", "Reply-To", "From") for value in _all(mail, name)]


def _addresses(mail: Message, *names: str) -> Iterator[str]:
    for name in names:
        for _, address in getaddresses(
            [re.sub(r"(?i)<mailto:([^>?]*)[^>]*>", r"<\1>", each) for each in _all(mail, name)]
        ):
            if valid := _valid(address):
                yield valid.casefold()


def _is_automatic(mail: Message) -> bool:
    def says(name: str) -> set[str]:
        return {value.partition(";")[0].strip().lower() for value in _all(mail, name)}

    return bool(
        says("Auto-Submitted") - {"no"}
        or "<>" in says("Return-Path")
        or "auto_reply" in says("Precedence")
        or any(name in mail for name in _AUTOMATIC)
    )


def _seems_away(subject: str, text: str) -> bool:
    says_so = _AWAY_TEXT.search(text, 0, _AWAY_WITHIN) and _MEANWHILE.search(text)
    return bool((says_so and not _GOES_ON.search(text)) or _AWAY_SUBJECT.search(subject))


def _parts(mail: Message, depth: int = 0) -> Iterator[Message]:
    """Those that are no containers."""
    inside: Any = mail.get_payload()
    if not mail.is_multipart():
        yield mail
    elif depth < _DEEP:
        for part in inside:
            yield from _parts(part, depth + 1)


def _body(part: Message) -> str:
    payload: Any = part.get_payload(decode=True)
    written = payload if isinstance(payload, bytes) else b""
    charset = part.get_content_charset() or "utf-8"
    try:
        # Some character sets can give halves of letters, which no database takes.
        return written.decode(_CHARSETS.get(charset, charset), "replace").encode().decode()
    except (LookupError, ValueError):
        return written.decode("utf-8", "replace")


def _told(report: Message) -> str:
    """All that a report of delivery says. Its fields, and the e-mail that comes back, are parts with headers."""
    parts = [*islice(report.walk(), _PARTS)][1:]
    return "\n".join(
        "\n".join((*(f"{name}: {value}" for name, value in part.items()), _body(part))) for part in parts
    )


def _written(parts: list[Message]) -> str:
    """The text of an e-mail, or what its page says."""
    for kind in ("text/plain", "text/html"):
        for part in parts:
            if part.get_content_type() == kind and part.get_filename() is None:
                return _body(part) if kind == "text/plain" else html_as_text(_body(part))
    return ""
