"""Choosing the item of a multipart poll that an objection or comment is about."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import partial
from typing import Any

from bot.contracts.interactions import RequestSource, Suggestion
from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument_error
from bot.framework.calls import button_for
from bot.i18n import Text
from bot.i18n.input_words import fold_and_expand_contractions
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.governance.objections.commands import ObjectionKindChoice, RaiseObjection
from commands.polls.views.items import format_item_label
from storage.polls import polls
from storage.polls.polls import Poll

_MAX_ITEM_BUTTONS = 4
_MAX_LABEL_LENGTH = 40
_MAX_QUOTE_LENGTH = 300
"""Number of items offered as buttons, and characters of a button's label and of the quoted objection."""


def get_poll_item_by_number_or_title(ctx: Context, parent: Poll, raw: str) -> Poll:
    """Return the item with the given number or title.

    Raises:
        CommandError: No item matches. The error asks for the item.
    """
    items = polls.list_poll_items(ctx.tx, parent.id)
    number = raw.strip().casefold().removeprefix(f"{parent.short_id.casefold()}.")
    match = next((item for item in items if number in (item.item_number, item.question.casefold())), None)
    if match is None:
        message = Text("Item {item} was not found in this poll.", item=raw)
        raise invalid_argument_error("item", message if raw else Text("Which item do you mean?"))
    return match


def suggest_poll_items(ctx: Context, arguments: Mapping[str, Any], prefix: str) -> list[Suggestion]:
    """Suggest the open items of the chosen poll whose number or title contains what has been typed."""
    parent: Poll | None = arguments.get("poll")
    items = polls.list_poll_items(ctx.tx, parent.id) if parent else ()
    return [
        Suggestion(item.item_number, format_item_label(item))
        for item in items
        if item.ended_at is None and prefix.casefold() in f"{item.item_number} {item.question}".casefold()
    ]


def require_poll_item_specified(ctx: Context, command: RaiseObjection) -> None:
    """Check that a command names an item of the multipart poll or came from a button.

    Raises:
        CommandError: It names no item. The error offers items as buttons.
    """
    if not command.item and ctx.request.source is not RequestSource.CLICK:
        raise _make_item_prompt(ctx, command)


def _make_item_prompt(ctx: Context, command: RaiseObjection) -> CommandError:
    """Return an error that offers items to object to, starting with those that the text mentions."""
    normalized = fold_and_expand_contractions(command.text)
    items = [item for item in polls.list_poll_items(ctx.tx, command.poll.id) if item.ended_at is None]
    items.sort(
        key=lambda item: (
            fold_and_expand_contractions(item.question) not in normalized
            and item.item_number not in re.findall(r"[\d.]*\d", normalized)
        )
    )
    text = join_lines(Text("Which item are you objecting to?"), Text("“{text}”", text=command.text[:_MAX_QUOTE_LENGTH]))
    labels = (
        (Text("{n}. {topic}", n=item.item_number, topic=item.question[:_MAX_LABEL_LENGTH]), item.item_number)
        for item in items[:_MAX_ITEM_BUTTONS]
    )
    comment = button_for(
        Text("Post as comment"),
        partial(RaiseObjection, poll=command.poll, kind=ObjectionKindChoice.COMMENT),
        command.poll.group_id,
    )
    return CommandError(
        text,
        ErrorCode.MALFORMED,
        (FieldError("item", text, tuple(labels), has_edit_button=True),),
        (comment,),
    )
