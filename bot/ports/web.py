"""The services that the web adapter offers to features."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any, Protocol

from bot.addresses import AccountRef
from bot.contracts.webhooks import IpNetworks
from bot.i18n import LazyText


class StoredValues(Protocol):
    """Email addresses and secrets, which are stored encrypted."""

    def save_secret(self, tx: Any, key: str, value: str) -> None:
        """Store a feature's secret, encrypted, under a key."""

    def read_secret(self, tx: Any, key: str) -> str:
        """Return a stored secret, or "" if it is missing or cannot be decrypted."""

    def read_email_address(self, tx: Any, account: AccountRef) -> str:
        """Return the address of an email account, or "" if it is missing or cannot be decrypted."""

    def list_accounts_by_email(self, tx: Any, address: str) -> Sequence[AccountRef]:
        """List the accounts whose email is delivered to the same mailbox as this address."""

    def save_email_address(self, tx: Any, account: AccountRef, address: str) -> None:
        """Store the first email address of an account. Later changes go through the command `account email`."""

    def save_previous_email_address(
        self, tx: Any, account: AccountRef, key: str, address: str, until: datetime
    ) -> None:
        """Store the address that the change `key` replaced. It is deleted after the day of `until`."""

    def find_previous_email_address(self, tx: Any, account: AccountRef, key: str, until: datetime) -> str | None:
        """Return the address that the change `key` replaced, or None if it is no longer stored.

        `until` must be the value that was passed to `save_previous_email_address`.
        """


class JoinRequestCounter(Protocol):
    """The recent requests to join on the web, by the network that they came from."""

    def count_accounts_on_same_network(self, account: str) -> int:
        """Count today's requests to join from the same network as this account's, including it. 0 means unknown."""


class WebServices(Protocol):
    """The web adapter's services to features: links to its pages, email addresses and secrets."""

    url: str
    """The base URL of the pages, without a trailing slash."""
    can_send_email: bool
    """Whether people can request a sign-in link by email."""

    unreachable_reason: LazyText | None
    """Why invitations are withheld because their links may not open from outside, or None if they do."""
    has_open_signup: bool
    """Whether anyone may create a group. Emails to new addresses are then limited by `EmailQuota`."""
    webhook_networks: IpNetworks
    """The private networks that the operator allows webhooks to be sent to."""

    @property
    def stored(self) -> StoredValues:
        """The email addresses and secrets."""

    @property
    def join_request_tracker(self) -> JoinRequestCounter:
        """The recent requests to join."""

    def make_sign_in_url(self) -> str:
        """Return the URL of the sign-in page."""

    def make_keyed_digest(self, nonce: str) -> str:
        """Return a hash of a text that cannot be computed without the server's key."""

    def make_event_url(self, group_id: int, uid: str, since: datetime) -> str:
        """Return a link that downloads one of a group's calendar events for a day, without signing in.

        Only the events after `since` are searched for it.
        """

    def make_revert_email_change_url(self, key: str) -> str:
        """Return the link that reverses a change of address. It works even if the account's links are revoked."""
