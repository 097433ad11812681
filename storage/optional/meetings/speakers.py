"""The speaker queue of a meeting, and who has spoken."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.i18n import Text
from bot.ids import ParticipantNumber
from storage.db.base import Model, OnUndo, participant_key, participant_relationship, personal_column
from storage.db.session import Session
from storage.groups.tables import Membership, Participant, StakeholderGroup
from storage.members.memberships import load_latest_membership, select_latest_membership_id
from storage.optional.meetings.meetings import Meeting


class Speech(Model, table=True):
    """A request to speak. Earlier requests have lower ids, and one that is withdrawn is deleted."""

    __tablename__ = "speech"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (participant_key("speaker_number"),)

    id: int = Field(default=None, primary_key=True)
    meeting_id: int = Field(foreign_key="meeting.id", index=True)
    group_id: int = Field(foreign_key="group.id")
    speaker_number: ParticipantNumber = personal_column(
        Text("meetings in which you asked to speak"), survives_erasure=True, sa_type=sa.Integer
    )
    agenda_position: int
    """The position of the agenda item."""
    is_next_speaker: bool = False
    """Whether they have been announced as the next speaker, so that nobody overtakes them."""
    speaking_order: int | None = None
    """The position among those who spoke in the meeting, from 1. None while they are in the queue."""
    is_point_of_order: bool = False
    """Whether it is a point of order, which goes first and does not count as a turn."""
    subject: str = personal_column(default="")
    """What they want to speak about, if they said so."""

    speaker: Participant = participant_relationship("Speech.speaker_number")


def list_speeches(session: Session, meeting_id: int) -> list[Speech]:
    """List everyone who has spoken or is in the queue, in the order of their requests."""
    query = select(Speech).where(Speech.meeting_id == meeting_id).order_by(col(Speech.id))
    return list(session.exec(query.options(load_latest_membership(Speech.speaker))))


def count_speeches(session: Session, group_id: int, since: datetime, until: datetime) -> dict[str, int]:
    """Count speeches by stakeholder group, in meetings that began after `since` and up to `until`.

    Points of order, and requests that are still in the queue, do not count.
    """
    began = (
        col(Meeting.group_id) == group_id,
        col(Meeting.began_at) > since,
        col(Speech.speaking_order).is_not(None),
        ~col(Speech.is_point_of_order),
    )
    query = (
        select(StakeholderGroup.name, func.count().label("speeches"))
        .join_from(Meeting, Speech, col(Speech.meeting_id) == Meeting.id)
        .join(
            Membership,
            col(Membership.id) == select_latest_membership_id(col(Meeting.group_id), col(Speech.speaker_number)),
        )
        .join(StakeholderGroup, col(StakeholderGroup.id) == Membership.stakeholder_id)
        .where(*began, col(Meeting.began_at) <= until)
        .group_by(col(StakeholderGroup.name))
    )
    return {row.name: row.speeches for row in session.exec(query).all()}


def clear_queue(session: Session, meeting_id: int) -> None:
    """Empty a meeting's speaker queue."""
    queued = col(Speech.meeting_id) == meeting_id, col(Speech.speaking_order).is_(None)
    session.exec(sa.delete(Speech).where(*queued))
