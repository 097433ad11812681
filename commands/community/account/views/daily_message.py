"""Rendering of the daily message: what needs an answer, by deadline, and then what is only for information."""

from collections.abc import Sequence
from datetime import datetime

from bot.blocks import Block, ButtonRow, Divider, Footnote, Heading, Paragraph, Part, StatusLine, Tone, to_blocks
from bot.framework.calls import button_for
from bot.framework.inbox import InboxItem, Rank
from bot.i18n import Text, verbatim_text
from bot.rendering.button_limit import fit_buttons
from bot.rendering.phrases import format_inbox_title
from commands.community.account.commands import UpdatePersonalSettings

_SETTINGS_BUTTON = button_for(Text("Settings"), UpdatePersonalSettings)


def is_vote(item: InboxItem) -> bool:
    """Return whether an item asks for a vote."""
    return item.policy.rank in (Rank.TEXT_CHANGE, Rank.LAST_CALL, Rank.VOTE, Rank.QUICK_POLL, Rank.TIME_POLL)


def find_welcome(items: Sequence[InboxItem | Paragraph]) -> InboxItem | None:
    """Return the welcome with which a message begins, if it has one."""
    return next((item for item in items if isinstance(item, InboxItem) and item.policy.rank is Rank.WELCOME), None)


def render_welcome(welcome: InboxItem | None) -> tuple[Block, ...]:
    """Render the beginning of a new member's message, without its buttons."""
    return to_blocks([Heading(welcome.title), welcome.news, welcome.note]) if welcome else ()


def render_chat_welcome(welcome: InboxItem, items: Sequence[InboxItem | Paragraph], now: datetime) -> tuple[Block, ...]:
    """Render a welcome for a chat, with a row for each other item."""
    rows = _render_rows([item for item in items if item is not welcome], now)
    body = to_blocks([render_welcome(welcome), Divider() if rows else None, rows])
    return fit_buttons(body, (ButtonRow((*welcome.buttons, _SETTINGS_BUTTON)),))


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
    return to_blocks([blocks, Divider() if notices else None, _render_rows(notices, now)])


def _render_rows(items: Sequence[InboxItem | Paragraph], now: datetime) -> tuple[Block, ...]:
    return to_blocks(item.render_row(now) if isinstance(item, InboxItem) else item for item in items)


def render_first_message_footer(group_name: str | None) -> tuple[Block, ...]:
    """Render the end of a person's first chat message. `group_name` is None if they have several groups."""
    name = Footnote(verbatim_text(group_name)) if group_name else None
    return to_blocks((name, ButtonRow((_SETTINGS_BUTTON,))))


def render_email_message(items: Sequence[InboxItem], now: datetime) -> tuple[Block, ...]:
    """Render the daily message for an email: a single item in full, or a row for each."""
    if len(items) == 1:
        return _render_email_item(items[0], now)
    if welcome := find_welcome(items):
        return *render_welcome(welcome), *(item.to_list_item(now) for item in items if item is not welcome)
    rows = [item.to_list_item(now) for item in items if not item.is_informational]
    notices = [item.to_list_item(now) for item in items if item.is_informational]
    return to_blocks(
        [
            (Heading(format_inbox_title(len(rows))), rows) if rows else None,
            (Heading(Text("For your information")), notices) if notices else None,
        ]
    )


def _render_email_item(item: InboxItem, now: datetime) -> tuple[Block, ...]:
    """Render who asks, the title, the text and then the request. Mere news comes straight after its title."""
    title = Heading(item.format_title(now))
    if item.is_informational or item.lead is None:
        summary = StatusLine(None, item.summary, item.tone) if item.summary else None
        body: Part = title, summary, item.note, item.detail
    elif item.detail and item.summary and not item.lead.args:  # Without a deadline, the lead introduces the text.
        body = Footnote(item.summary), title, item.note, item.detail
    else:
        tone = Tone.WARNING if item.policy.rank in (Rank.TEXT_CHANGE, Rank.LAST_CALL) else None
        request = StatusLine(None, Text("{text}.", text=item.lead), tone)
        body = Footnote(item.news) if item.news else None, title, item.note, item.detail, request
    small_print = Footnote(item.small_print) if item.small_print else None
    return to_blocks([body, ButtonRow(item.buttons or [item.open_button]), small_print])
