"""What only we can have written: links, sessions, and the mark of each page. All of them say who it is."""

from __future__ import annotations

import hmac
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import field, fields, replace
from datetime import UTC, datetime, timedelta
from enum import StrEnum
from hashlib import sha256
from typing import Any, Final

from itsdangerous import BadData, TimestampSigner, URLSafeTimedSerializer
from itsdangerous.encoding import base64_decode, base64_encode

from adapters.common.rate_limits import Together
from bot.addresses import WEB_PLATFORM, AccountRef
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models.auth import REVERT_PERIOD, AuthLevel
from bot.models.webhooks import Networks
from bot.ports import ADDRESSES, ENDING, Clock, UnavailableError, Vault
from bot.system import generate_key

_SECRETS: Final = "secrets of commands"
REVERT_PATH: Final = "/in/revert/"


class LinkPurpose(StrEnum):
    """What a pass is good for. No pass of one use is good for another."""

    LINK = "link"
    SESSION = "session"
    CALENDAR = "calendar"
    """Reads the calendar of the group at `place`, and nothing else."""
    PAGE = "page"
    SAID = "said"
    """Names an answer: `path` is the id of its request."""
    REVERT = "revert"
    """Reverses the change of address that `key` names."""


LIFETIMES: Final = {
    LinkPurpose.LINK: timedelta(days=30),
    LinkPurpose.SESSION: timedelta(days=30),
    LinkPurpose.CALENDAR: timedelta(days=5 * 365),
    LinkPurpose.PAGE: timedelta(days=1),
    LinkPurpose.SAID: timedelta(days=7),
    LinkPurpose.REVERT: REVERT_PERIOD,
}


@frozen
class LinkClaims:
    """Who comes in. `user` is the key of their account on the web; empty for somebody who has none yet."""

    user: str
    path: str = ""
    """The command that a link leads to, with what is `given` to it. Empty: the inbox."""
    given: Mapping[str, str] = field(default_factory=dict)
    place: str = ""
    """The address of the group where a link or a page is. There, things have the names that people give them."""
    mail: str = ""
    """The e-mail address to which the link was sent, where it is not known as theirs yet."""
    name: str = ""
    """What somebody is called whom we do not know yet."""
    by_link: bool = False
    """For a page: it was opened by a link, and needs no session."""
    key: str = ""
    """For a page, a session or a link: no other one has it."""
    more: int = 0
    """For a link: how many days longer than usual it works."""
    opened: str = ""
    """For a page: the mark of the link that opened it. For a session: those of all links that were opened in it."""
    kept: bool = False
    """For a session: it outlives the browser."""
    starts: bool = False
    """They may start a group."""
    about: str = ""
    """For a link, and a page that it opened: all that it opens once it was used (`scope.py`)."""
    is_limited: bool = False
    """For the same: it never opens more."""
    ends: str = ""
    """For a page that a link opened: a day, such as 20270120, after which both have ended."""
    is_verified: bool = False
    """For a link: its email had no other purpose than signing in. For a session: such a link or a code began it."""
    started_at: int = 0
    """For a session: the Unix time at which it was authenticated. Signing it again does not escape a revocation."""
    is_unreported: bool = False
    """For a session: the member has not yet been emailed about a change that was made in it."""

    @property
    def auth(self) -> AuthLevel:
        """The level of a session, or of a page that a link opened without one."""
        if self.ends or self.is_limited:
            return AuthLevel.LINK
        if self.is_verified:
            return AuthLevel.VERIFIED
        return AuthLevel.SESSION if self.is_unreported else AuthLevel.REPORTED_SESSION

    @property
    def account(self) -> AccountRef:
        return AccountRef(WEB_PLATFORM, "", self.user)


class BadSignatureError(Exception):
    """Nobody but us can write this, and we did not."""


class LinkExpiredError(Exception):
    """It was good once."""

    def __init__(self, was: LinkClaims) -> None:
        super().__init__(was.path)
        self.was = was


