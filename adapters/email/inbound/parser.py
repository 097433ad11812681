"""Parsing of inbound emails into their sender, thread references and unquoted text.

The input may be malformed or forged. Only the sandbox process calls `parse_email`, because a hostile email
can take arbitrarily long to parse.
"""

import re
from collections.abc import Iterator
from email import message_from_bytes
from email.message import Message
from email.utils import getaddresses
from hashlib import sha256
from itertools import islice
from typing import Any, Final

import webencodings

from adapters.email.inbound.quotes import convert_html_to_text, extract_reply_text
from bot.addresses import fold_email_case, normalize_email
from bot.frozen import frozen

MAX_EMAIL_BYTES: Final = 256 * 1024
"""The number of bytes to read. The text normally precedes any attachments."""
REFERENCE_PREFIX: Final = "ref."
"""Precedes the copy of its own Message-ID with which each personal email ends its `References`."""
_MAX_MIME_PARTS = 20
_MAX_MIME_DEPTH = 5
_MAX_HEADER_VALUES = 20
"""The number of addresses or Message-IDs of one kind to keep."""
_MESSAGE_ID: Final = re.compile(r"<([!-;=?A-~]{1,200})@([!-;=?A-~]{1,255})>")
_CONTAINER_HEADER: Final = re.compile(rb"(?im)^content-type:\s*(?:multipart|message)/")
_AUTO_REPLY_HEADERS: Final = (
    "X-Autoreply",
    "X-Autorespond",
    "X-Autoresponder",
    "X-Vacation",
    "X-AutoReply-From",
)
"""Headers that some clients send instead of `Auto-Submitted`."""


@frozen
class InboundEmail:
    """A parsed inbound email. Every field is limited to the size of a comment."""

    message_id: str
    """The Message-ID. If it is missing, one is derived from the bytes, so that duplicates share it."""
    referenced_message_id_local_parts: tuple[str, ...]
    """The Message-ID local parts of the Convenor emails that it refers to, nearest first."""
    parent_message_id: str
    """The Message-ID of the direct parent. A "yes" further down a thread may be meant for someone else.

    If the parent is Convenor's, this is the id that Convenor gave it, even if a provider has replaced that.
    """
    sender_address: str
    """The address in `From`. Empty unless there is exactly one valid address."""
    is_automatic_or_relayed: bool
    """Whether it is automatic, bulk, resent or from a list. It is then never a vote or replied to (RFC 3834)."""
    is_from_mailing_list: bool
    is_delivery_report: bool
    """Whether it is a delivery status notification (RFC 3464), which cites the original in its body."""
    recipient_addresses: tuple[str, ...]
    """The addresses in `List-Post`, `To` and `Cc`, which may include a mailing list."""
    has_failed_sender_check: bool
    """Whether DMARC failed, or `From` does not have exactly one address. False does not prove authenticity."""
    failure_status: str | None
    """The status code, such as 5.1.1, if it reports that delivery was given up (RFC 3463)."""
    failure_diagnostic: str
    """The refusing server's own words in such a report. Some servers give every failure the status 5.0.0."""
    unquoted_text: str
    """The author's own text, without quotations. Its first line may be a vote."""
    has_attachments: bool


def list_own_message_id_local_parts(text: str, own_address: str) -> tuple[str, ...]:
    """List the distinct local parts of the Message-IDs in a text that have `own_address`'s domain.

    At most `_MAX_HEADER_VALUES` are returned.
    """
    domain = own_address.rpartition("@")[2].casefold()
    keys = (key.removeprefix(REFERENCE_PREFIX) for key, host in _MESSAGE_ID.findall(text) if host.casefold() == domain)
    return tuple(dict.fromkeys(keys))[:_MAX_HEADER_VALUES]


