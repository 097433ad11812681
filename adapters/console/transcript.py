"""Shows the bot's posts as they come, and of edits what is new. Buttons have numbers."""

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
    """A button that is shown. `whom`: the only user who sees it. Empty: everybody."""

    button: Button
    place: ChannelRef
    card: MessageRef | None
    whom: str


@dataclass(slots=True)
class Feed:
    """Writes to `window`. While it is held, messages wait."""

    window: Terminal
    reader: UserLocale
    recorder: RecordingGateway
    _waiting: list[Message] = field(default_factory=list)
    _held: bool = False
    _seen: dict[MessageRef, str] = field(default_factory=dict)
    """What each message said last, without its buttons."""
    _shown: list[Shown] = field(default_factory=list)
    _cards: dict[MessageRef, tuple[tuple[Button, ...], int]] = field(default_factory=dict)
    """The buttons of each message, and the number of the first."""

    def __post_init__(self) -> None:
        self.recorder.on_change = self._comes

    def hold(self) -> None:
        self._held = True

    def release(self) -> None:
        self._held = False
        waiting, self._waiting = self._waiting, []
        for place, message in enumerate(waiting, 1):
            # After several edits in a row we show the last one.
            if place == len(waiting) or waiting[place].ref != message.ref:
                self._write(message)

    def _comes(self, message: Message) -> None:
        self.recorder.take()
        self._waiting.append(message)
        if not self._held:
            self.release()

    def _write(self, message: Message) -> None:
        view, channel = message.view, message.channel
        user = channel.channel.removeprefix(PRIVATE) if channel.is_private else ""
        buttons = list_buttons(view.blocks)
        before, first = self._cards.get(message.ref, ((), 0))
        if fresh := before != buttons or not first:
            first = self.number(view.blocks, channel, message.ref, user)
            self._cards[message.ref] = buttons, first
        text = render_plain_text(view.blocks, view.reader, buttons=False)
        known = self._seen.get(message.ref)
        self._seen[message.ref] = text
        if known is None:
            text = render_plain_text(view.blocks, view.reader, number_from=first)
        else:
            rows = [block for block in to_chat_blocks(view.blocks) if isinstance(block, ButtonRow | Select)]
            offered = render_plain_text(rows, view.reader, number_from=first) if fresh else ""
            text = "\n".join(part for part in (news(known, text), offered) if part)
        head = _head(message, user, self.recorder.answered(message), known is not None)
        self.window.write(format_text(head, self.reader, PlainMarkup()), LineStyle.HEAD)
        self.window.write(indented(text, _INDENT, self.window.width) + "\n")

    # Buttons

    def number(self, blocks: Iterable[Block], place: ChannelRef, card: MessageRef | None, whom: str) -> int:
        """Gives numbers to the buttons in `blocks`. Returns the first one."""
        first = len(self._shown) + 1
        self._shown += (Shown(button, place, card, whom) for button in list_buttons(blocks))
        return first

    def numbered(self, number: int) -> Shown | None:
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
