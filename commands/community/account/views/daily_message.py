"""Rendering of the daily message: what needs an answer, by deadline, and then what is only for information."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, ButtonRow, Divider, Footnote, Heading, Paragraph, to_blocks
from bot.framework.calls import button_for
from bot.framework.email_updates import link_title_to_entity_page
from bot.framework.inbox import InboxItem, Rank
from bot.i18n import Bold, Text, verbatim_text
from bot.rendering.phrases import format_inbox_title
from commands.community.account.commands import UpdatePersonalSettings

_NOTICES_TITLE = Text("For your information")
_NOTICES_LABEL = Footnote(Text("{label}", label=Bold(_NOTICES_TITLE)))


def is_vote(item: InboxItem) -> bool:
    """Return whether an item asks for a vote."""
    return item.policy.rank in (Rank.AMENDMENT, Rank.LAST_CALL, Rank.VOTE, Rank.TIME_POLL)


def render_chat_message(items: Sequence[InboxItem | Paragraph], now: datetime) -> tuple[Block, ...]:
    """Render the daily message for a chat. A paragraph stands for an item that has been dealt with."""
    notices = [item for item in items if isinstance(item, InboxItem) and item.is_informational]
    tasks = [item for item in items if item not in notices]
    match tasks:
        case [InboxItem() as task]:
            blocks = task.render_alone(now)
        case [Paragraph() as line]:
            blocks = (line,)
        case [] if notices:
            return notices[0].render_alone(now) if len(notices) == 1 else _render_rows(notices, now)
        case _:
            count = sum(isinstance(item, InboxItem) for item in tasks)
            # The inbox may have other items than those of this message.
            title = format_inbox_title(count) if count else Text("Nothing left to do here")
            blocks = (Heading(title), *_render_rows(tasks, now))
    return *blocks, *render_chat_notices(notices, now)


def render_chat_notices(notices: Sequence[InboxItem], now: datetime) -> tuple[Block, ...]:
    """Render the section of the items that ask nothing, if there are any."""
    return (Divider(), *_render_rows(notices, now)) if notices else ()


def _render_rows(items: Sequence[InboxItem | Paragraph], now: datetime) -> tuple[Block, ...]:
    return to_blocks(item.render_row(now) if isinstance(item, InboxItem) else item for item in items)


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
