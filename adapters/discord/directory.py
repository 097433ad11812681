"""Lookup of users, roles and channels that an interaction refers to but does not describe."""

from __future__ import annotations

import asyncio
import logging
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from typing import Any, Final

import discord

from adapters.discord import internals
from adapters.discord.errors import CONNECTION_ERRORS, UNREADABLE
from adapters.discord.interaction import name_of
from adapters.discord.internals import Route
from adapters.discord.markup import PLATFORM
from bot.addresses import AccountRef
from bot.frozen import frozen
from bot.models.arguments import split_list
from bot.models.interactions import Request, UserGroup, UserGroupFailure, handle, mention
from bot.rendering.formatter import sanitize

log = logging.getLogger(__name__)

WITHIN: Final = 1.0
"""How long to wait for a lookup. After that, ids are shown instead of names."""
MOST: Final = 20
"""The maximum number of names looked up for one request."""
REMEMBERED: Final = 2000
_MENTION: Final = re.compile(r"<(@&|@|#)!?([0-9]{1,20})>")
"""A role, user or channel mention."""
_EMOJI: Final = re.compile(r"<a?(:\w{1,32}:)[0-9]{1,20}>")
_TIME: Final = re.compile(r"<t:(-?[0-9]{1,12})(?::[A-Za-z])?>")
"""Discord's timestamp markup, which users paste from timestamp generators."""
_COMMAND: Final = re.compile(r"<(/[^<>:]{1,100}):[0-9]{1,20}>")
_FAULTS: Final = (discord.DiscordException, *CONNECTION_ERRORS, *UNREADABLE)
Mentioned = tuple[str, str]
"""A mention's prefix (`@`, `@&` or `#`) and id."""


@frozen
class _Named:
    name: str
    bot: bool = False
    takes_posts: bool = False


class Directory:
    """Lookups of users, roles and channels, with an in-memory cache of names.

    `client` is set after login. A failed lookup is never raised: the request goes on without the name.
    """

    def __init__(self) -> None:
        self.client: discord.Client | None = None
        self._known: dict[tuple[str, Mentioned], _Named] = {}

    async def of(self, request: Request, resolved: Any) -> Request:
        """Replace the mentions in a request with names, and record the users and roles that they refer to.

        A request from a forum post is also marked as such.

        Args:
            request: The request to complete.
            resolved: The interaction's `resolved` data. Names that it contains are not fetched.
        """
        request = await self._placed(request)
        if not any("<" in text for text in (request.line, *request.given.values())):
            return request
        guild_id = request.channel.space
        mentions = dict.fromkeys(_MENTION.findall(" ".join((request.line, *request.given.values()))))
        included = _resolved_names(resolved)
        await self._ask([key for key in mentions if key not in included][:MOST], guild_id)
        entries = {key: included.get(key) or self._known.get((guild_id, key), _Named("")) for key in mentions}
        return _readable(request, entries)

    async def _placed(self, request: Request) -> Request:
        """Add the forum's name to a request from a forum post, and mark the channel as accepting only posts."""
        location = request.channel
        if not location.thread:
            return request
        await self._ask([("#", location.channel)], location.space)
        parent = self._known.get((location.space, ("#", location.channel)))
        if parent is None or not parent.takes_posts:
            return request
        info = replace(request.known, takes_no_messages=True, channel=parent.name)
        return replace(request, known=info)

    async def with_roles(self, request: Request, typed: Sequence[str]) -> Request:
        """Resolve role names that were typed without a mention, and add each role's member count."""
        info, guild_id, client = request.known, request.channel.space, self.client
        if client is None or not guild_id or not (typed or info.user_groups):
            return request
        roles = dict(info.user_groups)
        try:
            async with asyncio.timeout(WITHIN):
                if any(
                    word.startswith("@") and word not in roles and word not in info.mentions for word in typed
                ):
                    for role in await _roles(client, guild_id):
                        word = handle(sanitize(role.name))
                        if word in typed and not role.is_default():
                            roles[word] = UserGroup(
                                name=word, unread=UserGroupFailure.NEVER, mark=str(role.id)
                            )
                counts = await (await _guild(client, guild_id)).role_member_counts() if roles else {}
                member_counts = {str(role.id): count for role, count in counts.items()}
        except _FAULTS as error:
            log.warning("roles not counted: %s", type(error).__name__, extra={"action": "roles_unknown"})
            member_counts = {}
        counted = {
            word: replace(role, people=member_counts.get(role.mark, 0)) for word, role in roles.items()
        }
        return replace(request, known=replace(info, user_groups=counted))

    async def has_roles(self, guild: str) -> bool:
        """Return whether the guild has a role other than @everyone and managed roles.

        Returns True if the lookup fails.
        """
        if self.client is None or not guild:
            return False
        try:
            async with asyncio.timeout(WITHIN):
                roles = await _roles(self.client, guild)
        except _FAULTS:
            return True  # Keep the role field. At worst, its list is empty.
        return any(not role.is_default() and not role.managed for role in roles)

    async def called(self, request: Request, typed: Sequence[str]) -> Request:
        """Resolve user names that were typed without a mention.

        A name is resolved only if it matches exactly one member who is not a bot.
        """
        known_words = {*request.known.mentions, *request.known.user_groups}
        names = [name for word in typed for name in split_list(word) if name not in known_words]
        info, guild_id, client = request.known, request.channel.space, self.client
        accounts: dict[str, AccountRef] = {}
        display_names: dict[AccountRef, str] = {}
        if client is None or not guild_id:
            return request
        for name in names[:MOST]:
            route = Route("GET", "/guilds/{guild_id}/members/search", guild_id=guild_id)
            try:
                async with asyncio.timeout(WITHIN):
                    params = {"query": name.removeprefix("@"), "limit": 10}
                    results: Any = await internals.request(client, route, params=params)
            except _FAULTS as error:
                log.warning("a name not found: %s", type(error).__name__, extra={"action": "names_unknown"})
                break
            members = [member for member in results if not member["user"].get("bot")]
            if len(members) == 1:
                account = AccountRef(PLATFORM, "", str(members[0]["user"]["id"]))
                accounts[name], display_names[account] = account, name_of(members[0], members[0]["user"])
        if not accounts:
            return request
        info = replace(info, mentions={**info.mentions, **accounts}, names={**info.names, **display_names})
        return replace(request, known=info)

    async def _ask(self, wanted: Iterable[Mentioned], guild: str) -> None:
        client = self.client
        uncached = [key for key in wanted if (guild, key) not in self._known]
        if client is None or not uncached:
            return
        try:
            async with asyncio.timeout(WITHIN):
                await asyncio.gather(*(self._one(client, key, guild) for key in uncached))
        except TimeoutError:
            log.warning("names not known in time", extra={"action": "names_unknown"})

    async def _one(self, client: discord.Client, each: Mentioned, guild: str) -> None:
        """Fetch and cache one name. Errors are logged, so that concurrent lookups are not lost."""
        prefix, entity_id = each
        try:
            match prefix:
                case "#":
                    channel = client.get_channel(int(entity_id)) or await client.fetch_channel(int(entity_id))
                    name = sanitize(getattr(channel, "name", None) or "")
                    entry = _Named(name, takes_posts=isinstance(channel, discord.ForumChannel))
                case "@&":
                    roles = await _roles(client, guild) if guild else ()
                    entry = _Named(
                        next((sanitize(role.name) for role in roles if role.id == int(entity_id)), "")
                    )
                case _ if guild:
                    member = await (await _guild(client, guild)).fetch_member(int(entity_id))
                    entry = _Named(sanitize(member.display_name), member.bot)
                case _:
                    user = await client.fetch_user(int(entity_id))
                    entry = _Named(sanitize(user.display_name), user.bot)
        except _FAULTS as error:
            log.warning("a name not known: %s", type(error).__name__, extra={"action": "names_unknown"})
            return
        if len(self._known) >= REMEMBERED:
            self._known.clear()
        self._known[guild, each] = entry


