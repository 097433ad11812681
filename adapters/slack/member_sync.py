"""Polling Slack for changes whose events may have been missed during downtime.

This covers the members of private channels and user groups, deactivated accounts, and users' locales and
time zones.
"""

from collections.abc import AsyncIterator, Callable, Mapping
from typing import Any, Final

from slack_sdk.web.async_client import AsyncWebClient

from adapters.slack.directory import UserDirectory, UserProfile, call_with_retry
from adapters.slack.errors import API_EXCEPTION_TYPES, get_error_code
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import NotInstalledError, WorkspaceRegistry
from bot.addresses import ChannelRef
from bot.contracts.member_sync import MemberStatus, MemberSyncRequest
from bot.contracts.platform_info import PlatformInfo
from bot.ports.store import UnavailableError

PRIVATE_CHANNELS_OAUTH_SCOPE: Final = "groups:read"
"""The scope that is needed to list the members of private channels."""
_PAGE_SIZE: Final = 999
ENTERPRISE_ID_PREFIX: Final = "E"


class SlackMemberSource:
    """The Slack implementation of `bot.jobs.member_sync.PlatformMemberDirectory`."""

    platform = PLATFORM
    has_role_events = True

    def __init__(self, workspaces: WorkspaceRegistry, directory: UserDirectory) -> None:
        self._workspaces = workspaces
        self._directory = directory

    async def fetch_role_ids(self, request: MemberSyncRequest) -> set[str]:
        """Return the ids of the user groups that are neither deleted nor disabled."""
        response = await self._call_api(
            request, lambda web: web.usergroups_list, await self._fetch_workspace_id(request)
        )
        return {str(user_group["id"]) for user_group in response["usergroups"]}

    async def fetch_member_statuses(self, request: MemberSyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        """Yield the current status of the requested accounts and of the user groups' members.

        Raises:
            UnavailableError: A lookup failed. If it was of a profile or the channel, all other statuses are
                yielded first.
        """
        team = request.channel.workspace
        workspace = await self._fetch_workspace_id(request)
        failure = None
        group_members: dict[str, set[str]] = {}
        for group_id in request.role_ids:
            response = await self._call_api(
                request, lambda web: web.usergroups_users_list, workspace, usergroup=group_id
            )
            group_members[group_id] = set(response["users"])
        accounts = await self._directory.resolve_accounts(team, set[str]().union(*group_members.values()))
        accounts |= {account.user: account for account in request.accounts}
        # External users are missing from `users.list`. For them, only the channel's members count.
        local_users = sorted(
            user for user in accounts if not self._directory.get_cached_profile(team, user).is_external
        )
        profiles = await self._directory.fetch_profiles(team, local_users, workspace, refresh=True)
        profiles = {user: profile for user, profile in profiles.items() if not profile.is_external}
        # Anyone in the workspace can read a public channel, including one that used to be private.
        channel_members = None
        is_public = False
        try:
            channel = await self._fetch_channel(request)
            is_public = not channel.get("is_private")
            if channel and (not is_public or len(profiles) < len(accounts)):
                channel_members = await self._fetch_channel_members(request)
        except UnavailableError as error:
            failure = error
        for user, account in accounts.items():
            profile = profiles.get(user, UserProfile())
            if profile.is_lookup_successful and not profile.is_bot:
                user_groups = frozenset(group_id for group_id, users in group_members.items() if user in users)
                status = MemberStatus(
                    account, not profile.is_deactivated, user_groups, frozenset(group_members) - user_groups
                )
                can_read = is_public and not profile.is_deactivated
                yield (
                    request.channel if can_read else ChannelRef(PLATFORM, team, ""),
                    profile.to_platform_info(status),
                )
            elif user in profiles and not profile.is_lookup_successful:
                failure = UnavailableError("some Slack profiles could not be loaded")
            if channel_members is not None and not profile.is_deactivated and not (is_public and user in profiles):
                yield (
                    request.channel,
                    PlatformInfo(member_status=MemberStatus(account, user in channel_members)),
                )
        if failure is not None:
            raise failure

    async def _fetch_channel_members(self, request: MemberSyncRequest) -> set[str]:
        members = set[str]()
        cursor = ""
        while True:
            kwargs: dict[str, Any] = {
                "channel": request.channel.channel,
                "limit": _PAGE_SIZE,
                "cursor": cursor,
            }
            page = await self._call_api(request, lambda web: web.conversations_members, **kwargs)
            members.update(page["members"])
            cursor = (page.get("response_metadata") or {}).get("next_cursor") or ""
            if not cursor:
                return members

    async def _fetch_channel(self, request: MemberSyncRequest) -> Mapping[str, Any]:
        """Return the conversation object, or an empty mapping for a public channel without `channels:read`."""
        try:
            response = await self._call_api(
                request, lambda web: web.conversations_info, channel=request.channel.channel
            )
        except UnavailableError as error:
            if str(error) == "missing_scope" and await self._directory.has_oauth_scope(
                request.channel.workspace, PRIVATE_CHANNELS_OAUTH_SCOPE
            ):
                return {}
            raise
        return dict(response["channel"])

    async def _fetch_workspace_id(self, request: MemberSyncRequest) -> str:
        """Return the id of the channel's workspace.

        An organisation lists its users and user groups per workspace.
        """
        if not request.channel.workspace.startswith(ENTERPRISE_ID_PREFIX):
            return request.channel.workspace
        return str((await self._fetch_channel(request)).get("context_team_id") or "")

    async def _call_api(
        self,
        request: MemberSyncRequest,
        method: Callable[[AsyncWebClient], Any],
        workspace: str = "",
        **kwargs: Any,
    ) -> Any:
        try:
            client = await self._workspaces.get_client(request.channel.workspace, retry=True, workspace=workspace)
            return await call_with_retry(method(client), **kwargs)
        except (NotInstalledError, *API_EXCEPTION_TYPES) as error:
            raise UnavailableError(get_error_code(error) or type(error).__name__) from error
