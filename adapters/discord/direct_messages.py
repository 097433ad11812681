"""Rendering of direct messages as plain Discord messages: `content` followed by action rows.

A push notification shows `content`, but nothing of a message that is built from layout components. A plain
message cannot have buttons between its lines, so items and their buttons share a number.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

import discord
from discord import ui

from adapters.common.pagination import EMPTIED_PAGE_NOTICE
from adapters.discord.command_mentions import CommandMentions
from adapters.discord.limits import MAX_ACTION_ROWS, MAX_MESSAGE_CONTENT_LENGTH, MAX_ROW_BUTTONS
from adapters.discord.markup import DiscordMarkup
from adapters.discord.page_ids import MAX_DM_PAGES
from adapters.discord.rendering import (
    TRUNCATION_NOTICE,
    ButtonOrSelectMenu,
    TextOrComponentRow,
    make_allowed_mentions,
    make_button_view,
    render_texts_and_component_rows,
    split_text_at_max_length,
)
from adapters.discord.terminology import PLAIN_MARKUP
from bot.blocks import Block, Button, ButtonRow, Paragraph, StatusLine
from bot.contracts.interactions import MessageContent
from bot.i18n import LazyText, Text
from bot.rendering.formatter import format_text
from bot.rendering.truncation import truncate_text

_SEPARATOR: Final = "\n\n"
_CONTINUED: Final = Text("Continued from the previous message.")
_INBOX_BUTTON_ROW: Final = ButtonRow((Button(Text("My inbox"), "inbox"),))


@dataclass(slots=True)
class DirectMessagePage:
    """One page of a direct message, sent as one Discord message."""

    allowed_mentions: discord.AllowedMentions
    content: str = ""
    action_rows: list[Sequence[ButtonOrSelectMenu]] = field(default_factory=list)

    def make_view(self, marker: int) -> ui.View:
        """Build the page's view. Its first item has `marker` as its id, so that the page can be found again."""
        return make_button_view(_pack_rows(self.action_rows), marker)


def render_direct_message(
    content: MessageContent,
    command_mentions: CommandMentions,
    *,
    min_pages: int = 1,
    max_pages: int = MAX_DM_PAGES,
) -> list[DirectMessagePage]:
    """Render a direct message, split into pages where it exceeds Discord's limits for text or buttons.

    The result is padded to `min_pages` with placeholder pages, and truncated to `max_pages`. A page without
    buttons gets one that opens the inbox.
    """
    markup = DiscordMarkup(command_mentions)
    parts = list(render_texts_and_component_rows(_number_items(content.blocks), content.locale, markup))
    allowed_mentions = make_allowed_mentions(markup.mentioned_user_ids)
    pages = [DirectMessagePage(allowed_mentions)]
    for text, rows in _pair_texts_with_rows(parts):
        page = pages[-1]
        joined_text = _SEPARATOR.join(filter(None, (page.content, text)))
        if len(joined_text) > MAX_MESSAGE_CONTENT_LENGTH or (
            page.action_rows and len(_pack_rows([*page.action_rows, *rows])) > MAX_ACTION_ROWS
        ):
            pages.append(DirectMessagePage(allowed_mentions, text))
        else:
            page.content = joined_text
        for row in rows:
            if len(_pack_rows([*pages[-1].action_rows, row])) > MAX_ACTION_ROWS:
                pages.append(DirectMessagePage(allowed_mentions, format_text(_CONTINUED, content.locale, PLAIN_MARKUP)))
            pages[-1].action_rows.append(row)
    if len(pages) > max_pages:
        note = format_text(TRUNCATION_NOTICE, content.locale, PLAIN_MARKUP)
        last = pages[max_pages - 1]
        last.content = (
            truncate_text(last.content, MAX_MESSAGE_CONTENT_LENGTH - len(_SEPARATOR) - len(note)) + _SEPARATOR + note
        )
        del pages[max_pages:]
    pages += (
        DirectMessagePage(allowed_mentions, format_text(EMPTIED_PAGE_NOTICE, content.locale, PLAIN_MARKUP))
        for _ in range(min_pages - len(pages))
    )
    for page in pages:
        if not page.action_rows:  # Only a component can carry the marker.
            page.action_rows += map(
                _list_controls, render_texts_and_component_rows((_INBOX_BUTTON_ROW,), content.locale, markup)
            )
    return pages


def _pair_texts_with_rows(
    parts: Iterable[TextOrComponentRow],
) -> list[tuple[str, list[Sequence[ButtonOrSelectMenu]]]]:
    """Pair each text with the rows that follow it, so that an item stays on the same page as its buttons."""
    pairs: list[tuple[str, list[Sequence[ButtonOrSelectMenu]]]] = [("", [])]
    for part in parts:
        if isinstance(part, str):
            pairs += ((text, []) for text in _split_content(part))
        elif row := _list_controls(part):
            pairs[-1][1].append(row)
    return pairs


def _list_controls(part: Sequence[object]) -> list[ButtonOrSelectMenu]:
    return [item for item in part if isinstance(item, ui.Button | ui.Select)]


def _split_content(text: str) -> Iterator[str]:
    while len(text) > MAX_MESSAGE_CONTENT_LENGTH:
        first, text = split_text_at_max_length(text, MAX_MESSAGE_CONTENT_LENGTH)
        yield first
    yield text


def _pack_rows(rows: Sequence[Sequence[ButtonOrSelectMenu]]) -> Sequence[Sequence[ButtonOrSelectMenu]]:
    """Merge adjacent button rows, starting from the end, until Discord's row limit is met if possible."""
    packed = list(rows)
    for index in reversed(range(len(packed) - 1)):
        joined = [*packed[index], *packed[index + 1]]
        if (
            len(packed) > MAX_ACTION_ROWS
            and len(joined) <= MAX_ROW_BUTTONS
            and all(isinstance(item, ui.Button) for item in joined)
        ):
            packed[index : index + 2] = [joined]
    return packed


def _number_items(blocks: Sequence[Block]) -> list[Block]:
    """Prefix each item and its buttons with a number, if several items have buttons.

    `Button.screen_reader_context` identifies the buttons that belong to an item.
    """
    numbered = list(blocks)
    items = []
    text_index = None
    for index, block in enumerate(blocks):
        if isinstance(block, Paragraph | StatusLine):
            text_index = index
        elif (
            isinstance(block, ButtonRow)
            and text_index is not None
            and any(item_button.screen_reader_context for item_button in block.buttons)
        ):
            items.append((text_index, index, block))
            text_index = None
    for number, (text_index, index, buttons) in enumerate(items if len(items) > 1 else (), 1):
        text = blocks[text_index]
        assert isinstance(text, Paragraph | StatusLine)
        numbered[text_index] = Paragraph(
            _prefix_number(number, text.text if isinstance(text, Paragraph) else text.full_text_with_symbol)
        )
        labeled = (replace(button, label=_prefix_number(number, button.label)) for button in buttons.buttons)
        numbered[index] = replace(buttons, buttons=tuple(labeled))
    return numbered


def _prefix_number(number: int, text: LazyText) -> LazyText:
    return Text("{number} · {text}", number=number, text=text)
