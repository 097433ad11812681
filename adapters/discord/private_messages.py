"""Rendering of direct messages as plain Discord messages: `content` followed by action rows.

A push notification shows `content`, but nothing of a message that is built from layout components. A plain
message cannot have buttons between its lines, so items and their buttons share a number.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

import discord
from discord import ui

from adapters.common.pagination import NOT_NEEDED
from adapters.discord.command_mentions import CommandMentions
from adapters.discord.limits import CONTENT, ROW, ROWS
from adapters.discord.markup import PLAIN, DiscordMarkup
from adapters.discord.page_ids import MAX_PRIVATE_PAGES
from adapters.discord.rendering import CUT, Control, Part, allow_mentions, make_view, render_parts, split_text
from bot.blocks import Block, Button, ButtonRow, Paragraph, StatusLine
from bot.i18n import LazyText, Text
from bot.models.interactions import MessageContent
from bot.rendering.formatter import format_text
from bot.rendering.truncation import truncate

_SEPARATOR: Final = "\n\n"
_CONTINUED: Final = Text("Continued from above.")
_INBOX: Final = ButtonRow((Button(Text("My inbox"), "me"),))


@dataclass(slots=True)
class PrivatePage:
    """One page of a direct message, sent as one Discord message."""

    mentions: discord.AllowedMentions
    content: str = ""
    rows: list[Sequence[Control]] = field(default_factory=list)

    def make_view(self, mark: int) -> ui.View:
        """Build the page's view. Its first item has `marker` as its id, so that the page can be found again."""
        return make_view(_pack(self.rows), mark)


def render_private_message(
    view: MessageContent, hints: CommandMentions, *, min_pages: int = 1, max_pages: int = MAX_PRIVATE_PAGES
) -> list[PrivatePage]:
    """Render a direct message, split into pages where it exceeds Discord's limits for text or buttons.

    The result is padded to `min_pages` with placeholder pages, and truncated to `max_pages`.
    """
    markup = DiscordMarkup(hints)
    parts = list(render_parts(_number_items(view.blocks), view.reader, markup))
    allowed_mentions = allow_mentions(markup.pings)
    pages = [PrivatePage(allowed_mentions)]
    for text, rows in _pair_texts_with_rows(parts):
        page = pages[-1]
        joined_text = _SEPARATOR.join(filter(None, (page.content, text)))
        if len(joined_text) > CONTENT or (page.rows and len(_pack([*page.rows, *rows])) > ROWS):
            pages.append(PrivatePage(allowed_mentions, text))
        else:
            page.content = joined_text
        for row in rows:
            if len(_pack([*pages[-1].rows, row])) > ROWS:
                pages.append(PrivatePage(allowed_mentions, format_text(_CONTINUED, view.reader, PLAIN)))
            pages[-1].rows.append(row)
    if len(pages) > max_pages:
        note, last = format_text(CUT, view.reader, PLAIN), pages[max_pages - 1]
        last.content = truncate(last.content, CONTENT - len(_SEPARATOR) - len(note)) + _SEPARATOR + note
        del pages[max_pages:]
    pages += (
        PrivatePage(allowed_mentions, format_text(NOT_NEEDED, view.reader, PLAIN))
        for _ in range(min_pages - len(pages))
    )
    for page in pages:
        if not page.rows:  # Only a component can carry the marker.
            page.rows += map(_list_controls, render_parts((_INBOX,), view.reader, markup))
    return pages


def _pair_texts_with_rows(parts: Iterable[Part]) -> list[tuple[str, list[Sequence[Control]]]]:
    """Pair each text with the rows that follow it, so that an item stays on the same page as its buttons."""
    pairs: list[tuple[str, list[Sequence[Control]]]] = [("", [])]
    for part in parts:
        if isinstance(part, str):
            pairs += ((text, []) for text in _split(part))
        elif row := _list_controls(part):
            pairs[-1][1].append(row)
    return pairs


def _list_controls(part: Sequence[object]) -> list[Control]:
    return [item for item in part if isinstance(item, ui.Button | ui.Select)]


def _split(text: str) -> Iterator[str]:
    while len(text) > CONTENT:
        first, text = split_text(text, CONTENT)
        yield first
    yield text


def _pack(rows: Sequence[Sequence[Control]]) -> Sequence[Sequence[Control]]:
    """Merge adjacent button rows, starting from the end, until Discord's row limit is met if possible."""
    packed = list(rows)
    for index in reversed(range(len(packed) - 1)):
        joined = [*packed[index], *packed[index + 1]]
        if len(packed) > ROWS and len(joined) <= ROW and all(isinstance(item, ui.Button) for item in joined):
            packed[index : index + 2] = [joined]
    return packed


def _number_items(blocks: Sequence[Block]) -> list[Block]:
    """Prefix each item and its buttons with a number, if several items have buttons.

    `Button.about` identifies the buttons that belong to an item.
    """
    numbered, items, text_index = list(blocks), [], None
    for index, block in enumerate(blocks):
        if isinstance(block, Paragraph | StatusLine):
            text_index = index
        elif (
            isinstance(block, ButtonRow)
            and text_index is not None
            and any(item_button.about for item_button in block.buttons)
        ):
            items.append((text_index, index, block))
            text_index = None
    for number, (text_index, index, buttons) in enumerate(items if len(items) > 1 else (), 1):
        text = blocks[text_index]
        assert isinstance(text, Paragraph | StatusLine)
        numbered[text_index] = Paragraph(
            _number(number, text.text if isinstance(text, Paragraph) else text.marked)
        )
        labeled = (replace(button, label=_number(number, button.label)) for button in buttons.buttons)
        numbered[index] = replace(buttons, buttons=tuple(labeled))
    return numbered


def _number(number: int, words: LazyText) -> LazyText:
    return Text("{number} · {text}", number=number, text=words)
