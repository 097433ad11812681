"""Whether a meeting has been written up."""

from __future__ import annotations

from bot.domain.audit_chain import parse_facts
from bot.parse.tokenizer import parse_short_id_number
from commands.optional.meetings.selectors import minutes
from storage import action_items
from storage.action_items import ActionItemStatus
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.agenda_items import MinuteNote
from storage.optional.meetings.meetings import Meeting
from storage.polls import polls
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


def is_written_up(tx: UnitOfWork, meeting: Meeting) -> bool:
    """Return whether the minutes have an entry. Neither a withdrawn one nor a member's own "I attended" counts."""
    records = polls.list_agreed_in_meeting(tx, meeting.group_id, meeting.number)
    return bool(
        meeting.approved_at
        or any(poll.state != PollStatus.CANCELLED for poll in records)
        or get_standing_notes(tx, meeting)
        or _has_action_items(tx, meeting)
        or _has_roll_call(tx, meeting)
    )


def get_standing_notes(tx: UnitOfWork, meeting: Meeting) -> dict[int, MinuteNote]:
    """Return the notes that have not been struck, by note number."""
    notes = minutes.list_meeting_notes(tx, meeting)
    struck = minutes.get_strike_entries_by_note_seq(tx, meeting) if notes else {}
    return {number: note for number, note in enumerate(notes, 1) if note.seq not in struck}


def _has_action_items(tx: UnitOfWork, meeting: Meeting) -> bool:
    links = agenda_items.list_minute_notes(tx, meeting.group_id, meeting.short_id, MeetingAudit.ACTION_ITEM_ADDED)
    numbers = (parse_short_id_number(parse_facts(link.audit_body)["action"], "a") for link in links)
    items = (action_items.find_by_number(tx, meeting.group_id, number) for number in numbers)
    return any(item and item.state != ActionItemStatus.CANCELLED for item in items)


def _has_roll_call(tx: UnitOfWork, meeting: Meeting) -> bool:
    """Return whether somebody has entered other members' attendance, other than by giving them the floor."""
    members = (row for row in meetings.list_attendance(tx, meeting.id) if not row.participant.is_guest)
    rows = [row for row in members if row.marked_by_number not in (None, row.participant_number)]
    if not any(row.arrived_at for row in rows):
        return False
    calls = agenda_items.list_minute_notes(tx, meeting.group_id, meeting.short_id, MeetingAudit.SPEAKER_CALLED)
    called_at = {call.created_at for call in calls}
    return any(row.arrived_at not in called_at for row in rows)  # Taking somebody off the list counts too.
