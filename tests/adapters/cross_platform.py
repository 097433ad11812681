"""Drivers that run one membership scenario on the console, loopback Slack or loopback Discord.

Users join and leave the channel, and gain and lose the role @ngo. Member sync runs only when a test advances time.
"""

from __future__ import annotations
from abc import ABC
from abc import abstractmethod
from collections.abc import AsyncIterator
from collections.abc import Mapping
from dataclasses import dataclass
from dataclasses import field
from datetime import timedelta
from typing import Any
from typing import ClassVar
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
from bot.system import OffsetClock
from bot.system import VirtualClock
from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import text_of
from tests.adapters.slack.harness import Rig
from tests.adapters.slack.users import CHANNEL
from tests.adapters.slack.users import Member
from tests.adapters.slack.users import member
from tests.adapters.slack.users import user_group
from tests.support.harness import World

ROLE = "@ngo"
NGO = "810000000000000001"


class Scene(ABC):
    """A platform-independent interface for membership scenarios.

    Each name is an account, which must be created with `set_account` before it acts.
    """

    lists_roles: ClassVar[bool] = False
    """Whether the platform lists a role's holders, who keep the role when they leave the channel."""
    has_events: ClassVar[bool] = True

    @property
    @abstractmethod
    def app(self) -> App: ...

    @abstractmethod
    def put(self, name: str, *, here: bool, role: bool) -> None:
        """Set an account's presence and role on the platform without sending an event."""

    @abstractmethod
    def shut_out(self, *, is_out: bool) -> None:
        """Remove the bot from the channel or server, or invite it again."""

    @abstractmethod
    async def says(self, name: str, line: str, *, private: bool = False) -> str: ...

    @abstractmethod
    async def agrees(self, name: str, label: str) -> str:
        """Click a button in the last reply, and return the response text."""

    @abstractmethod
    async def votes(self, name: str, number: int) -> str:
        """Click Yes on the card of poll P-N, whose question is "Question N?"."""

    async def tell(self, name: str, what: str) -> None:
        """Send the platform event for the latest change, which is "here" or "role"."""
        raise NotImplementedError

    @property
    def lookout(self) -> MemberSync[Any]:
        (sync,) = self.app.engine.presence.lookouts.values()
        assert isinstance(sync, MemberSync)
        return sync

    async def passes(self, **time: float) -> None:
        """Advance the clock, then run the member syncs and jobs that are due."""
        assert isinstance(self.app.clock, VirtualClock | OffsetClock)
        await pass_time(self.app.clock, self.app.scheduler, timedelta(**time))
        await self.lookout.look()
        await self.app.scheduler.run_pending()

    async def starts_again(self) -> None:
        await self.lookout.start()
        await self.passes(seconds=1)


@dataclass
class OnConsole(Scene):
    """The console driver, which also acts as its own `MemberSource`."""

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
        for user in look.accounts:
            info = PlatformInfo(sighting=self.world.stage.callers.sighting(user.user))
            yield ChannelRef(PLATFORM, look.where.space, ""), info


@dataclass
class OnSlack(Scene):
    """The Slack driver, which uses a private channel."""

    lists_roles = True
    rig: Rig
    people: dict[str, Member] = field(default_factory=dict)
    holders: set[str] = field(default_factory=set)
    last: Any = None

    async def open(self) -> OnSlack:
        self.rig.slack.private = {CHANNEL}
        source = SlackMemberSource(self.rig.workspaces, Directory(self.rig.workspaces))
        await MemberSync(self.app.engine, self.app.clock, source).start()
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
        user_group(slack, ROLE[1:], *(self.people[holder] for holder in sorted(self.holders)))

    def shut_out(self, *, is_out: bool) -> None:
        self.rig.slack.inside = set() if is_out else None

    async def tell(self, name: str, what: str) -> None:
        user = self.people[name]
        if what == "here":
            kind = "left" if (CHANNEL, user.id) in self.rig.slack.outside else "joined"
            event = user.event(type=f"member_{kind}_channel", channel=CHANNEL, channel_type="G")
        else:
            users = {"added_users" if name in self.holders else "removed_users": [user.id]}
            event = user.event(type="subteam_members_changed", subteam_id="S0NGO", **users)
        await self.rig.deliver("events_api", event)

    async def says(self, name: str, line: str, *, private: bool = False) -> str:
        user = self.people[name]
        self.last = await user.types(line, f"D{user.id}" if private else CHANNEL)
        return str(self.last.block_text).replace("*", "")

    async def agrees(self, name: str, label: str) -> str:
        return (await self.people[name].presses(label, self.last)).words

    async def votes(self, name: str, number: int) -> str:
        posts = (
            message for message in self.rig.slack.messages if message.channel == CHANNEL and not message.whom
        )
        card = next(
            message
            for message in posts
            if f"Question {number}?" in message.words and " voted" in message.words
        )
        return (await self.people[name].presses("Yes", card)).words.replace("*", "")


@dataclass
class OnDiscord(Scene):
    has_events = False
    discord_bot: Town
    last: Any = None

    async def open(self) -> OnDiscord:
        self.discord_bot.discord.checks = False  # Contract checks are slow, and other tests cover them.
        roles = ((payloads.GUILD, "@everyone"), (NGO, ROLE[1:]))
        self.discord_bot.discord.guild["roles"] = [
            {"id": number, "name": name, "permissions": "0"} for number, name in roles
        ]
        await self.discord_bot.stops()
        await self.discord_bot.starts(looks_every=3600)
        await self.discord_bot.discord.until(lambda: bool(self.app.engine.presence.lookouts))
        return self

    @property
    def app(self) -> App:
        assert self.discord_bot.app is not None
        return self.discord_bot.app

    def put(self, name: str, *, here: bool, role: bool) -> None:
        discord, number = self.discord_bot.discord, self.discord_bot.person(name).number
        discord.roles[number] = [NGO] if role else []
        discord.role_counts = {NGO: sum(map(len, discord.roles.values()))}
        if not here:
            del discord.people[number]

    def shut_out(self, *, is_out: bool) -> None:
        self.discord_bot.discord.kicked = is_out

    async def _does(self, name: str, act: Any) -> str:
        """Run an action as a user without adding them back to the server, and return the reply text."""
        before = dict(self.discord_bot.discord.people)
        user = self.discord_bot.person(name, administrator=name == "ana")
        self.discord_bot.discord.people = before
        self.last = await act(user)
        return str(self.last.text).replace("*", "").replace("\\", "")

    async def says(self, name: str, line: str, *, private: bool = False) -> str:
        return await self._does(name, lambda user: user.run_command("wg", line=line, private=private))

    async def agrees(self, name: str, label: str) -> str:
        return await self._does(name, lambda user: user.click(label, self.last.data))

    async def votes(self, name: str, number: int) -> str:
        posts = (
            message
            for message in self.discord_bot.discord.messages.values()
            if message["channel_id"] == payloads.HOME
        )
        card = next(
            message
            for message in posts
            if f"Question {number}?" in text_of(message) and " voted" in text_of(message)
        )
        return await self._does(name, lambda user: user.click("Yes", card))
