"""The minutes are the record between two moments: what was noted, asked, answered, decided, promised and done. Who was
there is never guessed from that."""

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
"""Entries of the record that are read in one query."""
_NEVER: Final = 2**31 - 2


def read_minutes(registry: Registry[UnitOfWork], tx: UnitOfWork, meeting: Meeting) -> Minutes:
    """All of them, as they are now. `minutes_for` gives what one reader may know."""
    known, entries = agenda_items.list_for_meeting(tx, meeting.id), [*_entries(tx, meeting)]
    answers = meetings.list_attendance(tx, meeting.id)
    there = [each for each in answers if each.here_at]
    own = [each for each in entries if each.subject == meeting.short]
    led = {each.by for each in own if each.kind in (MOVED, SPOKE, OVER) and each.by}
    turn = turn_of(tx, meeting)
    leaders = led or {each.participant for each in (turn.holders if turn else ())}
    is_led = any(each.kind in (MOVED, OVER) and each.by for each in own)
    # Where nobody took a topic, nobody knows which one ran: then it is "Anything else".
    first = next(each.place for each in known if is_led or each.is_last)
    members = next((_facts(each.body).get("members") for each in reversed(own) if each.kind == OVER), None)
    return Minutes(
        meeting=meeting,
        group=people.get_group(tx, meeting.group_id).name,
        topics=known,
        is_led=is_led,
        ended_at=meeting.ended_at if any(each.kind == OVER and each.by for each in own) else None,
        happened=[*_happened(registry, tx, meeting, known, entries, first, there)],
        there=there,
        excused=_excused(tx, meeting, answers),
        members=members or memberships.count_members(tx, meeting.group_id),
        facilitated=[each for each in there if each.participant in leaders],
    )


def minutes_for(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Minutes:
    """As the caller may read them. Only members read who was excused."""
    minutes, is_member = read_minutes(ctx.registry, ctx.tx, meeting), ctx.membership_or_none is not None
    return replace(
        minutes,
        topics=[agenda.as_known(ctx, each) for each in minutes.topics],
        happened=[
            each for each in minutes.happened if not each.about or visibility.shows_id(ctx, each.about)
        ],
        excused=minutes.excused if is_member else (),
        approved=approval.read(ctx.tx, meeting, is_member=is_member),
    )


def _entries(tx: UnitOfWork, meeting: Meeting) -> Iterator[audit.AuditEntry]:
    after, before = meeting.began_seq, (meeting.ended_seq or _NEVER) + 1
    while some := audit.between(tx, meeting.group_id, after, before, AT_ONCE):
        yield from some
        after = some[-1].seq


def _excused(tx: UnitOfWork, meeting: Meeting, answers: Sequence[Attendance]) -> list[str]:
    """Who said that they cannot come, or are away, and did not come."""
    away = (
        memberships.find_member(tx, each)
        for each in memberships.away_now(tx, meeting.group_id, meeting.starts_at)
    )
    names = {each.number: each.name for each in away if each}
    names |= {each.participant: each.name for each in answers if each.answer == Answer.CANNOT}
    there = {each.participant for each in answers if each.here_at}
    return sorted((name for number, name in names.items() if number not in there), key=str.casefold)


def _happened(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
    meeting: Meeting,
    known: Sequence[AgendaItem],
    entries: Sequence[audit.AuditEntry],
    running: int,
    there: Sequence[Attendance],
) -> Iterator[Happened]:
    """Each thing stands below the topic that it is about, else below the one that ran when it first came up. What
    others did in that hour stands below none. Who voted is never told."""
    tells = {
        kind: tell for by_kind in registry.get_hooks(hooks.minutes_lines) for kind, tell in by_kind.items()
    }
    places = {short: each.place for each in known for short in each.about.split() if each.taken_at}
    present = {each.participant for each in there}
    spoken = iter(
        sorted(
            (each for each in speakers.of_meeting(tx, meeting.id) if each.turn), key=lambda each: each.turn
        )
    )
    notes = {note.seq: (note, text) for note, text in _notes(tx, meeting)}
    for entry in entries:
        if entry.kind == MOVED and entry.subject == meeting.short:
            running = _facts(entry.body)["topic"]
        elif entry.kind == SPOKE and entry.subject == meeting.short:
            if (speech := next(spoken, None)) and speech.is_order:
                yield Happened(running, views.point_of_order(speech.name))
        elif entry.seq in notes:
            yield Happened(_facts(entry.body).get("topic", running), notes.pop(entry.seq)[1])
        elif entry.kind in tells:
            name = audit.name_of(tx, meeting.group_id, entry.by or 0) or ""
            line = tells[entry.kind](tx, meeting.group_id, entry.subject, name)
            if line is None:
                continue
            if entry.by in present or not present:
                places.setdefault(line.about, running)
            yield Happened(places.get(line.about, views.ELSEWHERE), line.text, line.about, line.result)
    for note, text in notes.values():
        yield Happened(_facts(note.body).get("topic", running), text)


def _notes(tx: UnitOfWork, meeting: Meeting) -> Iterator[tuple[MinuteNote, LazyText]]:
    """Each with its line in the minutes. Those after the end are corrections."""
    struck = struck_notes(tx, meeting)
    for number, note in enumerate(notes_of(tx, meeting), 1):
        if note.seq in struck:
            yield note, views.struck(number, note, struck[note.seq])
        else:
            yield note, views.note(number, note, is_correction=0 < meeting.ended_seq < note.seq)


def notes_of(tx: UnitOfWork, meeting: Meeting) -> list[MinuteNote]:
    """In their order: people know them by their number in it."""
    return agenda_items.notes(tx, meeting.group_id, meeting.short, NOTED)


def struck_notes(tx: UnitOfWork, meeting: Meeting) -> dict[int, MinuteNote]:
    """Who struck a note and why, by the entry of the note."""
    struck, restored = (
        {
            _facts(each.body)["note"]: each
            for each in agenda_items.notes(tx, meeting.group_id, meeting.short, kind)
        }
        for kind in (STRUCK, RESTORED)
    )
    return {seq: each for seq, each in struck.items() if seq not in restored or restored[seq].seq < each.seq}


def _facts(body: str) -> dict[str, Any]:
    facts: dict[str, Any] = json.loads(body).get("facts", {})
    return facts
