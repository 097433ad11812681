"""Asks Slack who people are: names, languages, rights. Answers are kept for an hour."""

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
"""Seconds."""
_AGAIN = 60.0
"""Seconds until we ask again, if Slack did not tell."""
_PATIENCE = 1.0
"""Seconds that we wait for a name."""
_MANY = 10_000
MOST_MENTIONS = 50
_ONE_BY_ONE, _AT_ONCE = 50, 5
"""We ask for up to 50 people one by one, 5 at a time. For more we read the list of all."""
_PAGES, _SEARCHED, _PAGE = 100, 5, 1000
"""The most pages that we read of the list of all people; that we search for a name; and the people on a
page."""
_LONGEST = 60.0
"""The most seconds that we wait for a rate limit."""
_MENTION = re.compile(r"<@([A-Z0-9]{2,20})(?:\|([^<>]*))?>")


@frozen
class Profile:
    name: str = ""
    locale: str = ""
    zone: str = ""
    administrator: bool = False
    known: bool = False
    """False: Slack did not tell."""
    bot: bool = False
    deactivated: bool = False
    team: str = ""
    """Their workspace. In a shared channel it can be another one."""
    organisation: str = ""
    """The organisation of their workspace, if it has one."""

    def facts(self, sighting: MemberStatus | None = None, **more: Any) -> PlatformInfo:
        """What of it matters to the engine."""
        zone = known_zone(self.zone) or ""
        known = PlatformInfo(
            name=self.name, current=bool(self.name), locale=self.locale, zone=zone, sighting=sighting
        )
        return replace(known, **more) if more else known


@frozen
class Mentions(Mapping[str, AccountRef]):
    """Accounts by their mentions. Slack's own form, `<@U1>`, is always understood."""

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
    """What somebody typed, with names in place of ids."""

    text: str
    mentions: Mentions
    names: Mapping[AccountRef, str]
    bots: frozenset[AccountRef]
    deactivated: frozenset[AccountRef]

    def add_to(self, known: PlatformInfo) -> PlatformInfo:
        """Adds the people who are mentioned."""
        return replace(
            known, mentions=self.mentions, names=self.names, bots=self.bots, deactivated=self.deactivated
        )


