"""Confirmations of changes to the schedule and to attendance."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Paragraph, StatusLine
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for, by_number, undo_buttons_for
from bot.framework.undo import render_undoable_change
from bot.i18n import Code, LazyText, Plural, ShortDateTime, Text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import format_name_or_placeholder
from commands.optional.meetings.commands import DEFAULT_DURATION_MINUTES, CancelMeeting, SendRsvp
from commands.optional.meetings.views import cards
from storage.optional.meetings.meetings import Meeting, MeetingSnapshot, RsvpResponse


def render_scheduling_confirmation(meeting: Meeting, group: GroupProfile, overlap: Meeting | None) -> tuple[Block, ...]:
    """Render the confirmation that a meeting is scheduled, with a warning if it overlaps another."""
    note: LazyText = Text("The meeting is in the group calendar.")
    if not meeting.is_agenda_posted:
        note = Text("The meeting is in the group calendar. The agenda will be posted a week in advance.")
    if meeting.series is not None:
        note = Text(
            "Repeats {recurrence}. {more}",
            recurrence=meeting.series.describe(meeting.changed_at.date(), group.timezone),
            more=note,
        )
    buttons = (
        *undo_buttons_for(partial(CancelMeeting, meeting=meeting, series=True), meeting.group_id),
        cards.make_edit_button(meeting),
        cards.make_add_item_button(meeting),
    )
    state = StatusLine(Text("Scheduled:"), cards.format_title_and_time(meeting, group.name))
    length = (Paragraph(_format_duration(meeting)),) if meeting.duration_minutes != DEFAULT_DURATION_MINUTES else ()
    return state, *length, *_render_overlap_warning(overlap), Paragraph(note), ButtonRow(buttons)


def render_edit_confirmation(
    before: MeetingSnapshot,
    meeting: Meeting,
    group: GroupProfile,
    reason: str,
    notified_count: int,
    overlap: Meeting | None,
    undo: Sequence[Button],
) -> tuple[Block, ...]:
    """Render the confirmation of an edit. `notified_count` is how many people are asked to respond again."""
    notes: list[LazyText] = []
    if before.starts_at != meeting.starts_at:
        notes.append(Text("Previously scheduled for {starts}.", starts=ShortDateTime(before.starts_at)))
        if meeting.series is not None and before.series == meeting.series:
            command = Code(f"/meeting series {meeting.short_id}")
            notes.append(Text("Only this meeting has moved. To change the series, use {command}", command=command))
    if before.duration_minutes != meeting.duration_minutes:
        notes.append(_format_duration(meeting))
    if meeting.series is not None and before.series != meeting.series:
        recurrence = meeting.series.describe(meeting.changed_at.date(), group.timezone)
        notes.append(
            Text(
                "Repeats {recurrence}. {more}",
                recurrence=recurrence,
                more=Text("The meeting is in the group calendar."),
            )
        )
    if notified_count:
        notes.append(
            Plural(
                "{n} person will be asked again whether they can attend.",
                "{n} people will be asked again whether they can attend.",
                n=notified_count,
            )
        )
    confirmation = render_undoable_change(Text("Updated:"), cards.format_title_and_time(meeting, group.name), reason)
    return *confirmation, *_render_overlap_warning(overlap), *map(Paragraph, notes), ButtonRow(tuple(undo))


def _format_duration(meeting: Meeting) -> LazyText:
    return Plural("Duration: {n} minute.", "Duration: {n} minutes.", n=meeting.duration_minutes)


def format_cancel_question(meeting: Meeting, group_name: str) -> LazyText:
    """Format the question that confirms a cancellation."""
    return Text("Cancel this meeting? {meeting}", meeting=cards.format_title_and_time(meeting, group_name))


def render_cancellation_confirmation(
    meeting: Meeting, group_name: str, next_meeting: Meeting | None, reason: str, undo: Sequence[Button]
) -> tuple[Block, ...]:
    """Render the confirmation of a cancellation, with the next meeting of the series if there is one."""
    confirmed = render_undoable_change(Text("Cancelled:"), cards.format_title_and_time(meeting, group_name), reason)
    if next_meeting is None:
        return *confirmed, ButtonRow((*undo, cards.make_schedule_again_button(meeting)))
    stop = button_for(
        Text("Cancel whole series"), partial(CancelMeeting, meeting=next_meeting, series=True), next_meeting.group_id
    )
    upcoming = Paragraph(
        Text("The next meeting in the series is on {starts}.", starts=ShortDateTime(next_meeting.starts_at))
    )
    return *confirmed, upcoming, ButtonRow((*undo, stop))


def _render_overlap_warning(overlap: Meeting | None) -> Iterator[Block]:
    if overlap is not None:
        yield Paragraph(Text("This meeting overlaps with “{other}”.", other=overlap.title or overlap.short_id))


def render_rsvp_saved(meeting: Meeting, response: RsvpResponse, name: str) -> tuple[Block, ...]:
    """Render the confirmation of an RSVP. `name` is empty for the caller's own."""
    if not name:
        label = Text("Attendance confirmed:") if response is RsvpResponse.ATTENDING else Text("Apologies recorded:")
    elif response is RsvpResponse.ATTENDING:
        label = Text("{name} will attend:", name=format_name_or_placeholder(name))
    else:
        label = Text("Apologies recorded for {name}:", name=format_name_or_placeholder(name))
    return (StatusLine(label, Text("{starts}.", starts=ShortDateTime(meeting.starts_at))),)


def render_marked_present(
    meeting: Meeting, participant: ParticipantNumber, name: str, *, public: bool
) -> tuple[Block, ...]:
    """Render the confirmation that someone is listed as present. `name` is empty for the caller."""
    apologize = partial(SendRsvp, meeting=meeting, answer=RsvpResponse.APOLOGIES)
    if name:
        apologize = partial(apologize, who=by_number(participant))
    attendee = format_name_or_placeholder(name)
    if name and public:
        text = Text("{name} is listed as present in the minutes, which are public.", name=attendee)
    elif name:
        text = Text("{name} is listed as present in the minutes.", name=attendee)
    elif public:
        text = Text("You are listed as present in the minutes, which are public.")
    else:
        text = Text("You are listed as present in the minutes.")
    return Paragraph(text), ButtonRow(undo_buttons_for(apologize, meeting.group_id))


def render_apologies_saved(name: str) -> tuple[Block, ...]:
    """Render the confirmation of apologies. `name` is empty for the caller's own."""
    if name:
        return (
            Paragraph(
                Text(
                    "Apologies from {name} have been recorded in the minutes. Only members can see them.",
                    name=format_name_or_placeholder(name),
                )
            ),
        )
    return (Paragraph(Text("Your apologies have been recorded in the minutes. Only members can see them.")),)


def render_marked_absent(name: str) -> tuple[Block, ...]:
    """Render the confirmation that someone is not listed as present. `name` is empty for the caller."""
    if name:
        return (Paragraph(Text("{name} is not on the attendance list.", name=format_name_or_placeholder(name))),)
    return (Paragraph(Text("You are not on the attendance list.")),)
