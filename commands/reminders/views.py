"""Rendering of reminders: confirmations, due messages, inbox items and lists."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial

from bot.blocks import Block, Button, ButtonRow, ButtonStyle, Footnote, Heading, ListItem, Paragraph, Part, StatusLine
from bot.contracts.interactions import ChannelAlert, Reply
from bot.dates.timezones import get_timezone
from bot.framework.calls import button_for, undo_buttons_for, unparsed
from bot.framework.inbox import InboxItem
from bot.frozen import frozen
from bot.i18n import (
    LazyText,
    Link,
    RelativeTime,
    ShortDateTime,
    StakeholderName,
    Text,
    join_and,
    to_text,
    verbatim_text,
)
from bot.rendering.delivery_log import MAX_LISTED_NAMES
from bot.rendering.phrases import join_lines, join_with_overflow_count, with_group_name, with_label
from commands.common.delivery import policies
from commands.reminders.commands import (
    CancelReminder,
    CompleteReminder,
    DismissReminder,
    EditReminder,
    ListReminders,
    MuteReminder,
    SnoozeReminder,
)
from storage.reminders import Reminder, ReminderSnapshot

MAX_REMINDERS_PER_MESSAGE = 8
"""The maximum number of reminders in one message. Discord allows 40 components in a message."""
LATE_DELIVERY_THRESHOLD = timedelta(hours=1)
"""The delay after which a message mentions when the reminder was due."""
CANNOT_MESSAGE_AUTHOR_WARNING = Paragraph(
    Text(
        "Convenor cannot currently send you direct messages. If the reminder does not arrive, check your"
        " Convenor inbox."
    )
)


def make_edit_button(reminder: Reminder) -> Button:
    """Build the button that opens the form for editing a reminder."""
    return button_for(Text("Edit"), partial(EditReminder, reminder=reminder), reminder.group_id, open_form=True)


def make_recipient_buttons(reminder: Reminder, *, can_cancel: bool) -> tuple[Button, ...]:
    """Build the buttons that stop a reminder which the viewer cannot edit."""
    buttons = []
    if reminder.is_for_others:
        buttons.append(make_mute_button(reminder))
    if can_cancel:
        call = partial(CancelReminder, reminder=reminder)
        buttons.append(
            button_for(Text("Stop for everyone"), call, reminder.group_id, style=ButtonStyle.DANGER, open_form=True)
        )
    return tuple(buttons)


def make_mute_button(reminder: Reminder) -> Button:
    """Build the button with which a recipient stops a reminder for themselves."""
    return button_for(Text("Stop reminding me"), partial(MuteReminder, reminder=reminder), reminder.group_id)


def _make_response_buttons(reminder: Reminder) -> ButtonRow:
    group_id = reminder.group_id
    buttons = (
        button_for(
            Text("Done"), partial(CompleteReminder, reminder=reminder, sent=True), group_id, style=ButtonStyle.PRIMARY
        ),
        button_for(
            Text("In 1 hour"), partial(SnoozeReminder, reminder=reminder, until=unparsed("in 1 hour")), group_id
        ),
        button_for(Text("Tomorrow"), partial(SnoozeReminder, reminder=reminder, until=unparsed("tomorrow")), group_id),
    )
    return ButtonRow(tuple(replace(button, screen_reader_context=verbatim_text(reminder.text)) for button in buttons))


def format_schedule(reminder: Reminder, now: datetime) -> LazyText:
    """Describe when a reminder fires. A series names its time zone if it is not the viewer's."""
    if reminder.series is None:
        return _format_next_time(reminder)
    return reminder.series.describe(reminder.series.get_day(now, reminder.timezone), reminder.timezone)


def _format_next_time(reminder: Reminder) -> LazyText:
    assert reminder.due_at is not None, "only upcoming reminders are described"
    return Text("{due}", due=RelativeTime(reminder.due_at))


def _render_next_occurrence(reminder: Reminder) -> Footnote | None:
    if reminder.series is None or reminder.due_at is None:
        return None
    return Footnote(Text("The next reminder is due {due}.", due=RelativeTime(reminder.due_at)))


def _format_message_link(url: str) -> LazyText:
    return Text("{link}", link=Link(Text("Original message"), url, fallback=verbatim_text(url)))


def _render_message_link(reminder: Reminder) -> Footnote | None:
    return Footnote(_format_message_link(reminder.message_url)) if reminder.message_url else None


def render_added(reminder: Reminder, now: datetime) -> Reply:
    """Render the confirmation of a new reminder, whose Undo button cancels it."""
    undo = undo_buttons_for(partial(CancelReminder, reminder=reminder), reminder.group_id)
    return Reply.from_parts(
        _render_schedule(reminder, now, undo),
        list_item=ListItem(reminder.short_id, verbatim_text(reminder.text), Text("Reminder"), now),
    )


