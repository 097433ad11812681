"""Lookup of users, roles and channels that an interaction refers to but does not describe."""

import asyncio
import logging
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any, Final

import discord

from adapters.discord import internals
from adapters.discord.channel_access import ChannelAccess
from adapters.discord.errors import CONNECTION_ERRORS, MALFORMED_RESPONSE_ERRORS
from adapters.discord.interaction import get_display_name
from adapters.discord.internals import Route
from adapters.discord.markup import PLATFORM
from adapters.discord.member_sync import fetch_role_holders
from bot.addresses import AccountRef
from bot.contracts.arguments import split_list
from bot.contracts.interactions import Request
from bot.contracts.mention_handles import assign_mention_handle, format_mention_handle
from bot.contracts.platform_info import MAX_USER_GROUP_SIZE, PlatformUserGroup, UserGroupLookupFailure
from bot.frozen import frozen
from bot.ports.store import UnavailableError
from bot.rendering.user_input import sanitize_text

log = logging.getLogger(__name__)

LOOKUP_TIMEOUT_SECONDS: Final = 1.0
"""How long to wait for a lookup. After that, ids are shown instead of names."""
MEMBER_LIST_TIMEOUT_SECONDS: Final = 300.0
"""How long to wait for the holders of roles. A deferred interaction can be answered for 15 minutes."""
MAX_LOOKUPS_PER_REQUEST: Final = 20
"""The maximum number of names looked up for one request."""
MAX_CACHED_NAMES: Final = 2000
_MENTION: Final = re.compile(r"<(@&|@|#)!?([0-9]{1,20})>")
"""A role, user or channel mention."""
_EMOJI: Final = re.compile(r"<a?(:\w{1,32}:)[0-9]{1,20}>")
_TIMESTAMP: Final = re.compile(r"<t:(-?[0-9]{1,12})(?::[A-Za-z])?>")
"""Discord's timestamp markup, which users paste from timestamp generators."""
_COMMAND_MENTION: Final = re.compile(r"<(/[^<>:]{1,100}):[0-9]{1,20}>")
_LOOKUP_ERRORS: Final = (discord.DiscordException, *CONNECTION_ERRORS, *MALFORMED_RESPONSE_ERRORS)
MentionPrefixAndId = tuple[str, str]
"""A mention's prefix (`@`, `@&` or `#`) and id."""


@frozen
class _DirectoryEntry:
    name: str
    is_bot: bool = False
    is_forum: bool = False
    access: ChannelAccess | None = None
    """Who may learn a channel's name. None for a user or a role, and for a name that Discord sent with a request."""


