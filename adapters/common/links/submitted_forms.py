"""The decoding of submitted forms, and the check of their origin."""

import re
from binascii import a2b_qp
from collections.abc import Mapping
from typing import Final

from fastapi import Request
from python_multipart.multipart import Field, File, FormParser, parse_options_header

from adapters.common.http import MAX_BODY_BYTES, MAX_FORM_INPUTS, get_body, is_multipart
from adapters.common.links.claims import (
    PageClaims,
    SessionClaims,
)
from adapters.common.links.signing import BadSignatureError
from bot.frozen import frozen

_MALFORMED_ESCAPE: Final = re.compile(rb"%(?![0-9A-Fa-f]{2})")
_ALWAYS_ESCAPED: Final = bytes(range(ord(" ") + 1))
"""Browsers never send these raw in a form. As an alternative in the pattern, they would make it ten times as slow."""
_FILE_PREFIX: Final = "file-"
"""The prefix of a file input. The rest of its name is that of the field which the file fills."""


@frozen
class Upload:
    """A file that was sent with a form."""

    field: str
    content: bytes


type _MultipartForm = tuple[tuple[tuple[str, str], ...], Upload | None]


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
    upload: Upload | None = None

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
    if _MALFORMED_ESCAPE.search(escaped) or escaped.translate(None, _ALWAYS_ESCAPED) != escaped:
        raise ValueError("invalid form encoding")
    return a2b_qp(escaped.replace(b"+", b" ").replace(b"=", b"=3D").replace(b"%", b"=")).decode()


def parse_form_fields(http_request: Request) -> tuple[tuple[str, str], ...]:
    """Decode the fields of a submitted form, without verifying its token.

    Raises:
        BadSignatureError: The request is cross-origin or malformed, or has too many fields.
    """
    if is_multipart(http_request):
        return _parse_multipart(http_request)[0]
    try:
        return tuple((_unquote_field(name), _unquote_field(value)) for name, value in _split_form_fields(http_request))
    except ValueError as error:
        raise BadSignatureError from error


def find_form_token(http_request: Request) -> str:
    """Return a form's token or "", without decoding long values. Raise as `parse_form_fields` does."""
    if is_multipart(http_request):
        return next((value for name, value in _parse_multipart(http_request)[0] if name == "once"), "")
    return next((value for name, value in _split_form_fields(http_request) if name == b"once"), b"").decode("latin-1")


def find_upload(http_request: Request) -> Upload | None:
    """Return the file that was chosen in a form, if any. Raise as `parse_form_fields` does."""
    return _parse_multipart(http_request)[1] if is_multipart(http_request) else None


def _split_form_fields(http_request: Request) -> list[tuple[bytes, bytes]]:
    """Split a form into its undecoded names and values."""
    pieces = get_body(http_request).split(b"&", MAX_FORM_INPUTS)
    if len(pieces) > MAX_FORM_INPUTS or not is_same_origin(http_request.headers):
        raise BadSignatureError
    return [piece.partition(b"=")[::2] for piece in pieces]


def _parse_multipart(http_request: Request) -> _MultipartForm:
    """Parse the body once for each request, although its token and its fields are read separately."""
    if not hasattr(http_request.state, "multipart_form"):
        boundary = parse_options_header(http_request.headers["content-type"])[1].get(b"boundary", b"")
        body = get_body(http_request)
        if body.count(b"--" + boundary) > MAX_FORM_INPUTS or not is_same_origin(http_request.headers):
            raise BadSignatureError
        try:
            http_request.state.multipart_form = _read_parts(body, boundary)
        except ValueError as error:
            raise BadSignatureError from error
    form: _MultipartForm = http_request.state.multipart_form
    return form


def _read_parts(body: bytes, boundary: bytes) -> _MultipartForm:
    fields: list[Field] = []
    files: list[File] = []
    # No file is written to the disk. A roster can have passwords.
    parser = FormParser(
        "multipart/form-data",
        fields.append,
        files.append,
        boundary=boundary,
        config={"MAX_MEMORY_FILE_SIZE": MAX_BODY_BYTES},
    )
    parser.write(body)
    parser.finalize()
    values = tuple(((field.field_name or b"").decode(), (field.value or b"").decode()) for field in fields)
    # A browser also sends an input in which nothing was chosen, as a file without a name.
    if (file := next((file for file in files if file.file_name), None)) is None:
        return values, None
    file.file_object.seek(0)
    return values, Upload((file.field_name or b"").decode().removeprefix(_FILE_PREFIX), file.file_object.read())
