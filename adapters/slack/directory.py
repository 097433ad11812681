"""Looking up Slack users' accounts, names, locales and roles, with a one-hour cache."""

import asyncio
import logging
import re
import time
from collections.abc import AsyncIterator, Callable, Collection, Container, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from cachetools import FIFOCache

from adapters.slack.errors import API_EXCEPTION_TYPES, find_retry_after, get_error_code
from adapters.slack.interaction import get_nested_object
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import NotInstalledError, WorkspaceRegistry
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.member_sync import MemberStatus
from bot.contracts.mention_handles import assign_mention_handle
from bot.contracts.platform_info import PlatformInfo
from bot.dates import find_timezone
from bot.frozen import frozen
from bot.ports.store import ChatOperations, Store, UnavailableError
from bot.rendering.user_input import sanitize_text

log = logging.getLogger(__name__)

UNKNOWN_USER_ERROR_CODES = ("user_not_found", "user_not_visible")
PROFILE_CACHE_SECONDS = 3600.0
_SHORT_CACHE_SECONDS = 60.0
"""The cache lifetime of a hidden or deactivated user's profile."""
_LOOKUP_TIMEOUT_SECONDS = 1.0
"""How long an interaction waits for a profile."""
_MAX_CACHED_PROFILES = 10_000
MAX_MENTION_LOOKUPS_PER_TEXT = 50
_MAX_SINGLE_LOOKUPS = 50
"""The number of `users.info` calls above which `users.list` is used instead."""
_MAX_CONCURRENT_LOOKUPS = 5
_MAX_LIST_PAGES = 100
_MAX_SEARCH_PAGES = 5
_PAGE_SIZE = 1000
_MAX_RETRY_AFTER_SECONDS = 60.0
_CHANNEL_ID = re.compile(r"[CG][A-Z0-9]{2,20}")
_UNNAMED_CHANNEL = re.compile(rf"<#({_CHANNEL_ID.pattern})\|?>")
_MENTION = re.compile(r"<@([A-Z0-9]{2,20})(?:\|([^<>]*))?>")


@frozen
class UserProfile:
    """The details of a Slack user that Convenor needs."""

    name: str = ""
    locale: str = ""
    timezone: str = ""
    is_admin: bool = False
    is_lookup_successful: bool = False
    """False if the lookup failed, in which case only `is_external` can be set."""
    is_bot: bool = False
    is_deactivated: bool = False
    is_guest: bool = False
    is_external: bool = False
    """Whether the user is outside the workspace that was queried, and can see only the channels that it shares."""
    team_id: str = ""
    """The id of one of the user's own workspaces."""

    @property
    def is_full_member(self) -> bool:
        """Whether the user is known to belong to the workspace, and not as a guest."""
        return self.is_lookup_successful and not (self.is_guest or self.is_external or self.is_deactivated)

    def to_platform_info(self, status: MemberStatus | None = None) -> PlatformInfo:
        """Convert the profile, and optionally a member status, to `PlatformInfo` for the engine."""
        timezone = find_timezone(self.timezone) or ""
        return PlatformInfo(
            name=self.name,
            is_name_current=bool(self.name),
            locale=self.locale,
            timezone=timezone,
            member_status=status,
        )


@frozen
class TextWithMentions:
    """User input in which mentions have been replaced by names, with the accounts that they refer to."""

    text: str
    mentions: Mapping[str, AccountRef]
    display_names: Mapping[AccountRef, str]
    bot_accounts: frozenset[AccountRef]
    deactivated_accounts: frozenset[AccountRef]

    def add_mentions_to_platform_info(self, info: PlatformInfo) -> PlatformInfo:
        """Return a copy of `info` that includes the mentioned accounts."""
        return replace(
            info,
            mentions=replace(
                info.mentions,
                accounts=self.mentions,
                names=self.display_names,
                bots=self.bot_accounts,
                deactivated_accounts=self.deactivated_accounts,
            ),
        )