class Directory:
    def __init__(self, workspaces: Workspaces) -> None:
        self._workspaces = workspaces
        self._kept: OrderedDict[tuple[str, str], tuple[float, Profile]] = OrderedDict()
        self._asked: dict[tuple[str, str], asyncio.Task[Profile]] = {}

    async def may(self, team: str, scope: str) -> bool | None:
        """Whether a workspace gave us this permission. None: we cannot tell."""
        return await self._workspaces.allows(team, scope)

    def forget(self, team: str, user: str) -> None:
        """What we know of them may be old."""
        self._kept.pop((team, user), None)

    def at_hand(self, team: str, user: str) -> Profile:
        """What we know already, without asking."""
        kept = self._kept.get((team, user))
        return kept[1] if kept is not None else Profile()

    async def of(self, team: str, user: str) -> Profile:
        """What Slack says of somebody. Empty if it takes too long. Requests at the same time share one
        call."""
        key = (team, user)
        kept = self._kept.get(key)
        if kept is not None and kept[0] > time.monotonic():
            return kept[1]
        task = self._asked.get(key)
        if task is None:
            task = self._asked[key] = asyncio.create_task(self._ask(team, user))
            task.add_done_callback(lambda _: self._asked.pop(key, None))
        done, _ = await asyncio.wait({task}, timeout=_PATIENCE)
        if done:
            return task.result()
        return self.at_hand(team, user)

    async def _ask(self, team: str, user: str, *, waits: bool = False) -> Profile:
        """`waits`: for a rate limit."""
        profile, kept = Profile(), _AGAIN
        try:
            client = await self._workspaces.client(team)
            await self._workspaces.learn_site(team)  # For links in the answer.
            ask = partial(client.users_info, user=user, include_locale=True)
            answer = await (patiently(ask) if waits else ask())
            entry = answer.get("user")
            if isinstance(entry, dict):
                profile = profile_of(entry, team)
                # They may be back soon.
                kept = _AGAIN if profile.deactivated else KEPT
        except (NotInstalledError, UnavailableError, *API_ERRORS) as fault:
            log.info(
                "no profile: %s",
                get_error_code(fault) or type(fault).__name__,
                extra={"action": "no_profile"},
            )
        self._kept[team, user] = (time.monotonic() + kept, profile)
        self._kept.move_to_end((team, user))
        while len(self._kept) > _MANY:
            self._kept.popitem(last=False)
        return profile

    async def many(
        self, team: str, users: Sequence[str], workspace: str, *, fresh: bool = False
    ) -> Mapping[str, Profile]:
        """What Slack says of each of them, however long it takes. `fresh`: also if it was asked a moment ago."""
        for user in users if fresh else ():
            self.forget(team, user)
        now = time.monotonic()
        kept = {user: self._kept.get((team, user), (0.0, Profile())) for user in users}
        missing = {user for user, (until, profile) in kept.items() if until <= now or not profile.known}
        profiles = {user: profile for user, (_, profile) in kept.items() if user not in missing}
        if len(missing) > _ONE_BY_ONE:
            profiles |= await self._from_list(team, workspace, missing)
            missing -= profiles.keys()
        asking = asyncio.Semaphore(_AT_ONCE)

        async def ask(user: str) -> Profile:
            async with asking:
                return await self._ask(team, user, waits=True)

        some = sorted(missing)[:_ONE_BY_ONE]
        profiles |= dict(zip(some, await asyncio.gather(*map(ask, some)), strict=True))
        return {user: profiles.get(user, Profile()) for user in users}

    async def _from_list(self, team: str, workspace: str, wanted: Collection[str]) -> Mapping[str, Profile]:
        """Reads the list of all people until everybody wanted is found."""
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
        """Finds people by names that were typed without a mention. A name counts if only one person has it.
        In large workspaces we search only the first 5,000 people."""
        matches: dict[str, list[tuple[str, Profile]]] = {name: [] for name in wanted}
        async for user in self._everybody(team, workspace, _SEARCHED):
            profile, names = profile_of(user, team), _called(user)
            for name in () if profile.bot or profile.deactivated else wanted:
                if name.removeprefix("@").casefold() in names:
                    matches[name].append((str(user.get("id") or ""), profile))
        return {name: people[0] for name, people in matches.items() if len(people) == 1}

    async def _everybody(self, team: str, workspace: str, pages: int) -> AsyncIterator[Mapping[str, Any]]:
        cursor = ""
        try:
            client = await self._workspaces.client(team, retry=True, workspace=workspace)
            for _ in range(pages):
                answer = await patiently(client.users_list, limit=_PAGE, cursor=cursor, include_locale=True)
                for user in answer.get("members") or ():
                    if isinstance(user, dict):
                        yield user
                cursor = str((answer.get("response_metadata") or {}).get("next_cursor") or "")
                if not cursor:
                    break
        except (NotInstalledError, UnavailableError, *API_ERRORS) as fault:
            log.info(
                "no list: %s", get_error_code(fault) or type(fault).__name__, extra={"action": "no_profile"}
            )

    async def read(self, team: str, text: str, taken: Container[str] = ()) -> Typed:
        """Turns mentions into names: `<@U1>` into `@ana`. Names that are `taken` mean something else in this
        text."""
        if "<@" not in text:
            return Typed(text, Mentions(team, {}), {}, frozenset(), frozenset())
        users = list(dict.fromkeys(match[1] for match in _MENTION.finditer(text)))[:MOST_MENTIONS]
        profiles = dict(
            zip(users, await asyncio.gather(*(self.of(team, user) for user in users)), strict=True)
        )
        homes = {
            user: await self._workspaces.home(one.team, one.organisation) for user, one in profiles.items()
        }
        known: dict[str, AccountRef] = {}
        names: dict[AccountRef, str] = {}

        def account_of(user: str) -> AccountRef:
            return AccountRef(PLATFORM, homes.get(user) or team, user)

        def named(match: re.Match[str]) -> str:
            account = account_of(match[1])
            name = (profiles[match[1]].name if match[1] in profiles else "") or match[2] or ""
            if name:
                names[account] = name
            return mention(account, name, known, taken)

        def those(fitting: Callable[[Profile], bool]) -> frozenset[AccountRef]:
            return frozenset(account_of(user) for user in users if fitting(profiles[user]))

        return Typed(
            _MENTION.sub(named, text),
            Mentions(team, known),
            names,
            those(lambda profile: profile.bot),
            those(lambda profile: profile.deactivated),
        )


def _called(user: Mapping[str, Any]) -> set[str]:
    """All names of somebody, also the first name alone."""
    profile = get_section(user, "profile")
    names = (profile.get("display_name"), profile.get("real_name"), user.get("real_name"), user.get("name"))
    folded = {str(name).casefold() for name in names if name}
    return folded | {name.split()[0] for name in folded if name.split()}


def profile_of(user: Mapping[str, object], team: str) -> Profile:
    """`team` is the workspace or organisation that we asked."""
    within = get_section(user, "enterprise_user")
    organisation = str(within.get("enterprise_id") or "")
    rights = within if organisation == team else user
    given = user.get("profile")
    profile: Mapping[str, object] = given if isinstance(given, dict) else {}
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
        # In a shared channel, people from elsewhere administer their own workspace.
        administrator=bool(rights.get("is_admin") or rights.get("is_owner")) and not user.get("is_stranger"),
        known=bool(user),
        bot=bool(user.get("is_bot")) or user.get("id") == "USLACKBOT",
        deactivated=bool(user.get("deleted")),
        team=str(user.get("team_id") or ""),
        organisation=organisation,
    )


async def patiently(call: Any, **given: Any) -> Any:
    """Calls the Web API. After a rate limit it tries once more."""
    try:
        return await call(**given)
    except API_ERRORS as fault:
        wait = retry_after(fault)
        if wait is None or wait > _LONGEST:
            raise
    await asyncio.sleep(wait)
    return await call(**given)