def render_edited(reminder: Reminder, before: ReminderSnapshot, now: datetime, undo: Sequence[Button]) -> Reply:
    """Render the confirmation of an edit, which points out if it has ended a series."""
    warning = None
    if before.series is not None and reminder.series is None:
        warning = Text("This reminder no longer repeats.")
    return Reply.from_parts(warning, _render_schedule(reminder, now, undo))


def _render_schedule(reminder: Reminder, now: datetime, undo: Sequence[Button]) -> list[Part]:
    return [
        _render_confirmation(reminder, format_schedule(reminder, now)),
        _render_message_link(reminder),
        _render_next_occurrence(reminder),
        ButtonRow([*undo, make_edit_button(reminder)]),
    ]


def render_next_due_time(reminder: Reminder, now: datetime, undo: Sequence[Button] = ()) -> Reply:
    """Render the due time of a snoozed or restored reminder, and its series if it has one."""
    repetition = None
    if reminder.series is not None:
        repetition = Footnote(Text("Repeats {recurrence}.", recurrence=format_schedule(reminder, now)))
    return Reply.from_parts(_render_confirmation(reminder, _format_next_time(reminder)), repetition, ButtonRow(undo))


def _render_confirmation(reminder: Reminder, due: LazyText) -> Paragraph:
    if reminder.is_for_group:
        return Paragraph(Text("The group will be reminded {due}: “{text}”", due=due, text=reminder.text))
    if reminder.is_for_others:
        return Paragraph(Text("Your reminder is set for {due}: “{text}”", due=due, text=reminder.text))
    return Paragraph(Text("You will be reminded {due}: “{text}”", due=due, text=reminder.text))


def render_completed(reminder: Reminder, undo: Sequence[Button] = ()) -> Reply:
    """Render the confirmation that a reminder has been marked as done, and when its series continues."""
    return Reply.from_parts(
        StatusLine(Text("Completed:"), reminder.text), _render_next_occurrence(reminder), ButtonRow(undo)
    )


def render_due_reminders(reminders: Sequence[Reminder], now: datetime) -> tuple[Block, ...]:
    """Render reminders that have fired as one message, giving the due time of those that are late."""
    blocks: list[Block] = []
    for reminder in reminders:
        label = Text("Reminder:")
        if reminder.is_for_group and reminder.author.membership is not None:
            label = Text("Reminder from {name}:", name=reminder.author.name)
        blocks.append(StatusLine(label, reminder.text))
        if link := _render_message_link(reminder):
            blocks.append(link)
        if reminder.fired_at is not None and now - reminder.fired_at > LATE_DELIVERY_THRESHOLD:
            blocks.append(Footnote(Text("This reminder was due {due}.", due=ShortDateTime(reminder.fired_at))))
        if not reminder.is_for_group:  # A group reminder is not one person's to complete or snooze.
            blocks.append(_make_response_buttons(reminder))
    return tuple(blocks)


def make_inbox_item(reminder: Reminder, lifetime: timedelta) -> InboxItem:
    """Build the inbox item for a reminder that could not be delivered."""
    text: LazyText = with_label(Text("Reminder:"), reminder.text)
    if reminder.message_url:
        text = join_lines(text, _format_message_link(reminder.message_url))
    details = button_for(Text("Details"), ListReminders, reminder.group_id)
    return InboxItem(
        text,
        _make_response_buttons(reminder).buttons,
        key=reminder.key,
        group_id=reminder.group_id,
        version="undelivered",
        due_at=reminder.fired_at,
        expires_at=reminder.fired_at and reminder.fired_at + lifetime,
        public_line=Text("A reminder that you set is due."),
        policy=policies.INBOX_ONLY,
        web_link_target=details,
    )


def make_received_inbox_item(reminder: Reminder, group_name: str, now: datetime) -> InboxItem:
    """Build a recipient's inbox item for a reminder that has fired. `group_name` is empty for the current group."""
    assert reminder.fired_at is not None
    text: LazyText = Text(
        "{name} asked Convenor to remind you: “{text}”", name=reminder.author.name, text=reminder.text
    )
    if reminder.message_url:
        text = join_lines(text, _format_message_link(reminder.message_url))
    if now - reminder.fired_at > LATE_DELIVERY_THRESHOLD:
        text = join_lines(text, Text("This reminder was due {due}.", due=ShortDateTime(reminder.fired_at)))
    return InboxItem(
        with_group_name(group_name, text),
        (
            button_for(Text("Mark as done"), partial(DismissReminder, reminder=reminder), reminder.group_id),
            make_mute_button(reminder),
        ),
        key=reminder.key,
        group_id=reminder.group_id,
        version=reminder.fired_at.isoformat(),
        policy=policies.REMINDER,
        sender_number=reminder.author_number,
        public_line=Text("You have a reminder from {name}.", name=reminder.author.name),
        web_link_target=button_for(Text("Details"), ListReminders, reminder.group_id),
    )


