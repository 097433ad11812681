"""An agenda after its meeting, and what is said when its items go to another one."""

from collections.abc import Sequence
from typing import Final

from bot.blocks import Block, Button, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph
from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from bot.framework.buttons import make_cancel_button, make_continue_button
from bot.i18n import Bold, LazyText, Plural, ShortDateTime, ShortDay, Text, to_text, verbatim_text
from bot.rendering.phrases import format_overflow_count, join_facts, join_lines, join_with_overflow_count
from commands.optional.meetings.commands import ListChoice
from commands.optional.meetings.views import cards
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting

MAX_OWN_TASKS_IN_REMINDER: Final = 5
_MAX_ITEMS_IN_QUESTION: Final = 8


def render_held_items(items: Sequence[AgendaItem]) -> tuple[Block, ...]:
    """Render the agenda of an ended meeting under its heading, unless it had only any other business."""
    if len(items) < 2:
        return ()
    lines = cards.render_numbered_items([*map(cards.format_agenda_item, items)], len(items))
    return Paragraph(to_text(Bold(Text("Agenda")))), *lines


def render_held_agenda(
    meeting: Meeting, group_name: str, items: Sequence[AgendaItem], buttons: Sequence[Button]
) -> tuple[Block, ...]:
    """Render the agenda of an ended meeting by itself."""
    return (
        Heading(cards.format_meeting_title(meeting, group_name)),
        *cards.render_numbered_items([*map(cards.format_agenda_item, items)], len(items)),
        ButtonRow(buttons),
        Footnote(Text("Held on {day}.", day=ShortDay(meeting.starts_at)), meeting.short_id),
    )


def format_agenda_line(items: Sequence[AgendaItem]) -> LazyText | None:
    """Format the titles of a meeting's items on one line for a form, or return None if it had none."""
    titles = [
        Text("{n}. {topic}", n=number, topic=cards.format_item_title(item))
        for number, item in enumerate(items, 1)
        if not item.is_other_business
    ]
    return Text("{label}: {title}", label=Text("Agenda"), title=join_facts(titles)) if titles else None


def format_own_tasks(titles: Sequence[str]) -> LazyText | None:
    """Format a reminder's lines with its reader's open action items, or return None if there are none."""
    lines: list[LazyText] = [verbatim_text(f"• {title}") for title in titles[:MAX_OWN_TASKS_IN_REMINDER]]
    if more := len(titles) - len(lines):
        lines.append(format_overflow_count(more))
    return join_lines(to_text(Bold(Text("Your open tasks"))), *lines) if lines else None


def format_put_off(item: AgendaItem, target: Meeting | None, group_name: str) -> LazyText:
    """Say to which meeting an item has been put off."""
    if target is None:
        return Text("“{topic}” is put off, and waits until another meeting is scheduled.", topic=item.text)
    title = Bold(cards.format_meeting_title(target, group_name))
    starts = ShortDateTime(target.starts_at)
    return Text("“{topic}” is put off to {title} on {starts}.", topic=item.text, title=title, starts=starts)


def format_destination(count: int, target: Meeting | None, group_name: str) -> LazyText:
    """Say which meeting has the items of a cancelled one."""
    if target is None:
        return Plural(
            "{n} agenda item waits until another meeting is scheduled.",
            "{n} agenda items wait until another meeting is scheduled.",
            n=count,
        )
    return Plural(
        "{n} agenda item moves to {title} on {day}.",
        "{n} agenda items move to {title} on {day}.",
        n=count,
        title=Bold(cards.format_meeting_title(target, group_name)),
        day=ShortDay(target.starts_at),
    )


def render_list_question(meeting: Meeting, group_name: str, items: Sequence[AgendaItem], draft_key: str) -> Reply:
    """Ask what becomes of the agenda items of a series, before it is cancelled."""
    titles = [Text("“{title}”", title=cards.format_item_title(item)) for item in items]
    question = Text(
        "Before {title} ends, what should become of its agenda items? It has {items}.",
        title=Bold(cards.format_meeting_title(meeting, group_name)),
        items=join_with_overflow_count(titles, _MAX_ITEMS_IN_QUESTION),
    )
    keep, remove = ((("agenda", choice.value),) for choice in (ListChoice.KEEP, ListChoice.REMOVE))
    buttons = (
        make_continue_button(Text("Move to the next meeting"), draft_key, keep, style=ButtonStyle.PRIMARY),
        make_continue_button(Text("Remove them"), draft_key, remove),
        make_cancel_button(Text("Keep the series")),
    )
    return Reply((Paragraph(question), ButtonRow(buttons)), ErrorCode.INCOMPLETE)
