"""Asks Discord for what an interaction does not say: names of what is mentioned, and whether a thread is in a
forum."""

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
"""Seconds that we wait for names. Without an answer we show numbers."""
MOST: Final = 20
"""The most names for which we ask at once."""
REMEMBERED: Final = 2000
_MENTION: Final = re.compile(r"<(@&|@|#)!?([0-9]{1,20})>")
"""A role, a person or a channel."""
_EMOJI: Final = re.compile(r"<a?(:\w{1,32}:)[0-9]{1,20}>")
_TIME: Final = re.compile(r"<t:(-?[0-9]{1,12})(?::[A-Za-z])?>")
"""A moment, as people copy it from the generators of such marks."""
_COMMAND: Final = re.compile(r"<(/[^<>:]{1,100}):[0-9]{1,20}>")
_FAULTS: Final = (discord.DiscordException, *CONNECTION_ERRORS, *UNREADABLE)
Mentioned = tuple[str, str]
"""The sign of a mention, and the id."""


@frozen
class _Named:
    name: str
    bot: bool = False
    takes_posts: bool = False
    """It is a forum."""


class Directory:
    """Asks Discord, and remembers while it runs. `client` is set when it has logged in."""

    def __init__(self) -> None:
        self.client: discord.Client | None = None
        self._known: dict[tuple[str, Mentioned], _Named] = {}

    async def of(self, request: Request, resolved: Any) -> Request:
        """Replaces mentions in the texts by names, and says who they are. `resolved`: the names that the
        interaction brings along. Never raises."""
        request = await self._placed(request)
        if not any("<" in text for text in (request.line, *request.given.values())):
            return request
        guild = request.channel.space
        mentions = dict.fromkeys(_MENTION.findall(" ".join((request.line, *request.given.values()))))
        known = _resolved_names(resolved)
        await self._ask([each for each in mentions if each not in known][:MOST], guild)
        names = {each: known.get(each) or self._known.get((guild, each), _Named("")) for each in mentions}
        return _readable(request, names)

    async def _placed(self, request: Request) -> Request:
        """Of a post it says that its forum takes no messages, and how the forum is called."""
        where = request.channel
        if not where.thread:
            return request
        await self._ask([("#", where.channel)], where.space)
        channel = self._known.get((where.space, ("#", where.channel)))
        if channel is None or not channel.takes_posts:
            return request
        known = replace(request.known, takes_no_messages=True, channel=channel.name)
        return replace(request, known=known)

    async def with_roles(self, request: Request, typed: Sequence[str]) -> Request:
        """Finds roles that were typed without a mention, and says how many people have each. Never raises."""
        known, guild, client = request.known, request.channel.space, self.client
        if client is None or not guild or not (typed or known.user_groups):
            return request
        roles = dict(known.user_groups)
        try:
            async with asyncio.timeout(WITHIN):
                if any(
                    word.startswith("@") and word not in roles and word not in known.mentions
                    for word in typed
                ):
                    for role in await _roles(client, guild):
                        word = handle(sanitize(role.name))
                        if word in typed and not role.is_default():
                            roles[word] = UserGroup(
                                name=word, unread=UserGroupFailure.NEVER, mark=str(role.id)
                            )
                counts = await (await _guild(client, guild)).role_member_counts() if roles else {}
                people = {str(role.id): count for role, count in counts.items()}
        except _FAULTS as away:
            log.warning("roles not counted: %s", type(away).__name__, extra={"action": "roles_unknown"})
            people = {}
        counted = {word: replace(role, people=people.get(role.mark, 0)) for word, role in roles.items()}
        return replace(request, known=replace(known, user_groups=counted))

    async def has_roles(self, guild: str) -> bool:
        """Whether the server has any role that people can have. Never raises."""
        if self.client is None or not guild:
            return False
        try:
            async with asyncio.timeout(WITHIN):
                roles = await _roles(self.client, guild)
        except _FAULTS:
            return True  # Then people see that there is none.
        return any(not role.is_default() and not role.managed for role in roles)

    async def called(self, request: Request, typed: Sequence[str]) -> Request:
        """Finds people by names that were typed without a mention. A name counts if it fits only one person.
        Never raises."""
        known_words = {*request.known.mentions, *request.known.user_groups}
        names = [name for word in typed for name in split_list(word) if name not in known_words]
        known, guild, client = request.known, request.channel.space, self.client
        people: dict[str, AccountRef] = {}
        shown: dict[AccountRef, str] = {}
        if client is None or not guild:
            return request
        for name in names[:MOST]:
            route = Route("GET", "/guilds/{guild_id}/members/search", guild_id=guild)
            try:
                async with asyncio.timeout(WITHIN):
                    params = {"query": name.removeprefix("@"), "limit": 10}
                    answer: Any = await internals.request(client, route, params=params)
            except _FAULTS as away:
                log.warning("a name not found: %s", type(away).__name__, extra={"action": "names_unknown"})
                break
            members = [each for each in answer if not each["user"].get("bot")]
            if len(members) == 1:
                account = AccountRef(PLATFORM, "", str(members[0]["user"]["id"]))
                people[name], shown[account] = account, name_of(members[0], members[0]["user"])
        if not people:
            return request
        known = replace(known, mentions={**known.mentions, **people}, names={**known.names, **shown})
        return replace(request, known=known)

    async def _ask(self, wanted: Iterable[Mentioned], guild: str) -> None:
        client = self.client
        unknown = [each for each in wanted if (guild, each) not in self._known]
        if client is None or not unknown:
            return
        try:
            async with asyncio.timeout(WITHIN):
                await asyncio.gather(*(self._one(client, each, guild) for each in unknown))
        except TimeoutError:
            log.warning("names not known in time", extra={"action": "names_unknown"})

    async def _one(self, client: discord.Client, each: Mentioned, guild: str) -> None:
        """Asks for one name. If that fails, the others are not lost."""
        sign, number = each
        try:
            match sign:
                case "#":
                    channel = client.get_channel(int(number)) or await client.fetch_channel(int(number))
                    name = sanitize(getattr(channel, "name", None) or "")
                    named = _Named(name, takes_posts=isinstance(channel, discord.ForumChannel))
                case "@&":
                    roles = await _roles(client, guild) if guild else ()
                    named = _Named(
                        next((sanitize(role.name) for role in roles if role.id == int(number)), "")
                    )
                case _ if guild:
                    member = await (await _guild(client, guild)).fetch_member(int(number))
                    named = _Named(sanitize(member.display_name), member.bot)
                case _:
                    user = await client.fetch_user(int(number))
                    named = _Named(sanitize(user.display_name), user.bot)
        except _FAULTS as away:
            log.warning("a name not known: %s", type(away).__name__, extra={"action": "names_unknown"})
            return
        if len(self._known) >= REMEMBERED:
            self._known.clear()
        self._known[guild, each] = named


