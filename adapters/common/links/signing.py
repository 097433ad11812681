"""Signed tokens for links, sessions and forms, each of which identifies a user."""

from __future__ import annotations
import hmac
from collections.abc import Mapping
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import field
from dataclasses import fields
from dataclasses import replace
from datetime import UTC
from datetime import datetime
from datetime import timedelta
from enum import StrEnum
from hashlib import sha256
from typing import Any
from typing import Final
from itsdangerous import BadData
from itsdangerous import TimestampSigner
from itsdangerous import URLSafeTimedSerializer
from itsdangerous.encoding import base64_decode
from itsdangerous.encoding import base64_encode
from adapters.common.rate_limits import Together
from bot.addresses import WEB_PLATFORM
from bot.addresses import AccountRef
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models.auth import REVERT_PERIOD
from bot.models.auth import AuthLevel
from bot.models.webhooks import Networks
from bot.ports import ADDRESSES
from bot.ports import ENDING
from bot.ports import Clock
from bot.ports import UnavailableError
from bot.ports import Vault
from bot.system import generate_key

_SECRETS: Final = "secrets of commands"
REVERT_PATH: Final = "/in/revert/"


class LinkPurpose(StrEnum):
    """The purpose of a signed token. A token signed for one purpose is invalid for all others."""

    LINK = "link"
    SESSION = "session"
    CALENDAR = "calendar"
    """Reads the calendar of the group at `group_address`, and nothing else."""
    PAGE = "page"
    SAID = "said"
    """Identifies a stored reply. Its `path` is the id of the request."""
    REVERT = "revert"
    """Reverses the email address change that `key` identifies."""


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
    """The contents of a signed token.

    Fields are serialised by position, so new fields must be added at the end.
    """

    user: str
    """The key of the user's web account. Empty for a visitor who has none yet."""
    path: str = ""
    """The command that a link opens. Empty for the inbox."""
    given: Mapping[str, str] = field(default_factory=dict)
    place: str = ""
    """The address of the group that a link or page belongs to. If it is set, entities are named by short id."""
    mail: str = ""
    """The email address that the link was sent to, if it is not yet confirmed as the user's."""
    name: str = ""
    """The name that an unknown visitor entered."""
    by_link: bool = False
    """For a page: whether a link opened it, in which case it needs no session."""
    key: str = ""
    """The unique id of a page, session or link."""
    more: int = 0
    """For a link: the days by which its usual lifetime is extended."""
    opened: str = ""
    """For a page: the id of the link that opened it. For a session: those of all its links, space-separated."""
    kept: bool = False
    """For a session: whether it survives closing the browser."""
    starts: bool = False
    about: str = ""
    """For a link and its page: space-separated hashes of what it can access after its first use (`LinkScope`)."""
    is_limited: bool = False
    """For a link and its page: whether it is restricted to its scope from the start."""
    ends: str = ""
    """For a page that a link opened: a date, such as 20270120, after which both have expired."""
    is_verified: bool = False
    """For a link: its email was sent only for signing in. For a session: such a link or a code started it."""
    started_at: int = 0
    """For a session: the Unix time at which it was authenticated. Signing it again does not escape a revocation."""
    is_unreported: bool = False
    """For a session: the member has not yet been emailed about a change that was made in it."""

    @property
    def auth(self) -> AuthLevel:
        """The authentication level of a session, or of a page that a link opened without one."""
        if self.ends or self.is_limited:
            return AuthLevel.LINK
        if self.is_verified:
            return AuthLevel.VERIFIED
        return AuthLevel.SESSION if self.is_unreported else AuthLevel.REPORTED_SESSION

    @property
    def account(self) -> AccountRef:
        """The user's web account."""
        return AccountRef(WEB_PLATFORM, "", self.user)


class BadSignatureError(Exception):
    """A token or form submission is malformed, or was not signed by this installation."""


class LinkExpiredError(Exception):
    """A correctly signed token has expired or has been revoked."""

    def __init__(self, was: LinkClaims) -> None:
        super().__init__(was.path)
        self.was = was


