"""The console's gateway, which records the bot's messages in memory."""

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
    """The current state of a recorded message."""

    ref: MessageRef
    view: MessageContent
    order: int
    """The position in posting order. The newest message has the highest."""
    edited: bool = False
    before: str = ""
    """The text before the latest edit."""

    @property
    def channel(self) -> ChannelRef:
        """The channel that the message is in."""
        return self.ref.channel

    @cached_property
    def text(self) -> str:
        """The message as plain text."""
        return render_plain_text(self.view.blocks, self.view.reader)


@dataclass(slots=True)
class RecordingGateway:
    """A gateway that keeps all messages in memory, and calls `on_change` for each post and edit."""

    messages: dict[MessageRef, Message] = field(default_factory=dict)
    on_change: Callable[[Message], None] = lambda message: None
    _fresh: list[Message] = field(default_factory=list)
    _order: int = 0

    def next_order(self) -> int:
        """Allocate the next sequence number."""
        self._order += 1
        return self._order

    def take(self) -> list[Message]:
        """Return all posts and edits since the previous call."""
        changes, self._fresh = self._fresh, []
        return changes

    def answered(self, message: Message) -> str:
        """Return the first line of the message that this one replies to, or "" if there is none."""
        parent = self.messages.get(message.view.answers) if message.view.answers else None
        return parent.text.partition("\n")[0] if parent else ""

    def place(self, channel: ChannelRef) -> str:
        """Return the same outage key for all channels of a platform."""
        return f"{channel.platform}:"

    async def reach(self, place: str) -> None:
        """Do nothing, because the console is always reachable."""

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        """Record a new message, with its nonce as id."""
        ref = MessageRef(channel, view.nonce)
        self._keep(Message(ref, view, self.next_order()))
        return ref

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        """Record an edit, unless the blocks are unchanged."""
        previous = self.messages.get(message)
        if previous is None or previous.view.blocks != view.blocks:
            sequence = previous.order if previous else self.next_order()
            self._keep(Message(message, view, sequence, True, previous.text if previous else ""))
        return message

    async def delete(self, message: MessageRef) -> None:
        """Remove a message, if it exists."""
        self.messages.pop(message, None)

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        """Return the channel's message with this nonce, or None."""
        ref = MessageRef(channel, nonce)
        return ref if ref in self.messages else None

    def _keep(self, message: Message) -> None:
        self.messages[message.ref] = message
        self._fresh.append(message)
        self.on_change(message)
