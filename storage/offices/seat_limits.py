"""The seat limits of stakeholder groups, regions and organisations, and the members who hold the seats."""

from collections.abc import Iterable
from datetime import datetime
from enum import StrEnum
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.ids import MembershipId
from storage.db.base import Model, RetainedText, enum_column
from storage.db.session import Session
from storage.groups.tables import (
    IS_COORDINATOR_CONDITION,
    Membership,
    StakeholderGroup,
    current_membership_condition,
    select_rows_in_person_groups,
)
from storage.members.memberships import Member
from storage.members.voter_history import has_vote_condition


class SeatLimitKind(StrEnum):
    """What a seat limit applies to."""

    STAKEHOLDER_GROUP = "stakeholder_group"
    REGION = "region"
    ORGANIZATION = "organisation"


class StoredSeatLimit(Model, table=True):
    """A limit on a group's voting members. See `SeatLimit`."""

    __tablename__ = "seat_limit"

    id: int = Field(default=None, primary_key=True)
    group_id: int = Field(foreign_key="group.id", index=True)
    kind: SeatLimitKind = enum_column(SeatLimitKind)
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")
    region: RetainedText = ""
    maximum: int
    is_percentage: bool


SEAT_LIMIT_INBOX_QUERY = select_rows_in_person_groups(StoredSeatLimit, IS_COORDINATOR_CONDITION)
"""The inbox query for the limits of the groups that the person coordinates."""


class SeatHolder(NamedTuple):
    """What limits count about a person who has or wants a seat. An empty value counts towards no limit."""

    stakeholder_id: int | None = None
    region: str = ""
    affiliation: str = ""

    @classmethod
    def from_member(cls, member: Member) -> "SeatHolder":
        """Describe a member."""
        return cls(member.stakeholder_id, member.region, member.affiliation)


class SeatLimit(NamedTuple):
    """The seats of one stakeholder group, one region, or each organisation.

    It is a value apart from its table, because an election applies limits that are not stored there.
    """

    kind: SeatLimitKind
    maximum: int
    """A number of seats, or a percentage of all voters."""
    name: str = ""
    """The name of the stakeholder group or region."""
    stakeholder_id: int | None = None
    is_percentage: bool = False

    def format_maximum(self) -> str:
        """Format the maximum as people type it: "25" or "40%"."""
        return f"{self.maximum}%" if self.is_percentage else str(self.maximum)

    def count_seats(self, member_count: int) -> int:
        """Return the number of seats in a group of this size. A share allows at least one, so somebody can be first."""
        return max(1, member_count * self.maximum // 100) if self.is_percentage else self.maximum


_LIMITS = (
    select(StoredSeatLimit, func.coalesce(StakeholderGroup.name, StoredSeatLimit.region))
    .outerjoin(StakeholderGroup)
    .where(StoredSeatLimit.group_id == sa.bindparam("group_id"), col(StakeholderGroup.is_closed).is_not(True))
    .order_by(col(StoredSeatLimit.id))
)


def list_seat_limits(session: Session, group_id: int) -> list[SeatLimit]:
    """List a group's limits in the order in which they were entered, except those of closed stakeholder groups."""
    return [
        SeatLimit(row.kind, row.maximum, name, row.stakeholder_id, is_percentage=row.is_percentage)
        for row, name in session.read_all(_LIMITS, group_id=group_id)
    ]


def replace_seat_limits(session: Session, group_id: int, limits: Iterable[SeatLimit]) -> None:
    """Replace all of a group's limits. Current members are not affected."""
    for row in session.exec(select(StoredSeatLimit).where(StoredSeatLimit.group_id == group_id)).all():
        session.delete(row)
    for limit in limits:
        session.add(
            StoredSeatLimit(
                group_id=group_id,
                kind=limit.kind,
                stakeholder_id=limit.stakeholder_id,
                region=limit.name if limit.kind is SeatLimitKind.REGION else "",
                maximum=limit.maximum,
                is_percentage=limit.is_percentage,
            )
        )


def get_seat_holders(session: Session, group_id: int, now: datetime) -> dict[MembershipId, SeatHolder]:
    """Return the voting members whose term has not ended at `now`, by membership id."""
    query = (
        select(Membership.id, Membership.stakeholder_id, Membership.region, Membership.affiliation)
        .where(
            Membership.group_id == group_id,
            current_membership_condition(Membership),
            has_vote_condition(Membership),
            col(Membership.term_ends_at).is_(None) | (col(Membership.term_ends_at) > now),
        )
        .order_by(col(Membership.id))
    )
    return {row[0]: SeatHolder(*row[1:]) for row in session.exec(query).all()}
