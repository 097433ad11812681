"""Meetings and their attendance. Agenda items are in `storage.meetings.agenda_items`."""

from datetime import datetime, timedelta
from enum import StrEnum
from typing import Final, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.i18n import Text
from bot.models.members import JoinMethod
from storage.db.base import (
    ALWAYS,
    Model,
    ReadModel,
    StoredText,
    datetime_column,
    enum,
    personal_column,
    table,
)
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.engine import outbox
from storage.groups.tables import (
    HAS_ACCOUNT,
    IS_ACTIVE,
    IS_CURRENT,
    MEMBERSHIP,
    STAKEHOLDER,
    in_own_groups,
    is_in_own_group,
)
from storage.members.memberships import seat_of

CARD: Final = "meeting card"
"""The kind of message that shows a meeting: its agenda, then the speaker queue, then the minutes."""
EVENT: Final = "meeting event"
"""The kind of message that lists a meeting among the events of a server."""


class MeetingStatus(StrEnum):
    """The status of a meeting."""

    PLANNED = "planned"
    RUNNING = "running"
    ENDED = "ended"
    CANCELLED = "cancelled"


class Meeting(Model, table=True):
    """A meeting of a group. Call `mark_changed` after changing one."""

    __tablename__ = "meeting"
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_meeting_start", "group_id", "state", "starts_at"),
    )

    id: int = Field(default=None, primary_key=True)
    key: StoredText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    number: int
    state: MeetingStatus = enum(MeetingStatus, default=MeetingStatus.PLANNED)
    about: StoredText
    link: StoredText
    """A link or a room, which may be empty. Only members see it."""
    starts_at: datetime = datetime_column()
    lasts: int
    rhythm: StoredText
    """The recurrence rule, or empty for a single meeting."""
    anchor: datetime = datetime_column()
    """The first occurrence of the series."""
    opened_by: int = personal_column(Text("meetings that you planned"), kept=True)
    planned_at: datetime = datetime_column()
    changed_at: datetime = datetime_column()
    sequence: int = 0
    """The revision number for calendars (RFC 5545, section 3.8.7.4)."""
    is_posted: bool = False
    """Whether the agenda has been posted in the channel."""
    is_kept: bool = False
    """Whether the chair has confirmed that it goes ahead with an empty agenda."""
    began_at: datetime | None = datetime_column(default=None, nullable=True)
    ended_at: datetime | None = datetime_column(default=None, nullable=True)
    approved_at: datetime | None = datetime_column(default=None, nullable=True)
    """When its minutes were approved."""
    began_seq: int = 0
    """The audit entry of its start, or 0."""
    ended_seq: int = 0
    """The audit entry of its end, or 0."""

    @property
    def short(self) -> str:
        """The id that people type."""
        return f"M-{self.number}"

    @property
    def ends_at(self) -> datetime:
        """The planned end."""
        return self.starts_at + timedelta(minutes=self.lasts)


class MeetingSnapshot(Model):
    """A copy of the values that editing or cancelling a meeting changes, and that Undo restores."""

    state: MeetingStatus
    about: str
    link: str
    starts_at: datetime
    lasts: int
    rhythm: str
    anchor: datetime


class TimeSearch(Model, table=True):
    """The details of a meeting whose time is being chosen by a poll."""

    __tablename__ = "scheduling_poll"

    poll: StoredText = Field(primary_key=True)
    group_id: int = Field(foreign_key="group.id")
    about: StoredText
    link: StoredText
    lasts: int


class OwnMeeting(NamedTuple):
    """An upcoming meeting with one member's reply to the invitation."""

    meeting: Meeting
    answer: str | None
    """None if they have not replied. Empty if it was moved or cancelled and they have to be told."""


class PresenceRow(Model, table=True):
    """A participant's reply to the invitation to a meeting, and their attendance."""

    __tablename__ = "attendance"

    meeting_id: int = Field(foreign_key="meeting.id", primary_key=True)
    participant: int = personal_column(Text("meetings to which you came"), kept=True, primary_key=True)
    answer: StoredText
    """Either "can", "cannot" or empty."""
    here_at: datetime | None = datetime_column(default=None, nullable=True)
    said_by: int = personal_column(kept=True, default=0)
    """The participant who last marked them as present or absent, or 0."""


class Attendance(ReadModel):
    """A reply and attendance, with names."""

    participant: int
    name: str
    stakeholder: str
    answer: str
    here_at: datetime | None
    said_by: int
    named_by: str
    is_guest: bool


MEETING, PRESENCE = table(Meeting), table(PresenceRow)
_HAS_NOT_BEGUN = MEETING.c.state.in_([MeetingStatus.PLANNED, MeetingStatus.CANCELLED])
_IS_RUNNING = MEETING.c.state == MeetingStatus.RUNNING
IS_COMING = in_own_groups(MEETING, _HAS_NOT_BEGUN)
"""The inbox query for meetings that have not begun in the person's groups."""
RUNS = in_own_groups(MEETING, _IS_RUNNING)
"""The inbox query for running meetings in the person's groups."""


