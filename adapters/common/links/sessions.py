"""Who asks: by the session in a cookie, or by a page that a link opened."""

from __future__ import annotations

import re
from binascii import a2b_qp
from collections.abc import Mapping
from dataclasses import replace
from datetime import UTC, datetime
from hashlib import sha256
from hmac import compare_digest
from typing import Final

from adapters.common.links.short import lengthen
from adapters.common.links.signing import (
    LIFETIMES,
    BadSignatureError,
    LinkClaims,
    LinkExpiredError,
    LinkPurpose,
    LinkSigner,
)
from bot.addresses import AccountRef
from bot.engine.platform import HttpRequest
from bot.frozen import frozen
from bot.ports import ADDRESSES, Clock, Store, Transaction, Vault
from bot.system import generate_key

_ENDED: Final = "plain.web ended"
"""Where the vault keeps what was ended by signing out on one device: nothing secret."""
_SINGLE: Final = "single"
"""There, of each person: the keys of sessions, and the marks of links, that were ended alone."""
_REMEMBERED: Final = 200
_WROTE, _WROTE_FOR = "-wrote", 3600
"""The end of the name of a second cookie, and the seconds that it lasts."""
_FIELDS: Final = 200
"""In one form, at most."""
_MOST: Final = 3 * 64 * 1024
"""Bytes of one field at most, as a browser sends it: three for each."""
_NO_LETTER: Final = re.compile(rb"%(?![0-9A-Fa-f]{2})|[\x00- ]")
"""What no browser sends in a form."""


@frozen
class Posted:
    """What a page of ours sent. `page` is its mark; `session` the one that there was."""

    page: LinkClaims
    session: LinkClaims | None
    fields: tuple[tuple[str, str], ...]
    received_at: int = 0
    """The Unix time before its credentials were checked."""

    def one(self, name: str) -> str:
        return next((value.strip() for field, value in self.fields if field == name), "")


class TooLong(BadSignatureError):
    """A text in the form is too long."""


def from_here(headers: Mapping[str, str]) -> bool:
    """Whether a page of this site sent a form, as far as the browser says. Ours send no address along, so their
    `Origin` is "null"."""
    if headers.get("sec-fetch-site", "same-origin") not in ("same-origin", "none"):
        return False
    origin = headers.get("origin", "null")
    return origin == "null" or origin.partition("://")[2] == headers.get("host")


def _decoded(escaped: bytes) -> str:
    """A name or a value of a form. `binascii` reads the escapes of e-mails, and is 40 times as fast as urllib: somebody
    might send a million of them. Raises ValueError."""
    if _NO_LETTER.search(escaped):
        raise ValueError("no browser sends this")
    return a2b_qp(escaped.replace(b"+", b" ").replace(b"=", b"=3D").replace(b"%", b"=")).decode()


def _cookie_in(headers: Mapping[str, str], name: str) -> str:
    cookies = (part.strip().partition("=") for part in headers.get("cookie", "").split(";"))
    return next((value for each, _, value in cookies if each == name), "")


def fields_of(arrived: HttpRequest) -> tuple[tuple[str, str], ...]:
    """What a page of this site sent, whatever its mark says. Raises BadSignatureError, TooLong."""
    try:
        return tuple((_decoded(name), _decoded(value)) for name, value in _pairs(arrived))
    except ValueError as odd:
        raise BadSignatureError from odd


def _pairs(arrived: HttpRequest) -> list[tuple[bytes, bytes]]:
    pieces = arrived.body.split(b"&", _FIELDS)
    if len(pieces) > _FIELDS or not from_here(arrived.headers):
        raise BadSignatureError
    if max(map(len, pieces)) > _MOST:
        raise TooLong
    return [piece.partition(b"=")[::2] for piece in pieces]


def mark_of(link: str) -> str:
    """Tells one link from others, and opens nothing."""
    return sha256(link.encode()).hexdigest()[:16]