class DiscordDirectory:
    """Lookups of users, roles and channels, with an in-memory cache of names.

    `client` is set after login. A failed lookup is never raised: the request goes on without the name.
    """

    def __init__(self) -> None:
        self.client: discord.Client | None = None
        self._cache: dict[tuple[str, MentionPrefixAndId], _DirectoryEntry] = {}

    async def resolve_mentions(self, request: Request, resolved: Any) -> Request:
        """Replace the mentions in a request with names, and record the users and roles that they refer to.

        A request from a forum post is also marked as such.

        Args:
            request: The request to complete.
            resolved: The interaction's `resolved` data. Names that it contains are not fetched.
        """
        request = await self._add_forum_info(request)
        if not any("<" in text for text in (request.line, *request.arguments.values())):
            return request
        guild_id = request.channel.workspace
        mentions = dict.fromkeys(_MENTION.findall(" ".join((request.line, *request.arguments.values()))))
        included = _parse_resolved(resolved)
        for key in mentions:
            if key[0] == "#":  # Who may view a channel can change at any time.
                self._cache.pop((guild_id, key), None)
        await self._fetch_names([key for key in mentions if key not in included][:MAX_LOOKUPS_PER_REQUEST], guild_id)
        entries = {key: included.get(key) or self._cache.get((guild_id, key), _DirectoryEntry("")) for key in mentions}
        hidden = [key for key, entry in entries.items() if not _can_see_name(request, key[1], entry)]
        return _replace_mentions(request, entries | dict.fromkeys(hidden, _DirectoryEntry("")))

    async def _add_forum_info(self, request: Request) -> Request:
        """Add the forum's name to a request from a forum post, and mark the channel as accepting only posts."""
        location = request.channel
        if not location.thread:
            return request
        await self._fetch_names([("#", location.channel)], location.workspace)
        parent = self._cache.get((location.workspace, ("#", location.channel)))
        if parent is None or not parent.is_forum:
            return request
        info = replace(
            request.platform_info, channel=replace(request.platform_info.channel, is_forum=True, name=parent.name)
        )
        return replace(request, platform_info=info)

    async def resolve_roles(self, request: Request, words: Sequence[str]) -> Request:
        """Resolve role names that were typed without a mention, and list each role's holders.

        The request is returned unchanged outside a guild and before login. A role whose holders are unknown says why.
        """
        info = request.platform_info
        guild_id = request.channel.workspace
        client = self.client
        if client is None or not guild_id or not (words or info.mentions.user_groups):
            return request
        roles = dict(info.mentions.user_groups)
        try:
            async with asyncio.timeout(LOOKUP_TIMEOUT_SECONDS):
                if any(
                    word.startswith("@") and word not in roles and word not in info.mentions.accounts for word in words
                ):
                    for role in await _list_roles(client, guild_id):
                        word = format_mention_handle(sanitize_text(role.name))
                        if word in words and not role.is_default():
                            roles[word] = PlatformUserGroup(
                                name=word,
                                lookup_failure=UserGroupLookupFailure.UNSUPPORTED,
                                platform_role_id=str(role.id),
                            )
        except _LOOKUP_ERRORS as error:
            log.warning("role lookup failed: %s", type(error).__name__, extra={"action": "role_lookup_failed"})
        # @everyone has the guild's id, and Discord names it in nobody's roles.
        if listable := {word: role for word, role in roles.items() if role.platform_role_id != guild_id}:
            roles |= await _add_holders(client, guild_id, listable)
        return replace(request, platform_info=replace(info, mentions=replace(info.mentions, user_groups=roles)))

    async def has_assignable_roles(self, guild_id: str) -> bool:
        """Return whether the guild has a role other than @everyone and managed roles.

        Returns False before login or without a guild id, and True if the lookup fails.
        """
        if self.client is None or not guild_id:
            return False
        try:
            async with asyncio.timeout(LOOKUP_TIMEOUT_SECONDS):
                roles = await _list_roles(self.client, guild_id)
        except _LOOKUP_ERRORS:
            return True  # Keep the role field. At worst, its list is empty.
        return any(not role.is_default() and not role.managed for role in roles)

    async def add_role_permissions(self, request: Request) -> Request:
        """Record which roles the request's author may assign and mention. If the lookup fails, there are none."""
        info = request.platform_info
        if self.client is None or info.member_status is None or not info.mentions.user_groups:
            return request
        try:
            async with asyncio.timeout(LOOKUP_TIMEOUT_SECONDS):
                guild = await _get_guild(self.client, request.channel.workspace)
                roles = guild.roles or await guild.fetch_roles()
        except _LOOKUP_ERRORS as error:
            log.warning("role lookup failed: %s", type(error).__name__, extra={"action": "role_lookup_failed"})
            return request
        member = info.member_status
        held = [role for role in roles if role.is_default() or str(role.id) in member.role_ids]
        # A permission for this channel alone is not enough, because a group's channel may be another.
        can_mention_all = info.can_alert_channel and (
            info.is_admin or any(role.permissions.mention_everyone for role in held)
        )
        info = replace(
            info,
            assignable_role_ids=frozenset(
                str(role.id) for role in roles if _can_assign_role(member.account, role, held)
            ),
            mentionable_role_ids=frozenset(str(role.id) for role in roles if can_mention_all or role.mentionable),
        )
        return replace(request, platform_info=info)

    async def resolve_user_names(self, request: Request, words: Sequence[str]) -> Request:
        """Resolve user names that were typed without a mention.

        A name is resolved only if it matches exactly one member who is not a bot.

        At most `MAX_LOOKUPS_PER_REQUEST` names are searched, and none outside a guild or after a failed search.
        """
        known_words = {*request.platform_info.mentions.accounts, *request.platform_info.mentions.user_groups}
        names = [name for word in words for name in split_list(word) if name not in known_words]
        info = request.platform_info
        guild_id = request.channel.workspace
        client = self.client
        accounts: dict[str, AccountRef] = {}
        display_names: dict[AccountRef, str] = {}
        if client is None or not guild_id:
            return request
        for name in names[:MAX_LOOKUPS_PER_REQUEST]:
            route = Route("GET", "/guilds/{guild_id}/members/search", guild_id=guild_id)
            try:
                async with asyncio.timeout(LOOKUP_TIMEOUT_SECONDS):
                    params = {"query": name.removeprefix("@"), "limit": 10}
                    results: Any = await internals.send_request(client, route, params=params)
            except _LOOKUP_ERRORS as error:
                log.warning("member search failed: %s", type(error).__name__, extra={"action": "name_lookup_failed"})
                break
            members = [member for member in results if not member["user"].get("bot")]
            if len(members) == 1:
                account = AccountRef(PLATFORM, "", str(members[0]["user"]["id"]))
                accounts[name] = account
                display_names[account] = get_display_name(members[0], members[0]["user"])
        if not accounts:
            return request
        info = replace(
            info,
            mentions=replace(
                info.mentions,
                accounts={**info.mentions.accounts, **accounts},
                names={**info.mentions.names, **display_names},
            ),
        )
        return replace(request, platform_info=info)

    async def _fetch_names(self, keys: Iterable[MentionPrefixAndId], guild_id: str) -> None:
        client = self.client
        uncached = [key for key in keys if (guild_id, key) not in self._cache]
        if client is None or not uncached:
            return
        try:
            async with asyncio.timeout(LOOKUP_TIMEOUT_SECONDS):
                await asyncio.gather(*(self._fetch_name(client, key, guild_id) for key in uncached))
        except TimeoutError:
            log.warning("name lookup timed out", extra={"action": "name_lookup_failed"})

    async def _fetch_name(self, client: discord.Client, key: MentionPrefixAndId, guild_id: str) -> None:
        """Fetch and cache one name. Errors are logged, so that concurrent lookups are not lost."""
        prefix, entity_id = key
        try:
            match prefix:
                case "#":
                    channel = client.get_channel(int(entity_id)) or await client.fetch_channel(int(entity_id))
                    name = sanitize_text(getattr(channel, "name", None) or "")
                    entry = _DirectoryEntry(
                        name,
                        is_forum=isinstance(channel, discord.ForumChannel),
                        access=await _fetch_access(client, channel, guild_id),
                    )
                case "@&":
                    roles = await _list_roles(client, guild_id) if guild_id else ()
                    entry = _DirectoryEntry(
                        next((sanitize_text(role.name) for role in roles if role.id == int(entity_id)), "")
                    )
                case _ if guild_id:
                    member = await (await _get_guild(client, guild_id)).fetch_member(int(entity_id))
                    entry = _DirectoryEntry(sanitize_text(member.display_name), member.bot)
                case _:
                    user = await client.fetch_user(int(entity_id))
                    entry = _DirectoryEntry(sanitize_text(user.display_name), user.bot)
        except _LOOKUP_ERRORS as error:
            log.warning("name lookup failed: %s", type(error).__name__, extra={"action": "name_lookup_failed"})
            return
        if len(self._cache) >= MAX_CACHED_NAMES:
            self._cache.clear()
        self._cache[guild_id, key] = entry