class LinkSigner:
    """Signs with the secret of the installation. `url` is the public address, without a slash at its end. `mails`:
    people can ask for a link by e-mail."""

    def __init__(
        self,
        secret: str,
        url: str,
        clock: Clock,
        *,
        mails: bool = False,
        keeps_secrets: bool = False,
        everybody_starts: bool = False,
        webhook_networks: Networks = (),
    ) -> None:
        class OurTime(TimestampSigner):
            def get_timestamp(self) -> int:
                return int(clock.now().timestamp())

        self.url, self.mails, self._clock = url, mails, clock
        self.webhook_networks = webhook_networks
        self.together = Together(clock)
        self.unreachable: LazyText | None = None
        self.keeps_secrets, self.everybody_starts = keeps_secrets, everybody_starts
        self._mail_key = hmac.digest(secret.encode(), b"marks of e-mails", "sha256")
        self.vault: Vault | None = None
        """It is there once the program runs."""
        self._signers = {
            use: URLSafeTimedSerializer(
                secret,
                use.value,
                signer=OurTime,
                signer_kwargs={"digest_method": sha256, "key_derivation": "hmac"},
            )
            for use in LinkPurpose
        }

    def sign(self, use: LinkPurpose, who: LinkClaims) -> str:
        values = [getattr(who, each.name) for each in fields(who)]
        while not values[-1]:
            values.pop()
        return str(self._signers[use].dumps(values))

    def read(self, use: LinkPurpose, written: str) -> tuple[LinkClaims, datetime]:
        """The pass, and when it was made. Raises BadSignatureError, LinkExpiredError."""
        try:
            signature = written.rpartition(".")[2]
            if base64_encode(base64_decode(signature)) != signature.encode():
                raise BadSignatureError  # Other letters can mean the same bytes.
            values, made = self._signers[use].loads(written, return_timestamp=True)
        except (BadData, UnicodeEncodeError) as odd:
            raise BadSignatureError from odd
        who = LinkClaims(*values)
        if self._clock.now() - made > LIFETIMES[use] + timedelta(days=who.more):
            raise LinkExpiredError(who)
        return who, made.astimezone(UTC)

    def mark(self, nonce: str) -> str:
        """For the Message-ID of an e-mail: 128 bits that only its reader can know, the same for each try."""
        return hmac.digest(self._mail_key, nonce.encode(), "sha256").hex()[:32]

    def page(self, who: LinkClaims) -> str:
        """The mark of a new page: it stands in each of its forms."""
        return self.sign(
            LinkPurpose.PAGE, replace(who, path="", given={}, key=generate_key(), more=0, kept=False)
        )

    def link(self, who: LinkClaims) -> str:
        """No two are alike, also within one second: the other one may have been used."""
        return f"{self.url}/in/{self.sign(LinkPurpose.LINK, replace(who, key=generate_key()[:6]))}"

    def way_in(self, account: AccountRef | None = None) -> str:
        """For commands: a link that opens somebody's inbox; without an account the page where one asks for a link."""
        return f"{self.url}/in" if account is None else self.link(LinkClaims(account.user))

    def address_of(self, tx: Any, account: AccountRef) -> str:
        with suppress(UnavailableError):  # It was written with another key.
            return (self.vault and self.vault.read(tx, ADDRESSES, str(account))) or ""
        return ""

    def asked_together(self, account: AccountRef) -> int:
        return self.together.how_many(str(account))

    def keep_secret(self, tx: Any, key: str, value: str) -> None:
        assert self.vault is not None, "the program runs"
        self.vault.write(tx, _SECRETS, key, value)

    def secret(self, tx: Any, key: str) -> str:
        with suppress(UnavailableError):
            return (self.vault and self.vault.read(tx, _SECRETS, key)) or ""
        return ""

    def known_by(self, tx: Any, address: str) -> Sequence[AccountRef]:
        assert self.vault is not None, "the program runs"
        return [AccountRef.parse(ref) for ref in self.vault.found(tx, ADDRESSES, address)]

    def keep(self, tx: Any, account: AccountRef, address: str) -> None:
        assert self.vault is not None, "the program runs"
        self.vault.write(tx, ADDRESSES, str(account), address)

    def keep_previous_address(
        self, tx: Any, account: AccountRef, key: str, address: str, until: datetime
    ) -> None:
        assert self.vault is not None, "the program runs"
        self.vault.write(tx, _make_previous_space(key, until), str(account), address)

    def find_previous_address(self, tx: Any, account: AccountRef, key: str, until: datetime) -> str | None:
        assert self.vault is not None, "the program runs"
        return self.vault.read(tx, _make_previous_space(key, until), str(account))

    def make_revert_url(self, account: AccountRef, key: str) -> str:
        return f"{self.url}{REVERT_PATH}{self.sign(LinkPurpose.REVERT, LinkClaims(account.user, key=key))}"


def _make_previous_space(key: str, until: datetime) -> str:
    return f"{ENDING}{until:%Y%m%d} previous address {key}"
