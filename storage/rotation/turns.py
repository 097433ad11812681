"""The turns of rotations, which are stored ahead of their dates, and their past and present holders.

A former holder keeps a row that says why they lost the turn. Only assignments that nobody was told of are deleted.
"""

from collections.abc import Hashable
from datetime import datetime
from enum import StrEnum
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import Field, col, func

from bot.dates.series import DayRange
from bot.i18n import Text
from storage.db.base import (
    Model,
    ReadModel,
    RetainedText,
    datetime_column,
    enum_column,
    list_columns,
    make_in_condition,
    personal_column,
)
from storage.db.session import Session
from storage.groups.tables import (
    IS_COORDINATOR_CONDITION,
    Group,
    Membership,
    StakeholderGroup,
    active_membership_condition,
    in_person_groups_condition,
    select_rows_in_person_groups,
)
from storage.members.memberships import make_participant_name_expression, select_latest_membership_id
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
    """They are away during a running or accepted turn, so the backup can take it."""
    STEPPING_DOWN = "stepping_down"
    """They have declined their running turn, and hold it until somebody takes over."""
    HANDED_OVER = "handed_over"
    """Somebody took it over at their request, with nothing in return."""
    WITHDRAWN = "withdrawn"
    """They lost it through an opt-out or an absence, of whose effect they were told then."""
    DECLINED = "declined"
    DECLINED_AS_BACKUP = "declined_as_backup"
    """They were only the backup, and declined."""
    SWAPPED = "swapped"
    TAKEN_OVER = "taken_over"
    """They did not answer, and the backup took it."""
    OVERRIDDEN = "overridden"
    """A coordinator chose somebody else."""
    UNAVAILABLE = "unavailable"
    """They are away, or do not take part any more."""


_HOLDING_STATUSES: Final = (
    AssigneeStatus.AWAITING_CONFIRMATION,
    AssigneeStatus.CONFIRMED,
    AssigneeStatus.AWAY,
    AssigneeStatus.STEPPING_DOWN,
)


class TurnBase(Model):
    """The columns of a turn.

    `backup_number` is the participant number of the backup, or 0. While a swap is pending, its requester
    has asked its partner to take the turn, in return for the turn `swap_turn_id` if there is one. Otherwise
    both numbers are 0.
    """

    id: int = Field(default=None, primary_key=True)
    key: RetainedText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    rotation_id: int = Field(foreign_key="rotation.id")
    number: int
    starts_at: datetime = datetime_column()
    ends_at: datetime = datetime_column()
    state: TurnStatus = enum_column(TurnStatus, default=TurnStatus.PLANNED)
    backup_number: int = personal_column(
        Text("rotation turns for which you are the backup or have requested a swap"), survives_erasure=True, default=0
    )
    calendar_sequence: int = 0
    changed_at: datetime = datetime_column()
    rescheduled_at: datetime | None = datetime_column(default=None, nullable=True)
    """When it was last moved, called off or restored, if its holders and backup have to hear of that."""
    swap_requester_number: int = personal_column(survives_erasure=True, default=0)
    swap_partner_number: int = personal_column(survives_erasure=True, default=0)
    swap_turn_id: int | None = Field(default=None, foreign_key="turn.id", index=True)


class TurnRow(TurnBase, table=True):
    """A turn of a rotation. Use `get_row_for_edit` to modify one."""

    __tablename__ = "turn"
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_turn_rotation_start", "rotation_id", "starts_at"),
        sa.Index("ix_turn_group_end", "group_id", "ends_at"),
        sa.Index("ix_turn_group_state", "group_id", "state"),
    )


class TurnAssignmentBase(Model):
    """The columns of an assignment. `stakeholder_id` (0 for none) and `region` are as they were at the time."""

    id: int = Field(default=None, primary_key=True)
    turn_id: int = Field(foreign_key="turn.id", index=True)
    participant: int = personal_column(Text("turns"), survives_erasure=True)
    stakeholder_id: int
    region: str = personal_column()
    state: AssigneeStatus = enum_column(AssigneeStatus)
    changed_at: datetime = datetime_column()


class TurnAssignment(TurnAssignmentBase, table=True):
    """The assignment of a participant to a turn, past or present."""

    __tablename__ = "turn_assignment"


class TurnAssignee(TurnAssignmentBase, ReadModel):
    """An assignment with the participant's latest name, which is empty once erased."""

    name: str
    stakeholder: str

    @property
    def holds_turn(self) -> bool:
        """Whether they hold the turn now."""
        return self.state in _HOLDING_STATUSES


