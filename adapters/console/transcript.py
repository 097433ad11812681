"""Live display of the bot's posts and edits, with numbered buttons."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from adapters.console.gateway import Message, RecordingGateway
from adapters.console.layout import indented, news
from adapters.console.terminal import LineStyle, Terminal
from bot.addresses import PRIVATE, ChannelRef, MessageRef
from bot.blocks import Block, Button, ButtonRow, Select, to_chat_blocks
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import list_buttons, render_plain_text

_INDENT = 2


@frozen
class Shown:
    """A displayed button, which can be clicked by entering its number."""

    button: Button
    place: ChannelRef
    card: MessageRef | None
    whom: str
    """The only user who can see the button. Empty if everyone can."""


@dataclass(slots=True)
class Feed:
    """A writer of posts and edits to a terminal, which queues them while it is paused."""

    window: Terminal
    reader: UserLocale
    recorder: RecordingGateway
    _waiting: list[Message] = field(default_factory=list)
    _held: bool = False
    _seen: dict[MessageRef, str] = field(default_factory=dict)
    """The latest text of each message, without its buttons."""
    _shown: list[Shown] = field(default_factory=list)
    _cards: dict[MessageRef, tuple[tuple[Button, ...], int]] = field(default_factory=dict)
    """The buttons of each message, and the number of its first button."""

    def __post_init__(self) -> None:
        self.recorder.on_change = self._comes

    def hold(self) -> None:
        """Queue new messages instead of writing them."""
        self._held = True

    def release(self) -> None:
        """Write the queued messages, and stop queuing."""
        self._held = False
        queued, self._waiting = self._waiting, []
        for position, message in enumerate(queued, 1):
            # Of consecutive edits to one message, show only the last.
            if position == len(queued) or queued[position].ref != message.ref:
                self._write(message)

    def _comes(self, message: Message) -> None:
        self.recorder.take()
        self._waiting.append(message)
        if not self._held:
            self.release()

    def _write(self, message: Message) -> None:
        content, channel = message.view, message.channel
        user = channel.channel.removeprefix(PRIVATE) if channel.is_private else ""
        buttons = list_buttons(content.blocks)
        previous_buttons, first = self._cards.get(message.ref, ((), 0))
        if has_new_buttons := previous_buttons != buttons or not first:
            first = self.number(content.blocks, channel, message.ref, user)
            self._cards[message.ref] = buttons, first
        text = render_plain_text(content.blocks, content.reader, buttons=False)
        previous_text = self._seen.get(message.ref)
        self._seen[message.ref] = text
        if previous_text is None:
            text = render_plain_text(content.blocks, content.reader, number_from=first)
        else:
            rows = [
                block for block in to_chat_blocks(content.blocks) if isinstance(block, ButtonRow | Select)
            ]
            button_text = (
                render_plain_text(rows, content.reader, number_from=first) if has_new_buttons else ""
            )
            text = "\n".join(part for part in (news(previous_text, text), button_text) if part)
        heading = _head(message, user, self.recorder.answered(message), previous_text is not None)
        self.window.write(format_text(heading, self.reader, PlainMarkup()), LineStyle.HEAD)
        self.window.write(indented(text, _INDENT, self.window.width) + "\n")

    # Buttons

    def number(self, blocks: Iterable[Block], place: ChannelRef, card: MessageRef | None, whom: str) -> int:
        """Assign consecutive numbers to the buttons in the blocks, and return the first number."""
        first = len(self._shown) + 1
        self._shown += (Shown(button, place, card, whom) for button in list_buttons(blocks))
        return first

    def numbered(self, number: int) -> Shown | None:
        """Return the button with this number, or None."""
        return self._shown[number - 1] if 0 < number <= len(self._shown) else None


def _head(message: Message, user: str, answered: str, known: bool) -> LazyText:
    channel = Code(f"#{message.channel.channel}")
    if user:
        return Text("To {name} alone:", name=user)
    if message.edited and known:
        return Text("Updated in {channel}:", channel=channel)
    if answered:
        return Text("In {channel}, under “{message}”:", channel=channel, message=answered)
    return Text("In {channel}:", channel=channel)