def parse_email(raw: bytes, own_address: str) -> InboundEmail:
    """Parse a whole email, or only its headers.

    Malformed input can also raise any exception of the standard library's parser.

    Args:
        raw: The email as fetched.
        own_address: The address from which Convenor sends.

    Raises:
        ValueError: The email has too many container parts.
    """
    if len(_CONTAINER_HEADER.findall(raw, 0, MAX_EMAIL_BYTES)) > _MAX_MIME_PARTS:
        # The containers could all be nested.
        raise ValueError("too many MIME containers")
    message = message_from_bytes(raw[:MAX_EMAIL_BYTES])
    parts = [*islice(_iter_leaf_parts(message), _MAX_MIME_PARTS)]
    senders = _parse_addresses(_list_headers(message, "From"))
    sender = senders[0][1] if len(senders) == 1 else ""
    is_report = message.get_content_type() == "multipart/report"
    report_text = _get_report_text(message) if is_report else ""
    status = re.search(r"(?im)^status:\s*([45][0-9.]{0,8})", report_text)
    diagnostic = re.search(r"(?im)^diagnostic-code:((?:.|\n[ \t]){0,500})", report_text)
    references = " ".join(
        (
            *_list_headers(message, "In-Reply-To"),
            *reversed(" ".join(_list_headers(message, "References")).split()),
        )
    )
    id_match = _MESSAGE_ID.search(" ".join(_list_headers(message, "Message-ID")))
    text = extract_reply_text(_get_text(parts), own_address)
    is_automatic = is_report or _is_automatic(message)
    return InboundEmail(
        message_id=id_match[0] if id_match else f"<{sha256(raw).hexdigest()[:24]}@unknown.invalid>",
        referenced_message_id_local_parts=list_own_message_id_local_parts(references, own_address)
        or list_own_message_id_local_parts(report_text, own_address),
        parent_message_id=_get_parent_id(message, references),
        sender_address=_normalize_address(sender),
        is_automatic_or_relayed=is_automatic
        or any(name in message for name in ("List-Id", "Precedence", "Resent-From")),
        is_from_mailing_list="List-Id" in message,
        is_delivery_report=is_report,
        recipient_addresses=tuple(islice(_iter_addresses(message, "List-Post", "To", "Cc"), _MAX_HEADER_VALUES)),
        has_failed_sender_check=len(senders) != 1
        or any(map(_is_dmarc_failure, _list_headers(message, "Authentication-Results"))),
        failure_status=status[1] if status and re.search(r"(?im)^action:\s*failed", report_text) else None,
        failure_diagnostic=" ".join(diagnostic[1].split()) if diagnostic else "",
        unquoted_text=text,
        has_attachments=any(part.get_filename() for part in parts) or len(raw) > MAX_EMAIL_BYTES,
    )


def _get_parent_id(message: Message, references: str) -> str:
    """Return the first of `references`, or the copy of Convenor's id that directly precedes it in the thread."""
    parent = match[0] if (match := _MESSAGE_ID.search(references)) else ""
    thread = ["", "", *(match[0] for match in _MESSAGE_ID.finditer(" ".join(_list_headers(message, "References"))))]
    return thread[-2] if thread[-1] == parent and thread[-2].startswith(f"<{REFERENCE_PREFIX}") else parent


def _list_headers(message: Message, name: str) -> list[str]:
    """List a header's values, decoding the raw UTF-8 that some clients send (RFC 6532)."""
    values = (value for key, value in message.raw_items() if key.lower() == name.lower())
    return [str(value).encode(errors="surrogateescape").decode(errors="replace") for value in values]


def _normalize_address(address: str) -> str:
    """Return the normalised address, or "" if it is invalid."""
    try:
        # Quotes are not stripped here: `'ana@example.org` must not pass for Ana's address.
        return normalize_email(address)
    except ValueError:
        return ""


def _is_dmarc_failure(result: str) -> bool:
    return re.search(r"(?i)\bdmarc\s*=\s*fail\b", result) is not None


def _parse_addresses(values: list[str]) -> list[tuple[str, str]]:
    """Return names and addresses. The strict parser would take a comma in "Ana (Gov, Brazil)" for a second address."""
    return getaddresses([re.sub(r"\([^()]*\)", lambda comment: comment[0].replace(",", " "), each) for each in values])


def _iter_addresses(message: Message, *names: str) -> Iterator[str]:
    for name in names:
        for _, address in _parse_addresses(
            [re.sub(r"(?i)<mailto:([^>?]*)[^>]*>", r"<\1>", value) for value in _list_headers(message, name)]
        ):
            if valid := _normalize_address(address):
                yield fold_email_case(valid)


def _is_automatic(message: Message) -> bool:
    def get_values(name: str) -> set[str]:
        return {value.partition(";")[0].strip().lower() for value in _list_headers(message, name)}

    return bool(
        get_values("Auto-Submitted") - {"no"}
        or "<>" in get_values("Return-Path")
        or "auto_reply" in get_values("Precedence")
        or any(name in message for name in _AUTO_REPLY_HEADERS)
    )


def _iter_leaf_parts(message: Message, depth: int = 0) -> Iterator[Message]:
    payload: Any = message.get_payload()
    if not message.is_multipart():
        yield message
    elif depth < _MAX_MIME_DEPTH:
        for part in payload:
            yield from _iter_leaf_parts(part, depth + 1)


def _decode_body(part: Message) -> str:
    payload: Any = part.get_payload(decode=True)
    data = payload if isinstance(payload, bytes) else b""
    encoding = webencodings.lookup(part.get_content_charset("")) or webencodings.UTF8
    return webencodings.decode(data, encoding)[0]


def _get_report_text(report: Message) -> str:
    """Return the headers and bodies of a delivery report's parts.

    The report's status fields and the returned email are both parsed as parts with headers.
    """
    parts = [*islice(report.walk(), _MAX_MIME_PARTS)][1:]
    return "\n".join(
        "\n".join((*(f"{name}: {value}" for name, value in part.items()), _decode_body(part))) for part in parts
    )


def _get_text(parts: list[Message]) -> str:
    """Return the first plain text part, or else the first HTML part converted to text."""
    for content_type in ("text/plain", "text/html"):
        for part in parts:
            if part.get_content_type() == content_type and part.get_filename() is None:
                return _decode_body(part) if content_type == "text/plain" else convert_html_to_text(_decode_body(part))
    return ""
