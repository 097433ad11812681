"""The turns of rotations, which are stored ahead of their dates, and their past and present holders.

A former holder keeps a row that says why they lost the turn. Only assignments that nobody was told of are deleted.
"""

from collections.abc import Collection, Hashable
from datetime import datetime
from enum import StrEnum
from itertools import pairwise
from typing import Final

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import Field, Relationship, col, select
from sqlmodel.sql.expression import SelectOfScalar

from bot.i18n import Text
from bot.ids import EntityTitle, ParticipantNumber, PersonId
from storage.db.base import (
    Model,
    OnUndo,
    RetainedText,
    datetime_column,
    enum_column,
    format_short_id,
    make_in_condition,
    participant_key,
    participant_relationship,
    personal_column,
)
from storage.db.session import Session
from storage.groups.tables import (
    IS_COORDINATOR_CONDITION,
    Group,
    Membership,
    Participant,
    StakeholderGroup,
    active_membership_condition,
    in_person_groups_condition,
    select_rows_in_person_groups,
)
from storage.rotation.pools import TurnHolder
from storage.rotation.rotations import Rotation


class TurnStatus(StrEnum):
    """The status of a turn."""

    PLANNED = "planned"
    """Its holder may still change with the order."""
    ASSIGNED = "assigned"
    """Its holder was notified, and keeps it unless someone intervenes."""
    RUNNING = "running"
    ENDED = "ended"
    SKIPPED = "skipped"
    """It never had a holder, or its day is skipped or paused."""
    CANCELLED = "cancelled"
    """The rotation ended before it began, or no longer has its date."""


class AssigneeStatus(StrEnum):
    """The status of an assignment. The first four hold the turn; the others held it or were its backup."""

    AWAITING_CONFIRMATION = "awaiting_confirmation"
    CONFIRMED = "confirmed"
    AWAY = "away"
    """They are away during a running or accepted turn, or have just left the group, so the backup can take it."""
    STEPPING_DOWN = "stepping_down"
    """They have declined their running turn, and hold it until somebody takes over."""
    HANDED_OVER = "handed_over"
    """Somebody took it over at their request, with nothing in return."""
    WITHDRAWN = "withdrawn"
    """They lost the turn by opting out or declaring an absence, and were told so at the time."""
    DECLINED = "declined"
    DECLINED_AS_BACKUP = "declined_as_backup"
    """They were only the backup, and declined."""
    SWAPPED = "swapped"
    DISPLACED = "displaced"
    """They had not answered when somebody volunteered. The turn's next assignment is that volunteer's."""
    RECLAIMED = "reclaimed"
    """They volunteered, and the displaced holder took it back."""
    OVERRIDDEN = "overridden"
    """A coordinator chose somebody else."""
    REPLANNED = "replanned"
    """The order has since chosen somebody else. If they were only shown, the row is deleted with the offer."""
    UNAVAILABLE = "unavailable"
    """They are away, cannot be reached, or do not take part any more."""


_HOLDING_STATUSES: Final = (
    AssigneeStatus.AWAITING_CONFIRMATION,
    AssigneeStatus.CONFIRMED,
    AssigneeStatus.AWAY,
    AssigneeStatus.STEPPING_DOWN,
)


class TurnAssignment(Model, table=True):
    """The assignment of a participant to a turn, past or present."""

    __tablename__ = "turn_assignment"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (participant_key("participant_number"),)

    id: int = Field(default=None, primary_key=True)
    turn_id: int = Field(default=None, foreign_key="turn.id", index=True)
    group_id: int
    participant_number: ParticipantNumber = personal_column(Text("turns"), survives_erasure=True, sa_type=sa.Integer)
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")
    """The stakeholder group for which the turn counts. It and the region are as they were at the time."""
    region: str = personal_column()
    state: AssigneeStatus = enum_column(AssigneeStatus)
    changed_at: datetime = datetime_column()
    is_unreachable: bool = False
    """Whether the turn is about to begin, and they have neither answered nor any way to hear of it."""

    participant: Participant = participant_relationship("TurnAssignment.participant_number")
    stakeholder: StakeholderGroup | None = Relationship(sa_relationship_kwargs={"lazy": "joined"})

    @property
    def holds_turn(self) -> bool:
        """Whether they hold the turn now."""
        return self.state in _HOLDING_STATUSES

    @property
    def left_at(self) -> datetime | None:
        """When their membership ended, or None if they are a member."""
        return self.participant.latest_membership.ended_at

    @property
    def as_turn_holder(self) -> TurnHolder:
        """The participant, with the stakeholder group and the region for which the turn counts."""
        return TurnHolder(self.participant_number, self.stakeholder_id, self.region)

    def set_state(self, state: AssigneeStatus, now: datetime) -> None:
        """Change its status, and record when."""
        self.state = state
        self.changed_at = now


