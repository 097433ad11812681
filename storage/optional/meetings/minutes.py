"""Approved minutes. Names and contributions are replaced by placeholders, so that they can still be erased."""

from sqlmodel import Field

from storage.db.base import Model, RetainedText
from storage.db.session import Session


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
