"""A group on simulated Slack, Discord and mail servers, and the new messages that these servers accept."""

import re
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from email.message import EmailMessage
from itertools import groupby
from typing import override

import discord

from adapters.common.links.claims import PageClaims
from bot.addresses import AccountRef, ChannelRef
from bot.app.bootstrap import App
from bot.contracts.interactions import Request, RequestSource
from bot.contracts.platform_info import PlatformInfo
from bot.system import VirtualClock, generate_key
from tests.adapters.discord.simulation import Simulation
from tests.adapters.discord.users import get_buttons, get_text
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, add_slack_user
from tests.support.harness import format_response
from tests.support.web.site import Site, get_email_text

GROUP = "Rural Access"


@dataclass(frozen=True)
class Roster:
    """The people of a story. The first is Ana, who creates the group."""

    stakeholders: Mapping[str, str]
    """Each person's stakeholder group, or "" if there are none."""
    accepting: Sequence[str]
    """Those who accept an invitation by email."""
    rules: str

    @property
    def names(self) -> list[str]:
        return list(self.stakeholders)

    @property
    def group_arguments(self) -> dict[str, str]:
        stakeholders = " | ".join(dict.fromkeys(self.stakeholders.values())) or "none"
        return {"name": GROUP, "rules": self.rules, "stakeholders": stakeholders, "zone": "UTC"}


@dataclass(frozen=True)
class Message:
    """A new message, as a server accepted it. Edits and replies to commands are not messages."""

    sent_at: datetime
    text: str
    alerted: Sequence[str]
    """Its recipient, or whom it mentions. A silent message alerts nobody."""
    is_in_channel: bool = False

    @override
    def __str__(self) -> str:
        place = "channel" if self.is_in_channel else "private"
        return (
            f"=== {self.sent_at:%a %d %b %H:%M} {place}, alerting {', '.join(self.alerted) or 'nobody'}\n{self.text}\n"
        )

    def notifies(self, name: str, words: str) -> bool:
        """Return whether it alerts a person to an item. In a channel, their name must stand with the item."""
        lines = [self.text]
        if self.is_in_channel:  # The names precede their items if the post has several audiences, and else follow them.
            names = r"(?:@\w+(?:, | and | )?)+"
            lines = re.findall(f"{names}[^@]+" if self.text.startswith("@") else f"[^@]+{names}", self.text)
            lines = [line for line in lines if f"@{name}" in line]
        return name in self.alerted and any(words in line for line in lines)


class Platform(ABC):
    """The group on one platform."""

    def __init__(self, app: App, roster: Roster) -> None:
        assert isinstance(app.clock, VirtualClock)
        self.roster = roster
        self.clock = app.clock
        self.scheduler = app.scheduler
        self.store = app.store
        self.messages: list[Message] = []

    async def advance_to(self, time: datetime) -> None:
        """Run each job at its time, and collect the messages."""
        while True:
            await self.scheduler.run_until_idle()
            self.messages += self.take_new_messages()
            if self.clock.now() >= time:
                return
            self.clock.advance_to(min(await self.scheduler.find_next_due_time() or time, time))

    async def create_group(self) -> None:
        """Have Ana create the group and add everyone."""
        await self.run("Ana", "group create", **self.roster.group_arguments)
        for stakeholder, names in groupby(self.roster.names[1:], self.roster.stakeholders.get):
            arguments = {"stakeholder": stakeholder} if stakeholder else {}
            await self.run("Ana", "member add", who=self.mention(*names), **arguments)

    @abstractmethod
    async def run(self, name: str, path: str, /, **arguments: str) -> str:
        """Run a command as a member, and return the reply."""

    @abstractmethod
    def mention(self, *names: str) -> str:
        """Return the argument that refers to these members."""

    @abstractmethod
    def take_new_messages(self) -> Iterator[Message]:
        """Yield what the server has accepted since the last call."""


def _format_line(path: str, arguments: Mapping[str, str]) -> str:
    return " ".join((path, *(f'{name}:"{value}"' for name, value in arguments.items())))


class SlackPlatform(Platform):
    """Slack, where everyone gets direct messages."""

    def __init__(self, rig: SlackRig, roster: Roster) -> None:
        super().__init__(rig.app, roster)
        self._slack = rig.slack
        self._users = {name: add_slack_user(rig.slack, rig.deliver, name.lower()) for name in roster.names}
        self._seen: set[str] = set()

    @override
    async def run(self, name: str, path: str, /, **arguments: str) -> str:
        return (await self._users[name].run_command(_format_line(path, arguments))).block_text

    @override
    def mention(self, *names: str) -> str:
        return ", ".join(f"<@{self._users[name].id}>" for name in names)

    @override
    def take_new_messages(self) -> Iterator[Message]:
        for message in self._slack.messages:
            if message.visible_to or message.request_id or message.ts in self._seen:
                continue
            self._seen.add(message.ts)
            labels = (f"[{button['text']['text']}]" for button in message.buttons)
            text = " ".join((re.sub(r"<!date[^|]*\|([^>]*)>", r"\1", message.block_text), *labels))
            is_in_channel = message.channel == CHANNEL
            alerted = [name for name, user in self._users.items() if message.channel == f"D{user.id}"]
            if is_in_channel:
                alerted = [name for name in self._users if self.mention(name) in text]
            yield Message(self.clock.now(), text, alerted, is_in_channel and message.in_channel)