class Turn(Model, table=True):
    """One period of a rotation, with those who serve in it."""

    __tablename__ = "turn"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        participant_key("backup_number"),
        participant_key("swap_requester_number"),
        participant_key("swap_partner_number"),
        sa.Index("ix_turn_rotation_start", "rotation_id", "starts_at"),
        sa.Index("ix_turn_group_end", "group_id", "ends_at"),
        sa.Index("ix_turn_group_state", "group_id", "state"),
    )

    id: int = Field(default=None, primary_key=True)
    key: RetainedText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    rotation_id: int = Field(foreign_key="rotation.id")
    number: int
    starts_at: datetime = datetime_column()
    ends_at: datetime = datetime_column()
    state: TurnStatus = enum_column(TurnStatus, default=TurnStatus.PLANNED)
    backup_number: ParticipantNumber | None = personal_column(
        Text("rotation turns for which you are the backup or have requested a swap"),
        survives_erasure=True,
        default=None,
        sa_type=sa.Integer,
    )
    meeting_number: int | None = None
    """The meeting with which the turn starts. None if there is none, or that meeting has not been created yet.

    Meetings are optional, so their module adds the foreign key.
    """
    calendar_sequence: int = 0
    changed_at: datetime = datetime_column()
    rescheduled_at: datetime | None = datetime_column(default=None, nullable=True)
    """When it was last moved, called off or restored, if its holders and backup have to hear of that."""

    # While a swap is pending, its requester has asked its partner to take the turn, perhaps in return for another.
    swap_requester_number: ParticipantNumber | None = personal_column(
        survives_erasure=True, default=None, sa_type=sa.Integer
    )
    swap_partner_number: ParticipantNumber | None = personal_column(
        survives_erasure=True, default=None, sa_type=sa.Integer
    )
    swap_turn_id: int | None = Field(default=None, foreign_key="turn.id", index=True)

    group: Group = Relationship(sa_relationship_kwargs={"lazy": "joined", "innerjoin": True})
    # The group id in both joins lets PostgreSQL use an index on each table, whether it is given a group or a rotation.
    rotation: Rotation = Relationship(
        sa_relationship_kwargs={
            "primaryjoin": "and_(Turn.rotation_id == Rotation.id, Turn.group_id == Rotation.group_id)",
            "lazy": "joined",
            "innerjoin": True,
        }
    )
    backup: Participant | None = participant_relationship("Turn.backup_number")
    swap_requester: Participant | None = participant_relationship("Turn.swap_requester_number", lazy="select")
    assignments: list[TurnAssignment] = Relationship(
        cascade_delete=True, sa_relationship_kwargs={"lazy": "joined", "order_by": "TurnAssignment.id"}
    )
    """Its past and present holders, in order of assignment."""

    @property
    def short_id(self) -> str:
        """The id that people type."""
        return f"T-{self.number}"

    @property
    def midpoint(self) -> datetime:
        """The instant that decides for whom it counts."""
        return self.starts_at + (self.ends_at - self.starts_at) / 2

    @property
    def is_upcoming(self) -> bool:
        """Whether it has not begun."""
        return self.state in (TurnStatus.PLANNED, TurnStatus.ASSIGNED)

    @property
    def is_unfinished(self) -> bool:
        """Whether it is upcoming or running."""
        return self.is_upcoming or self.state == TurnStatus.RUNNING

    @property
    def is_called_off(self) -> bool:
        """Whether it is skipped or cancelled. Its assignments are kept, in case it is restored."""
        return self.state in (TurnStatus.SKIPPED, TurnStatus.CANCELLED)

    @property
    def holders(self) -> list[TurnAssignment]:
        """The present holders. A turn that is called off has none."""
        return [assignee for assignee in self.assignments if assignee.holds_turn and not self.is_called_off]

    @property
    def holder_numbers(self) -> list[ParticipantNumber]:
        """The participant numbers of the present holders."""
        return [holder.participant_number for holder in self.holders]

    @property
    def former_holder(self) -> TurnAssignment | None:
        """The holder who lost it most recently, or None."""
        former_holders = (
            assignee
            for assignee in reversed(self.assignments)
            if not assignee.holds_turn and assignee.state != AssigneeStatus.DECLINED_AS_BACKUP
        )
        return max(former_holders, key=lambda assignee: assignee.changed_at, default=None)

    @property
    def displacements(self) -> list[tuple[TurnAssignment, TurnAssignment]]:
        """The assignment of each displaced holder, paired with that of the volunteer."""
        return [pair for pair in pairwise(self.assignments) if pair[0].state == AssigneeStatus.DISPLACED]

    def find_volunteer(self, participant: ParticipantNumber) -> TurnAssignment | None:
        """Return the volunteer who now holds the turn in a participant's place, or None."""
        own = self.find_assignment(participant)
        return next((new for old, new in self.displacements if old is own and new in self.holders), None)

    def find_displaced(self, participant: ParticipantNumber) -> TurnAssignment | None:
        """Return whom a participant displaced, if their latest assignment is a volunteer's."""
        own = self.find_assignment(participant)
        return next((old for old, new in self.displacements if new is own), None)

    def find_assignment(self, participant: ParticipantNumber) -> TurnAssignment | None:
        """Return a participant's latest assignment to this turn, or None."""
        return next(
            (assignee for assignee in reversed(self.assignments) if assignee.participant_number == participant), None
        )

    def find_holder(self, participant: ParticipantNumber) -> TurnAssignment | None:
        """Return a participant's assignment if they hold the turn now, or None."""
        return next((holder for holder in self.holders if holder.participant_number == participant), None)

    def mark_changed(self, now: datetime) -> None:
        """Advance its revision, so that calendars update it."""
        self.changed_at = now
        self.calendar_sequence += 1

    def add_assignment(self, member: TurnHolder, state: AssigneeStatus, now: datetime) -> None:
        """Assign a member to it, or record that they are no longer its backup."""
        self.assignments.append(
            TurnAssignment(
                group_id=self.group_id,
                participant_number=member.participant_number,
                stakeholder_id=member.stakeholder_id,
                region=member.region,
                state=state,
                changed_at=now,
            )
        )
        self.mark_changed(now)


