"""Looking up Slack users' names, locales and roles, with a one-hour cache."""

from __future__ import annotations

import asyncio
import logging
import re
import time
from collections import OrderedDict
from collections.abc import AsyncIterator, Callable, Collection, Container, Iterator, Mapping, Sequence
from dataclasses import field, replace
from functools import partial
from typing import Any

from adapters.slack.errors import API_ERRORS, get_error_code, retry_after
from adapters.slack.interaction import get_section
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import NotInstalledError, Workspaces
from bot.addresses import AccountRef
from bot.dates import known_zone
from bot.frozen import frozen
from bot.models.interactions import PlatformInfo, mention
from bot.models.member_sync import MemberStatus
from bot.ports import UnavailableError
from bot.rendering.formatter import sanitize

log = logging.getLogger(__name__)

KEPT = 3600.0
_AGAIN = 60.0
"""The cache lifetime of a failed lookup or of a deactivated user's profile."""
_PATIENCE = 1.0
"""How long an interaction waits for a profile."""
_MANY = 10_000
MOST_MENTIONS = 50
_ONE_BY_ONE = 50
"""The number of `users.info` calls above which `users.list` is used instead."""
_AT_ONCE = 5
_PAGES = 100
_SEARCHED = 5
_PAGE = 1000
_LONGEST = 60.0
_MENTION = re.compile(r"<@([A-Z0-9]{2,20})(?:\|([^<>]*))?>")


@frozen
class Profile:
    """The details of a Slack user that Convenor needs."""

    name: str = ""
    locale: str = ""
    zone: str = ""
    administrator: bool = False
    known: bool = False
    """False if the lookup failed, in which case all other fields have their defaults."""
    bot: bool = False
    deactivated: bool = False
    team: str = ""
    """The id of the user's own workspace, which may differ from the channel's in a shared channel."""
    organisation: str = ""
    """The id of the Enterprise Grid organisation of the user's workspace, or ""."""

    def facts(self, sighting: MemberStatus | None = None) -> PlatformInfo:
        """Convert the profile, and optionally a member status, to `PlatformInfo` for the engine."""
        timezone = known_zone(self.zone) or ""
        return PlatformInfo(
            name=self.name, current=bool(self.name), locale=self.locale, zone=timezone, sighting=sighting
        )


@frozen
class Mentions(Mapping[str, AccountRef]):
    """A mapping from mention text to accounts. Slack's raw form, `<@U1>`, always resolves."""

    team: str
    known: Mapping[str, AccountRef] = field(default_factory=dict)

    def __getitem__(self, typed: str) -> AccountRef:
        account = self.known.get(typed)
        if account is None and (raw := _MENTION.fullmatch(typed)):
            account = AccountRef(PLATFORM, self.team, raw[1])
        if account is None:
            raise KeyError(typed)
        return account

    def __iter__(self) -> Iterator[str]:
        return iter(self.known)

    def __len__(self) -> int:
        return len(self.known)


@frozen
class Typed:
    """User input in which mentions have been replaced by names, with the accounts that they refer to."""

    text: str
    mentions: Mentions
    names: Mapping[AccountRef, str]
    bots: frozenset[AccountRef]
    deactivated: frozenset[AccountRef]

    def add_to(self, known: PlatformInfo) -> PlatformInfo:
        """Return a copy of `info` that includes the mentioned accounts."""
        return replace(
            known, mentions=self.mentions, names=self.names, bots=self.bots, deactivated=self.deactivated
        )


