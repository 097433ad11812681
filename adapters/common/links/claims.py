"""The contents of each kind of signed token.

Fields are serialised by position, which keeps links short. Add a new one at the end, with an empty default.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import field
from datetime import date, timedelta
from enum import StrEnum
from typing import ClassVar, NamedTuple

from bot.addresses import WEB_PLATFORM, AccountRef
from bot.contracts.auth import EMAIL_CHANGE_REVERT_PERIOD, SIGN_IN_LINK_LIFETIME, AuthLevel
from bot.frozen import frozen


class GroupCreationGrant(StrEnum):
    """Which group the holder of a link or a form may create."""

    FIRST = "first"
    """Only the server's first group, so that the operator's link works once."""
    ANY = "any"


@frozen
class Claims:
    """The contents of a token. One that was signed for one `purpose` is invalid for all others."""

    purpose: ClassVar[str]
    lifetime: ClassVar[timedelta]


@frozen
class UserClaims(Claims):
    """The contents of a token that identifies a user."""

    user_key: str = ""
    """The key of the user's web account. Empty for a visitor who has none yet."""

    @property
    def account(self) -> AccountRef:
        """The user's web account."""
        return AccountRef(WEB_PLATFORM, "", self.user_key)


@frozen
class LinkClaims(UserClaims):
    """A personal link."""

    purpose = "link"
    lifetime = SIGN_IN_LINK_LIFETIME

    command_path: str = ""
    """The command that it opens. Empty for the inbox."""
    command_arguments: Mapping[str, str] = field(default_factory=dict)
    group_slug: str = ""
    """If it is set, the arguments name this group's entities by short id."""
    token_id: str = ""
    extra_lifetime_days: int = 0
    scope_hashes: tuple[str, ...] = ()
    """What it can access after its first use, besides its command's entities."""
    is_restricted_to_scope: bool = False
    """Whether it is restricted to its scope from the start."""
    is_verified_sign_in: bool = False
    """Whether its email was sent only for signing in."""
    unconfirmed_email: str = ""
    """The address that it was sent to, if that is not yet confirmed as the user's."""
    visitor_name: str = ""
    """The name that an unknown visitor entered."""
    return_path: str = ""
    """The path and query of the page that the visitor asked for before signing in. Empty for the inbox."""
    group_creation: GroupCreationGrant | None = None

    @property
    def proves_address(self) -> bool:
        """Whether it was sent to sign in or to confirm an address. Even a session must then submit its page."""
        return self.is_verified_sign_in or bool(self.unconfirmed_email)


class OpenedLink(NamedTuple):
    """What a page remembers of the `LinkClaims` that opened it."""

    token_hash: str
    expires_on: date
    """The day after which both the link and its pages have expired."""
    scope_hashes: tuple[str, ...]
    is_restricted_to_scope: bool
    is_verified_sign_in: bool


@frozen
class PageClaims(UserClaims):
    """The CSRF token in the forms of a page. Its last three fields mean the same as in `LinkClaims`."""

    purpose = "page"
    lifetime = timedelta(days=1)

    group_slug: str = ""
    token_id: str = ""
    link: OpenedLink | None = None
    """The link that opened the page. Without one, the token is valid only together with its user's session."""
    unconfirmed_email: str = ""
    visitor_name: str = ""
    group_creation: GroupCreationGrant | None = None


@frozen
class SessionClaims(UserClaims):
    """A session cookie."""

    purpose = "session"
    lifetime = timedelta(days=30)

    token_id: str = ""
    start_timestamp: int | None = None
    """The Unix time at which it was authenticated, so that signing it again does not escape a revocation."""
    opened_link_hashes: tuple[str, ...] = ()
    """The links that signing out revokes."""
    is_persistent: bool = False
    """Whether it survives closing the browser."""
    is_verified_sign_in: bool = False
    """Whether it was started by a code, or by a link that was sent only for signing in."""
    needs_email_after_first_change: bool = False
    """Whether the member has yet to be emailed about a change that was made in it."""

    @property
    def auth_level(self) -> AuthLevel:
        """The authentication level of the session's requests."""
        return AuthLevel.VERIFIED if self.is_verified_sign_in else AuthLevel.SESSION


@frozen
class CalendarClaims(UserClaims):
    """A subscription to one group's calendar and feed."""

    purpose = "calendar"
    lifetime = timedelta(days=5 * 365)

    group_slug: str = ""


@frozen
class EventClaims(Claims):
    """The download of one calendar event, for a member who may have no web account."""

    purpose = "event"
    lifetime = timedelta(days=1)

    group_id: int
    uid: str


@frozen
class FlashClaims(Claims):
    """A stored reply, which the page after a redirect shows as a toast to the session that caused it."""

    purpose = "flash"
    lifetime = timedelta(minutes=10)

    request_id: str
    session_id: str
    audit_kind: str = ""
    row_id: str = ""
    """The id of the element that has changed."""


@frozen
class RevertEmailClaims(Claims):
    """A link that reverses a change of email address."""

    purpose = "revert_email"
    lifetime = EMAIL_CHANGE_REVERT_PERIOD

    change_key: str


@frozen
class OidcClaims(Claims):
    """The cookie that ties an OpenID Connect sign-in to the browser that started it."""

    purpose = "oidc"
    lifetime = timedelta(minutes=15)

    key: str
    return_path: str = ""