async def _guild(client: discord.Client, guild: str) -> discord.Guild:
    """Over HTTP, discord.py knows no server."""
    return client.get_guild(int(guild)) or await client.fetch_guild(int(guild), with_counts=False)


async def _roles(client: discord.Client, guild: str) -> Sequence[discord.Role]:
    """Each server has at least one. Right after the start, discord.py may not know them yet."""
    server = await _guild(client, guild)
    return server.roles or await server.fetch_roles()


def _called(thing: Mapping[str, Any]) -> str:
    return sanitize(str(thing.get("name") or ""))


def _resolved_names(resolved: Any) -> dict[Mentioned, _Named]:
    """The names that an interaction brings along."""

    def part(name: str) -> dict[str, Mapping[str, Any]]:
        entries = resolved.get(name) if isinstance(resolved, dict) else None
        return (
            {key: each for key, each in entries.items() if isinstance(each, dict)}
            if isinstance(entries, dict)
            else {}
        )

    members = part("members")
    return {
        **{("#", number): _Named(_called(channel)) for number, channel in part("channels").items()},
        **{("@&", number): _Named(_called(role)) for number, role in part("roles").items()},
        **{
            ("@", number): _Named(name_of(members.get(number, {}), user), bool(user.get("bot")))
            for number, user in part("users").items()
        },
    }


def _moment(match: re.Match[str]) -> str:
    """The moment as it can be read and typed."""
    try:
        return f"{datetime.fromtimestamp(int(match[1]), UTC):%Y-%m-%d %H:%M} UTC"
    except (OverflowError, ValueError, OSError):
        return match[0]


def _readable(request: Request, names: Mapping[Mentioned, _Named]) -> Request:
    """Replaces mentions by `names`. Without a name, by the id."""
    words: dict[Mentioned, str] = {}
    people: dict[str, AccountRef] = {}
    roles: dict[str, UserGroup] = {}
    for (sign, number), named in sorted(names.items(), key=lambda each: each[0][0] != "@&"):
        if sign == "@&":
            word = handle(named.name or number)
            # We do not read who has a role: that would need a list of all members.
            roles[word] = UserGroup(name=word, unread=UserGroupFailure.NEVER, mark=number)
        elif sign == "@":
            word = mention(AccountRef(PLATFORM, "", number), named.name, people, roles)
        else:
            word = f"#{named.name or number}"
        words[sign, number] = word

    def read(text: str) -> str:
        named = _MENTION.sub(lambda match: words[match[1], match[2]], text)
        return _COMMAND.sub(r"\1", _EMOJI.sub(r"\1", _TIME.sub(_moment, named)))

    known = replace(
        request.known,
        mentions=people,
        names={account: name for account in people.values() if (name := names["@", account.user].name)},
        bots=frozenset(account for account in people.values() if names["@", account.user].bot),
        user_groups=roles,
    )
    given = {name: read(value) for name, value in request.given.items()}
    return replace(request, line=read(request.line), given=given, known=known)