_TURNS = select(Turn).order_by(col(Turn.starts_at), col(Turn.id))


def _list_turns(session: Session, query: SelectOfScalar[Turn], **params: Hashable) -> list[Turn]:
    """Run a query for turns. Parts of a page that need the same ones share one statement."""
    return list(session.read_once((query, *params.items()), lambda: session.exec(query, params=params).unique().all()))


_OF_ROTATION = _TURNS.where(col(Turn.rotation_id) == sa.bindparam("rotation_id"))


def list_for_rotation(session: Session, rotation_id: int) -> list[Turn]:
    """List all turns of a rotation, earliest first."""
    return _list_turns(session, _OF_ROTATION, rotation_id=rotation_id)


_OF_GROUP = _TURNS.where(col(Turn.group_id) == sa.bindparam("group_id"))


def list_for_group(session: Session, group_id: int) -> list[Turn]:
    """List all turns of a group, earliest first."""
    return _list_turns(session, _OF_GROUP, group_id=group_id)


_ENDING_AFTER = _TURNS.where(col(Turn.group_id) == sa.bindparam("group_id"), col(Turn.ends_at) > sa.bindparam("at"))


def list_ending_after(session: Session, group_id: int, now: datetime) -> list[Turn]:
    """List a group's turns that end after a given time, including cancelled ones."""
    return _list_turns(session, _ENDING_AFTER, group_id=group_id, at=now)


def list_states_ending_after(
    session: Session, rotation_ids: Collection[int], since: datetime
) -> list[tuple[int, TurnStatus]]:
    """List the number and state of some rotations' turns that end after a time, earliest first."""
    query = select(Turn.number, Turn.state).where(col(Turn.rotation_id).in_(rotation_ids), col(Turn.ends_at) > since)
    return list(session.exec(query.order_by(col(Turn.starts_at), col(Turn.id))))


def list_by_numbers(session: Session, group_id: int, numbers: Collection[int]) -> list[Turn]:
    """List a group's turns with some numbers, earliest first."""
    return list(session.exec(_OF_GROUP.where(col(Turn.number).in_(numbers)), params={"group_id": group_id}).unique())


_RUNNING = _TURNS.where(col(Turn.group_id) == sa.bindparam("group_id"), col(Turn.state) == TurnStatus.RUNNING)


def list_running(session: Session, group_id: int) -> list[Turn]:
    """List a group's running turns."""
    return _list_turns(session, _RUNNING, group_id=group_id)


_IS_UNFINISHED = make_in_condition(col(Turn.state), (TurnStatus.PLANNED, TurnStatus.ASSIGNED, TurnStatus.RUNNING))
_UNFINISHED = _TURNS.where(col(Turn.group_id) == sa.bindparam("group_id"), _IS_UNFINISHED)


def list_unfinished(session: Session, group_id: int) -> list[Turn]:
    """List a group's upcoming and running turns."""
    return _list_turns(session, _UNFINISHED, group_id=group_id)