class Sessions:
    def __init__(self, links: LinkSigner, store: Store[Transaction], vault: Vault, clock: Clock) -> None:
        self._links = links
        self._store = store
        self._vault = vault
        self._clock = clock
        self._safe = links.url.startswith("https://")
        self._name = "__Host-convenor" if self._safe else "convenor"

    async def read(self, use: LinkPurpose, written: str) -> tuple[LinkClaims, datetime]:
        """Raises BadSignatureError, and LinkExpiredError also where the person ended it."""
        signed = await lengthen(self._vault, written) if use is LinkPurpose.LINK else written
        who, made = self._links.read(use, signed)
        # A page that a link opened is good as long as the link.
        by_link = use is LinkPurpose.LINK or (use is LinkPurpose.PAGE and who.by_link)
        own = (
            {mark_of(written)}
            if use is LinkPurpose.LINK
            else set(who.opened.split())
            if by_link
            else {who.key}
        )
        issued_at = datetime.fromtimestamp(who.started_at, UTC) if use is LinkPurpose.SESSION else made
        # A stranger's link signs in to the account that already has its address.
        known = await self._vault.keys(ADDRESSES, who.mail) if who.name and who.mail else ()
        accounts = (who.account, *map(AccountRef.parse, known))

        def is_revoked(tx: Transaction) -> bool:
            if use is LinkPurpose.PAGE and not by_link:  # It is only as good as the session that sends it.
                return False
            singly = (self._vault.read(tx, _ENDED, f"{_SINGLE} {account.user}") or "" for account in accounts)
            times = (tx.find_revoked_at(account, is_link=by_link) for account in accounts)
            return bool(own & set(" ".join(singly).split())) or any(
                issued_at <= time for time in times if time
            )

        if await self._store.read(is_revoked):
            raise LinkExpiredError(who)
        return who, made

    async def of(self, headers: Mapping[str, str]) -> LinkClaims | None:
        """Who is signed in."""
        try:
            return (await self.read(LinkPurpose.SESSION, _cookie_in(headers, self._name)))[0]
        except (BadSignatureError, LinkExpiredError):
            return None

    def wrote(self, who: LinkClaims) -> dict[str, str]:
        """The headers that mark the browser in which a stranger wrote something. They sign nobody in."""
        return self._cookie(self._links.mark(f"wrote {who.user}"), _WROTE_FOR, _WROTE)

    def has_written(self, who: LinkClaims, headers: Mapping[str, str]) -> bool:
        """Whether this browser wrote what a link carries. A program that scans e-mails has no such mark. The same IP
        address proves nothing: a whole conference has one."""
        mark = _cookie_in(headers, self._name + _WROTE)
        return compare_digest(mark.encode(errors="replace"), self._links.mark(f"wrote {who.user}").encode())

    def key_of(self, arrived: HttpRequest) -> str:
        """A new key, but the same one for a form that is sent twice."""
        return self._links.mark(f"form {sha256(arrived.path.encode() + arrived.body).hexdigest()}")

    def begun(self, who: LinkClaims) -> dict[str, str]:
        """The headers that sign somebody in: until the browser is closed, or for as long as a session can last."""
        session = replace(
            who, key=who.key or generate_key(), started_at=who.started_at or self._get_timestamp()
        )
        age = int(LIFETIMES[LinkPurpose.SESSION].total_seconds()) if who.kept else None
        return self._cookie(self._links.sign(LinkPurpose.SESSION, session), age)

    def _get_timestamp(self) -> int:
        return int(self._clock.now().timestamp())

    def left(self) -> dict[str, str]:
        """The headers that sign somebody out, and let the browser forget our pages."""
        return {**self._cookie("", 0), "Clear-Site-Data": '"cache", "cookies", "storage"'}

    def _cookie(self, value: str, age: int | None, kind: str = "") -> dict[str, str]:
        parts = [f"{self._name}{kind}={value}", "Path=/", "HttpOnly", "SameSite=Lax"]
        parts += ["Secure"] if self._safe else []
        parts += [] if age is None else [f"Max-Age={age}"]
        return {"Set-Cookie": "; ".join(parts), "Cache-Control": "no-store"}

    async def end(self, session: LinkClaims) -> None:
        """Ends this session alone, and the links that were opened in it: they stay in the history of the browser, where
        the next person finds them."""
        place = f"{_SINGLE} {session.user}"
        ended = (await self._vault.get(_ENDED, place) or "").split()
        ended += [session.key, *session.opened.split()]
        await self._vault.put(_ENDED, place, " ".join(ended[-_REMEMBERED:]))

    async def posted(self, arrived: HttpRequest) -> Posted:
        """Raises BadSignatureError for what no page of ours sent to this person, TooLong, and LinkExpiredError
        for a page that is too old."""
        try:
            once = next((_decoded(value) for name, value in _pairs(arrived) if name == b"once"), "")
        except ValueError as odd:
            raise BadSignatureError from odd
        received_at = self._get_timestamp()
        page, _ = await self.read(LinkPurpose.PAGE, once)
        fields = fields_of(arrived)
        session = await self.of(arrived.headers)
        if page.user and not page.by_link and (session is None or session.user != page.user):
            raise BadSignatureError
        return Posted(page, session, fields, received_at)
