"""Authentication of browser requests, by session cookie or by the token of a page that a link opened."""

from __future__ import annotations
import re
from binascii import a2b_qp
from collections.abc import Mapping
from dataclasses import replace
from datetime import UTC
from datetime import datetime
from hashlib import sha256
from hmac import compare_digest
from typing import Final
from adapters.common.links.short import lengthen
from adapters.common.links.signing import LIFETIMES
from adapters.common.links.signing import BadSignatureError
from adapters.common.links.signing import LinkClaims
from adapters.common.links.signing import LinkExpiredError
from adapters.common.links.signing import LinkPurpose
from adapters.common.links.signing import LinkSigner
from bot.addresses import AccountRef
from bot.engine.platform import HttpRequest
from bot.frozen import frozen
from bot.ports import ADDRESSES
from bot.ports import Clock
from bot.ports import Store
from bot.ports import Transaction
from bot.ports import Vault
from bot.system import generate_key

_ENDED: Final = "plain.web ended"
"""The vault namespace for what signing out on one device has revoked. It holds no secrets."""
_SINGLE: Final = "single"
"""Prefix of the per-user entry that lists individually revoked session keys and link ids."""
_REMEMBERED: Final = 200
_WROTE = "-wrote"
_WROTE_FOR = 3600
_FIELDS: Final = 200
_MOST: Final = 3 * 64 * 1024
"""Limit for one percent-encoded field, which takes up to three bytes for each byte of text."""
_NO_LETTER: Final = re.compile(rb"%(?![0-9A-Fa-f]{2})|[\x00- ]")
"""Malformed escapes and raw control characters, which browsers never send in a form."""


@frozen
class FormSubmission:
    """An authenticated form submission from one of this site's pages."""

    page: LinkClaims
    """The claims in the page's form token."""
    session: LinkClaims | None
    """The browser's session, or None if it is not signed in."""
    fields: tuple[tuple[str, str], ...]
    received_at: int = 0
    """The Unix time just before the credentials were checked."""

    def one(self, name: str) -> str:
        """Return the first value of a field without surrounding whitespace, or "" if it is absent."""
        return next((value.strip() for field, value in self.fields if field == name), "")


class TooLong(BadSignatureError):
    """A form field exceeds the size limit."""


def from_here(headers: Mapping[str, str]) -> bool:
    """Return whether the browser's headers are consistent with a request from this site.

    This site sends `Referrer-Policy: no-referrer`, so its forms have the `Origin` "null".
    """
    if headers.get("sec-fetch-site", "same-origin") not in ("same-origin", "none"):
        return False
    origin = headers.get("origin", "null")
    return origin == "null" or origin.partition("://")[2] == headers.get("host")


def _decoded(escaped: bytes) -> str:
    """Decode a percent-encoded field name or value.

    This uses the quoted-printable decoder of `binascii`, which is 40 times as fast as urllib. A hostile
    request can contain a million escapes.

    Raises:
        ValueError: The encoding is invalid.
    """
    if _NO_LETTER.search(escaped):
        raise ValueError("invalid form encoding")
    return a2b_qp(escaped.replace(b"+", b" ").replace(b"=", b"=3D").replace(b"%", b"=")).decode()


def _cookie_in(headers: Mapping[str, str], name: str) -> str:
    cookies = (part.strip().partition("=") for part in headers.get("cookie", "").split(";"))
    return next((value for cookie_name, _, value in cookies if cookie_name == name), "")


def fields_of(arrived: HttpRequest) -> tuple[tuple[str, str], ...]:
    """Decode the fields of a submitted form, without verifying its token.

    Raises:
        BadSignatureError: The request is cross-origin or malformed, or has too many fields.
        FieldTooLongError: A field exceeds the size limit.
    """
    try:
        return tuple((_decoded(name), _decoded(value)) for name, value in _pairs(arrived))
    except ValueError as error:
        raise BadSignatureError from error


def _pairs(arrived: HttpRequest) -> list[tuple[bytes, bytes]]:
    pieces = arrived.body.split(b"&", _FIELDS)
    if len(pieces) > _FIELDS or not from_here(arrived.headers):
        raise BadSignatureError
    if max(map(len, pieces)) > _MOST:
        raise TooLong
    return [piece.partition(b"=")[::2] for piece in pieces]


def mark_of(link: str) -> str:
    """Return a hash that identifies a link's token but grants no access."""
    return sha256(link.encode()).hexdigest()[:16]


