"""What reminders look like: when they are set, when they come, and in a list."""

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
"""Reminders in one message: Discord shows 40 parts."""
LATE = timedelta(hours=1)
"""From here on a message says when it was due."""
UNREACHABLE = Paragraph(
    Text("I cannot send you private messages at present. If that fails, look in your inbox.")
)


def _button(reminder: Reminder, label: LazyText, path: str) -> Button:
    return make_button(label, path, reminder.group_id, reminder=reminder.key)


def _edit(reminder: Reminder) -> Button:
    return make_button(Text("Edit"), "reminder add", reminder.group_id, instead=reminder.key, window="yes")


def _buttons(reminder: Reminder) -> ButtonRow:
    done = _button(reminder, Text("Mark as done"), "reminder done")
    later = _button(reminder, Text("Later"), "reminder snooze")
    return ButtonRow(tuple(replace(each, about=verbatim(reminder.text)) for each in (done, later)))


def _format_schedule(reminder: Reminder, reader_zone: str) -> LazyText:
    """Describe when it is sent. A recurrence names its time zone if that is not the reader's."""
    if not reminder.rhythm:
        return _format_next_time(reminder)
    rule = Recurrence(reminder.rhythm).parts
    if not rule.zone and rule.freq is not Freq.HOURLY and reminder.zone != reader_zone:
        rule = replace(rule, zone=reminder.zone)
    return in_words(rule)


def _format_next_time(reminder: Reminder) -> LazyText:
    return Text("{due}", due=RelativeTime(reminder.due_at or reminder.anchor))


def added(reminder: Reminder, reader_zone: str) -> tuple[Block, ...]:
    stop = _button(reminder, Text("Stop"), "reminder cancel")
    promise = _render_promise(reminder, _format_schedule(reminder, reader_zone))
    return promise, ButtonRow((*make_inverse_buttons(stop.path, *stop.values), _edit(reminder)))


def render_next_time(reminder: Reminder, reader_zone: str) -> tuple[Block, ...]:
    """Confirm the time of a reminder that was snoozed or restored, and its recurrence if it has one."""
    promise = _render_promise(reminder, _format_next_time(reminder))
    if not reminder.rhythm:
        return (promise,)
    return promise, Footnote(Text("It comes again {rhythm}.", rhythm=_format_schedule(reminder, reader_zone)))


def _render_promise(reminder: Reminder, due: LazyText) -> Paragraph:
    if reminder.for_group:
        return Paragraph(Text("I will remind everybody here {due}: “{text}”", due=due, text=reminder.text))
    return Paragraph(Text("I will remind you {due}: “{text}”", due=due, text=reminder.text))


def ended(reminder: Reminder) -> tuple[Block, ...]:
    return (StatusLine(Text("Done:"), Text("{text}", text=reminder.text)),)


# When they come


def due_now(reminders: Sequence[Reminder], at: datetime) -> tuple[Block, ...]:
    """All that are due, in one message."""
    blocks: list[Block] = []
    for reminder in reminders:
        blocks.append(StatusLine(Text("Reminder:"), Text("{text}", text=reminder.text)))
        if reminder.told_at is not None and at - reminder.told_at > LATE:
            blocks.append(Footnote(Text("It was due {due}.", due=ShortDateTime(reminder.told_at))))
        if not reminder.for_group:  # A line for everybody is nobody's task.
            blocks.append(_buttons(reminder))
    return tuple(blocks)


def need(reminder: Reminder) -> InboxItem:
    text = with_label(Text("Reminder:"), reminder.text)
    listed = make_button(Text("Details"), "reminder list", reminder.group_id)
    return InboxItem(text, _buttons(reminder).buttons, due=reminder.told_at or reminder.due_at, page=listed)


def listed(
    reminders: Sequence[Reminder], changes: Collection[int], reader_zone: str, *, more: bool
) -> tuple[Block, ...]:
    """`changes`: the ids of those that the reader may change."""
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
