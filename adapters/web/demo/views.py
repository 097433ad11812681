"""What the demo's chat client shows: its conversations, the bot's blocks and the command picker."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import field, replace
from datetime import date
from enum import StrEnum
from itertools import pairwise
from typing import Any, Final, override

from adapters.common.html.markup import PageMarkup
from adapters.common.html.renderer import Html, HtmlRenderer, render_hidden_inputs, strip_links
from adapters.common.templating import use_locale
from adapters.common.text_charts import has_dots, list_cell_counts
from adapters.web.demo.conversations import ChatMessage
from adapters.web.demo.history import GROUP_PATH
from adapters.web.views.forms import render_html_form
from adapters.web.views.layout import TEMPLATES
from bot.addresses import MessageRef
from bot.blocks import (
    Breakdown,
    ButtonRow,
    Chart,
    ChatBlock,
    FieldList,
    Paragraph,
    Select,
    expand_menus,
    split_overflow_menu,
    to_chat_blocks,
)
from bot.contracts.interactions import UserLocale
from bot.framework.context import CommandContext
from bot.framework.modules import get_unlisted_paths
from bot.framework.permissions import can_use_command
from bot.framework.signature import CommandSignature
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.i18n.formats import format_weekday_date
from bot.rendering.plain_text import render_table_rows_as_lines

CHAT_PATH: Final = "/demo/chat"
_ID_ATTRIBUTE: Final = re.compile(r' (id|for|list|aria-describedby|aria-labelledby)="([^"]*)"')
_FIRST_COMMANDS: Final = ("poll", "action add", "rotation show", "reminder add", "digest show")
"""One for each core feature. The picker starts with them."""


class Conversation(StrEnum):
    """An entry in the chat client's list of conversations."""

    CHANNEL = "channel"
    DIRECT = "direct"
    EMAIL = "email"
    API = "api"


def list_picker_commands(
    ctx: CommandContext[Any], signatures: Mapping[str, CommandSignature]
) -> list[tuple[str, CommandSignature]]:
    """List the commands that a member may use, under their paths and under their short names, such as "vote"."""
    unlisted_paths = get_unlisted_paths(ctx)
    usable = {
        name: signature
        for path, signature in signatures.items()
        if signature.command.permission.is_requestable_by_users and not signature.command.hidden
        if path not in unlisted_paths and can_use_command(ctx, signature)
        for name in filter(None, (signature.command.get_slash_name(), path))
    }
    return [(name, usable[name]) for name in dict.fromkeys((*_FIRST_COMMANDS, *usable)) if name in usable]


def format_day(day: date, today: date, language: str) -> LazyText | str:
    """Format the heading above a day's messages."""
    return {0: Text("Today"), 1: Text("Yesterday")}.get((today - day).days) or format_weekday_date(day, language)


@frozen
class _ChatMarkup(PageMarkup):
    """Inline markup in which a link to a card opens its subject's page, because the panel omits older messages."""

    messages: Mapping[MessageRef, ChatMessage] = field(default_factory=dict)

    def find_page_url(self, target: MessageRef) -> str | None:
        card = self.messages.get(target)
        return f"{GROUP_PATH}/{card.short_id}" if card and card.short_id else None

    @override
    def render_link(self, rendered: str, target: MessageRef | str) -> str:
        if isinstance(target, MessageRef) and (url := self.find_page_url(target)):
            return PageMarkup.render_link(self, strip_links(rendered), url)
        return PageMarkup.render_link(self, rendered, target)


@frozen
class ChatRow:
    """A block of a message, with the buttons that Slack shows beside it."""

    block: ChatBlock
    position: int
    """The block's place in its message, from 1."""
    accessory: ButtonRow | None = None


def arrange_chat_rows(blocks: Sequence[ChatBlock]) -> tuple[list[ChatRow], list[ChatRow]]:
    """Arrange a message's blocks as the rows before its overflow menu and those after it.

    The menu follows the first controls that have a row of their own, together with the buttons directly below them.
    Without such controls, it comes last.
    """
    rows: list[ChatRow] = []
    previous: ChatBlock | None = None
    for position, block in enumerate(blocks, start=1):
        if isinstance(block, ButtonRow) and block.is_beside_text and isinstance(previous, Chart | Paragraph):
            rows[-1] = replace(rows[-1], accessory=block)
        else:
            rows.append(ChatRow(block, position))
        previous = block
    for end, (row, following) in enumerate(pairwise(rows), start=1):
        if isinstance(row.block, ButtonRow | Select) and not isinstance(following.block, ButtonRow):
            return rows[:end], rows[end:]
    return rows, []


TEMPLATES.globals.update(arrange_chat_rows=arrange_chat_rows)


def _prefix_ids(attribute: re.Match[str]) -> str:
    ids = " ".join(f"chat-{name}" for name in attribute[2].split())
    return f' {attribute[1]}="{ids}"'


def render_bot_message(
    message: ChatMessage, messages: Mapping[MessageRef, ChatMessage], locale: UserLocale, return_path: str
) -> Html:
    """Render a message's form, or its blocks as Slack lays them out."""
    renderer = HtmlRenderer(
        locale=locale,
        group_url_path=GROUP_PATH,
        form_url=CHAT_PATH,
        hidden_inputs=render_hidden_inputs(next=return_path),
    )
    if message.form:
        form = message.form.map_fields(lambda field: replace(field, accepts_file=False))  # No chat's form takes one.
        html = render_html_form(replace(form, preview=None), renderer, 3, CHAT_PATH)
        # The page beside the chat may have fields with the same ids.
        return Html(_ID_ATTRIBUTE.sub(_prefix_ids, html))

    def list_lines(block: FieldList | Breakdown) -> Sequence[Html]:
        # `render_text` has escaped each part of a line.
        return [Html(line) for line in render_table_rows_as_lines(block, renderer.render_text)]

    blocks, menu = split_overflow_menu(expand_menus(message.blocks))
    markup = _ChatMarkup(GROUP_PATH, messages=messages)
    with use_locale(locale, markup):
        return Html(
            TEMPLATES.get_template("demo/blocks.html").render(
                renderer=renderer,
                key=message.ref.message,
                blocks=to_chat_blocks(blocks),
                overflow_buttons=menu,
                find_page_url=markup.find_page_url,
                list_lines=list_lines,
                has_dots=has_dots,
                list_cell_counts=list_cell_counts,
            )
        )
