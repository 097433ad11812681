"""The same people on the console, on the loopback Slack and on the loopback Discord. They come and go, and get and
lose the role @ngo. The platform is only asked when a test says so (`look`)."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any, ClassVar

from adapters.console.gateway import PLATFORM
from adapters.console.simulation import pass_time
from adapters.console.users import account
from adapters.slack.directory import Directory
from adapters.slack.member_sync import SlackMemberSource
from bot.addresses import ChannelRef
from bot.app.bootstrap import App
from bot.jobs.member_sync import MemberSync
from bot.models.interactions import PlatformInfo
from bot.models.member_sync import SyncRequest
from bot.ports import UnavailableError
from bot.system import OffsetClock, VirtualClock
from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import text_of
from tests.adapters.slack.harness import Rig
from tests.adapters.slack.users import CHANNEL, Member, member, user_group
from tests.support.harness import World

ROLE = "@ngo"
NGO = "810000000000000001"
"""Its id on Discord."""


class Scene(ABC):
    """Names are accounts. Each is `put` there before it does anything."""

    lists_roles: ClassVar[bool] = False
    """The platform names all who have a role, and they keep it when they leave the channel."""
    has_events: ClassVar[bool] = True

    @property
    @abstractmethod
    def app(self) -> App: ...

    @abstractmethod
    def put(self, name: str, *, here: bool, role: bool) -> None:
        """Changes the platform, and tells nobody."""

    @abstractmethod
    def shut_out(self, *, is_out: bool) -> None:
        """The bot is removed, or invited again."""

    @abstractmethod
    async def says(self, name: str, line: str, *, private: bool = False) -> str: ...

    @abstractmethod
    async def agrees(self, name: str, label: str) -> str:
        """Presses a button of the last answer."""

    @abstractmethod
    async def votes(self, name: str, number: int) -> str:
        """Presses Yes on the card of the poll "Question N?", which is P-N."""

    async def tell(self, name: str, what: str) -> None:
        """The event for the last change of `here` or `role`."""
        raise NotImplementedError

    @property
    def lookout(self) -> MemberSync[Any]:
        (lookout,) = self.app.engine.presence.lookouts.values()
        assert isinstance(lookout, MemberSync)
        return lookout

    async def passes(self, **time: float) -> None:
        """Then all that is due is asked."""
        assert isinstance(self.app.clock, VirtualClock | OffsetClock)
        await pass_time(self.app.clock, self.app.scheduler, timedelta(**time))
        await self.lookout.look()
        await self.app.scheduler.run_pending()

    async def starts_again(self) -> None:
        await self.lookout.start()
        await self.passes(seconds=1)


@dataclass
class OnConsole(Scene):
    """It is its own `bot.jobs.member_sync.MemberSource`."""

    world: World
    is_out: bool = False
    platform: str = PLATFORM
    tells_roles: bool = False

    async def open(self) -> OnConsole:
        await MemberSync(self.app.engine, self.app.clock, self).start()
        return self

    @property
    def app(self) -> App:
        assert isinstance(self.world.app, App)
        return self.world.app

    def put(self, name: str, *, here: bool, role: bool) -> None:
        callers = self.world.stage.callers
        holders = callers.roles.setdefault(ROLE, set())
        (callers.gone.discard if here else callers.gone.add)(account(name))
        (holders.add if role else holders.discard)(account(name))

    def shut_out(self, *, is_out: bool) -> None:
        self.is_out = is_out

    async def tell(self, name: str, what: str) -> None:
        await self.world.sends(self.world.stage.callers.tells(name))

    async def says(self, name: str, line: str, *, private: bool = False) -> str:
        person = self.world.person(name)
        return (await (person.whispers if private else person.says)(f"/{line}")).text

    async def agrees(self, name: str, label: str) -> str:
        return (await self.world.person(name).presses(label)).text

    async def votes(self, name: str, number: int) -> str:
        return (await self.world.person(name).presses("Yes", on=f"P-{number}")).text

    async def roles(self, look: SyncRequest) -> Mapping[str, int | None]:
        if self.is_out:
            raise UnavailableError("removed")
        return {role: len(self.world.stage.callers.roles[role]) for role in look.marks}

    async def people(self, look: SyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        await self.roles(look)
        for who in look.accounts:
            known = PlatformInfo(sighting=self.world.stage.callers.sighting(who.user))
            yield ChannelRef(PLATFORM, look.where.space, ""), known


@dataclass
class OnSlack(Scene):
    """In a private channel."""

    lists_roles = True
    rig: Rig
    people: dict[str, Member] = field(default_factory=dict)
    holders: set[str] = field(default_factory=set)
    last: Any = None

    async def open(self) -> OnSlack:
        self.rig.slack.private = {CHANNEL}
        place = SlackMemberSource(self.rig.workspaces, Directory(self.rig.workspaces))
        await MemberSync(self.app.engine, self.app.clock, place).start()
        return self

    @property
    def app(self) -> App:
        return self.rig.app

    def put(self, name: str, *, here: bool, role: bool, **profile: Any) -> None:
        slack = self.rig.slack
        if name not in self.people or profile:
            self.people[name] = member(slack, self.rig.deliver, name, **profile)
        (slack.outside.discard if here else slack.outside.add)((CHANNEL, self.people[name].id))
        (self.holders.add if role else self.holders.discard)(name)
        user_group(slack, ROLE[1:], *(self.people[each] for each in sorted(self.holders)))

    def shut_out(self, *, is_out: bool) -> None:
        self.rig.slack.inside = set() if is_out else None

    async def tell(self, name: str, what: str) -> None:
        who = self.people[name]
        if what == "here":
            kind = "left" if (CHANNEL, who.id) in self.rig.slack.outside else "joined"
            event = who.event(type=f"member_{kind}_channel", channel=CHANNEL, channel_type="G")
        else:
            users = {"added_users" if name in self.holders else "removed_users": [who.id]}
            event = who.event(type="subteam_members_changed", subteam_id="S0NGO", **users)
        await self.rig.deliver("events_api", event)

    async def says(self, name: str, line: str, *, private: bool = False) -> str:
        who = self.people[name]
        self.last = await who.types(line, f"D{who.id}" if private else CHANNEL)
        return str(self.last.words).replace("*", "")

    async def agrees(self, name: str, label: str) -> str:
        return (await self.people[name].presses(label, self.last)).words

    async def votes(self, name: str, number: int) -> str:
        posts = (each for each in self.rig.slack.messages if each.channel == CHANNEL and not each.whom)
        card = next(each for each in posts if f"Question {number}?" in each.words and " voted" in each.words)
        return (await self.people[name].presses("Yes", card)).words.replace("*", "")


@dataclass
class OnDiscord(Scene):
    has_events = False
    town: Town
    last: Any = None

    async def open(self) -> OnDiscord:
        self.town.discord.checks = False  # Other tests do, and it takes longer than all the rest.
        roles = ((payloads.GUILD, "@everyone"), (NGO, ROLE[1:]))
        self.town.discord.guild["roles"] = [
            {"id": number, "name": name, "permissions": "0"} for number, name in roles
        ]
        await self.town.stops()
        await self.town.starts(looks_every=3600)
        await self.town.discord.until(lambda: bool(self.app.engine.presence.lookouts))
        return self

    @property
    def app(self) -> App:
        assert self.town.app is not None
        return self.town.app

    def put(self, name: str, *, here: bool, role: bool) -> None:
        discord, number = self.town.discord, self.town.person(name).number
        discord.roles[number] = [NGO] if role else []
        discord.role_counts = {NGO: sum(map(len, discord.roles.values()))}
        if not here:
            del discord.people[number]

    def shut_out(self, *, is_out: bool) -> None:
        self.town.discord.kicked = is_out

    async def _does(self, name: str, act: Any) -> str:
        """Using us in private brings nobody back to the server."""
        before = dict(self.town.discord.people)
        who = self.town.person(name, administrator=name == "ana")
        self.town.discord.people = before
        self.last = await act(who)
        return str(self.last.text).replace("*", "").replace("\\", "")

    async def says(self, name: str, line: str, *, private: bool = False) -> str:
        return await self._does(name, lambda who: who.uses("wg", line=line, private=private))

    async def agrees(self, name: str, label: str) -> str:
        return await self._does(name, lambda who: who.presses(label, self.last.data))

    async def votes(self, name: str, number: int) -> str:
        posts = (each for each in self.town.discord.messages.values() if each["channel_id"] == payloads.HOME)
        card = next(
            each for each in posts if f"Question {number}?" in text_of(each) and " voted" in text_of(each)
        )
        return await self._does(name, lambda who: who.presses("Yes", card))
