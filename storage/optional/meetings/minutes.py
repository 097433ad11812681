"""Approved minutes. Names and contributions are replaced by placeholders, so that they can still be erased."""

import json
import re
from collections.abc import Collection
from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.ids import ParticipantNumber
from storage import audit
from storage.db.base import Model, RetainedText
from storage.db.session import Session
from storage.groups.tables import Membership
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings.meetings import Meeting, MeetingStatus
from storage.polls.polls import Poll

_JOINED_NAMES = re.compile(r'(?<="assignees":)"(?!\\u0002)(?:[^"\\]|\\.)*"')
"""Versions 0.1.0 and 0.2.0 stored the assignees of a shared action item as one text, without placeholders."""


class ApprovedMinutes(Model, table=True):
    """The approved minutes of a meeting, as serialised replies."""

    __tablename__ = "approved_minutes"

    meeting_id: int = Field(foreign_key="meeting.id", primary_key=True)
    text: RetainedText
    public_text: RetainedText
    """The version for non-members, without apologies and without anything that is not public."""


def add_minutes(session: Session, meeting_id: int, text: str, public_text: str) -> None:
    """Store the approved minutes of a meeting."""
    session.add(ApprovedMinutes(meeting_id=meeting_id, text=text, public_text=public_text))


def find_minutes(session: Session, meeting_id: int) -> ApprovedMinutes | None:
    """Return a meeting's approved minutes, or None if they are not approved yet or were empty."""
    return session.get(ApprovedMinutes, meeting_id)


def list_write_up_times(session: Session, group_id: int, since: datetime) -> list[tuple[Meeting, datetime]]:
    """List the ended meetings that started after `since`, each with the time from which it had minutes.

    That is its end, unless its first attendee, note, action item or record was entered later.
    """
    entry = audit.AuditEntry
    first_entry = select(func.min(col(entry.created_at))).where(
        entry.group_id == group_id,
        col(entry.subject) == "M-" + sa.cast(col(Meeting.number), sa.Text),
        col(entry.kind).in_([MeetingAudit.ATTENDED, MeetingAudit.NOTE_ADDED, MeetingAudit.ACTION_ITEM_ADDED]),
    )
    first_record = select(func.min(col(Poll.opens_at))).where(
        Poll.group_id == group_id, Poll.meeting_number == Meeting.number
    )
    query = select(Meeting, first_entry.scalar_subquery(), first_record.scalar_subquery()).where(
        Meeting.group_id == group_id, Meeting.state == MeetingStatus.ENDED, Meeting.starts_at > since
    )
    return [
        (meeting, max(meeting.planned_at, meeting.ended_at, min(filter(None, times), default=meeting.ended_at)))
        for meeting, *times in session.exec(query.order_by(col(Meeting.starts_at)))
        if meeting.ended_at
    ]


def find_legacy_name(session: Session, approval: audit.AuditEntry, began_seq: int, number: int) -> str | None:
    """Return the name behind a placeholder of versions 0.1.0 and 0.2.0, or None if it is erased or uncertain.

    If a name was logged between the meeting's start and the approval, they stored the number of that audit
    entry. Otherwise they stored the participant's number, under the same label.
    """
    group_id = approval.group_id
    name = audit.get_participant_name(session, group_id, ParticipantNumber(number))
    entries = audit.list_entries_by_number(session, group_id, [number]) if began_seq < number < approval.seq else []
    if not any("name" in json.loads(entry.body).get("personal", ()) for entry in entries):
        return name or None
    values = audit.iter_personal_values(session, group_id, began_seq)
    logged = {value.seq: value.value for value in values if value.field == "name" and value.seq < approval.seq}
    joined = select(Membership.id).where(
        Membership.group_id == group_id, Membership.number == number, Membership.joined_at <= approval.created_at
    )
    may_be_participant = name not in logged.values() and session.exec(joined).first() is not None
    return None if may_be_participant else logged.get(number)


def remove_erased_names(session: Session, group_id: int, text: str, erased: Collection[str] = ()) -> str:
    """Return stored minutes without the joined names that are in `erased`, or that the group no longer knows."""
    if not _JOINED_NAMES.search(text):
        return text
    logged = select(audit.PersonalValue.value).filter_by(group_id=group_id, field="name")
    names = {*audit.get_participant_names(session, group_id).values(), *session.exec(logged)}.difference(erased)
    known = {part for name in names for part in name.split(", ")}
    return _JOINED_NAMES.sub(
        lambda match: json.dumps(
            ", ".join(name if name in known else "…" for name in json.loads(match[0]).split(", "))
        ),
        text,
    )


def erase_names(session: Session, group_id: int, names: Collection[str]) -> None:
    """Erase names from a group's approved minutes, where they have no placeholder."""
    for minutes in session.exec(select(ApprovedMinutes).join(Meeting).where(Meeting.group_id == group_id)).all():
        minutes.text = remove_erased_names(session, group_id, minutes.text, names)
        minutes.public_text = remove_erased_names(session, group_id, minutes.public_text, names)