class Directory:
    """A cache of Slack user profiles, filled from `users.info` and `users.list`."""

    def __init__(self, workspaces: Workspaces) -> None:
        self._workspaces = workspaces
        self._kept: OrderedDict[tuple[str, str], tuple[float, Profile]] = OrderedDict()
        self._asked: dict[tuple[str, str], asyncio.Task[Profile]] = {}

    async def may(self, team: str, scope: str) -> bool | None:
        """Return whether a workspace granted an OAuth scope, or None if that is unknown."""
        return await self._workspaces.allows(team, scope)

    def forget(self, team: str, user: str) -> None:
        """Remove a user's profile from the cache."""
        self._kept.pop((team, user), None)

    def at_hand(self, team: str, user: str) -> Profile:
        """Return the cached profile, even if it has expired, or an empty profile. Slack is not called."""
        cached = self._kept.get((team, user))
        return cached[1] if cached is not None else Profile()

    async def of(self, team: str, user: str) -> Profile:
        """Return a user's profile from the cache, or else from Slack.

        Concurrent lookups of one user share an API call. If Slack takes more than a second, the expired
        cache entry or an empty profile is returned.
        """
        key = (team, user)
        cached = self._kept.get(key)
        if cached is not None and cached[0] > time.monotonic():
            return cached[1]
        task = self._asked.get(key)
        if task is None:
            task = self._asked[key] = asyncio.create_task(self._ask(team, user))
            task.add_done_callback(lambda _: self._asked.pop(key, None))
        done, _ = await asyncio.wait({task}, timeout=_PATIENCE)
        if done:
            return task.result()
        return self.at_hand(team, user)

    async def _ask(self, team: str, user: str, *, waits: bool = False) -> Profile:
        """Call `users.info` and cache the result. With `retry`, try once more after a rate limit."""
        profile, cache_seconds = Profile(), _AGAIN
        try:
            client = await self._workspaces.client(team)
            await self._workspaces.learn_site(team)  # The reply may contain message links.
            call = partial(client.users_info, user=user, include_locale=True)
            response = await (patiently(call) if waits else call())
            user_data = response.get("user")
            if isinstance(user_data, dict):
                profile = profile_of(user_data, team)
                # A deactivated user may be reactivated soon.
                cache_seconds = _AGAIN if profile.deactivated else KEPT
        except (NotInstalledError, UnavailableError, *API_ERRORS) as error:
            log.info(
                "no profile: %s",
                get_error_code(error) or type(error).__name__,
                extra={"action": "no_profile"},
            )
        self._kept[team, user] = (time.monotonic() + cache_seconds, profile)
        self._kept.move_to_end((team, user))
        while len(self._kept) > _MANY:
            self._kept.popitem(last=False)
        return profile

    async def many(
        self, team: str, users: Sequence[str], workspace: str, *, fresh: bool = False
    ) -> Mapping[str, Profile]:
        """Return the profiles of many users by user id, without a time limit.

        A user who cannot be looked up gets an empty profile. With `refresh`, the cache is ignored.
        """
        if fresh:
            for user in users:
                self.forget(team, user)
        now = time.monotonic()
        cached = {user: self._kept.get((team, user), (0.0, Profile())) for user in users}
        missing = {
            user for user, (expires_at, profile) in cached.items() if expires_at <= now or not profile.known
        }
        profiles = {user: profile for user, (_, profile) in cached.items() if user not in missing}
        if len(missing) > _ONE_BY_ONE:
            profiles |= await self._from_list(team, workspace, missing)
            missing -= profiles.keys()
        semaphore = asyncio.Semaphore(_AT_ONCE)

        async def load(user: str) -> Profile:
            async with semaphore:
                return await self._ask(team, user, waits=True)

        batch = sorted(missing)[:_ONE_BY_ONE]
        profiles |= dict(zip(batch, await asyncio.gather(*map(load, batch)), strict=True))
        return {user: profiles.get(user, Profile()) for user in users}

    async def _from_list(self, team: str, workspace: str, wanted: Collection[str]) -> Mapping[str, Profile]:
        """Page through `users.list` until all the given users are found."""
        profiles: dict[str, Profile] = {}
        async for user in self._everybody(team, workspace, _PAGES):
            if user.get("id") in wanted:
                profiles[str(user["id"])] = profile_of(user, team)
                if len(profiles) == len(wanted):
                    break
        return profiles

    async def called(
        self, team: str, workspace: str, wanted: Collection[str]
    ) -> Mapping[str, tuple[str, Profile]]:
        """Map names that were typed without a mention to user ids and profiles.

        A name is included only if exactly one active human user has it. Only the first 5,000 users of a
        workspace are searched.
        """
        matches: dict[str, list[tuple[str, Profile]]] = {name: [] for name in wanted}
        async for user in self._everybody(team, workspace, _SEARCHED):
            profile, names = profile_of(user, team), _called(user)
            if profile.bot or profile.deactivated:
                continue
            for name in wanted:
                if name.removeprefix("@").casefold() in names:
                    matches[name].append((str(user.get("id") or ""), profile))
        return {name: users[0] for name, users in matches.items() if len(users) == 1}

    async def _everybody(self, team: str, workspace: str, pages: int) -> AsyncIterator[Mapping[str, Any]]:
        cursor = ""
        try:
            client = await self._workspaces.client(team, retry=True, workspace=workspace)
            for _ in range(pages):
                response = await patiently(client.users_list, limit=_PAGE, cursor=cursor, include_locale=True)
                for user in response.get("members") or ():
                    if isinstance(user, dict):
                        yield user
                cursor = str((response.get("response_metadata") or {}).get("next_cursor") or "")
                if not cursor:
                    break
        except (NotInstalledError, UnavailableError, *API_ERRORS) as error:
            log.info(
                "no list: %s", get_error_code(error) or type(error).__name__, extra={"action": "no_profile"}
            )

    async def read(self, team: str, text: str, taken: Container[str] = ()) -> Typed:
        """Replace user mentions by names, such as `<@U1>` by `@ana`.

        Names in `reserved` already mean something else in this text, so they are not used.
        """
        if "<@" not in text:
            return Typed(text, Mentions(team, {}), {}, frozenset(), frozenset())
        users = list(dict.fromkeys(match[1] for match in _MENTION.finditer(text)))[:MOST_MENTIONS]
        profiles = dict(
            zip(users, await asyncio.gather(*(self.of(team, user) for user in users)), strict=True)
        )
        teams = {
            user: await self._workspaces.home(profile.team, profile.organisation)
            for user, profile in profiles.items()
        }
        accounts: dict[str, AccountRef] = {}
        names: dict[AccountRef, str] = {}

        def make_account(user: str) -> AccountRef:
            return AccountRef(PLATFORM, teams.get(user) or team, user)

        def replace_mention(match: re.Match[str]) -> str:
            account = make_account(match[1])
            name = (profiles[match[1]].name if match[1] in profiles else "") or match[2] or ""
            if name:
                names[account] = name
            return mention(account, name, accounts, taken)

        def filter_accounts(predicate: Callable[[Profile], bool]) -> frozenset[AccountRef]:
            return frozenset(make_account(user) for user in users if predicate(profiles[user]))

        return Typed(
            _MENTION.sub(replace_mention, text),
            Mentions(team, accounts),
            names,
            filter_accounts(lambda profile: profile.bot),
            filter_accounts(lambda profile: profile.deactivated),
        )


