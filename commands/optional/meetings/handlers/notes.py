"""Adding and striking notes in the minutes, until these are approved."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from bot.contracts.interactions import FieldType, Form, Reply, Suggestion
from bot.errors import CommandError, invalid_argument_error, permission_denied_error, require_change
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.meetings.commands import AddMinuteNote, StrikeMinuteNote
from commands.optional.meetings.handlers.in_session import render_chair_controls
from commands.optional.meetings.handlers.minutes import get_strike_entries_by_note_seq, list_meeting_notes
from commands.optional.meetings.permissions import can_chair_meeting, is_in_session, require_can_add_note
from commands.optional.meetings.views import minutes_text
from storage import audit
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.meetings import Meeting, MeetingStatus

router = CommandRouter(Meeting)


MAX_NOTES_IN_STRIKE_MENU: Final = 25
"""The number of most recent notes that the menu offers."""


@router.command(guards={"meeting": require_can_add_note}, is_implied_target=is_in_session)
def add_note(ctx: Context, command: AddMinuteNote) -> Reply:
    """Add a note to the minutes, optionally replacing another. After adjournment it is a correction."""
    meeting = command.meeting
    facts = {}
    if command.item:
        taken = [
            item.position for item in agenda_items.list_for_meeting(ctx.tx, meeting.id) if item.taken_up_at is not None
        ]
        if command.item not in taken:
            raise CommandError(Text("Agenda item {n} has not been discussed in this meeting.", n=command.item))
        facts = {"topic": command.item}
    notes = list_meeting_notes(ctx.tx, meeting)
    number = len(notes) + 1
    if 0 < command.replaces < number and not command.item:
        old = notes[command.replaces - 1]
        require_change((old.text, old.seq in get_strike_entries_by_note_seq(ctx.tx, meeting)), (command.text, False))
    struck = (
        strike_or_restore_note(ctx, StrikeMinuteNote(meeting=meeting, note=command.replaces)).blocks
        if command.replaces
        else ()
    )
    audit.log_event(ctx, MeetingAudit.NOTE_ADDED, meeting, facts, text=command.text)
    meetings.refresh_card(ctx.tx, meeting)
    controls = (
        render_chair_controls(ctx, meeting)
        if meeting.state == MeetingStatus.RUNNING and can_chair_meeting(ctx, meeting)
        else ()
    )
    return Reply((*minutes_text.render_note_added(meeting, number, command.text), *struck, *controls))


def customize_strike_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Replace the note number field by a menu of the notes that the caller may strike."""
    if "meeting" not in arguments:
        return form
    notes = [*get_notes_caller_can_strike(ctx, arguments["meeting"]).items()][-MAX_NOTES_IN_STRIKE_MENU:]
    if not notes:
        raise CommandError(Text("There are no notes that you can remove."))
    choices = tuple(
        Suggestion(str(number), minutes_text.format_note(number, note, is_correction=False)) for number, note in notes
    )
    return form.map_fields(
        lambda field: replace(field, field_type=FieldType.SELECT, choices=choices) if field.name == "note" else field
    )


@router.command(
    guards={"meeting": require_can_add_note}, customize_form=customize_strike_form, is_implied_target=is_in_session
)
def strike_or_restore_note(ctx: Context, command: StrikeMinuteNote) -> Reply:
    """Strike a note from the minutes, or restore it.

    The minutes say who struck it and why. The audit log keeps its text.
    """
    tx = ctx.tx
    meeting = command.meeting
    notes = list_meeting_notes(tx, meeting)
    number = command.note
    if not notes:
        raise CommandError(Text("These minutes do not contain any notes."))
    if number > len(notes):
        raise invalid_argument_error(
            "note", Text("Which note do you mean? Enter a number from 1 to {n}.", n=len(notes))
        )
    target = notes[number - 1]
    struck = get_strike_entries_by_note_seq(tx, meeting).get(target.seq)
    if not can_chair_meeting(ctx, meeting) and (struck or target).author_number != ctx.membership.participant_number:
        raise permission_denied_error(Text("Only the author of a note or a facilitator can remove it."))
    is_struck = struck is not None
    if is_struck != command.restore:
        raise CommandError(Text("This action has already been completed."))
    authors = [target.author_number] if target.author_number else []
    audit.log_event(
        ctx,
        MeetingAudit.NOTE_RESTORED if command.restore else MeetingAudit.NOTE_REMOVED,
        meeting,
        {"note": target.seq, **audit.make_affected_facts(ctx, authors)},
        text=command.reason,
    )
    meetings.refresh_card(tx, meeting)
    if command.restore:
        return Reply.from_text(minutes_text.format_note(number, target, is_correction=False))
    return Reply(minutes_text.render_note_struck(meeting, number, target, can_undo=not ctx.is_undo))


def get_notes_caller_can_strike(ctx: Context, meeting: Meeting) -> dict[int, agenda_items.MinuteNote]:
    """Return the notes that the caller may strike, by note number."""
    struck = get_strike_entries_by_note_seq(ctx.tx, meeting)
    can_strike_any = can_chair_meeting(ctx, meeting)
    return {
        number: note
        for number, note in enumerate(list_meeting_notes(ctx.tx, meeting), 1)
        if note.seq not in struck and (can_strike_any or note.author_number == ctx.membership.participant_number)
    }
