"""Rendering of the daily message: what needs an answer, by deadline, and then what is only for information."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, ButtonRow, Footnote, Heading, Paragraph, to_blocks
from bot.framework.calls import button_for
from bot.framework.email_updates import link_title_to_entity_page
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Text, verbatim_text
from bot.rendering.phrases import format_inbox_title, split_lines
from commands.community.account.commands import UpdatePersonalSettings
from commands.community.account.views.inbox import render_chat_item
from commands.polls.commands.voting import CastVote

_NOTICES_TITLE = Text("For your information")
_NOTICES_LABEL = Footnote(Text("{label}", label=Bold(_NOTICES_TITLE)))


def is_vote(item: InboxItem) -> bool:
    """Return whether an item asks for a vote."""
    return any(button.path == CastVote.path for button in item.buttons)


def render_chat_message(items: Sequence[InboxItem | Paragraph], now: datetime) -> tuple[Block, ...]:
    """Render the daily message for a chat. A paragraph stands for an item that has been dealt with."""
    match items:
        case [InboxItem() as item]:
            return item.render_alone(now)
        case [Paragraph() as line]:
            return (line,)
        case _:
            pass
    notices = [item for item in items if isinstance(item, InboxItem) and item.is_informational]
    tasks = [item for item in items if item not in notices]
    if notices and not tasks:
        return Heading(_NOTICES_TITLE), *_render_chat_items(notices)
    count = sum(isinstance(item, InboxItem) for item in tasks)
    # The inbox may have other items than those of this message.
    title = format_inbox_title(count) if count else Text("Nothing left to do here")
    return Heading(title), *_render_chat_items(tasks), *render_chat_notices(notices)


def render_chat_notices(notices: Sequence[InboxItem]) -> tuple[Block, ...]:
    """Render the section of the items that ask nothing, if there are any."""
    return (_NOTICES_LABEL, *_render_chat_items(notices)) if notices else ()


def _render_chat_items(items: Sequence[InboxItem | Paragraph]) -> list[Block]:
    blocks: list[Block] = []
    for item in items:
        blocks += render_chat_item(item) if isinstance(item, InboxItem) else (item,)
    return blocks


def render_first_message_footer(group_name: str | None) -> tuple[Block, ...]:
    """Render the end of a person's first chat message. `group_name` is None if they have several groups."""
    name = Footnote(verbatim_text(group_name)) if group_name else None
    return to_blocks((name, ButtonRow((button_for(Text("Settings"), UpdatePersonalSettings),))))


def render_email_message(items: Sequence[InboxItem], now: datetime) -> tuple[Block, ...]:
    """Render the daily message for an email. A single item is the email's title."""
    if len(items) == 1:
        if items[0].calendar_event and items[0].card:
            return items[0].card
        row = items[0].to_email_row(now)
        if not row.buttons:
            return (Paragraph(items[0].text),)
        if is_vote(items[0]):  # The email stands in for the poll's card.
            return Heading(row.title), Paragraph(row.text), ButtonRow(row.buttons)
        return (row,)
    tasks = [item.to_email_row(now) for item in items if not item.is_informational]
    notices = [item for item in items if item.is_informational]
    if not tasks:
        return Heading(_NOTICES_TITLE), *(_render_email_notice(notice, now) for notice in notices)
    hint = Footnote(Text("You confirm each answer on the next page."))
    return Heading(format_inbox_title(len(tasks))), hint, *tasks, *render_email_notices(notices, now)


def render_email_notices(notices: Sequence[InboxItem], now: datetime) -> tuple[Block, ...]:
    """Render the section of the items that ask nothing, if there are any."""
    return (_NOTICES_LABEL, *(_render_email_notice(notice, now) for notice in notices)) if notices else ()


def _render_email_notice(notice: InboxItem, now: datetime) -> Block:
    row = notice.to_email_row(now)
    if row.buttons:
        return replace(row, aside=row.buttons[0].label)
    if row.short_id and notice.group_id is not None:
        title = link_title_to_entity_page(row.title, notice.group_id, row.short_id)
        link = link_title_to_entity_page(Text("View"), notice.group_id, row.short_id)
        return replace(row, title=Text("{link}", link=title), aside=Text("{link}", link=link))
    return row


def format_email_subject(item: InboxItem) -> LazyText:
    """Format the subject of an email that begins with an item."""
    return item.push_notification_text or split_lines(item.text)[0]


def format_push_notification_text(items: Sequence[InboxItem]) -> LazyText | None:
    """Return the text of a chat message's push notification, or None if no item is left."""
    if not items:
        return None
    count = sum(not item.is_informational for item in items)
    if count < 2:
        return items[0].push_notification_text or items[0].text
    return Text("{title}, including: {first}", title=format_inbox_title(count), first=items[0].text)