class LinkSigner:
    """The implementation of `WebLinks`, which signs and verifies tokens with the installation's secret.

    Args:
        secret: The installation's secret key.
        url: The public URL, without a trailing slash.
        clock: The clock that dates and expires tokens.
        sends_email: Whether users can request a link by email.
        can_store_secrets: Whether commands can store secrets in the vault.
        anyone_can_create: Whether anyone may create a group.
        webhook_networks: The private networks that webhooks may reach.
    """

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
        """The vault, which is set when the application starts."""
        self._signers = {
            purpose: URLSafeTimedSerializer(
                secret,
                purpose.value,
                signer=OurTime,
                signer_kwargs={"digest_method": sha256, "key_derivation": "hmac"},
            )
            for purpose in LinkPurpose
        }

    def sign(self, use: LinkPurpose, who: LinkClaims) -> str:
        """Serialise and sign claims as a timestamped token for one purpose."""
        values = [getattr(who, claim.name) for claim in fields(who)]
        while not values[-1]:
            values.pop()
        return str(self._signers[use].dumps(values))

    def read(self, use: LinkPurpose, written: str) -> tuple[LinkClaims, datetime]:
        """Verify a token, and return its claims and the time (UTC) at which it was signed.

        Revocations are checked by `SessionManager.verify_token`, not here.

        Raises:
            BadSignatureError: The token is not valid for this purpose.
            LinkExpiredError: The token has expired.
        """
        try:
            signature = written.rpartition(".")[2]
            if base64_encode(base64_decode(signature)) != signature.encode():
                raise BadSignatureError  # Several base64 spellings decode to the same bytes. Accept only one.
            values, signed_at = self._signers[use].loads(written, return_timestamp=True)
        except (BadData, UnicodeEncodeError) as error:
            raise BadSignatureError from error
        claims = LinkClaims(*values)
        if self._clock.now() - signed_at > LIFETIMES[use] + timedelta(days=claims.more):
            raise LinkExpiredError(claims)
        return claims, signed_at.astimezone(UTC)

    def mark(self, nonce: str) -> str:
        """Derive 128 unguessable bits from a nonce, as hex digits.

        The same nonce gives the same digest, so an email keeps its Message-ID when it is retried.
        """
        return hmac.digest(self._mail_key, nonce.encode(), "sha256").hex()[:32]

    def page(self, who: LinkClaims) -> str:
        """Sign a token for a new page, to be included in each of its forms."""
        return self.sign(
            LinkPurpose.PAGE, replace(who, path="", given={}, key=generate_key(), more=0, kept=False)
        )

    def link(self, who: LinkClaims) -> str:
        """Return the URL of a new personal link.

        Each URL is unique, even within one second, because an earlier link may already be used.
        """
        return f"{self.url}/in/{self.sign(LinkPurpose.LINK, replace(who, key=generate_key()[:6]))}"

    def way_in(self, account: AccountRef | None = None) -> str:
        """Return a personal link to the account's inbox, or the sign-in page's URL if there is no account."""
        return f"{self.url}/in" if account is None else self.link(LinkClaims(account.user))

    def address_of(self, tx: Any, account: AccountRef) -> str:
        """Return the account's email address, or "" if it is unknown or cannot be decrypted."""
        with suppress(UnavailableError):  # The address was encrypted with another key.
            return (self.vault and self.vault.read(tx, ADDRESSES, str(account))) or ""
        return ""

    def asked_together(self, account: AccountRef) -> int:
        """Count the accounts that asked to join from this account's network in the last 24 hours."""
        return self.together.how_many(str(account))

    def keep_secret(self, tx: Any, key: str, value: str) -> None:
        """Store a command's secret in the vault."""
        assert self.vault is not None, "the vault is set at start-up"
        self.vault.write(tx, _SECRETS, key, value)

    def secret(self, tx: Any, key: str) -> str:
        """Return a command's secret, or "" if it is missing or cannot be decrypted."""
        with suppress(UnavailableError):
            return (self.vault and self.vault.read(tx, _SECRETS, key)) or ""
        return ""

    def known_by(self, tx: Any, address: str) -> Sequence[AccountRef]:
        """List the accounts that the vault finds under an email address."""
        assert self.vault is not None, "the vault is set at start-up"
        return [AccountRef.parse(ref) for ref in self.vault.found(tx, ADDRESSES, address)]

    def keep(self, tx: Any, account: AccountRef, address: str) -> None:
        """Store the account's email address in the vault."""
        assert self.vault is not None, "the vault is set at start-up"
        self.vault.write(tx, ADDRESSES, str(account), address)

    def keep_previous_address(
        self, tx: Any, account: AccountRef, key: str, address: str, until: datetime
    ) -> None:
        """Store a replaced email address until a given day, so that the change can be reversed."""
        assert self.vault is not None, "the vault is set at start-up"
        self.vault.write(tx, _make_previous_space(key, until), str(account), address)

    def find_previous_address(self, tx: Any, account: AccountRef, key: str, until: datetime) -> str | None:
        """Return the email address that a change replaced, or None."""
        assert self.vault is not None, "the vault is set at start-up"
        return self.vault.read(tx, _make_previous_space(key, until), str(account))

    def make_revert_url(self, account: AccountRef, key: str) -> str:
        """Return the URL that reverses a change of email address."""
        return f"{self.url}{REVERT_PATH}{self.sign(LinkPurpose.REVERT, LinkClaims(account.user, key=key))}"


def _make_previous_space(key: str, until: datetime) -> str:
    return f"{ENDING}{until:%Y%m%d} previous address {key}"
