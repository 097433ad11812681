"""Compiling the minutes from the audit entries between a meeting's start and end.

They cover notes, questions, responses, decisions and action items. Attendance is never inferred from these.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, Final

from bot.framework import hooks, visibility
from bot.framework.context import CommandContext
from bot.framework.registry import Registry
from bot.i18n import LazyText
from commands.governance.meetings.commands import Answer
from commands.governance.meetings.handlers import agenda, approval
from commands.governance.meetings.lookup import turn_of
from commands.governance.meetings.models import MOVED, NOTED, OVER, RESTORED, SPOKE, STRUCK
from commands.governance.meetings.views import minutes_text as views
from commands.governance.meetings.views.minutes_text import Happened, Minutes
from storage import audit
from storage.meetings import agenda_items, meetings, speakers
from storage.meetings.agenda_items import AgendaItem, MinuteNote
from storage.meetings.meetings import Attendance, Meeting
from storage.members import memberships, people
from storage.session import UnitOfWork

AT_ONCE: Final = 1000
"""Audit entries that are read in one query."""
_NEVER: Final = 2**31 - 2


def read_minutes(registry: Registry[UnitOfWork], tx: UnitOfWork, meeting: Meeting) -> Minutes:
    """Compile a meeting's complete, current minutes. Use `compile_visible_minutes` to show them to a caller."""
    items, entries = agenda_items.list_for_meeting(tx, meeting.id), [*_entries(tx, meeting)]
    attendees = meetings.list_attendance(tx, meeting.id)
    present = [attendee for attendee in attendees if attendee.here_at]
    meeting_entries = [entry for entry in entries if entry.subject == meeting.short]
    acting_chairs = {entry.by for entry in meeting_entries if entry.kind in (MOVED, SPOKE, OVER) and entry.by}
    turn = turn_of(tx, meeting)
    chairs = acting_chairs or {assignee.participant for assignee in (turn.holders if turn else ())}
    is_chaired = any(entry.kind in (MOVED, OVER) and entry.by for entry in meeting_entries)
    # If nobody took up an item, the current one is unknown, so everything counts as any other business.
    first_position = next(item.place for item in items if is_chaired or item.is_last)
    members = next(
        (_facts(entry.body).get("members") for entry in reversed(meeting_entries) if entry.kind == OVER), None
    )
    return Minutes(
        meeting=meeting,
        group=people.get_group(tx, meeting.group_id).name,
        topics=items,
        is_led=is_chaired,
        ended_at=meeting.ended_at
        if any(entry.kind == OVER and entry.by for entry in meeting_entries)
        else None,
        happened=[*_happened(registry, tx, meeting, items, entries, first_position, present)],
        there=present,
        excused=_excused(tx, meeting, attendees),
        members=members or memberships.count_members(tx, meeting.group_id),
        facilitated=[attendee for attendee in present if attendee.participant in chairs],
    )