def by_number(session: Session, group_id: int, number: int) -> Meeting | None:
    """Return the group's meeting with this number, or None."""
    return session.exec(select(Meeting).where(Meeting.group_id == group_id, Meeting.number == number)).first()


def find_anywhere(session: Session, key: str) -> Meeting | None:
    """Return the meeting with this key in any group, or None."""
    return session.exec(select(Meeting).where(Meeting.key == key)).first()


_AHEAD = (
    select(Meeting)
    .where(Meeting.group_id == sa.bindparam("group_id"))
    .where(col(Meeting.state).in_([MeetingStatus.PLANNED, MeetingStatus.RUNNING]))
    .order_by(col(Meeting.starts_at), col(Meeting.id))
    .limit(sa.bindparam("limit"))
)


def list_upcoming(session: Session, group_id: int, most: int) -> list[Meeting]:
    """List the meetings that are running or planned, earliest first."""
    return list(session.exec(_AHEAD, params={"group_id": group_id, "limit": most}))


def coming_for(session: Session, person_id: int, after: datetime, until: datetime) -> list[OwnMeeting]:
    """List the meetings that start between two times in all of a person's groups, earliest first.

    A later meeting is included if it was moved or cancelled and the person has to be told.
    """
    own = (PRESENCE.c.meeting_id == MEETING.c.id) & (PRESENCE.c.participant == MEMBERSHIP.c.number)
    is_near = (MEETING.c.starts_at <= until) & (MEETING.c.state == MeetingStatus.PLANNED)
    has_changed = PRESENCE.c.answer == ""
    query = (
        sa.select(Meeting, PRESENCE.c.answer)
        .join_from(MEMBERSHIP, Meeting, MEETING.c.group_id == MEMBERSHIP.c.group_id)
        .outerjoin(PRESENCE, own)
        .where(MEMBERSHIP.c.person_id == person_id, IS_ACTIVE)
        .where(_HAS_NOT_BEGUN, MEETING.c.starts_at > after, is_near | has_changed)
        .order_by(MEETING.c.starts_at, MEETING.c.id)
    )
    return [OwnMeeting(*row) for row in session.exec(query).all()]


def running(session: Session, group_id: int) -> list[Meeting]:
    """List the group's running meetings. There is usually at most one."""
    query = select(Meeting).where(Meeting.group_id == group_id, _IS_RUNNING)
    return list(session.exec(query.order_by(col(Meeting.starts_at))))


def running_of(session: Session, person_id: int) -> list[Meeting]:
    """List the running meetings in all of a person's groups."""
    query = select(Meeting).where(is_in_own_group(MEETING, person_id), _IS_RUNNING)
    return list(session.exec(query.order_by(col(Meeting.starts_at))))


def _list_latest(
    session: Session, group_id: int, status: MeetingStatus, limit: int, offset: int, since: datetime
) -> list[Meeting]:
    query = (
        select(Meeting)
        .where(Meeting.group_id == group_id, Meeting.state == status, Meeting.planned_at >= since)
        .order_by(col(Meeting.starts_at).desc(), col(Meeting.id).desc())
    )
    return list(session.exec(query.limit(limit).offset(offset)))


def list_past(
    session: Session, group_id: int, most: int, skip: int = 0, since: datetime = ALWAYS
) -> list[Meeting]:
    """List the ended meetings that were planned at or after `since`, latest first."""
    return _list_latest(session, group_id, MeetingStatus.ENDED, most, skip, since)


def cancelled(session: Session, group_id: int, most: int, skip: int, since: datetime) -> list[Meeting]:
    """List the cancelled meetings that were planned at or after `since`, latest first."""
    return _list_latest(session, group_id, MeetingStatus.CANCELLED, most, skip, since)


def dated(session: Session, group_id: int, since: datetime) -> list[Meeting]:
    """List the meetings of any status that start after `since`, earliest first."""
    query = select(Meeting).where(Meeting.group_id == group_id, Meeting.starts_at > since)
    return list(session.exec(query.order_by(col(Meeting.starts_at))))


def time_search(session: Session, poll: str) -> TimeSearch | None:
    """Return the details that were given for the scheduling poll with this key, or None."""
    return session.get(TimeSearch, poll)


def mark_changed(session: Session, meeting: Meeting, at: datetime) -> None:
    """Start a new revision of a meeting for calendars, and queue updates of its card and its event."""
    meeting.changed_at = at
    meeting.sequence += 1
    refresh_card(session, meeting)
    outbox.refresh_cards(session, EVENT, meeting.key)


def refresh_card(session: Session, meeting: Meeting) -> None:
    """Queue an update of the meeting's cards."""
    outbox.refresh_cards(session, CARD, meeting.key)


# Attendance