@frozen
class ListEntry:
    """An upcoming reminder, as one member sees it in their list."""

    reminder: Reminder
    is_editable: bool
    is_cancellable: bool
    parties: LazyText | None
    """Who set it and for whom, if it is a reminder for others."""


def render_reminder_list(entries: Sequence[ListEntry], now: datetime) -> Reply:
    """Render as many upcoming reminders as fit into a message, in the given order."""
    if not entries:
        return Reply.from_text(Text("You have no reminders."))
    parts: list[Part] = [Heading(Text("My reminders"))]
    for entry in entries[:MAX_REMINDERS_PER_MESSAGE]:
        parts += _render_list_entry(entry, now)
    if len(entries) > MAX_REMINDERS_PER_MESSAGE:
        parts.append(Text("Some reminders are not shown."))
    return Reply.from_parts(parts)


def _render_list_entry(entry: ListEntry, now: datetime) -> Iterator[Part]:
    reminder = entry.reminder
    schedule = format_schedule(reminder, now)
    yield Paragraph(Text("“{text}” is due {due}.", text=reminder.text, due=schedule))
    yield _render_message_link(reminder)
    yield _render_next_occurrence(reminder)
    if entry.parties is not None:
        yield Footnote(entry.parties)
    if entry.is_editable:
        stop = button_for(Text("Stop"), partial(CancelReminder, reminder=reminder), reminder.group_id)
        yield ButtonRow((stop, make_edit_button(reminder)))
    else:
        yield ButtonRow(make_recipient_buttons(reminder, can_cancel=entry.is_cancellable))


def describe_parties(reminder: Reminder) -> LazyText:
    """Say who set a reminder for others, and for whom."""
    return Text(
        "Set by {name} for {recipients}.",
        name=reminder.author.name,
        recipients=describe_recipients(reminder),
    )


def describe_recipients(reminder: Reminder) -> LazyText:
    """Name the recipients of a reminder for others."""
    if rotation := reminder.rotation:
        return Text("no one, because the rotation has ended") if rotation.has_ended else format_holder(rotation.role)
    if reminder.stakeholder is not None:
        return to_text(StakeholderName(reminder.stakeholder.name))
    names = [addressee.name for addressee in reminder.addressees if addressee.is_active]
    return to_text(join_with_overflow_count(names, MAX_LISTED_NAMES)) if names else Text("no one")


def format_holder(role: str) -> Text:
    """Describe the holder of a rotating role as an audience."""
    return Text("whoever is {role} at the time", role=role)


def render_alert_note(reminder: Reminder) -> Footnote:
    """Say whom a reminder to @here or @channel will alert."""
    if reminder.alert_address is None:
        return Footnote(
            Text(
                "It will be posted, but will not alert anyone. An alert must be set in the group’s channel."
                " On Slack, you must be an administrator. On Discord, you and Convenor must be allowed to mention"
                " everyone."
            )
        )
    channel = reminder.alert_address
    if reminder.alert is ChannelAlert.HERE:
        return Footnote(Text("It will alert everyone who is online in {channel}.", channel=channel))
    return Footnote(Text("It will alert everyone in {channel}.", channel=channel))


def format_time_field(reminder: Reminder, timezone: str) -> str:
    """Return the time with which the edit form opens. It is empty unless the reminder is due exactly once."""
    if reminder.series is not None or reminder.due_at is None:
        return ""
    return f"{reminder.due_at.astimezone(get_timezone(timezone)):%Y-%m-%d %H:%M}"


def format_timezone_change(reminders: Sequence[Reminder]) -> LazyText | None:
    """Say which reminders between members have moved with the group's time zone. Their texts are private."""
    lines = []
    moved = [reminder.short_id for reminder in reminders if reminder.series and reminder.series.follows_timezone]
    if moved:
        lines.append(Text("These reminders between members follow the new time zone: {ids}.", ids=join_and(*moved)))
    if kept := [reminder.short_id for reminder in reminders if reminder.short_id not in moved]:
        lines.append(Text("These reminders between members keep their own time zone: {ids}.", ids=join_and(*kept)))
    return join_lines(*lines) if lines else None


def format_ended_for_observer(reminder: Reminder) -> Text:
    """Tell a coordinator that an observer's series has ended. Only a reminder in the channels is quoted."""
    name = Text("{label}, “{title}”", label=reminder.short_id, title=reminder.text)
    return Text(
        "A repeating reminder has ended, because its author is now an observer: {name}. Any member can set it again.",
        name=name if reminder.is_for_group else reminder.short_id,
    )


def format_ended_by_erasure(reminder: Reminder, now: datetime) -> Text:
    """Tell a coordinator that a series is erased with its author."""
    return Text(
        "Reminder {id} has ended, because its author’s data was erased. It was sent {recurrence}."
        " Any member can set it again.",
        id=reminder.short_id,
        recurrence=format_schedule(reminder, now),
    )
