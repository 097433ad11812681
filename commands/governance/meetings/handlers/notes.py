"""Adding and striking notes in the minutes, until these are approved."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from bot.errors import CommandError, invalid_argument, permission_denied, require_change
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import FieldType, Form, Reply, Suggestion
from commands.governance.meetings.commands import Note, Strike
from commands.governance.meetings.handlers.in_session import render_chair_controls
from commands.governance.meetings.handlers.minutes import notes_of, struck_notes
from commands.governance.meetings.models import NOTED, RESTORED, STRUCK
from commands.governance.meetings.permissions import is_chair, may_note
from commands.governance.meetings.views import minutes_text as views
from storage import audit
from storage.meetings import agenda_items, meetings
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.session import UnitOfWork

MOST_OFFERED: Final = 25
"""The number of most recent notes that the menu offers."""


def note(ctx: CommandContext[UnitOfWork], command: Note) -> Reply:
    """Add a note to the minutes, optionally replacing another. After adjournment it is a correction."""
    meeting = command.meeting
    may_note(ctx, meeting)
    facts = {}
    if command.topic:
        taken = [
            item.place
            for item in agenda_items.list_for_meeting(ctx.tx, meeting.id)
            if item.taken_at is not None
        ]
        if command.topic not in taken:
            raise CommandError(Text("The meeting has not come to topic {n}.", n=command.topic))
        facts = {"topic": command.topic}
    notes = notes_of(ctx.tx, meeting)
    number = len(notes) + 1
    if 0 < command.replaces < number and not command.topic:
        old = notes[command.replaces - 1]
        require_change((old.text, old.seq in struck_notes(ctx.tx, meeting)), (command.text, False))
    struck = strike(ctx, Strike(meeting=meeting, note=command.replaces)).blocks if command.replaces else ()
    audit.log_event(ctx, NOTED, meeting, facts, text=command.text)
    meetings.refresh_card(ctx.tx, meeting)
    controls = (
        render_chair_controls(ctx, meeting)
        if meeting.state == MeetingStatus.RUNNING and is_chair(ctx, meeting)
        else ()
    )
    return Reply((*views.noted(meeting, number, command.text), *struck, *controls))


def strike(ctx: CommandContext[UnitOfWork], command: Strike) -> Reply:
    """Strike a note from the minutes, or restore it.

    The minutes say who struck it and why. The audit log keeps its text.
    """
    tx, meeting = ctx.tx, command.meeting
    may_note(ctx, meeting)
    notes = notes_of(tx, meeting)
    number = command.note
    if not notes:
        raise CommandError(Text("These minutes have no notes."))
    if number > len(notes):
        raise invalid_argument(
            "note", Text("Which note do you mean? Write its number, from 1 to {n}.", n=len(notes))
        )
    target = notes[number - 1]
    struck = struck_notes(tx, meeting).get(target.seq)
    if not is_chair(ctx, meeting) and (struck or target).by != ctx.membership.number:
        raise permission_denied(Text("Only who wrote a note or a facilitator can strike it."))
    if (struck is not None) is not command.back:
        raise CommandError(Text("This was done already."))
    audit.log_event(
        ctx, RESTORED if command.back else STRUCK, meeting, {"note": target.seq}, text=command.reason
    )
    meetings.refresh_card(tx, meeting)
    if command.back:
        return Reply.of(views.note(number, target, is_correction=False))
    return Reply(views.was_struck(meeting, number, target, can_undo=not ctx.is_undo))


def to_strike(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> dict[int, agenda_items.MinuteNote]:
    """Return the notes that the caller may strike, by note number."""
    struck, can_strike_any = struck_notes(ctx.tx, meeting), is_chair(ctx, meeting)
    return {
        number: note
        for number, note in enumerate(notes_of(ctx.tx, meeting), 1)
        if note.seq not in struck and (can_strike_any or note.by == ctx.membership.number)
    }


def strike_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Replace the note number field by a menu of the notes that the caller may strike."""
    if "meeting" not in known:
        return form
    notes = [*to_strike(ctx, known["meeting"]).items()][-MOST_OFFERED:]
    if not notes:
        raise CommandError(Text("There is no note that you can strike."))
    choices = tuple(
        Suggestion(str(number), views.note(number, note, is_correction=False)) for number, note in notes
    )
    return form.map_fields(
        lambda field: replace(field, input=FieldType.MENU, choices=choices) if field.name == "note" else field
    )