class DiscordPlatform(Platform):
    """Discord, where only Ben agrees to direct messages."""

    def __init__(self, simulation: Simulation, roster: Roster) -> None:
        super().__init__(simulation.app, roster)
        self._simulation = simulation
        self._users = {
            name: simulation.add_user(name.lower(), can_manage_channels=name == "Ana") for name in roster.names
        }
        self._seen_count = 0
        self._seen_ids: set[int] = set()

    @override
    async def create_group(self) -> None:
        await super().create_group()
        await self.run("Ben", "settings", messages="daily")

    @override
    async def run(self, name: str, path: str, /, **arguments: str) -> str:
        return (await self._users[name].run_line(_format_line(path, arguments))).text

    @override
    def mention(self, *names: str) -> str:
        return ", ".join(f"<@{self._users[name].actor.id}>" for name in names)

    @override
    def take_new_messages(self) -> Iterator[Message]:
        backend = self._simulation.env.backend
        requests = backend.http_requests[self._seen_count :]
        self._seen_count += len(requests)
        for request in requests:
            target = re.fullmatch(r"/channels/(\d+)/messages", request.path)
            if request.method != "POST" or target is None:
                continue
            channel_id = int(target[1])
            # SimCord also logs the requests that it refuses.
            stored_ids = {key for key, stored in backend.messages[channel_id].items() if not stored.is_ephemeral}
            assert stored_ids - self._seen_ids, f"Discord refused {request}"
            self._seen_ids.add(min(stored_ids - self._seen_ids))
            body = request.json
            assert isinstance(body, dict)
            text = " ".join((get_text(body), *(f"[{label}]" for label in get_buttons(body))))
            is_in_channel = channel_id == self._simulation.channel.id
            allowed_ids = set(map(int, body["allowed_mentions"].get("users", ())))
            alerted = []
            for name, user in self._users.items():
                is_mentioned = is_in_channel and user.actor.id in allowed_ids and self.mention(name) in text
                if is_mentioned or backend.dm_channels.get(user.actor.id) == channel_id:
                    alerted.append(name)
                text = text.replace(self.mention(name), f"@{name}")
            is_silent = body.get("flags", 0) & discord.MessageFlags.suppress_notifications.flag
            yield Message(self.clock.now(), text, () if is_silent else alerted, is_in_channel)


class EmailPlatform(Platform):
    """Email, where only some members accept their invitations."""

    def __init__(self, site: Site, roster: Roster) -> None:
        assert isinstance(site.world.app, App)
        super().__init__(site.world.app, roster)
        self._site = site
        self._accounts = {"Ana": AccountRef("web", "", "ana")}
        self.emails: list[EmailMessage] = []

    @override
    async def create_group(self) -> None:
        invitees = list(self.roster.stakeholders.items())[1:]
        people = "\n".join(f"{name}, {name.lower()}@example.org, {group}".rstrip(", ") for name, group in invitees)
        await self.run("Ana", "group create", people=people, send="yes", **self.roster.group_arguments)
        await self.advance_to(self.clock.now() + timedelta(hours=1))
        for name in self.roster.accepting:
            (invitation,) = (message for message in self.messages if name in message.alerted)
            client = self._site.make_client()
            page = await client.get(re.findall(r"http\S+/in/\S+", invitation.text)[0])
            _, fields = page.get_submission("Accept invitation")
            claims, _ = self._site.platform.links.verify(PageClaims, fields["once"])
            self._accounts[name] = claims.account
            await client.click("Accept invitation", page)

    @override
    async def run(self, name: str, path: str, /, **arguments: str) -> str:
        account = self._accounts[name]
        channel = ChannelRef("web", "", "rural-access")
        if path == "group create":
            channel = ChannelRef.for_private_conversation(account)
        elif path == "settings":  # A form without them would clear the quiet days.
            arguments["quiet"] = "saturday, sunday"
        info = PlatformInfo(name, f"{name.lower()}@example.org")
        request = Request(
            generate_key(), account, channel, RequestSource.FORM, path=path, arguments=arguments, platform_info=info
        )
        return format_response(await self._site.world.dispatch(request, expect="success"))

    @override
    def mention(self, *names: str) -> str:
        return ", ".join(names)

    @override
    def take_new_messages(self) -> Iterator[Message]:
        for email in self._site.mail_server.take_emails():
            self.emails.append(email)
            name = str(email["To"]).partition("@")[0].title()
            yield Message(self.clock.now(), f"Subject: {email['Subject']}\n\n{get_email_text(email)}", [name])
