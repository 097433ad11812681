"""The demo's simulated chat platform, which keeps the messages of the bot and of the members."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from pydantic import BaseModel

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block, Footnote
from bot.contracts.interactions import Form, MessageContent, Reply, Response
from bot.frozen import frozen
from bot.ports.clock import Clock
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from bot.system import generate_key


@frozen
class ChatMessage:
    """A line that a member has typed, or the bot's blocks or form."""

    ref: MessageRef
    posted_at: datetime
    author: str | None = None
    """The member's user name, or None for the bot."""
    line: str = ""
    blocks: tuple[Block, ...] = ()
    form: Form | None = None
    only_for: str | None = None
    """The user name of the only member who sees it, or None if the whole conversation does."""

    @property
    def short_id(self) -> str | None:
        """The id of the entity that it shows, if any."""
        return next((block.short_id for block in self.blocks if isinstance(block, Footnote) and block.short_id), None)


class StoredMessage(BaseModel):
    """A `ChatMessage` in a form that can be saved."""

    ref: str
    posted_at: datetime
    author: str | None
    line: str
    blocks: str
    """The output of `serialize_reply`."""


class DemoChat:
    """The conversations, and the `Gateway` through which the bot posts in them."""

    def __init__(self, clock: Clock, history: Iterable[StoredMessage] = ()) -> None:
        self.messages: dict[MessageRef, ChatMessage] = {}
        """Oldest first."""
        self._clock = clock
        self._commands_by_short_id: dict[str, ChatMessage] = {}
        for stored in history:
            self._append(
                ChatMessage(
                    MessageRef.parse(stored.ref),
                    stored.posted_at,
                    stored.author,
                    stored.line,
                    deserialize_reply(stored.blocks).blocks,
                )
            )

    def dump_messages(self) -> list[StoredMessage]:
        """Return the messages to save. As in Slack, those that only one member sees do not last."""
        return [
            StoredMessage(
                ref=str(message.ref),
                posted_at=message.posted_at,
                author=message.author,
                line=message.line,
                blocks=serialize_reply(Reply(message.blocks)),
            )
            for message in self.messages.values()
            if message.only_for is None
        ]

    def list_messages(self, name: str, channel: ChannelRef) -> list[ChatMessage]:
        """List the messages of a conversation that a member sees, oldest first."""
        return [
            message
            for message in self.messages.values()
            if message.ref.channel == channel and message.only_for in (None, name)
        ]

    def add_text(self, name: str, channel: ChannelRef, line: str) -> None:
        """Add a member's ordinary message."""
        self._append(replace(self._make_message(channel), author=name, line=line))

    def add_command(self, name: str, channel: ChannelRef, line: str, response: Response) -> None:
        """Add a command that has just run. Only its author sees it, unless it goes on to post a card."""
        command = replace(self._make_message(channel), author=name, line=line, only_for=name)
        self._append(command)
        if isinstance(response, Reply) and response.list_item:
            self._commands_by_short_id.setdefault(response.list_item.short_id, command)

    def add_response(self, name: str, channel: ChannelRef, response: Response) -> None:
        """Add the bot's private response to a member, and close the form that was open."""
        self.messages = {ref: message for ref, message in self.messages.items() if message.form is None}
        blank = replace(self._make_message(channel), only_for=name)
        self._append(
            replace(blank, form=response) if isinstance(response, Form) else replace(blank, blocks=response.blocks)
        )

    def _make_message(self, channel: ChannelRef) -> ChatMessage:
        return ChatMessage(MessageRef(channel, generate_key()), self._clock.now())

    def _append(self, message: ChatMessage) -> None:
        self.messages.pop(message.ref, None)
        self.messages[message.ref] = message

    # The gateway

    def get_outage_address_prefix(self, channel: ChannelRef) -> str:
        """Return the same outage key for all channels."""
        return f"{channel.platform}:"

    async def probe(self, address_prefix: str) -> None:
        """Do nothing, because the chat is always reachable."""

    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        """Add a message of the bot. If a command has just created its subject here, everyone sees that above it."""
        ref = MessageRef(channel, content.nonce)
        message = ChatMessage(ref, self._clock.now(), blocks=content.blocks)
        command = self._commands_by_short_id.get(message.short_id) if message.short_id and content.is_card else None
        if command and (command.ref.channel, command.posted_at) == (channel, message.posted_at):
            self._append(replace(command, only_for=None))
        self._append(message)
        return ref

    async def edit(self, message: MessageRef, content: MessageContent) -> MessageRef:
        """Replace the blocks of a message, if it exists."""
        if message in self.messages:
            self.messages[message] = replace(self.messages[message], blocks=content.blocks)
        return message

    async def delete(self, message: MessageRef) -> None:
        """Remove a message, if it exists."""
        self.messages.pop(message, None)

    async def find(self, channel: ChannelRef, nonce: str, attempted_at: datetime) -> MessageRef | None:
        """Return the channel's message with this nonce, or None."""
        ref = MessageRef(channel, nonce)
        return ref if ref in self.messages else None