async def _guild(client: discord.Client, guild: str) -> discord.Guild:
    """Return the cached guild, or fetch it. In HTTP mode discord.py caches no guilds."""
    return client.get_guild(int(guild)) or await client.fetch_guild(int(guild), with_counts=False)


async def _roles(client: discord.Client, guild_id: str) -> Sequence[discord.Role]:
    """Return the guild's roles.

    Every guild has at least one role, so an empty list means that the cache is not filled yet.
    """
    guild = await _guild(client, guild_id)
    return guild.roles or await guild.fetch_roles()


def _called(thing: Mapping[str, Any]) -> str:
    return sanitize(str(thing.get("name") or ""))


def _resolved_names(resolved: Any) -> dict[Mentioned, _Named]:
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
            ("#", entity_id): _Named(_called(channel))
            for entity_id, channel in read_section("channels").items()
        },
        **{("@&", entity_id): _Named(_called(role)) for entity_id, role in read_section("roles").items()},
        **{
            ("@", entity_id): _Named(name_of(members.get(entity_id, {}), user), bool(user.get("bot")))
            for entity_id, user in read_section("users").items()
        },
    }


def _moment(match: re.Match[str]) -> str:
    """Format timestamp markup as a UTC time that the date parser accepts."""
    try:
        return f"{datetime.fromtimestamp(int(match[1]), UTC):%Y-%m-%d %H:%M} UTC"
    except (OverflowError, ValueError, OSError):
        return match[0]


def _readable(request: Request, names: Mapping[Mentioned, _Named]) -> Request:
    """Replace mentions with their names, or with ids if unknown, and other markup with plain text."""
    words: dict[Mentioned, str] = {}
    accounts: dict[str, AccountRef] = {}
    roles: dict[str, UserGroup] = {}
    for (prefix, entity_id), entry in sorted(names.items(), key=lambda item: item[0][0] != "@&"):
        if prefix == "@&":
            word = handle(entry.name or entity_id)
            # A role's members are not read, because that requires the full member list.
            roles[word] = UserGroup(name=word, unread=UserGroupFailure.NEVER, mark=entity_id)
        elif prefix == "@":
            word = mention(AccountRef(PLATFORM, "", entity_id), entry.name, accounts, roles)
        else:
            word = f"#{entry.name or entity_id}"
        words[prefix, entity_id] = word

    def replace_markup(text: str) -> str:
        text_with_names = _MENTION.sub(lambda match: words[match[1], match[2]], text)
        return _COMMAND.sub(r"\1", _EMOJI.sub(r"\1", _TIME.sub(_moment, text_with_names)))

    info = replace(
        request.known,
        mentions=accounts,
        names={account: name for account in accounts.values() if (name := names["@", account.user].name)},
        bots=frozenset(account for account in accounts.values() if names["@", account.user].bot),
        user_groups=roles,
    )
    arguments = {name: replace_markup(value) for name, value in request.given.items()}
    return replace(request, line=replace_markup(request.line), given=arguments, known=info)