class UserDirectory:
    """A cache of Slack user profiles, filled from `users.info` and `users.list`."""

    def __init__(self, workspaces: WorkspaceRegistry, store: Store[ChatOperations]) -> None:
        self._store = store
        self._workspaces = workspaces
        self._cache: FIFOCache[tuple[str, str], tuple[float, UserProfile]] = FIFOCache(_MAX_CACHED_PROFILES)
        self._pending: dict[tuple[str, str], asyncio.Task[UserProfile]] = {}

    async def resolve_accounts(self, team: str, users: Collection[str]) -> dict[str, AccountRef]:
        """Return the account of each user, by user id.

        The user id alone identifies a person. On Enterprise Grid and in shared channels, the workspace that comes with
        it depends on the kind of payload (https://github.com/slackapi/bolt-js/issues/1875). An account therefore
        belongs to the installation `team`, unless another installation has met the user before.

        Raises:
            UnavailableError: There can be several installations, and the database cannot be read.
        """
        accounts = {user: AccountRef(PLATFORM, team, user) for user in users}
        if accounts and self._workspaces.installation_finder is not None:
            accounts.update(await self._store.read(lambda tx: tx.get_accounts_by_user_id(PLATFORM, list(users))))
        return accounts

    async def resolve_account(self, team: str, user: str, own_team: str = "") -> AccountRef:
        """Return one user's account. A new one belongs to their `own_team` if the app is installed there too."""
        own_installation = await self._workspaces.find_installation(own_team) if own_team else None
        accounts = await self.resolve_accounts(own_installation.team_id if own_installation else team, [user])
        return accounts[user]

    async def has_oauth_scope(self, team: str, scope: str) -> bool | None:
        """Return whether a workspace granted an OAuth scope, or None if that is unknown."""
        return await self._workspaces.has_oauth_scope(team, scope)

    async def can_post_in_channel(self, user: str, channel: ChannelRef) -> bool:
        """Return whether Slack confirms that a user is in a channel, and that it does not limit who posts there."""
        if not _CHANNEL_ID.fullmatch(channel.channel):
            return False
        try:
            client = await self._workspaces.get_client(channel.workspace, retry=True)
            details = (await client.conversations_info(channel=channel.channel))["channel"]
            if details.get("is_read_only") or get_nested_object(details, "properties").get("posting_restricted_to"):
                return False
            async for page in await client.conversations_members(channel=channel.channel, limit=_PAGE_SIZE):
                if user in page["members"]:
                    return True
        except (NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES) as error:
            log.info("channel lookup failed: %s", get_error_code(error), extra={"action": "channel_lookup_failed"})
        return False

    async def add_channel_names(self, team: str, text: str) -> str:
        """Add the names that Slack omits from channel mentions, as far as it tells them within a second.

        A private channel keeps its id, because people outside it may read the saved text.
        """
        names: dict[str, str] = {}

        async def load_name(channel_id: str) -> None:
            with suppress(TimeoutError, NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES):
                async with asyncio.timeout(_LOOKUP_TIMEOUT_SECONDS):
                    client = await self._workspaces.get_client(team)
                    details = (await client.conversations_info(channel=channel_id))["channel"]
                    if not details.get("is_private"):
                        names[channel_id] = str(details.get("name") or "")

        channel_ids = list(dict.fromkeys(_UNNAMED_CHANNEL.findall(text)))
        await asyncio.gather(*map(load_name, channel_ids[:_MAX_CONCURRENT_LOOKUPS]))
        return _UNNAMED_CHANNEL.sub(lambda match: f"<#{match[1]}|{names.get(match[1], '')}>", text)

    def invalidate_profile(self, team: str, user: str) -> None:
        """Remove a user's profile from the cache."""
        self._cache.pop((team, user), None)

    def get_cached_profile(self, team: str, user: str) -> UserProfile:
        """Return the cached profile, even if it has expired, or an empty profile. Slack is not called."""
        cached = self._cache.get((team, user))
        return cached[1] if cached is not None else UserProfile()

    def has_current_profile(self, team: str, user: str) -> bool:
        """Return whether `fetch_profile` can answer without calling Slack."""
        cached = self._cache.get((team, user))
        return cached is not None and cached[0] > time.monotonic()

    async def fetch_profile(self, team: str, user: str) -> UserProfile:
        """Return a user's profile from the cache, or else from Slack.

        Concurrent lookups of one user share an API call. If Slack takes more than a second, the expired
        cache entry, without an administrator's rights, or an empty profile is returned.
        """
        key = (team, user)
        if self.has_current_profile(team, user):
            return self.get_cached_profile(team, user)
        task = self._pending.get(key)
        if task is None:
            task = asyncio.create_task(self._load_profile(team, user))
            self._pending[key] = task
            task.add_done_callback(lambda _: self._pending.pop(key, None))
        done, _ = await asyncio.wait({task}, timeout=_LOOKUP_TIMEOUT_SECONDS)
        if done:
            return task.result()
        return replace(self.get_cached_profile(team, user), is_admin=False)

    async def _load_profile(self, team: str, user: str, *, retry: bool = False) -> UserProfile:
        """Call `users.info` and cache its answer, if any. With `retry`, try once more after a rate limit."""
        profile = UserProfile()
        cache_seconds = _SHORT_CACHE_SECONDS
        try:
            client = await self._workspaces.get_client(team)
            await self._workspaces.load_workspace_url(team)  # The reply may contain message links.
            call = partial(client.users_info, user=user, include_locale=True)
            response = await (call_with_retry(call) if retry else call())
            user_data = response.get("user")
            if isinstance(user_data, dict):
                profile = parse_profile(user_data, team)
                # A deactivated user may be reactivated soon.
                cache_seconds = _SHORT_CACHE_SECONDS if profile.is_deactivated else PROFILE_CACHE_SECONDS
        except (NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES) as error:
            log.info(
                "profile lookup failed: %s",
                get_error_code(error) or type(error).__name__,
                extra={"action": "profile_lookup_failed"},
            )
            if get_error_code(error) not in UNKNOWN_USER_ERROR_CODES:
                return profile
            # Slack hides a partner who shares no channel with the workspace any more.
            profile = UserProfile(is_external=True)
        self._cache[team, user] = (time.monotonic() + cache_seconds, profile)
        return profile

    async def fetch_profiles(
        self, team: str, users: Sequence[str], workspace: str, *, refresh: bool = False
    ) -> Mapping[str, UserProfile]:
        """Return the profiles of many users by user id, without a time limit.

        A user who cannot be looked up gets an empty profile. With `refresh`, the cache is ignored.
        """
        if refresh:
            for user in users:
                self.invalidate_profile(team, user)
        now = time.monotonic()
        cached = {user: self._cache.get((team, user), (0.0, UserProfile())) for user in users}
        missing = {
            user
            for user, (expires_at, profile) in cached.items()
            if expires_at <= now or not profile.is_lookup_successful
        }
        profiles = {user: profile for user, (_, profile) in cached.items() if user not in missing}
        if len(missing) > _MAX_SINGLE_LOOKUPS:
            profiles |= await self._load_from_user_list(team, workspace, missing)
            missing -= profiles.keys()
        semaphore = asyncio.Semaphore(_MAX_CONCURRENT_LOOKUPS)

        async def load(user: str) -> UserProfile:
            async with semaphore:
                return await self._load_profile(team, user, retry=True)

        batch = sorted(missing)[:_MAX_SINGLE_LOOKUPS]
        profiles |= dict(zip(batch, await asyncio.gather(*map(load, batch)), strict=True))
        return {user: profiles.get(user, UserProfile()) for user in users}

    async def _load_from_user_list(
        self, team: str, workspace: str, user_ids: Collection[str]
    ) -> Mapping[str, UserProfile]:
        """Page through `users.list` until all the given users are found."""
        profiles: dict[str, UserProfile] = {}
        async for user in self._iter_users(team, workspace, _MAX_LIST_PAGES):
            if user.get("id") in user_ids:
                profiles[str(user["id"])] = parse_profile(user, team)
                if len(profiles) == len(user_ids):
                    break
        return profiles

    async def find_users_by_name(
        self, team: str, workspace: str, search_names: Collection[str]
    ) -> Mapping[str, tuple[str, UserProfile]]:
        """Map names that were typed without a mention to user ids and profiles.

        A name is included only if exactly one active human user has it. Only the first 5,000 users of a
        workspace are searched.
        """
        matches: dict[str, list[tuple[str, UserProfile]]] = {name: [] for name in search_names}
        async for user in self._iter_users(team, workspace, _MAX_SEARCH_PAGES):
            profile = parse_profile(user, team)
            names = _list_names(user)
            if profile.is_bot or profile.is_deactivated:
                continue
            for name in search_names:
                if name.removeprefix("@").casefold() in names:
                    matches[name].append((str(user.get("id") or ""), profile))
        return {name: users[0] for name, users in matches.items() if len(users) == 1}

    async def _iter_users(self, team: str, workspace: str, max_pages: int) -> AsyncIterator[Mapping[str, Any]]:
        cursor = ""
        try:
            client = await self._workspaces.get_client(team, retry=True, workspace=workspace)
            for _ in range(max_pages):
                response = await call_with_retry(
                    client.users_list, limit=_PAGE_SIZE, cursor=cursor, include_locale=True
                )
                for user in response.get("members") or ():
                    if isinstance(user, dict):
                        yield user
                cursor = str((response.get("response_metadata") or {}).get("next_cursor") or "")
                if not cursor:
                    break
        except (NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES) as error:
            log.info(
                "user list unavailable: %s",
                get_error_code(error) or type(error).__name__,
                extra={"action": "profile_lookup_failed"},
            )

    async def resolve_mentions(self, team: str, text: str, reserved: Container[str] = ()) -> TextWithMentions:
        """Replace user mentions by names, such as `<@U1>` by `@ana`.

        Names in `reserved` already mean something else in this text, so they are not used.
        """
        if "<@" not in text:
            return TextWithMentions(text, {}, {}, frozenset(), frozenset())
        users = list(dict.fromkeys(match[1] for match in _MENTION.finditer(text)))[:MAX_MENTION_LOOKUPS_PER_TEXT]
        profiles = dict(
            zip(users, await asyncio.gather(*(self.fetch_profile(team, user) for user in users)), strict=True)
        )
        by_user = {user: await self.resolve_account(team, user, profile.team_id) for user, profile in profiles.items()}
        by_user |= await self.resolve_accounts(team, {match[1] for match in _MENTION.finditer(text)} - by_user.keys())
        accounts: dict[str, AccountRef] = {}
        names: dict[AccountRef, str] = {}

        def replace_mention(match: re.Match[str]) -> str:
            account = by_user[match[1]]
            name = (profiles[match[1]].name if match[1] in profiles else "") or match[2] or ""
            if name:
                names[account] = name
            return assign_mention_handle(account, name, accounts, reserved)

        def filter_accounts(predicate: Callable[[UserProfile], bool]) -> frozenset[AccountRef]:
            return frozenset(by_user[user] for user in users if predicate(profiles[user]))

        return TextWithMentions(
            _MENTION.sub(replace_mention, text),
            accounts,
            names,
            filter_accounts(lambda profile: profile.is_bot),
            filter_accounts(lambda profile: profile.is_deactivated),
        )


