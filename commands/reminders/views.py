"""What reminders look like: when they are set, when they come, and in a list."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from bot.blocks import Block, Button, Buttons, Heading, Paragraph, Small, State, button
from bot.dates.recurrence import Rhythm
from bot.dates.recurrence_text import in_words
from bot.dates.rrule import Freq
from bot.framework.buttons import undo
from bot.framework.commands import Need
from bot.i18n import At, Text, When, Words, verbatim
from bot.rendering.phrases import labelled
from storage.reminders import Reminder

MOST = 8
"""Reminders in one message: Discord shows 40 parts."""
LATE = timedelta(hours=1)
"""From here on a message says when it was due."""
UNREACHABLE = Paragraph(
    Text("I cannot send you private messages at present. If that fails, look in your inbox.")
)


def _button(reminder: Reminder, label: Words, path: str) -> Button:
    return button(label, path, reminder.group_id, reminder=reminder.key)


def _edit(reminder: Reminder) -> Button:
    return button(Text("Edit"), "reminder add", reminder.group_id, instead=reminder.key, window="yes")


def _buttons(reminder: Reminder) -> Buttons:
    done = _button(reminder, Text("Mark as done"), "reminder done")
    later = _button(reminder, Text("Later"), "reminder snooze")
    return Buttons(tuple(replace(each, about=verbatim(reminder.text)) for each in (done, later)))


def _format_schedule(reminder: Reminder, reader_zone: str) -> Words:
    """Describe when it is sent. A recurrence names its time zone if that is not the reader's."""
    if not reminder.rhythm:
        return _format_next_time(reminder)
    rule = Rhythm(reminder.rhythm).parts
    if not rule.zone and rule.freq is not Freq.HOURLY and reminder.zone != reader_zone:
        rule = replace(rule, zone=reminder.zone)
    return in_words(rule)


def _format_next_time(reminder: Reminder) -> Words:
    return Text("{due}", due=When(reminder.due_at or reminder.anchor))


def added(reminder: Reminder, reader_zone: str) -> tuple[Block, ...]:
    stop = _button(reminder, Text("Stop"), "reminder cancel")
    promise = _render_promise(reminder, _format_schedule(reminder, reader_zone))
    return promise, Buttons((*undo(stop.path, *stop.values), _edit(reminder)))


def render_next_time(reminder: Reminder, reader_zone: str) -> tuple[Block, ...]:
    """Confirm the time of a reminder that was snoozed or restored, and its recurrence if it has one."""
    promise = _render_promise(reminder, _format_next_time(reminder))
    if not reminder.rhythm:
        return (promise,)
    return promise, Small(Text("It comes again {rhythm}.", rhythm=_format_schedule(reminder, reader_zone)))


def _render_promise(reminder: Reminder, due: Words) -> Paragraph:
    if reminder.for_group:
        return Paragraph(Text("I will remind everybody here {due}: “{text}”", due=due, text=reminder.text))
    return Paragraph(Text("I will remind you {due}: “{text}”", due=due, text=reminder.text))


def ended(word: Words, reminder: Reminder) -> tuple[Block, ...]:
    return (State(word, Text("{text}", text=reminder.text)),)


# When they come


def due_now(reminders: Sequence[Reminder], at: datetime) -> tuple[Block, ...]:
    """All that are due, in one message."""
    blocks: list[Block] = []
    for reminder in reminders:
        blocks.append(State(Text("Reminder:"), Text("{text}", text=reminder.text)))
        if reminder.told_at is not None and at - reminder.told_at > LATE:
            blocks.append(Small(Text("It was due {due}.", due=At(reminder.told_at))))
        if not reminder.for_group:  # A line for everybody is nobody's task.
            blocks.append(_buttons(reminder))
    return tuple(blocks)


def need(reminder: Reminder) -> Need:
    text = labelled(Text("Reminder:"), reminder.text)
    listed = button(Text("Details"), "reminder list", reminder.group_id)
    return Need(text, _buttons(reminder).buttons, due=reminder.told_at or reminder.due_at, page=listed)


def listed(
    reminders: Sequence[Reminder], changes: Collection[int], reader_zone: str, *, more: bool
) -> tuple[Block, ...]:
    """`changes`: the ids of those that the reader may change."""
    if not reminders:
        return (Paragraph(Text("You have no reminders.")),)
    blocks: list[Block] = [Heading(Text("My reminders"))]
    for reminder in reminders:
        text, due = reminder.text, _format_schedule(reminder, reader_zone)
        once = Text("{text}. {due}", text=text, due=due)
        blocks.append(Paragraph(Text("{text}, {rhythm}", text=text, rhythm=due) if reminder.rhythm else once))
        if reminder.id in changes:
            blocks.append(Buttons((_button(reminder, Text("Stop"), "reminder cancel"), _edit(reminder))))
    if more:
        blocks.append(Paragraph(Text("There are more.")))
    return tuple(blocks)