class Turn(TurnBase, ReadModel):
    """A turn with its rotation and group. `assignees` are its past and present holders, in order of assignment."""

    role: str
    rotation_key: str
    holders_per_turn: int
    group_name: str
    timezone: str
    holiday: DayRange | None
    backup_name: str
    assignees: list[TurnAssignee] = Field(default_factory=list)

    @property
    def short_id(self) -> str:
        """The id that people type."""
        return f"T-{self.number}"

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
    def holders(self) -> list[TurnAssignee]:
        """The present holders. A turn that is called off has none."""
        return [assignee for assignee in self.assignees if assignee.holds_turn and not self.is_called_off]

    @property
    def former_holder(self) -> TurnAssignee | None:
        """The holder who lost it most recently, or None."""
        former_holders = (
            assignee
            for assignee in self.assignees
            if not assignee.holds_turn and assignee.state != AssigneeStatus.DECLINED_AS_BACKUP
        )
        return max(former_holders, key=lambda assignee: (assignee.changed_at, assignee.id), default=None)

    def find_assignment(self, participant: int) -> TurnAssignee | None:
        """Return a participant's latest assignment to this turn, or None."""
        return next((assignee for assignee in reversed(self.assignees) if assignee.participant == participant), None)

    def find_holder(self, participant: int) -> TurnAssignee | None:
        """Return a participant's assignment if they hold the turn now, or None."""
        return next((holder for holder in self.holders if holder.participant == participant), None)


_TURNS = (
    sa.select(
        *list_columns(TurnRow),
        col(Rotation.role),
        col(Rotation.key).label("rotation_key"),
        col(Rotation.holders_per_turn),
        col(Group.name).label("group_name"),
        col(Group.timezone),
        col(Group.holiday),
        make_participant_name_expression(col(TurnRow.group_id), col(TurnRow.backup_number)).label("backup_name"),
    )
    # The group id in both joins lets PostgreSQL use an index on each table, whether it is given a group or a rotation.
    .join_from(
        TurnRow, Rotation, (col(Rotation.id) == TurnRow.rotation_id) & (col(Rotation.group_id) == TurnRow.group_id)
    )
    .join(Group, col(Group.id) == Rotation.group_id)
    .order_by(col(TurnRow.starts_at), col(TurnRow.id))
)
_TURN_FIELDS = tuple(_TURNS.selected_columns.keys())
_ASSIGNEE_COLUMNS = {
    **{column.name: column for column in list_columns(TurnAssignment)},
    "name": func.coalesce(col(Membership.name), ""),
    "stakeholder": func.coalesce(col(StakeholderGroup.name), ""),
}
_WITH_ASSIGNEES = (
    _TURNS.add_columns(*_ASSIGNEE_COLUMNS.values())
    .outerjoin(TurnAssignment, col(TurnAssignment.turn_id) == TurnRow.id)
    .outerjoin(
        Membership,
        col(Membership.id) == select_latest_membership_id(col(TurnRow.group_id), col(TurnAssignment.participant)),
    )
    .outerjoin(StakeholderGroup, col(StakeholderGroup.id) == TurnAssignment.stakeholder_id)
    .order_by(col(TurnAssignment.id))
)
"""A row for each assignment, and one for each turn that has none."""


def _list_turns(session: Session, query: sa.Select[*tuple[Any, ...]], **params: Hashable) -> list[Turn]:
    """Run a query that is derived from `_WITH_ASSIGNEES`, and list its turns, earliest first."""
    turns: dict[int, Turn] = {}
    for row in session.read_all(query, **params):
        turn = dict(zip(_TURN_FIELDS, row, strict=False))
        assignee = dict(zip(_ASSIGNEE_COLUMNS, row[len(_TURN_FIELDS) :], strict=True))
        if turn["id"] not in turns:
            turns[turn["id"]] = Turn.model_validate(turn)
        if assignee["id"] is not None:
            turns[turn["id"]].assignees.append(TurnAssignee.model_validate(assignee))
    return list(turns.values())


_OF_ROTATION = _WITH_ASSIGNEES.where(col(TurnRow.rotation_id) == sa.bindparam("rotation_id"))


def list_for_rotation(session: Session, rotation_id: int) -> list[Turn]:
    """List all turns of a rotation, earliest first."""
    return _list_turns(session, _OF_ROTATION, rotation_id=rotation_id)


_ENDING_AFTER = _WITH_ASSIGNEES.where(
    col(TurnRow.group_id) == sa.bindparam("group_id"), col(TurnRow.ends_at) > sa.bindparam("at")
)


def list_ending_after(session: Session, group_id: int, now: datetime) -> list[Turn]:
    """List a group's turns that end after a given time, including cancelled ones."""
    return _list_turns(session, _ENDING_AFTER, group_id=group_id, at=now)


_IN_STATE = _WITH_ASSIGNEES.where(
    col(TurnRow.group_id) == sa.bindparam("group_id"), col(TurnRow.state) == sa.bindparam("state")
)


def list_in_state(session: Session, group_id: int, state: str) -> list[Turn]:
    """List a group's turns that have this status."""
    return _list_turns(session, _IN_STATE, group_id=group_id, state=state)


_IS_UNFINISHED = make_in_condition(col(TurnRow.state), (TurnStatus.PLANNED, TurnStatus.ASSIGNED, TurnStatus.RUNNING))
_UNFINISHED = _WITH_ASSIGNEES.where(col(TurnRow.group_id) == sa.bindparam("group_id"), _IS_UNFINISHED)