def _list_names(user: Mapping[str, Any]) -> set[str]:
    """Return all names of a user, and the first word of each, case-folded."""
    profile = get_nested_object(user, "profile")
    names = (profile.get("display_name"), profile.get("real_name"), user.get("real_name"), user.get("name"))
    folded = {str(name).casefold() for name in names if name}
    return folded | {name.split()[0] for name in folded if name.split()}


def parse_profile(user: Mapping[str, object], team: str) -> UserProfile:
    """Build a profile from a Slack user object.

    `team` is the id of the workspace or organisation that was queried.
    """
    enterprise_user = get_nested_object(user, "enterprise_user")
    enterprise_id = str(enterprise_user.get("enterprise_id") or "")
    roles = enterprise_user if enterprise_id == team else user
    profile = get_nested_object(user, "profile")
    name = profile.get("display_name") or profile.get("real_name") or user.get("real_name") or user.get("name") or ""
    locale = str(user.get("locale") or "")
    own_team = str(user.get("team_id") or team)
    # `is_stranger` is set only for those partners who share no channel with the app.
    own_teams = (own_team, enterprise_id, *(enterprise_user.get("teams") or ()))
    is_external = team not in own_teams or bool(user.get("is_stranger"))
    return UserProfile(
        sanitize_text(str(name)).strip()[:100],
        locale,
        str(user.get("tz") or ""),
        # An external user in a shared channel is an administrator of their own workspace only.
        is_admin=bool(roles.get("is_admin") or roles.get("is_owner")) and not is_external,
        is_lookup_successful=bool(user),
        is_bot=bool(user.get("is_bot")) or user.get("id") == "USLACKBOT",
        is_deactivated=bool(user.get("deleted")),
        is_guest=bool(user.get("is_restricted") or user.get("is_ultra_restricted")),
        is_external=is_external,
        team_id=own_team,
    )


async def call_with_retry(call: Any, **kwargs: Any) -> Any:
    """Call a Web API method, and retry once if it is rate limited for at most a minute."""
    try:
        return await call(**kwargs)
    except API_EXCEPTION_TYPES as error:
        delay = find_retry_after(error)
        if delay is None or delay > _MAX_RETRY_AFTER_SECONDS:
            raise
    await asyncio.sleep(delay)
    return await call(**kwargs)
