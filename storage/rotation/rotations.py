"""Rotations: the role, the recurrence and the participants."""

from collections.abc import Iterable
from datetime import datetime
from functools import lru_cache, partial
from typing import Final, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.dates.series import Series
from storage.db.base import Model, RetainedText, datetime_column, series_column
from storage.db.session import AuditEvent, Session
from storage.engine.outbox import JobType, OutboxEntry
from storage.groups.dead_letters import IS_FAILED_CONDITION
from storage.groups.tables import IS_COORDINATOR_CONDITION, Membership, select_rows_in_person_groups

_REPLANNING_AUDIT_PREFIXES: Final = ("member.", "sync.", "group.", "office.", "charter.")


class Rotation(Model, table=True):
    """A rotation of a role. Lists of numbers are stored as text: see `parse_numbers` and `format_numbers`."""

    __tablename__ = "rotation"
    __table_args__ = (sa.UniqueConstraint("group_id", "number"),)

    id: int = Field(default=None, primary_key=True)
    key: RetainedText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    number: int
    role: RetainedText
    series: Series = series_column()
    stakeholder_group_ids: RetainedText
    """The ids of the stakeholder groups that take part, or empty for all."""
    turn_sharing: RetainedText
    holders_per_turn: int
    tiebreak_seed: RetainedText
    """The seed that breaks ties in the order."""
    created_at: datetime = datetime_column()
    has_ended: bool = False
    announces_handovers: bool = True
    """Whether each new facilitator is named in the group's channels."""
    platform_role_address: RetainedText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The address of a role or user group that moves with each turn. `platform_role_name` is like "@facilitator"."""
    platform_role_name: RetainedText = Field(default="", sa_column_kwargs={"server_default": ""})
    participant_numbers: RetainedText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The numbers of the participants, if they were named individually. Otherwise `stakeholder_group_ids` applies."""

    @property
    def short_id(self) -> str:
        """The id that people type."""
        return f"R-{self.number}"

    @property
    def named_numbers(self) -> tuple[int, ...]:
        """The parsed `participant_numbers`."""
        return parse_numbers(self.participant_numbers)

    @property
    def pool_stakeholder_ids(self) -> tuple[int, ...]:
        """The parsed `stakeholder_group_ids`."""
        return parse_numbers(self.stakeholder_group_ids)


REPLAN_JOB: Final = JobType[Rotation]("rotation replan", "rotation")
"""The job that brings a group's turns up to date. Its subject is the key of one of the rotations."""


@lru_cache(maxsize=64)  # It is called for each of thousands of members.
def parse_numbers(text: str) -> tuple[int, ...]:
    """Parse a comma-separated list of numbers."""
    return tuple(map(int, text.split(","))) if text else ()


def format_numbers(values: Iterable[int]) -> str:
    """Format numbers as a comma-separated list."""
    return ",".join(map(str, values))


def find_by_number(session: Session, group_id: int, number: int) -> Rotation | None:
    """Return the group's rotation with this number, or None."""
    return session.exec(select(Rotation).where(Rotation.group_id == group_id, Rotation.number == number)).first()


def find_by_key(session: Session, key: str) -> Rotation | None:
    """Return the rotation with this key in any group, or None."""
    return session.exec(select(Rotation).where(Rotation.key == key)).first()


def get_by_id(session: Session, rotation_id: int) -> Rotation:
    """Return the rotation with this id, which must exist."""
    return session.get_one(Rotation, rotation_id)


_OF_GROUP = select(Rotation).where(Rotation.group_id == sa.bindparam("group_id")).order_by(col(Rotation.number))


def list_rotations(session: Session, group_id: int) -> list[Rotation]:
    """List a group's rotations, oldest first."""
    return list(session.exec(_OF_GROUP, params={"group_id": group_id}))


def list_active(session: Session, group_id: int) -> list[Rotation]:
    """List a group's rotations that have not ended, oldest first."""
    return [rotation for rotation in list_rotations(session, group_id) if not rotation.has_ended]


def _schedule_replanning(session: Session, group_id: int, now: datetime) -> None:
    """Have a group's rotations replanned right after this transaction. Many changes share one run."""
    for rotation in list_active(session, group_id)[:1]:
        REPLAN_JOB.schedule(session, rotation, now)


def schedule_replanning_after_change(session: Session, event: AuditEvent) -> None:
    """Have a group's rotations replanned after any logged change to the group or its members.

    A job does it, so that a thousand arrivals do not each load the pool.
    """
    if event.kind.startswith(_REPLANNING_AUDIT_PREFIXES):
        schedule = partial(_schedule_replanning, session, event.group_id, event.created_at)
        session.defer_call((REPLAN_JOB, event.group_id), schedule)


def schedule_replanning_for_person(session: Session, person_id: int, now: datetime) -> None:
    """Have a person's groups replanned after a change in how they can be reached, which no audit log records."""
    query = select(Membership.group_id).where(Membership.person_id == person_id, col(Membership.ended_at).is_(None))
    for group_id in session.exec(query).all():
        _schedule_replanning(session, group_id, now)


class RotatedRole(Model, table=True):
    """A platform role that a rotation assigns, or once assigned.

    The row outlives the assignment, because holders can too: Slack never removes a user group's last member.
    """

    __tablename__ = "rotated_role"

    rotation_id: int = Field(foreign_key="rotation.id", primary_key=True)
    platform_role_id: RetainedText = Field(primary_key=True, index=True)


def add_rotated_role(session: Session, rotation_id: int, platform_role_id: str) -> None:
    """Record that a rotation assigns a platform role, unless that is known."""
    if session.get(RotatedRole, (rotation_id, platform_role_id)) is None:
        session.add(RotatedRole(rotation_id=rotation_id, platform_role_id=platform_role_id))


def is_role_rotated(session: Session, platform_role_id: str) -> bool:
    """Return whether a rotation of any group assigns a platform role, or ever has."""
    query = select(RotatedRole.rotation_id).where(RotatedRole.platform_role_id == platform_role_id)
    return session.exec(query.limit(1)).first() is not None


class FailedRoleSync(NamedTuple):
    """A platform role that the bot was not allowed to assign."""

    rotation_key: str
    platform_role_address: str
    platform_role_name: str


_IS_REFUSED = (
    (col(OutboxEntry.address) == Rotation.platform_role_address) & IS_FAILED_CONDITION & ~col(Rotation.has_ended)
)
FAILED_ROLE_SYNC_INBOX_QUERY = select_rows_in_person_groups(Rotation, IS_COORDINATOR_CONDITION).join(
    OutboxEntry, _IS_REFUSED
)
"""The inbox query for platform roles that could not be assigned, in the groups that the person coordinates."""


def list_failed_role_syncs(session: Session, group_id: int) -> list[FailedRoleSync]:
    """List the platform roles of a group's running rotations that could not be assigned."""
    query = select(
        Rotation.key,
        Rotation.platform_role_address,
        Rotation.platform_role_name,
    ).join(OutboxEntry, _IS_REFUSED)
    statement = query.where(Rotation.group_id == group_id).order_by(col(Rotation.id))
    return [FailedRoleSync(*row) for row in session.exec(statement).all()]
