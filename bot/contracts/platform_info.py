"""What a platform reports about a request, its author and the people mentioned in it."""

from collections.abc import Mapping
from dataclasses import field
from enum import StrEnum

from bot.addresses import AccountRef
from bot.contracts.auth import AuthLevel
from bot.contracts.member_sync import MemberStatus
from bot.frozen import frozen
from bot.i18n import LazyText


class UserGroupLookupFailure(StrEnum):
    """The reason why the members of a user group could not be listed."""

    UNSUPPORTED = "unsupported"
    """The platform does not list them."""
    DENIED = "denied"
    """The bot lacks a permission, which an operator can grant."""
    INTENT_OFF = "intent_off"
    """The operator has not switched on the privileged intent that lists a server's members."""
    DELETED = "deleted"
    DISABLED = "disabled"
    TOO_LARGE = "too_large"
    """It has more than `MAX_USER_GROUP_SIZE` members."""
    FAILED = "failed"
    """The platform is temporarily unavailable."""


MAX_USER_GROUP_SIZE = 2000
"""The same limit as for the lines of a pasted member list."""


@frozen(kw_only=True)
class PlatformUserGroup:
    """A Slack user group or Discord role, as it was fetched for one request."""

    name: str
    """The name by which people mention it: "@civil"."""
    accounts: Mapping[AccountRef, str] = field(default_factory=dict)
    """The members who can take part, with their display names."""
    bot_and_deactivated_names: tuple[str, ...] = ()
    """The names of the bots and deactivated users in it."""
    unidentified_member_count: int = 0
    """The number of further members whom the platform did not identify."""
    lookup_failure: UserGroupLookupFailure | None = None
    """Why its members could not be listed, or None if they were."""
    missing_permission: str = ""
    """The platform's name for the permission that the bot needs to list the members."""
    platform_role_id: str = ""
    """Its id, if it can be used in a role mapping."""
    member_count: int = 0
    """The number of its members, even while `accounts` holds only a batch of them."""


@frozen
class OptionalPermission:
    """A platform permission without which the bot still works, but omits something."""

    name: str
    """Its name in the platform's settings."""
    consequence: LazyText
    """A sentence that says what happens without it."""
    is_used_on_request: bool = False
    """Whether only a feature that someone turns on needs it. The inbox does not ask for such a permission."""


@frozen(kw_only=True)
class ChannelInfo:
    """A request's channel, and what the bot may do in it."""

    name: str = ""
    """The platform's name for the channel."""
    is_forum: bool = False
    """Whether the channel holds only threads, so that nothing can be posted in it directly. Not always reported."""
    is_hidden: bool = False
    """Whether the channel is hidden from the bot or from its server's ordinary members. Not always reported."""
    is_private_with_others: bool = False
    """Whether it may come from a private conversation with other people, where the author may expect it to stay."""
    can_pin: bool = True
    """Whether the workspace lets the bot pin messages."""
    missing_view_permission: str = ""
    """The permission that the bot lacks to list the members of a private channel."""
    missing_post_permission: str = ""
    """The platform's name for the permission that the bot lacks to post in the channel. Not always reported."""
    missing_optional_permissions: tuple[OptionalPermission, ...] = ()
    """The permissions that the bot lacks in the channel, other than those that it needs to post."""


@frozen(kw_only=True)
class DisplayInfo:
    """What the reply to a request, and its form, can show."""

    has_forms: bool = True
    """Whether a form can be shown. If not, an inexact line is confirmed with a button."""
    can_refresh_forms: bool = False
    """Whether an open form can be drawn again. A submitted form's unused values are then ignored (see `FormSpec`)."""
    shows_errors_in_form: bool = False
    """Whether an invalid argument of a slash command opens its form, instead of an error with **Edit**."""
    has_role_picker: bool = False
    """Whether a form can offer the workspace's roles or user groups."""
    channel_picker_workspace: str = ""
    """The workspace whose channels a form can offer, even in a private conversation. Empty if it cannot."""
    is_home_tab: bool = False
    """Whether the reply fills the app's Home tab, which has more room than a message."""


@frozen(kw_only=True)
class Mentions:
    """The accounts and user groups that a request mentions."""

    accounts: Mapping[str, AccountRef] = field(default_factory=dict)
    """The account for each mention, keyed by its text in the request."""
    names: Mapping[AccountRef, str] = field(default_factory=dict)
    """The display names of the mentioned accounts, if the platform reports them."""
    bots: frozenset[AccountRef] = frozenset()
    """The mentioned accounts that are bots, if the platform reports it."""
    deactivated_accounts: frozenset[AccountRef] = frozenset()
    """The mentioned accounts that are deactivated."""
    user_groups: Mapping[str, PlatformUserGroup] = field(default_factory=dict)
    """The mentioned user groups, keyed by their text. They are fetched only for commands that accept one."""

    def get_display_name(self, account: AccountRef) -> str:
        """Return the name of a mentioned account, or its platform id if the name is unknown.

        Args:
            account: An account from `accounts`.
        """
        return self.names.get(account) or account.user


@frozen
class PlatformInfo:
    """What the platform reports about a request, its author and the people mentioned in it."""

    # The author
    name: str = ""
    """The author's display name."""
    email: str = ""
    """The author's email address, if they have verified it in the browser."""
    is_name_current: bool = False
    """Whether `name` is their current name throughout the platform, and so replaces the stored one."""
    locale: str = ""
    timezone: str = ""
    """The author's IANA time zone, if the platform reports it."""
    member_status: MemberStatus | None = None
    """The status of the author, or of the subject of a platform event. None if the platform reports none."""
    auth_level: AuthLevel = AuthLevel.VERIFIED
    """What the adapter knows of the credential. Handlers use `CommandContext.auth_level`, which also considers the
    account.
    """

    # What the author may do on the platform
    is_admin: bool = False
    """Whether the author administers the workspace."""
    can_create_group: bool = True
    """Whether the author may create a group in the channel, or add the channel to a group."""
    can_use_picked_channel: bool = False
    """Whether the author may post in the channel that they have picked in a private conversation."""
    can_create_events: bool = False
    """Whether the author may create scheduled events on the channel's server."""
    can_alert_channel: bool = False
    """Whether both the author and the bot are known to be allowed a `ChannelAlert` in the channel."""
    assignable_role_ids: frozenset[str] = frozenset()
    """The roles that the author could give to people without the bot. Only those in `user_groups` need be listed."""
    mentionable_role_ids: frozenset[str] = frozenset()
    """Likewise, the roles that both the author and the bot can notify with a mention."""
    missing_author_permissions: tuple[str, ...] = ()
    """The names of the permissions that the bot would use for a group in this channel, and that the author lacks."""

    # The request
    permalink: str = ""
    """The link to the chat message that the request is about, or ""."""
    channel: ChannelInfo = ChannelInfo()
    display: DisplayInfo = DisplayInfo()
    mentions: Mentions = Mentions()

    @property
    def is_author_present(self) -> bool:
        """Whether the platform confirms that the author is in the channel or workspace."""
        return self.member_status is not None and self.member_status.is_present is True
