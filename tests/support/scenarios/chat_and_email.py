"""A world with chat and email members, in which platforms can fail and the bot can be stopped."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from itertools import count

from adapters.common.links.signing import LinkSigner
from adapters.console.gateway import Message
from adapters.console.simulation import MAIN
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef
from bot.app.bootstrap import build
from bot.models.interactions import PlatformInfo
from bot.ports import Clock, Gateway
from bot.rendering.formatter import PlainMarkup
from bot.rendering.plain_text import render_notification, render_plain_text
from bot.system import VirtualClock
from storage.account import delivery_log
from storage.account.delivery_log import Notification
from storage.db.base import ALWAYS
from storage.engine.vault import StoredVault
from tests.support.flaky_gateway import Faulty
from tests.support.harness import App, Heard, World

SECRET = "a-secret-of-more-than-thirty-two-letters"


@dataclass(frozen=True, slots=True)
class Received:
    """A new message. Edits notify nobody, so they are not recorded."""

    at: datetime
    to: str
    """A person's name, or a channel such as "#main"."""
    text: str
    subject: str
    is_silent: bool


@dataclass(slots=True)
class MixedWorld:
    """A `World` with a second platform that stands in for the mail server."""

    world: World
    chat: Faulty = field(default_factory=Faulty)
    mail: Faulty = field(default_factory=Faulty)
    received: list[Received] = field(default_factory=list)
    email_accounts: dict[str, AccountRef] = field(default_factory=dict)
    _addresses: dict[str, str] = field(default_factory=dict)
    """The web address of each channel's group."""
    _keys: Iterator[int] = field(default_factory=count)

    @property
    def now(self) -> datetime:
        """The current time on the virtual clock."""
        return self.world.now

    def build(self, url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
        """Build the application with the email gateway, signed links and deterministic keys."""
        links = LinkSigner(SECRET, "https://convenor.example", clock, mails=True, keeps_secrets=True)
        gateways = {**gateways, WEB_PLATFORM: self.mail}
        app = build(
            url,
            gateways,
            clock=clock,
            key=self._make_key,
            web=links,
            card_rest=timedelta(0),
            has_budgets=False,
        )
        links.vault, links.unreachable = StoredVault(app.store, SECRET), None
        return app

    def _make_key(self) -> str:
        """Return a sequential key. Lots are drawn from keys, so keys must be the same on every replay."""
        return f"test{next(self._keys):018}"

    def record(self, message: Message) -> None:
        """Record a message in `received`, unless it is an edit."""
        if message.edited:
            return
        names = {ChannelRef.private(account): name for name, account in self.email_accounts.items()}
        recipient = names.get(message.channel) or self.world.stage.shown(message.channel).removeprefix("dm:")
        content = message.view
        self.received.append(
            Received(
                self.now,
                recipient,
                render_plain_text(content.blocks, content.reader),
                render_notification(content, PlainMarkup()),
                content.is_silent,
            )
        )

    async def says(self, name: str, line: str, channel: str = MAIN) -> Heard:
        """Run a command that must succeed. Email members run it on the group's page."""
        result = await self.tries(name, line, channel)
        assert result.ok, (name, line, result.text)
        return result

    async def tries(self, name: str, line: str, channel: str = MAIN) -> Heard:
        """Run a command that may be rejected."""
        request = self.world.person(name).request(line, channel)
        mentions = {f"@{other}": account for other, account in self.email_accounts.items()}
        resolved = {
            mention: mentions.get(mention, account) for mention, account in request.known.mentions.items()
        }
        request = replace(request, known=replace(request.known, mentions=resolved))
        if account := self.email_accounts.get(name):
            page = ChannelRef(WEB_PLATFORM, "", self._addresses[channel])
            request = replace(
                request, actor=account, channel=page, known=PlatformInfo(name, mentions=resolved)
            )
        return Heard(await self.world.stage.asks(name, request))

    async def create_group(self, coordinator: str, name: str, channel: str = MAIN, zone: str = "UTC") -> None:
        """Create a group with a page, and make its coordinator a voting member."""
        await self.says(coordinator, f'/group create "{name}" zone:"{zone}"', channel)
        await self.says(coordinator, f"/group set address:{name.lower()} public:yes", channel)
        await self.says(coordinator, '/member join "government"', channel)
        self._addresses[channel] = name.lower()

    async def invite(self, coordinator: str, name: str, channel: str = MAIN, *, accepts: bool = True) -> None:
        """Invite a member by email."""
        address = f"{name}@example.org"
        await self.says(coordinator, f'/member import "{name} <{address}>, civil society"', channel)
        sent = await self.world.person(coordinator).presses("Send invitations")
        assert sent.ok, sent.text
        web = self.world.app.engine.registry.web
        assert web is not None
        (self.email_accounts[name],) = await self.world.reads(lambda tx: web.known_by(tx, address))
        if accepts:
            await self.accept(name, channel)

    async def accept(self, name: str, channel: str = MAIN) -> None:
        """Accept an invitation, by doing something in the group for the first time."""
        await self.says(name, '/member declare "Nothing to declare"', channel)

    async def switch_off(self, duration: timedelta) -> None:
        """Stop the bot, let time pass, and start it again."""
        await self.world.stage.close()
        self.world.stage.clock.move(duration)
        await self.world.stage.open()
        await self.world.passes(seconds=0)

    def list_messages(self, to: str, text: str = "") -> list[Received]:
        """List the new messages to a person or channel that contain a text."""
        return [message for message in self.received if message.to == to and text in message.text]

    def list_times(self, to: str, text: str = "") -> list[str]:
        """List when those messages arrived, in UTC, as "Sat 5 09:00"."""
        return [
            f"{message.at:%a} {message.at.day} {message.at:%H:%M}" for message in self.list_messages(to, text)
        ]

    async def read_log(self, name: str, short_id: str | None = None) -> list[Notification]:
        """Return a person's entries in the delivery log, by planned time."""
        entries = await self.world.reads(lambda tx: delivery_log.list_log(tx, ALWAYS))
        notifications = (entry.notification for entry in entries if entry.person == name)
        return [entry for entry in notifications if short_id in (None, entry.short_id)]


@asynccontextmanager
async def open_mixed_world(url: str, start: datetime) -> AsyncIterator[MixedWorld]:
    """Start the bot on an empty database at a given time."""
    mixed = MixedWorld(World(url))
    world = mixed.world
    world.make, world.stage.clock, world.stage.recorder = mixed.build, VirtualClock(start), mixed.chat
    check_limits = world.stage._changed.append

    def on_change(message: Message) -> None:
        check_limits(message)
        mixed.record(message)

    mixed.chat.on_change = on_change
    mixed.mail.on_change = mixed.record
    await world.stage.open()
    try:
        yield mixed
    finally:
        await world.stage.close()