def minutes_for(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Minutes:
    """Compile the minutes as the caller may see them. Only members see who sent apologies."""
    minutes, is_member = read_minutes(ctx.registry, ctx.tx, meeting), ctx.membership_or_none is not None
    return replace(
        minutes,
        topics=[agenda.as_known(ctx, item) for item in minutes.topics],
        happened=[
            line for line in minutes.happened if not line.about or visibility.shows_id(ctx, line.about)
        ],
        excused=minutes.excused if is_member else (),
        approved=approval.read(ctx.tx, meeting, is_member=is_member),
    )


def _entries(tx: UnitOfWork, meeting: Meeting) -> Iterator[audit.AuditEntry]:
    after, before = meeting.began_seq, (meeting.ended_seq or _NEVER) + 1
    while batch := audit.between(tx, meeting.group_id, after, before, AT_ONCE):
        yield from batch
        after = batch[-1].seq


def _excused(tx: UnitOfWork, meeting: Meeting, answers: Sequence[Attendance]) -> list[str]:
    """List the names of those who sent apologies or were away, and did not attend."""
    away = (
        memberships.find_member(tx, membership_id)
        for membership_id in memberships.away_now(tx, meeting.group_id, meeting.starts_at)
    )
    names = {member.number: member.name for member in away if member}
    names |= {attendee.participant: attendee.name for attendee in answers if attendee.answer == Answer.CANNOT}
    present = {attendee.participant for attendee in answers if attendee.here_at}
    return sorted((name for number, name in names.items() if number not in present), key=str.casefold)


def _happened(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
    meeting: Meeting,
    known: Sequence[AgendaItem],
    entries: Sequence[audit.AuditEntry],
    running: int,
    there: Sequence[Attendance],
) -> Iterator[Happened]:
    """Yield the lines of the minutes, each assigned to an agenda item.

    A line belongs to the item about its entity, or else to the item under discussion when the entity first
    came up. What absent members did meanwhile belongs to no item. Voters are never named.
    """
    line_makers = {
        kind: make_line
        for by_kind in registry.get_hooks(hooks.minutes_lines)
        for kind, make_line in by_kind.items()
    }
    positions = {short_id: item.place for item in known for short_id in item.about.split() if item.taken_at}
    present = {attendee.participant for attendee in there}
    speeches = iter(
        sorted(
            (speech for speech in speakers.of_meeting(tx, meeting.id) if speech.turn),
            key=lambda speech: speech.turn,
        )
    )
    notes = {note.seq: (note, text) for note, text in _notes(tx, meeting)}
    for entry in entries:
        if entry.kind == MOVED and entry.subject == meeting.short:
            running = _facts(entry.body)["topic"]
        elif entry.kind == SPOKE and entry.subject == meeting.short:
            if (speech := next(speeches, None)) and speech.is_order:
                yield Happened(running, views.point_of_order(speech.name))
        elif entry.seq in notes:
            yield Happened(_facts(entry.body).get("topic", running), notes.pop(entry.seq)[1])
        elif entry.kind in line_makers:
            name = audit.name_of(tx, meeting.group_id, entry.by or 0) or ""
            line = line_makers[entry.kind](tx, meeting.group_id, entry.subject, name)
            if line is None:
                continue
            if entry.by in present or not present:
                positions.setdefault(line.about, running)
            yield Happened(positions.get(line.about, views.ELSEWHERE), line.text, line.about, line.result)
    for note, text in notes.values():
        yield Happened(_facts(note.body).get("topic", running), text)


def _notes(tx: UnitOfWork, meeting: Meeting) -> Iterator[tuple[MinuteNote, LazyText]]:
    """Yield each note with its line in the minutes. Notes added after adjournment are corrections."""
    struck = struck_notes(tx, meeting)
    for number, note in enumerate(notes_of(tx, meeting), 1):
        if note.seq in struck:
            yield note, views.struck(number, note, struck[note.seq])
        else:
            yield note, views.note(number, note, is_correction=0 < meeting.ended_seq < note.seq)


def notes_of(tx: UnitOfWork, meeting: Meeting) -> list[MinuteNote]:
    """List a meeting's notes in order, including struck ones. Users refer to a note by its position."""
    return agenda_items.notes(tx, meeting.group_id, meeting.short, NOTED)


def struck_notes(tx: UnitOfWork, meeting: Meeting) -> dict[int, MinuteNote]:
    """Map the audit sequence number of each struck note to the entry that says who struck it and why."""
    struck, restored = (
        {
            _facts(entry.body)["note"]: entry
            for entry in agenda_items.notes(tx, meeting.group_id, meeting.short, kind)
        }
        for kind in (STRUCK, RESTORED)
    )
    return {
        seq: entry for seq, entry in struck.items() if seq not in restored or restored[seq].seq < entry.seq
    }


def _facts(body: str) -> dict[str, Any]:
    facts: dict[str, Any] = json.loads(body).get("facts", {})
    return facts
