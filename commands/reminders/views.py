"""Rendering of reminders: confirmations, due messages, inbox items and lists."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph, StatusLine, make_button
from bot.dates.recurrence import Recurrence
from bot.dates.recurrence_text import in_words
from bot.dates.rrule import Freq
from bot.framework.buttons import make_inverse_buttons
from bot.framework.inbox import InboxItem
from bot.i18n import LazyText, RelativeTime, ShortDateTime, Text, verbatim
from bot.rendering.phrases import with_label
from storage.reminders import Reminder

MOST = 8
"""The maximum number of reminders in one message. Discord allows 40 components in a message."""
LATE = timedelta(hours=1)
"""The delay after which a message mentions when the reminder was due."""
UNREACHABLE = Paragraph(
    Text("I cannot send you private messages at present. If that fails, look in your inbox.")
)


def _button(reminder: Reminder, label: LazyText, path: str) -> Button:
    return make_button(label, path, reminder.group_id, reminder=reminder.key)


def _edit(reminder: Reminder) -> Button:
    return make_button(Text("Edit"), "reminder add", reminder.group_id, instead=reminder.key, window="yes")


def _buttons(reminder: Reminder) -> ButtonRow:
    done = _button(reminder, Text("Mark as done"), "reminder done")
    snooze = _button(reminder, Text("Later"), "reminder snooze")
    return ButtonRow(tuple(replace(button, about=verbatim(reminder.text)) for button in (done, snooze)))


def _format_schedule(reminder: Reminder, reader_zone: str) -> LazyText:
    """Describe when a reminder fires. A recurrence names its time zone if it is not the viewer's."""
    if not reminder.rhythm:
        return _format_next_time(reminder)
    rule = Recurrence(reminder.rhythm).parts
    if not rule.zone and rule.freq is not Freq.HOURLY and reminder.zone != reader_zone:
        rule = replace(rule, zone=reminder.zone)
    return in_words(rule)


def _format_next_time(reminder: Reminder) -> LazyText:
    return Text("{due}", due=RelativeTime(reminder.due_at or reminder.anchor))


def added(reminder: Reminder, reader_zone: str) -> tuple[Block, ...]:
    """Render the confirmation of a new or edited reminder, with Undo and Edit buttons."""
    stop = _button(reminder, Text("Stop"), "reminder cancel")
    confirmation = _render_promise(reminder, _format_schedule(reminder, reader_zone))
    return confirmation, ButtonRow((*make_inverse_buttons(stop.path, *stop.values), _edit(reminder)))


def render_next_time(reminder: Reminder, reader_zone: str) -> tuple[Block, ...]:
    """Render the due time of a snoozed or restored reminder, and its recurrence if it has one."""
    confirmation = _render_promise(reminder, _format_next_time(reminder))
    if not reminder.rhythm:
        return (confirmation,)
    return confirmation, Footnote(
        Text("It comes again {rhythm}.", rhythm=_format_schedule(reminder, reader_zone))
    )


def _render_promise(reminder: Reminder, due: LazyText) -> Paragraph:
    if reminder.for_group:
        return Paragraph(Text("I will remind everybody here {due}: “{text}”", due=due, text=reminder.text))
    return Paragraph(Text("I will remind you {due}: “{text}”", due=due, text=reminder.text))


def ended(reminder: Reminder) -> tuple[Block, ...]:
    """Render the confirmation that a reminder has been marked as done."""
    return (StatusLine(Text("Done:"), Text("{text}", text=reminder.text)),)


def due_now(reminders: Sequence[Reminder], at: datetime) -> tuple[Block, ...]:
    """Render reminders that have fired as one message, giving the due time of those that are late."""
    blocks: list[Block] = []
    for reminder in reminders:
        blocks.append(StatusLine(Text("Reminder:"), Text("{text}", text=reminder.text)))
        if reminder.told_at is not None and at - reminder.told_at > LATE:
            blocks.append(Footnote(Text("It was due {due}.", due=ShortDateTime(reminder.told_at))))
        if not reminder.for_group:  # A group reminder is not one person's to complete or snooze.
            blocks.append(_buttons(reminder))
    return tuple(blocks)


def need(reminder: Reminder) -> InboxItem:
    """Build the inbox item for a reminder that could not be delivered."""
    text = with_label(Text("Reminder:"), reminder.text)
    details = make_button(Text("Details"), "reminder list", reminder.group_id)
    return InboxItem(text, _buttons(reminder).buttons, due=reminder.told_at or reminder.due_at, page=details)


def listed(
    reminders: Sequence[Reminder], changes: Collection[int], reader_zone: str, *, more: bool
) -> tuple[Block, ...]:
    """Render a list of upcoming reminders with their schedules.

    Args:
        reminders: The reminders to show, in order.
        editable_ids: The ids of those that get Stop and Edit buttons.
        viewer_timezone: The IANA time zone of the member who sees the list.
        has_more: Whether further reminders were left out.
    """
    if not reminders:
        return (Paragraph(Text("You have no reminders.")),)
    blocks: list[Block] = [Heading(Text("My reminders"))]
    for reminder in reminders:
        text, due = reminder.text, _format_schedule(reminder, reader_zone)
        if reminder.rhythm:
            blocks.append(Paragraph(Text("{text}, {rhythm}", text=text, rhythm=due)))
        else:
            blocks.append(Paragraph(Text("{text}. {due}", text=text, due=due)))
        if reminder.id in changes:
            blocks.append(ButtonRow((_button(reminder, Text("Stop"), "reminder cancel"), _edit(reminder))))
    if more:
        blocks.append(Paragraph(Text("There are more.")))
    return tuple(blocks)