def forget_answers(session: Session, meeting_id: int, but: str) -> None:
    """Clear the replies other than `kept_rsvp`, so that their authors are told of a change."""
    others = col(PresenceRow.meeting_id) == meeting_id, col(PresenceRow.answer) != but
    session.exec(sa.update(PresenceRow).where(*others).values(rsvp=""))


def forget_presence(session: Session, meeting_id: int) -> None:
    """Delete all replies to a meeting that has not begun."""
    session.exec(sa.delete(PresenceRow).where(col(PresenceRow.meeting_id) == meeting_id))


def expect_all(session: Session, group_id: int, meeting_id: int) -> None:
    """Add an empty reply for each member who has not replied, so that they are told of a change."""
    replied = select(PresenceRow.participant).where(PresenceRow.meeting_id == meeting_id)
    missing = sa.select(sa.literal(meeting_id), MEMBERSHIP.c.number, sa.literal("")).where(
        MEMBERSHIP.c.group_id == group_id, IS_CURRENT, MEMBERSHIP.c.number.not_in(replied)
    )
    session.exec(sa.insert(PRESENCE).from_select(["meeting_id", "participant", "rsvp"], missing))


def who_has_to_hear(session: Session, group_id: int, meeting_id: int) -> list[int]:
    """List the person ids of the members who have not replied since the meeting changed."""
    is_member = (
        (MEMBERSHIP.c.group_id == group_id) & (MEMBERSHIP.c.number == PRESENCE.c.participant) & IS_CURRENT
    )
    query = sa.select(MEMBERSHIP.c.person_id).join_from(PRESENCE, MEMBERSHIP, is_member)
    return list(session.scalars(query.where(PRESENCE.c.meeting_id == meeting_id, PRESENCE.c.answer == "")))


def answers(session: Session, meeting_id: int) -> list[tuple[int, str]]:
    """List the stored replies as pairs of participant number and reply."""
    query = select(PresenceRow.participant, PresenceRow.answer).where(PresenceRow.meeting_id == meeting_id)
    return [(participant, reply) for participant, reply in session.exec(query).all()]


_MARKED_BY = MEMBERSHIP.alias("marker")
_PRESENCE_AT = (
    sa.select(
        PRESENCE.c.participant,
        MEMBERSHIP.c.name,
        sa.func.coalesce(STAKEHOLDER.c.name, "").label("stakeholder"),
        PRESENCE.c.answer,
        PRESENCE.c.here_at,
        PRESENCE.c.said_by,
        sa.func.coalesce(_MARKED_BY.c.name, "").label("marked_by_name"),
        (MEMBERSHIP.c.arrival == JoinMethod.GUEST.value).label("is_guest"),
    )
    .join_from(PRESENCE, MEETING, MEETING.c.id == PRESENCE.c.meeting_id)
    .join(MEMBERSHIP, MEMBERSHIP.c.id == seat_of(MEETING.c.group_id, PRESENCE.c.participant))
    .outerjoin(_MARKED_BY, _MARKED_BY.c.id == seat_of(MEETING.c.group_id, PRESENCE.c.said_by))
    .outerjoin(STAKEHOLDER, STAKEHOLDER.c.id == MEMBERSHIP.c.stakeholder_id)
    .where(PRESENCE.c.meeting_id == sa.bindparam("meeting_id"))
    .order_by(sa.func.coalesce(STAKEHOLDER.c.place, -1), MEMBERSHIP.c.folded, MEMBERSHIP.c.id)
)


def list_attendance(session: Session, meeting_id: int) -> list[Attendance]:
    """List everyone's reply and attendance, ordered by stakeholder group and name."""
    rows = session.exec(_PRESENCE_AT, params={"meeting_id": meeting_id}).all()
    return [Attendance.model_validate(row) for row in rows]


def answer(
    session: Session,
    meeting: Meeting,
    participant: int,
    said: str,
    here_at: datetime | None,
    said_by: int = 0,
) -> None:
    """Set a participant's reply and attendance, and queue an update of the card."""
    session.exec(
        upsert(session, PresenceRow),
        params={
            "meeting_id": meeting.id,
            "participant": participant,
            "rsvp": said,
            "arrived_at": here_at,
            "marked_by": said_by,
        },
    )
    refresh_card(session, meeting)


def visitor(session: Session, group_id: int, name: str) -> int | None:
    """Return the number of a guest without an account who attended before, by normalized name, or None."""
    has_attended = sa.exists().where(
        PRESENCE.c.participant == MEMBERSHIP.c.number,
        PRESENCE.c.meeting_id == MEETING.c.id,
        MEETING.c.group_id == MEMBERSHIP.c.group_id,
    )
    named = MEMBERSHIP.c.group_id == group_id, MEMBERSHIP.c.folded == name, ~IS_CURRENT, ~HAS_ACCOUNT
    query = (
        sa.select(MEMBERSHIP.c.number).where(*named, has_attended).order_by(MEMBERSHIP.c.id.desc()).limit(1)
    )
    return session.scalars(query).first()
