"""The notes in a meeting's minutes. Their texts are stored with audit entries, where erasure finds them."""

from collections.abc import Iterable
from datetime import datetime
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import Field, col, select

from bot.ids import ParticipantNumber
from storage.audit_tables import AuditEntry, make_personal_text_expression
from storage.db.base import Model, OnUndo
from storage.db.session import Session
from storage.members.memberships import make_participant_name_expression


class MinuteNote(Model, table=True):
    """A note in the minutes. Users refer to it by its position among the meeting's notes, so a struck one stays."""

    __tablename__ = "minute_note"
    __undo__ = OnUndo.RESTORE

    meeting_id: int = Field(foreign_key="meeting.id", primary_key=True)
    seq: int = Field(primary_key=True)
    """The audit entry with its author and text."""
    group_id: int = Field(foreign_key="group.id")
    agenda_position: int | None = None
    """The item that its author named, or that a chair had moved on to.

    With None, a note from during the meeting belongs to the first item if the meeting turns out to be chaired.
    One that was written afterwards belongs to no item.
    """
    struck_seq: int | None = None
    """The audit entry with who struck it, and why. None while it stands."""
    is_withdrawn: bool = False
    """Whether it was struck without a mark in the minutes. Only stored notes have this, from an undone write-up."""


class NoteEntry(NamedTuple):
    """Who wrote or struck a note, when, and with which words. A name or a text is empty once it is erased."""

    created_at: datetime
    author_number: ParticipantNumber | None
    author_name: str
    text: str


class WrittenNote(NamedTuple):
    """A note with its audit entries."""

    row: MinuteNote
    entry: NoteEntry
    strike: NoteEntry | None


def _select_entry(entry: type[AuditEntry]) -> tuple[sa.SQLColumnExpression[object], ...]:
    return (
        col(entry.created_at),
        col(entry.actor_number),
        make_participant_name_expression(col(entry.group_id), col(entry.actor_number)),
        make_personal_text_expression(col(entry.group_id), col(entry.seq), "text"),
    )


_ADDED = aliased(AuditEntry)
_STRUCK = aliased(AuditEntry)
_NOTES = (
    select(MinuteNote, *_select_entry(_ADDED), *_select_entry(_STRUCK))
    .join(_ADDED, (col(_ADDED.group_id) == MinuteNote.group_id) & (col(_ADDED.seq) == MinuteNote.seq))
    .outerjoin(_STRUCK, (col(_STRUCK.group_id) == MinuteNote.group_id) & (col(_STRUCK.seq) == MinuteNote.struck_seq))
    .where(col(MinuteNote.meeting_id) == sa.bindparam("meeting_id"))
    .order_by(col(MinuteNote.seq))
)


def list_notes(session: Session, meeting_id: int) -> list[WrittenNote]:
    """List a meeting's notes, oldest first, including struck ones."""
    size = len(NoteEntry._fields)
    rows: Iterable[Any] = session.exec(_NOTES, params={"meeting_id": meeting_id})
    return [
        WrittenNote(row, NoteEntry(*values[:size]), NoteEntry(*values[size:]) if row.struck_seq else None)
        for row, *values in rows
    ]
