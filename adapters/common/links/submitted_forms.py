"""The decoding of submitted forms, and the check of their origin."""

import re
from binascii import a2b_qp
from collections.abc import Mapping
from typing import Final

from fastapi import Request

from adapters.common.http import MAX_FORM_INPUTS, get_body
from adapters.common.links.claims import (
    PageClaims,
    SessionClaims,
)
from adapters.common.links.signing import BadSignatureError
from bot.frozen import frozen

_INVALID_ENCODING: Final = re.compile(rb"%(?![0-9A-Fa-f]{2})|[\x00- ]")
"""Malformed escapes and raw control characters, which browsers never send in a form."""


@frozen
class FormSubmission:
    """An authenticated form submission from one of this site's pages."""

    page_claims: PageClaims
    """The claims in the page's form token."""
    session_claims: SessionClaims | None
    """The browser's session, or None if it is not signed in."""
    fields: tuple[tuple[str, str], ...]
    received_timestamp: int = 0
    """The Unix time just before the credentials were checked."""

    @property
    def keeps_session(self) -> bool:
        """Whether **Keep me signed in** was ticked."""
        return bool(self.get_field_value("keep"))

    def get_field_value(self, name: str) -> str:
        """Return the first value of a field without surrounding whitespace, or "" if it is absent."""
        return next((value.strip() for field, value in self.fields if field == name), "")


def is_same_origin(headers: Mapping[str, str]) -> bool:
    """Return whether the browser's headers are consistent with a request from this site.

    This site sends `Referrer-Policy: no-referrer`, so its forms have the `Origin` "null".
    """
    if headers.get("sec-fetch-site", "same-origin") not in ("same-origin", "none"):
        return False
    origin = headers.get("origin", "null")
    return origin == "null" or origin.partition("://")[2] == headers.get("host")


def _unquote_field(escaped: bytes) -> str:
    """Decode a percent-encoded field name or value.

    This uses the quoted-printable decoder of `binascii`, which is 40 times as fast as urllib. A hostile
    request can contain a million escapes.

    Raises:
        ValueError: The encoding is invalid.
    """
    if _INVALID_ENCODING.search(escaped):
        raise ValueError("invalid form encoding")
    return a2b_qp(escaped.replace(b"+", b" ").replace(b"=", b"=3D").replace(b"%", b"=")).decode()


def parse_form_fields(http_request: Request) -> tuple[tuple[str, str], ...]:
    """Decode the fields of a submitted form, without verifying its token.

    Raises:
        BadSignatureError: The request is cross-origin or malformed, or has too many fields.
    """
    try:
        return tuple((_unquote_field(name), _unquote_field(value)) for name, value in split_form_fields(http_request))
    except ValueError as error:
        raise BadSignatureError from error


def split_form_fields(http_request: Request) -> list[tuple[bytes, bytes]]:
    """Split a form into its undecoded names and values. Raise BadSignatureError as `parse_form_fields` does."""
    pieces = get_body(http_request).split(b"&", MAX_FORM_INPUTS)
    if len(pieces) > MAX_FORM_INPUTS or not is_same_origin(http_request.headers):
        raise BadSignatureError
    return [piece.partition(b"=")[::2] for piece in pieces]