class Sessions:
    """A manager of session cookies, which also verifies signed tokens against revocations."""

    def __init__(self, links: LinkSigner, store: Store[Transaction], vault: Vault, clock: Clock) -> None:
        self._links = links
        self._store = store
        self._vault = vault
        self._clock = clock
        self._safe = links.url.startswith("https://")
        self._name = "__Host-convenor" if self._safe else "convenor"

    async def read(self, use: LinkPurpose, written: str) -> tuple[LinkClaims, datetime]:
        """Verify a token, and return its claims and the time at which it was signed.

        Raises:
            BadSignatureError: The token is not valid for this purpose.
            LinkExpiredError: The token has expired or has been revoked.
        """
        signed = await lengthen(self._vault, written) if use is LinkPurpose.LINK else written
        claims, signed_at = self._links.read(use, signed)
        # A page that a link opened is revoked together with that link.
        by_link = use is LinkPurpose.LINK or (use is LinkPurpose.PAGE and claims.by_link)
        if use is LinkPurpose.LINK:
            ids = {mark_of(written)}
        elif by_link:
            ids = set(claims.opened.split())
        else:
            ids = {claims.key}
        issued_at = (
            datetime.fromtimestamp(claims.started_at, UTC) if use is LinkPurpose.SESSION else signed_at
        )
        # An unknown visitor's link signs in to any account that already has its address.
        known_accounts = await self._vault.keys(ADDRESSES, claims.mail) if claims.name and claims.mail else ()
        accounts = (claims.account, *map(AccountRef.parse, known_accounts))

        def is_revoked(tx: Transaction) -> bool:
            if use is LinkPurpose.PAGE and not by_link:  # The page's session is verified separately.
                return False
            revoked_ids = (
                self._vault.read(tx, _ENDED, f"{_SINGLE} {account.user}") or "" for account in accounts
            )
            revoked_times = (tx.find_revoked_at(account, is_link=by_link) for account in accounts)
            return bool(ids & set(" ".join(revoked_ids).split())) or any(
                issued_at <= revoked_at for revoked_at in revoked_times if revoked_at
            )

        if await self._store.read(is_revoked):
            raise LinkExpiredError(claims)
        return claims, signed_at

    async def of(self, headers: Mapping[str, str]) -> LinkClaims | None:
        """Return the claims of the request's session cookie, or None if it is missing or invalid."""
        try:
            return (await self.read(LinkPurpose.SESSION, _cookie_in(headers, self._name)))[0]
        except (BadSignatureError, LinkExpiredError):
            return None

    def wrote(self, who: LinkClaims) -> dict[str, str]:
        """Return headers that mark the browser in which an unknown visitor wrote a contribution.

        The cookie does not sign anyone in.
        """
        return self._cookie(self._links.mark(f"wrote {who.user}"), _WROTE_FOR, _WROTE)

    def has_written(self, who: LinkClaims, headers: Mapping[str, str]) -> bool:
        """Return whether this browser wrote the contribution that a link carries.

        Email scanners lack the cookie. The IP address would prove nothing, because a whole conference can
        share one.
        """
        cookie = _cookie_in(headers, self._name + _WROTE)
        return compare_digest(cookie.encode(errors="replace"), self._links.mark(f"wrote {who.user}").encode())

    def key_of(self, arrived: HttpRequest) -> str:
        """Derive an unguessable key from a request, which is the same if the form is submitted twice."""
        return self._links.mark(f"form {sha256(arrived.path.encode() + arrived.body).hexdigest()}")

    def begun(self, who: LinkClaims) -> dict[str, str]:
        """Return headers that set the session cookie.

        The cookie lasts until the browser closes, or for the session's full lifetime if it is persistent.
        """
        session = replace(
            who, key=who.key or generate_key(), started_at=who.started_at or self._get_timestamp()
        )
        max_age = int(LIFETIMES[LinkPurpose.SESSION].total_seconds()) if who.kept else None
        return self._cookie(self._links.sign(LinkPurpose.SESSION, session), max_age)

    def _get_timestamp(self) -> int:
        return int(self._clock.now().timestamp())

    def left(self) -> dict[str, str]:
        """Return headers that delete the session cookie and clear the browser's data for this site."""
        return {**self._cookie("", 0), "Clear-Site-Data": '"cache", "cookies", "storage"'}

    def _cookie(self, value: str, age: int | None, kind: str = "") -> dict[str, str]:
        parts = [f"{self._name}{kind}={value}", "Path=/", "HttpOnly", "SameSite=Lax"]
        parts += ["Secure"] if self._safe else []
        parts += [] if age is None else [f"Max-Age={age}"]
        return {"Set-Cookie": "; ".join(parts), "Cache-Control": "no-store"}

    async def end(self, session: LinkClaims) -> None:
        """Revoke one session, and the links that were opened in it.

        Those links remain in the browser's history, where its next user could find them.
        """
        key = f"{_SINGLE} {session.user}"
        revoked = (await self._vault.get(_ENDED, key) or "").split()
        revoked += [session.key, *session.opened.split()]
        await self._vault.put(_ENDED, key, " ".join(revoked[-_REMEMBERED:]))

    async def posted(self, arrived: HttpRequest) -> FormSubmission:
        """Authenticate a form submission by its form token and session.

        Raises:
            BadSignatureError: The form does not come from a page that was served to this user.
            FieldTooLongError: A field exceeds the size limit.
            LinkExpiredError: The page has expired, or its link has been revoked.
        """
        try:
            token = next((_decoded(value) for name, value in _pairs(arrived) if name == b"once"), "")
        except ValueError as error:
            raise BadSignatureError from error
        received_at = self._get_timestamp()
        page, _ = await self.read(LinkPurpose.PAGE, token)
        fields = fields_of(arrived)
        session = await self.of(arrived.headers)
        if page.user and not page.by_link and (session is None or session.user != page.user):
            raise BadSignatureError
        return FormSubmission(page, session, fields, received_at)
