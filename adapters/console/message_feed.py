"""Live display of the bot's posts and edits, with numbered buttons."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from adapters.console.gateway import RecordedMessage, RecordingGateway
from adapters.console.layout import indent_text, summarize_edit
from adapters.console.terminal import LineStyle, Terminal
from bot.addresses import PRIVATE_CHANNEL_PREFIX, ChannelRef, MessageRef
from bot.blocks import Block, Button, ButtonRow, Select, to_chat_blocks
from bot.contracts.interactions import UserLocale
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text
from bot.rendering.formatter import format_plain_text
from bot.rendering.plain_text import list_numbered_buttons, render_plain_text

_INDENT = 2


@frozen
class NumberedButton:
    """A displayed button, which can be clicked by entering its number."""

    button: Button
    channel: ChannelRef
    visible_only_to_user: str
    """The only user who can see the button. Empty if everyone can."""


@dataclass(slots=True)
class MessageFeed:
    """A writer of posts and edits to a terminal, which queues them while it is paused."""

    terminal: Terminal
    locale: UserLocale
    recording_gateway: RecordingGateway
    _queued: list[RecordedMessage] = field(default_factory=list)
    _is_paused: bool = False
    _last_texts: dict[MessageRef, str] = field(default_factory=dict)
    """The latest text of each message, without its buttons."""
    _buttons: list[NumberedButton] = field(default_factory=list)
    _message_buttons: dict[MessageRef, tuple[tuple[Button, ...], int]] = field(default_factory=dict)
    """The buttons of each message, and the number of its first button."""

    def __post_init__(self) -> None:
        self.recording_gateway.on_change = self._on_change

    def pause(self) -> None:
        """Queue new messages instead of writing them."""
        self._is_paused = True

    def resume(self) -> None:
        """Write the queued messages, and stop queuing.

        Of consecutive versions of one message, only the last is written.
        """
        self._is_paused = False
        queued = self._queued
        self._queued = []
        for position, message in enumerate(queued, 1):
            # Of consecutive edits to one message, show only the last.
            if position == len(queued) or queued[position].ref != message.ref:
                self._write(message)

    def _on_change(self, message: RecordedMessage) -> None:
        self.recording_gateway.pop_changed_messages()
        self._queued.append(message)
        if not self._is_paused:
            self.resume()

    def _write(self, message: RecordedMessage) -> None:
        content = message.content
        channel = message.channel
        user = channel.channel.removeprefix(PRIVATE_CHANNEL_PREFIX) if channel.is_private else ""
        buttons = list_numbered_buttons(content.blocks)
        previous_buttons, first = self._message_buttons.get(message.ref, ((), 0))
        if has_new_buttons := previous_buttons != buttons or not first:
            first = self.assign_button_numbers(content.blocks, channel, user)
            self._message_buttons[message.ref] = buttons, first
        text = render_plain_text(content.blocks, content.locale, buttons=False)
        previous_text = self._last_texts.get(message.ref)
        self._last_texts[message.ref] = text
        if previous_text is None:
            text = render_plain_text(content.blocks, content.locale, first_number=first)
        else:
            rows = [block for block in to_chat_blocks(content.blocks) if isinstance(block, ButtonRow | Select)]
            button_text = render_plain_text(rows, content.locale, first_number=first) if has_new_buttons else ""
            text = "\n".join(part for part in (summarize_edit(previous_text, text), button_text) if part)
        heading = _make_heading(
            message,
            user,
            self.recording_gateway.get_parent_message_first_line(message),
            was_shown=previous_text is not None,
        )
        self.terminal.write(format_plain_text(heading, self.locale), LineStyle.HEADING)
        self.terminal.write(indent_text(text, _INDENT, self.terminal.width) + "\n")

    # Buttons

    def assign_button_numbers(self, blocks: Iterable[Block], channel: ChannelRef, visible_to: str) -> int:
        """Assign consecutive numbers to the buttons in the blocks, and return the first number."""
        first = len(self._buttons) + 1
        self._buttons += (NumberedButton(button, channel, visible_to) for button in list_numbered_buttons(blocks))
        return first

    def find_button_by_number(self, number: int) -> NumberedButton | None:
        """Return the button with this number, or None."""
        return self._buttons[number - 1] if 0 < number <= len(self._buttons) else None


def _make_heading(message: RecordedMessage, user: str, parent_title: str, *, was_shown: bool) -> LazyText:
    channel = Code(f"#{message.channel.channel}")
    if user:
        return Text("Direct message to {name}:", name=user)
    if message.is_edited and was_shown:
        return Text("Updated in {channel}:", channel=channel)
    if parent_title:
        return Text("In {channel}, in reply to “{message}”:", channel=channel, message=parent_title)
    return Text("In {channel}:", channel=channel)