def list_unfinished(session: Session, group_id: int) -> list[Turn]:
    """List a group's upcoming and running turns."""
    return _list_turns(session, _UNFINISHED, group_id=group_id)


_OWN_MEMBERSHIP = aliased(Membership)
_ACTIVE_FOR_PERSON = _WITH_ASSIGNEES.where(
    in_person_groups_condition(TurnRow, sa.bindparam("person_id")),
    col(TurnRow.ends_at) > sa.bindparam("at"),
    sa.exists().where(
        col(_OWN_MEMBERSHIP.group_id) == TurnRow.group_id,
        col(_OWN_MEMBERSHIP.person_id) == sa.bindparam("person_id"),
        active_membership_condition(_OWN_MEMBERSHIP),
    ),
    make_in_condition(col(TurnRow.state), (TurnStatus.ASSIGNED, TurnStatus.RUNNING))
    | (col(TurnRow.swap_partner_number) != 0)
    | col(TurnRow.rescheduled_at).is_not(None),
)


def list_active_for_person(session: Session, person_id: int, now: datetime) -> list[Turn]:
    """List the turns in a person's groups that end after `now`, and of which somebody may have to hear."""
    return _list_turns(session, _ACTIVE_FOR_PERSON, person_id=person_id, at=now)


_BY_ID = _WITH_ASSIGNEES.where(col(TurnRow.id) == sa.bindparam("turn_id"))
_BY_KEY = _WITH_ASSIGNEES.where(col(TurnRow.key) == sa.bindparam("key"))


def get_by_id(session: Session, turn_id: int) -> Turn:
    """Return the turn with this id, which must exist."""
    (turn,) = _list_turns(session, _BY_ID, turn_id=turn_id)
    return turn


def find_by_key(session: Session, key: str) -> Turn | None:
    """Return the turn with this key in any group, or None."""
    return next(iter(_list_turns(session, _BY_KEY, key=key)), None)


def find_by_number(session: Session, group_id: int, number: int) -> Turn | None:
    """Return the group's turn with this number, or None."""
    query = _WITH_ASSIGNEES.where(col(TurnRow.group_id) == group_id, col(TurnRow.number) == number)
    return next(iter(_list_turns(session, query)), None)


_HAS_ASSIGNMENT = sa.exists().where(
    col(TurnAssignment.turn_id) == TurnRow.id, col(TurnAssignment.participant) == Membership.number
)
TURN_INBOX_QUERY = select_rows_in_person_groups(
    TurnRow,
    col(TurnRow.ends_at) > sa.bindparam("now"),
    _IS_UNFINISHED | col(TurnRow.rescheduled_at).is_not(None),
    IS_COORDINATOR_CONDITION
    | (col(TurnRow.backup_number) == Membership.number)
    | (col(TurnRow.swap_partner_number) == Membership.number)
    | _HAS_ASSIGNMENT,
)
"""The inbox query for unfinished or called-off turns that involve the person, or a group that they coordinate."""


# Changes


def get_row_for_edit(session: Session, turn_id: int, now: datetime) -> TurnRow:
    """Return a turn's row, after advancing its calendar revision. A `Turn` that was read earlier stays as it was."""
    row = session.get_one(TurnRow, turn_id)
    row.changed_at = now
    row.calendar_sequence += 1
    return row


def assign_turn(session: Session, turn: Turn, participant: TurnHolder, state: AssigneeStatus, since: datetime) -> None:
    """Assign a participant to a turn, or record that they are no longer its backup."""
    session.add(
        TurnAssignment(
            turn_id=turn.id,
            participant=participant.participant_number,
            stakeholder_id=participant.stakeholder_id,
            region=participant.region,
            state=state,
            changed_at=since,
        )
    )
    get_row_for_edit(session, turn.id, since)


def set_assignment_status(session: Session, assignment_id: int, state: AssigneeStatus, since: datetime) -> None:
    """Set the status of an assignment."""
    row = session.get_one(TurnAssignment, assignment_id)
    row.state = state
    row.changed_at = since


def release_assignee(session: Session, holder: TurnAssignee, state: AssigneeStatus, now: datetime) -> None:
    """Take a turn from its holder, and cancel the swap requests that involve it."""
    set_assignment_status(session, holder.id, state, now)
    cancel_swap_requests(session, holder.turn_id)
    get_row_for_edit(session, holder.turn_id, now)


def delete_assignments(session: Session, turn_id: int) -> None:
    """Delete all assignments of a turn."""
    session.exec(sa.delete(TurnAssignment).where(col(TurnAssignment.turn_id) == turn_id))


def cancel_swap_requests(session: Session, turn_id: int) -> None:
    """Cancel the swap requests that offer this turn or ask for it in return."""
    involved = (col(TurnRow.id) == turn_id) | (col(TurnRow.swap_turn_id) == turn_id)
    session.exec(
        sa.update(TurnRow).where(involved).values(swap_requester_number=0, swap_partner_number=0, swap_turn_id=None)
    )
