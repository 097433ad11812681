"""What has changed in a text since its public comment period, and which comments caused it."""

from __future__ import annotations

from bot.blocks import Block, Heading, Paragraph
from bot.i18n import LazyText, Text, TextArg
from bot.rendering.phrases import format_text_or_erased_placeholder, join_lines
from commands.governance.objections.domain import ItemChange
from commands.polls.views.labels import format_objection_author
from storage.objections.objections import Objection

MAX_CHANGED_ITEMS_SHOWN_IN_CHAT = 3
"""Maximum number of changed items in a chat. A web page shows all of them."""


def render_changes_since_comments(changes: list[ItemChange]) -> list[Block]:
    """Render the first few changed items."""
    if not changes:
        return [Paragraph(Text("The text has not changed since the public comment period."))]
    blocks: list[Block] = [Heading(Text("Changes since the public comment period"))]
    blocks += [Paragraph(_format_item_change(change)) for change in changes[:MAX_CHANGED_ITEMS_SHOWN_IN_CHAT]]
    if others := changes[MAX_CHANGED_ITEMS_SHOWN_IN_CHAT:]:
        blocks.append(Paragraph(Text("And {count} more.", count=len(others))))
    return blocks


def _format_item_change(change: ItemChange) -> LazyText:
    lines: list[TextArg] = []
    for old, new in change.passages:
        if old:
            lines.append(Text("Previous text: {text}", text=old))
        if new:
            lines.append(Text("New text: {text}", text=new))
    return join_lines(*lines, *map(_format_credit, change.comments))


def _format_credit(comment: Objection) -> LazyText:
    name = format_objection_author(comment)
    text = format_text_or_erased_placeholder(comment.text)
    return Text("In response to {id} from {name}: {text}", id=comment.short_id, name=name, text=text)
