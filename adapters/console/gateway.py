"""The console's channels: they keep what the bot said."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property

from bot.addresses import ChannelRef, MessageRef
from bot.models.interactions import MessageContent
from bot.rendering.plain_text import render_plain_text

PLATFORM = "console"
SPACE = "local"


@dataclass
class Message:
    """One message as it is now. The newest message has the highest `order`."""

    ref: MessageRef
    view: MessageContent
    order: int
    edited: bool = False
    before: str = ""
    """What it said before the last edit."""

    @property
    def channel(self) -> ChannelRef:
        return self.ref.channel

    @cached_property
    def text(self) -> str:
        return render_plain_text(self.view.blocks, self.view.reader)


@dataclass(slots=True)
class RecordingGateway:
    """A gateway that keeps everything. `on_change` is called for each post and edit."""

    messages: dict[MessageRef, Message] = field(default_factory=dict)
    on_change: Callable[[Message], None] = lambda message: None
    _fresh: list[Message] = field(default_factory=list)
    _order: int = 0

    def next_order(self) -> int:
        self._order += 1
        return self._order

    def take(self) -> list[Message]:
        """All posts and edits since the last call."""
        fresh, self._fresh = self._fresh, []
        return fresh

    def answered(self, message: Message) -> str:
        """The first line of the message that this one answers. Empty: it answers none."""
        above = self.messages.get(message.view.answers) if message.view.answers else None
        return above.text.partition("\n")[0] if above else ""

    def place(self, channel: ChannelRef) -> str:
        return f"{channel.platform}:"

    async def reach(self, place: str) -> None:
        """It is always there."""

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        ref = MessageRef(channel, view.nonce)
        self._keep(Message(ref, view, self.next_order()))
        return ref

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        before = self.messages.get(message)
        if before is None or before.view.blocks != view.blocks:
            order = before.order if before else self.next_order()
            self._keep(Message(message, view, order, True, before.text if before else ""))
        return message

    async def delete(self, message: MessageRef) -> None:
        self.messages.pop(message, None)

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        ref = MessageRef(channel, nonce)
        return ref if ref in self.messages else None

    def _keep(self, message: Message) -> None:
        self.messages[message.ref] = message
        self._fresh.append(message)
        self.on_change(message)