_OWN_MEMBERSHIP = aliased(Membership)
_ACTIVE_FOR_PERSON = _TURNS.where(
    in_person_groups_condition(Turn, sa.bindparam("person_id")),
    col(Turn.ends_at) > sa.bindparam("at"),
    sa.exists().where(
        col(_OWN_MEMBERSHIP.group_id) == Turn.group_id,
        col(_OWN_MEMBERSHIP.person_id) == sa.bindparam("person_id"),
        active_membership_condition(_OWN_MEMBERSHIP),
    ),
    make_in_condition(col(Turn.state), (TurnStatus.ASSIGNED, TurnStatus.RUNNING))
    | col(Turn.swap_partner_number).is_not(None)
    | col(Turn.rescheduled_at).is_not(None),
)


def list_active_for_person(session: Session, person_id: PersonId, now: datetime) -> list[Turn]:
    """List the turns in a person's groups that end after `now`, and of which somebody may have to hear."""
    return _list_turns(session, _ACTIVE_FOR_PERSON, person_id=person_id, at=now)


_BY_KEY = _TURNS.where(col(Turn.key) == sa.bindparam("key"))


def get_by_id(session: Session, turn_id: int) -> Turn:
    """Return the turn with this id, which must exist."""
    return session.get_one(Turn, turn_id)


def find_by_key(session: Session, key: str) -> Turn | None:
    """Return the turn with this key in any group, or None."""
    return next(iter(_list_turns(session, _BY_KEY, key=key)), None)


def find_by_number(session: Session, group_id: int, number: int) -> Turn | None:
    """Return the group's turn with this number, or None."""
    query = _TURNS.where(col(Turn.group_id) == group_id, col(Turn.number) == number)
    return next(iter(_list_turns(session, query)), None)


_HAS_ASSIGNMENT = sa.exists().where(
    col(TurnAssignment.turn_id) == Turn.id, col(TurnAssignment.participant_number) == Membership.number
)
TURN_INBOX_QUERY = select_rows_in_person_groups(
    Turn,
    col(Turn.ends_at) > sa.bindparam("now"),
    _IS_UNFINISHED | col(Turn.rescheduled_at).is_not(None),
    IS_COORDINATOR_CONDITION
    | (col(Turn.backup_number) == Membership.number)
    | (col(Turn.swap_partner_number) == Membership.number)
    | _HAS_ASSIGNMENT,
)
"""The inbox query for unfinished or called-off turns that involve the person, or a group that they coordinate."""


# Changes


def release_assignee(
    session: Session, turn: Turn, holder: TurnAssignment, state: AssigneeStatus, now: datetime
) -> None:
    """Take a turn from its holder, and cancel the swap requests that involve it."""
    holder.set_state(state, now)
    turn.mark_changed(now)
    cancel_swap_requests(session, turn.id)


def add_volunteer(
    session: Session, turn: Turn, volunteer: TurnHolder, displaced: TurnAssignment | None, now: datetime
) -> None:
    """Give a turn to a volunteer, in a vacancy or in place of a holder, who becomes the backup."""
    if displaced is not None:
        # In a shared turn, only the order of the rows says who took whose place.
        turn.assignments.remove(displaced)
        turn.add_assignment(displaced.as_turn_holder, AssigneeStatus.DISPLACED, now)
        set_backup(session, turn, displaced.participant_number, now)
    turn.add_assignment(volunteer, AssigneeStatus.CONFIRMED, now)
    cancel_swap_requests(session, turn.id)


def set_backup(session: Session, turn: Turn, number: ParticipantNumber | None, now: datetime) -> None:
    """Make a participant the backup of a turn, or nobody."""
    if number != turn.backup_number:
        turn.backup_number = number
        turn.mark_changed(now)
        session.expire(turn, ["backup"])  # A loaded relationship does not follow its column.


def end_swap_request(turn: Turn) -> None:
    """End the request to take this turn. Those that ask for it in return stay."""
    turn.swap_requester_number = turn.swap_partner_number = turn.swap_turn_id = None


def cancel_swap_requests(session: Session, turn_id: int) -> None:
    """Cancel the swap requests that offer this turn or ask for it in return."""
    involved = (col(Turn.id) == turn_id) | (col(Turn.swap_turn_id) == turn_id)
    session.exec(
        sa.update(Turn).where(involved).values(swap_requester_number=None, swap_partner_number=None, swap_turn_id=None)
    )


def list_turn_titles(session: Session, group_id: int) -> list[EntityTitle]:
    """List a group's turns by their roles, newest first."""
    query = select(Turn.number, Rotation.role, _IS_UNFINISHED).where(
        Turn.group_id == group_id, Rotation.group_id == group_id, Turn.rotation_id == Rotation.id
    )
    return [
        EntityTitle(format_short_id("T", number), text, is_open)
        for number, text, is_open in session.exec(query.order_by(col(Turn.number).desc()))
    ]
