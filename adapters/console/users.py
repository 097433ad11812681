"""Console users and channels, and the requests that they send.

Any name is an account as soon as it is used.
"""

import re
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from adapters.console.gateway import CONSOLE_PLATFORM, CONSOLE_WORKSPACE
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Button
from bot.contracts.arguments import SELF_MENTION
from bot.contracts.interactions import Form, Request, RequestSource, SystemActor
from bot.contracts.member_sync import MemberStatus
from bot.contracts.platform_info import ChannelInfo, Mentions, PlatformInfo, PlatformUserGroup
from bot.system import generate_key

MAIN_CHANNEL = "#main"
DM_CHANNEL = "dm"
"""The name of the private conversation with the bot."""

# A negated class, because `\w` omits the combining marks of many scripts.
USER_NAME_PATTERN = r"[^\s@#:;,!?/\\|<>=(){}\[\]\"'“”„«»،؛؟、。]+"
_MENTION = rf"(?<!\w)@({USER_NAME_PATTERN})"
_NO_PLATFORM_INFO = PlatformInfo()
_TRAILING_PUNCTUATION = ".-’"
"""Characters that end a sentence, and are not part of a mentioned name."""


def make_console_account(name: str) -> AccountRef:
    """Return the console account for a name, ignoring letter case."""
    return AccountRef(CONSOLE_PLATFORM, CONSOLE_WORKSPACE, unicodedata.normalize("NFC", name).casefold())


def make_console_channel(name: str, channel: str) -> ChannelRef:
    """Return the channel for `#name`, or the user's private conversation with the bot for `dm`."""
    if channel == DM_CHANNEL:
        return ChannelRef.for_private_conversation(make_console_account(name))
    return ChannelRef(
        CONSOLE_PLATFORM,
        CONSOLE_WORKSPACE,
        unicodedata.normalize("NFC", channel.removeprefix("#")).casefold(),
    )


def list_mentioned_names(text: str) -> list[str]:
    """List the names that a text mentions with `@`."""
    return [name for match in re.findall(_MENTION, text) if (name := match.rstrip(_TRAILING_PUNCTUATION))]


def parse_console_mentions(text: str) -> Mapping[str, AccountRef]:
    """Map each `@name` in a text to its console account. As in a real chat, `@me` remains a plain word."""
    names = list_mentioned_names(text)
    return {f"@{name}": make_console_account(name) for name in names if f"@{name.casefold()}" != SELF_MENTION}


@dataclass(slots=True)
class ConsoleUsers:
    """The simulated workspace, which tracks users and roles and builds their requests."""

    locale: str = ""
    timezone: str = ""
    deactivated_accounts: set[AccountRef] = field(default_factory=set)
    """The accounts that have left the workspace."""
    accounts_by_role: dict[str, set[AccountRef]] = field(default_factory=dict)
    """The holders of each role, by a name such as "@ngo"."""
    full_names: Mapping[str, str] = field(default_factory=dict)
    """The display names that differ from the user names."""
    _run_id: str = field(default_factory=generate_key)
    _request_count: int = 0

    def make_command_request(self, name: str, line: str, channel: ChannelRef) -> Request:
        """Build the request for a typed command."""
        return replace(self._make_request(name, channel, RequestSource.LINE, line), line=line)

    def make_click_request(self, name: str, button: Button, channel: ChannelRef) -> Request:
        """Build the request for a button click."""
        request = self._make_request(name, channel, RequestSource.CLICK)
        return replace(request, path=button.path, arguments=dict(button.values))

    def make_form_request(self, name: str, form: Form, arguments: Mapping[str, str], channel: ChannelRef) -> Request:
        """Build the request for a form submission."""
        request = self._make_request(name, channel, RequestSource.FORM, " ".join(arguments.values()))
        return replace(request, path=form.path, arguments=arguments, draft_key=form.draft_key)

    def _make_request(self, name: str, channel: ChannelRef, source: RequestSource, text: str = "") -> Request:
        info = self.make_platform_info(name, channel, text)
        return Request(
            id=self.make_request_id(),
            actor=make_console_account(name),
            channel=channel,
            source=source,
            platform_info=info,
        )

    def make_request_id(self) -> str:
        """Return a new request id, which is unique across runs."""
        self._request_count += 1
        return f"{CONSOLE_PLATFORM} {self._run_id} {self._request_count}"

    def make_platform_info(self, name: str, channel: ChannelRef, text: str = "") -> PlatformInfo:
        """Describe a user, their channel and the mentions in a text, as a chat platform would."""
        channel_name = "" if channel.is_private else channel.channel
        return PlatformInfo(
            name=self.full_names.get(name, name),
            member_status=self.get_member_status(name),
            locale=self.locale,
            timezone=self.timezone,
            can_alert_channel=True,
            assignable_role_ids=frozenset(self.accounts_by_role),
            channel=ChannelInfo(name=channel_name),
            mentions=Mentions(accounts=parse_console_mentions(text)),
        )

    def get_member_status(self, name: str) -> MemberStatus:
        """Return whether a user is in the workspace, and which roles they have."""
        user_account = make_console_account(name)
        roles = frozenset(role for role, holders in self.accounts_by_role.items() if user_account in holders)
        return MemberStatus(
            user_account,
            is_present=user_account not in self.deactivated_accounts,
            role_ids=roles,
            absent_role_ids=frozenset(self.accounts_by_role) - roles,
        )

    def resolve_roles(self, request: Request, words: Sequence[str]) -> Request:
        """Return the request with those of the words that name roles resolved as user groups.

        A word names a role if that role exists, or if the request defines stakeholder groups.
        """
        sets_stakeholders = "stakeholders" in request.line or "stakeholders" in request.arguments
        roles = {
            word: PlatformUserGroup(
                name=word,
                accounts=self._list_holders(word),
                platform_role_id=word,
                member_count=len(self._list_holders(word)),
            )
            for word in words
            if word in self.accounts_by_role or sets_stakeholders
        }
        user_mentions = {
            word: user_account
            for word, user_account in request.platform_info.mentions.accounts.items()
            if word not in roles
        }
        info = replace(
            request.platform_info,
            mentionable_role_ids=frozenset(roles),
            mentions=replace(request.platform_info.mentions, user_groups=roles, accounts=user_mentions),
        )
        return replace(request, platform_info=info) if roles else request

    def _list_holders(self, role: str) -> dict[AccountRef, str]:
        present = self.accounts_by_role.get(role, set()) - self.deactivated_accounts
        return {account: self.full_names.get(account.user, account.user) for account in sorted(present, key=str)}

    def delete_role(self, role: str) -> Request:
        """Delete a role, and return the workspace event that reports this."""
        self.accounts_by_role.pop(role, None)
        return self._make_workspace_request("workspace deleted", {"roles": role})

    def make_member_status_request(self, name: str) -> Request:
        """Build the workspace event that reports a user's current status."""
        return self._make_workspace_request(
            "workspace seen", {}, PlatformInfo(name=name, member_status=self.get_member_status(name))
        )

    def _make_workspace_request(
        self, path: str, arguments: Mapping[str, str], info: PlatformInfo = _NO_PLATFORM_INFO
    ) -> Request:
        channel = ChannelRef(CONSOLE_PLATFORM, CONSOLE_WORKSPACE, "")
        return Request(
            self.make_request_id(),
            SystemActor.PLATFORM,
            channel,
            RequestSource.PLATFORM_EVENT,
            path=path,
            arguments=arguments,
            platform_info=info,
        )
