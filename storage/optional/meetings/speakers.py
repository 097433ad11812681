"""The speaker queue of a meeting, and who has spoken."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.i18n import Text
from bot.models.members import JoinMethod
from storage.db.base import Model, ReadModel, list_columns, personal_column
from storage.db.session import Session
from storage.groups.tables import Membership, StakeholderGroup
from storage.members.memberships import select_latest_membership_id
from storage.optional.meetings.meetings import Meeting


class SpeechBase(Model):
    """The columns of a request to speak. Earlier requests have lower ids."""

    id: int = Field(default=None, primary_key=True)
    meeting_id: int = Field(foreign_key="meeting.id", index=True)
    participant: int = personal_column(Text("meetings in which you asked to speak"), survives_erasure=True)
    agenda_position: int
    """The position of the agenda item."""
    is_next_speaker: bool = False
    """Whether they have been announced as the next speaker, so that nobody overtakes them."""
    speaking_order: int = 0
    """The position among those who spoke in the meeting, from 1. It is 0 while they are in the queue."""
    is_point_of_order: bool = False
    """Whether it is a point of order, which goes first and does not count as a turn."""
    subject: str = personal_column(default="")
    """What they want to speak about, if they said so."""


class SpeechRow(SpeechBase, table=True):
    """A request to speak. It is deleted if it is withdrawn."""

    __tablename__ = "speech"


class Speech(SpeechBase, ReadModel):
    """A request to speak, with the speaker's name and stakeholder group, which may be empty."""

    name: str
    stakeholder: str
    is_guest: bool = False


def list_speeches(session: Session, meeting_id: int) -> list[Speech]:
    """List everyone who has spoken or is in the queue, in the order of their requests."""
    stakeholder = func.coalesce(col(StakeholderGroup.name), "").label("stakeholder")
    is_guest = (col(Membership.join_method) == JoinMethod.GUEST.value).label("is_guest")
    query = (
        sa.select(*list_columns(SpeechRow), col(Membership.name), stakeholder, is_guest)
        .join_from(SpeechRow, Meeting, col(Meeting.id) == SpeechRow.meeting_id)
        .join(
            Membership,
            col(Membership.id) == select_latest_membership_id(col(Meeting.group_id), col(SpeechRow.participant)),
        )
        .outerjoin(StakeholderGroup, col(StakeholderGroup.id) == Membership.stakeholder_id)
        .where(col(SpeechRow.meeting_id) == meeting_id)
        .order_by(col(SpeechRow.id))
    )
    return [Speech.model_validate(row) for row in session.exec(query).all()]


def count_speeches(session: Session, group_id: int, since: datetime, until: datetime) -> dict[str, int]:
    """Count speeches by stakeholder group, in meetings that began after `since` and up to `until`.

    Points of order, and requests that are still in the queue, do not count.
    """
    began = (
        col(Meeting.group_id) == group_id,
        col(Meeting.began_at) > since,
        col(SpeechRow.speaking_order) > 0,
        ~col(SpeechRow.is_point_of_order),
    )
    query = (
        select(StakeholderGroup.name, func.count().label("speeches"))
        .join_from(Meeting, SpeechRow, col(SpeechRow.meeting_id) == Meeting.id)
        .join(
            Membership,
            col(Membership.id) == select_latest_membership_id(col(Meeting.group_id), col(SpeechRow.participant)),
        )
        .join(StakeholderGroup, col(StakeholderGroup.id) == Membership.stakeholder_id)
        .where(*began, col(Meeting.began_at) <= until)
        .group_by(col(StakeholderGroup.name))
    )
    return {row.name: row.speeches for row in session.exec(query).all()}


def clear_queue(session: Session, meeting_id: int) -> None:
    """Empty a meeting's speaker queue."""
    queued = col(SpeechRow.meeting_id) == meeting_id, col(SpeechRow.speaking_order) == 0
    session.exec(sa.delete(SpeechRow).where(*queued))