def _called(user: Mapping[str, Any]) -> set[str]:
    """Return all names of a user, and the first word of each, case-folded."""
    profile = get_section(user, "profile")
    names = (profile.get("display_name"), profile.get("real_name"), user.get("real_name"), user.get("name"))
    folded = {str(name).casefold() for name in names if name}
    return folded | {name.split()[0] for name in folded if name.split()}


def profile_of(user: Mapping[str, object], team: str) -> Profile:
    """Build a profile from a Slack user object.

    `team` is the id of the workspace or organisation that was queried.
    """
    enterprise_user = get_section(user, "enterprise_user")
    enterprise_id = str(enterprise_user.get("enterprise_id") or "")
    roles = enterprise_user if enterprise_id == team else user
    profile = get_section(user, "profile")
    name = (
        profile.get("display_name")
        or profile.get("real_name")
        or user.get("real_name")
        or user.get("name")
        or ""
    )
    locale = str(user.get("locale") or "")
    return Profile(
        sanitize(str(name)).strip()[:100],
        locale,
        str(user.get("tz") or ""),
        # An external user in a shared channel is an administrator of their own workspace only.
        administrator=bool(roles.get("is_admin") or roles.get("is_owner")) and not user.get("is_stranger"),
        known=bool(user),
        bot=bool(user.get("is_bot")) or user.get("id") == "USLACKBOT",
        deactivated=bool(user.get("deleted")),
        team=str(user.get("team_id") or ""),
        organisation=enterprise_id,
    )


async def patiently(call: Any, **given: Any) -> Any:
    """Call a Web API method, and retry once if it is rate limited for at most a minute."""
    try:
        return await call(**given)
    except API_ERRORS as error:
        delay = retry_after(error)
        if delay is None or delay > _LONGEST:
            raise
    await asyncio.sleep(delay)
    return await call(**given)