async def _fetch_access(client: discord.Client, channel: object, guild_id: str) -> ChannelAccess:
    """Return who may view a channel of a guild. Nobody is taken to view a private thread, or another guild's."""
    if isinstance(channel, discord.Thread) and not channel.is_private():
        channel = channel.parent
    if not isinstance(channel, discord.abc.GuildChannel) or str(channel.guild.id) != guild_id:
        return ChannelAccess(guild_id, {}, {})
    role_permissions = {str(role.id): role.permissions for role in await _list_roles(client, guild_id)}
    overwrites = {str(target.id): overwrite.view_channel for target, overwrite in channel.overwrites.items()}
    return ChannelAccess(guild_id, role_permissions, overwrites)


def _can_see_name(request: Request, entity_id: str, entry: _DirectoryEntry) -> bool:
    """Return whether the author may learn a name. Anybody can type the id of a channel that only the bot sees."""
    if entry.access is None or entity_id in (request.channel.channel, request.channel.thread):
        return True
    member = request.platform_info.member_status
    return entry.access.can_view(member.account.user, member.role_ids) if member else entry.access.can_view()


async def _add_holders(
    client: discord.Client, guild_id: str, roles: Mapping[str, PlatformUserGroup]
) -> dict[str, PlatformUserGroup]:
    """Return the roles with their holders, or with the reason why these cannot be listed."""
    if not client.intents.members:
        return {word: replace(role, lookup_failure=UserGroupLookupFailure.INTENT_OFF) for word, role in roles.items()}
    try:
        async with asyncio.timeout(MEMBER_LIST_TIMEOUT_SECONDS):
            guild = await _get_guild(client, guild_id)
            existing_ids = {str(role.id) for role in await _list_roles(client, guild_id)}
            holders = await fetch_role_holders(guild, [role.platform_role_id for role in roles.values()])
    except (UnavailableError, *_LOOKUP_ERRORS) as error:
        log.warning("role holders not listed: %s", type(error).__name__, extra={"action": "role_lookup_failed"})
        return {word: replace(role, lookup_failure=UserGroupLookupFailure.FAILED) for word, role in roles.items()}
    listed = {}
    for word, role in roles.items():
        accounts = {
            account: sanitize_text(member.display_name)
            for account, member in holders.items()
            if role.platform_role_id in internals.get_role_ids(member)
        }
        if role.platform_role_id not in existing_ids:
            listed[word] = replace(role, lookup_failure=UserGroupLookupFailure.DELETED)
        elif len(accounts) > MAX_USER_GROUP_SIZE:
            listed[word] = replace(role, lookup_failure=UserGroupLookupFailure.TOO_LARGE)
        else:
            listed[word] = replace(role, accounts=accounts, member_count=len(accounts), lookup_failure=None)
    return listed


