"""Asks Slack what events may have told while we were away: who is in a private channel and in a user group, who was
deactivated, and which language and time zone people have."""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Mapping
from typing import Any, Final

from slack_sdk.web.async_client import AsyncWebClient

from adapters.slack.directory import Directory, Profile, patiently
from adapters.slack.errors import API_ERRORS, get_error_code
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import NotInstalledError, Workspaces
from bot.addresses import AccountRef, ChannelRef
from bot.models.interactions import PlatformInfo
from bot.models.member_sync import MemberStatus, SyncRequest
from bot.ports import UnavailableError

PRIVATE_CHANNELS: Final = "groups:read"
"""The scope with which we see who is in them."""
_PAGE: Final = 999
_ORGANISATION: Final = "E"
"""Their ids begin so."""


class SlackMemberSource:
    """`bot.jobs.member_sync.MemberSource` for Slack."""

    platform = PLATFORM
    tells_roles = True

    def __init__(self, workspaces: Workspaces, names: Directory) -> None:
        self._workspaces = workspaces
        self._names = names

    async def roles(self, look: SyncRequest) -> Mapping[str, int | None]:
        answer = await self._call(look, lambda web: web.usergroups_list, await self._workspace(look))
        enabled = {str(each["id"]) for each in answer["usergroups"]}
        return {mark: 0 if mark in enabled else None for mark in look.marks}

    async def people(self, look: SyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        """Tells all that it can before it raises UnavailableError for the rest."""
        team, workspace, fault = look.where.space, await self._workspace(look), None
        holders = {
            mark: set(
                (await self._call(look, lambda web: web.usergroups_users_list, workspace, usergroup=mark))[
                    "users"
                ]
            )
            for mark in look.marks
        }
        accounts = {user: AccountRef(PLATFORM, team, user) for users in holders.values() for user in users}
        accounts |= {account.user: account for account in look.accounts}
        # People of other workspaces can be in a shared channel. Only their own workspace knows more of them.
        own = sorted(user for user, account in accounts.items() if account.space == team)
        profiles = await self._names.many(team, own, workspace, fresh=True)
        # Everybody can read in a public channel, also in one that was private until now.
        inside, is_public = None, False
        try:
            is_public = not (await self._channel(look)).get("is_private")
            inside = None if is_public else await self._members(look)
        except UnavailableError as unknown:
            fault = unknown
        for user, account in accounts.items():
            profile = profiles.get(user, Profile())
            if profile.known and not profile.bot:
                has = frozenset(mark for mark, users in holders.items() if user in users)
                sighting = MemberStatus(account, not profile.deactivated, has, frozenset(holders) - has)
                is_here = is_public and not profile.deactivated
                yield look.where if is_here else ChannelRef(PLATFORM, team, ""), profile.facts(sighting)
            elif user in profiles and not profile.known:
                fault = UnavailableError("Slack did not tell of everybody")
            if inside is not None and not profile.deactivated:
                yield look.where, PlatformInfo(sighting=MemberStatus(account, user in inside))
        if fault is not None:
            raise fault

    async def _members(self, look: SyncRequest) -> set[str]:
        members, cursor = set[str](), ""
        while True:
            asked: dict[str, Any] = {"channel": look.where.channel, "limit": _PAGE, "cursor": cursor}
            page = await self._call(look, lambda web: web.conversations_members, **asked)
            members.update(page["members"])
            cursor = (page.get("response_metadata") or {}).get("next_cursor") or ""
            if not cursor:
                return members

    async def _channel(self, look: SyncRequest) -> Mapping[str, Any]:
        """Empty for a public channel that we may not ask about."""
        try:
            answer = await self._call(look, lambda web: web.conversations_info, channel=look.where.channel)
        except UnavailableError as refused:
            if str(refused) == "missing_scope" and await self._names.may(look.where.space, PRIVATE_CHANNELS):
                return {}
            raise
        return dict(answer["channel"])

    async def _workspace(self, look: SyncRequest) -> str:
        """Where an organisation installed us, lists of people and user groups are those of one workspace."""
        if not look.where.space.startswith(_ORGANISATION):
            return ""
        return str((await self._channel(look)).get("context_team_id") or "")

    async def _call(
        self, look: SyncRequest, method: Callable[[AsyncWebClient], Any], workspace: str = "", **given: Any
    ) -> Any:
        try:
            client = await self._workspaces.client(look.where.space, retry=True, workspace=workspace)
            return await patiently(method(client), **given)
        except (NotInstalledError, *API_ERRORS) as fault:
            raise UnavailableError(get_error_code(fault) or type(fault).__name__) from fault