async def _get_guild(client: discord.Client, guild_id: str) -> discord.Guild:
    """Return the cached guild, or fetch it. In HTTP mode discord.py caches no guilds."""
    return client.get_guild(int(guild_id)) or await client.fetch_guild(int(guild_id), with_counts=False)


async def _list_roles(client: discord.Client, guild_id: str) -> Sequence[discord.Role]:
    """Return the guild's roles.

    Every guild has at least one role, so an empty list means that the cache is not filled yet.
    """
    guild = await _get_guild(client, guild_id)
    return guild.roles or await guild.fetch_roles()


def _can_assign_role(account: AccountRef, role: discord.Role, held: Sequence[discord.Role]) -> bool:
    """Apply https://discord.com/developers/docs/topics/permissions#permission-hierarchy.

    An interaction's permissions would not do: in a channel, Manage Roles only allows editing that channel.
    """
    if role.is_default() or role.managed:
        return False
    if str(role.guild.owner_id) == account.user:
        return True
    return any(own.permissions.administrator or own.permissions.manage_roles for own in held) and role < max(held)


def _read_name(entity: Mapping[str, Any]) -> str:
    return sanitize_text(str(entity.get("name") or ""))


def _parse_resolved(resolved: Any) -> dict[MentionPrefixAndId, _DirectoryEntry]:
    """Extract the names from an interaction's `resolved` data, ignoring malformed parts."""

    def read_section(name: str) -> dict[str, Mapping[str, Any]]:
        entries = resolved.get(name) if isinstance(resolved, dict) else None
        return (
            {key: entry for key, entry in entries.items() if isinstance(entry, dict)}
            if isinstance(entries, dict)
            else {}
        )

    members = read_section("members")
    return {
        **{
            ("#", entity_id): _DirectoryEntry(_read_name(channel))
            for entity_id, channel in read_section("channels").items()
        },
        **{("@&", entity_id): _DirectoryEntry(_read_name(role)) for entity_id, role in read_section("roles").items()},
        **{
            ("@", entity_id): _DirectoryEntry(get_display_name(members.get(entity_id, {}), user), bool(user.get("bot")))
            for entity_id, user in read_section("users").items()
        },
    }


def _format_timestamp(match: re.Match[str]) -> str:
    """Format timestamp markup as a UTC time that the date parser accepts."""
    try:
        return f"{datetime.fromtimestamp(int(match[1]), UTC):%Y-%m-%d %H:%M} UTC"
    except OverflowError, ValueError, OSError:
        return match[0]


def _replace_mentions(request: Request, entries: Mapping[MentionPrefixAndId, _DirectoryEntry]) -> Request:
    """Replace mentions with their names, or with ids if unknown, and other markup with plain text."""
    words: dict[MentionPrefixAndId, str] = {}
    accounts: dict[str, AccountRef] = {}
    roles: dict[str, PlatformUserGroup] = {}
    for (prefix, entity_id), entry in sorted(entries.items(), key=lambda item: item[0][0] != "@&"):
        if prefix == "@&":
            word = format_mention_handle(entry.name or entity_id)
            # Only `resolve_roles` lists the holders, because that requires the full member list.
            roles[word] = PlatformUserGroup(
                name=word, lookup_failure=UserGroupLookupFailure.UNSUPPORTED, platform_role_id=entity_id
            )
        elif prefix == "@":
            word = assign_mention_handle(AccountRef(PLATFORM, "", entity_id), entry.name, accounts, roles)
        else:
            word = f"#{entry.name or entity_id}"
        words[prefix, entity_id] = word

    def replace_markup(text: str) -> str:
        text_with_names = _MENTION.sub(lambda match: words[match[1], match[2]], text)
        return _COMMAND_MENTION.sub(r"\1", _EMOJI.sub(r"\1", _TIMESTAMP.sub(_format_timestamp, text_with_names)))

    info = replace(
        request.platform_info,
        mentions=replace(
            request.platform_info.mentions,
            accounts=accounts,
            names={account: name for account in accounts.values() if (name := entries["@", account.user].name)},
            bots=frozenset(account for account in accounts.values() if entries["@", account.user].is_bot),
            user_groups=roles,
        ),
    )
    arguments = {name: replace_markup(value) for name, value in request.arguments.items()}
    return replace(request, line=replace_markup(request.line), arguments=arguments, platform_info=info)
