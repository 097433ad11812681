"""Role mappings: platform roles and user groups that give a stakeholder group or a role in a group.

Their holders are not listed here. The platform reports how many there are.
"""

from collections import Counter
from datetime import datetime
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.addresses import ChannelRef
from bot.frozen import frozen
from bot.models.members import Role
from storage.db.base import Model, StoredText, datetime_column, enum, table
from storage.db.session import Session
from storage.groups.tables import ACCOUNT, IS_ACTIVE, IS_COORDINATOR, MEMBERSHIP, STAKEHOLDER, in_own_groups


class MarkRow(Model, table=True):
    """A role mapping, from a role or user group in a workspace to a stakeholder group or a role."""

    __tablename__ = "role_mapping"
    __table_args__ = (sa.UniqueConstraint("group_id", "platform_role_id"),)

    id: int = Field(default=None, primary_key=True)
    group_id: int = Field(foreign_key="group.id")
    space: StoredText = Field(index=True)
    mark: StoredText
    name: StoredText
    """As it is mentioned: "@delegates"."""
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")
    role: Role = enum(Role, default=Role.MEMBER)
    people: int = 0
    """How many had it at `counted_at`. It is 0 if the platform lists them all, because they are members then."""
    counted_at: datetime = datetime_column()
    gone: bool = Field(default=False, sa_column_kwargs={"server_default": sa.false()})
    """Whether it was deleted on its platform. Its holders remain members."""


MARK = table(MarkRow)


@frozen
class RoleMapping:
    """A snapshot of a `RoleMappingRow`, with the name of its stakeholder group."""

    id: int
    group_id: int
    space: str
    mark: str
    name: str
    stakeholder_id: int | None
    stakeholder: str
    role: Role
    people: int
    counted_at: datetime
    gone: bool

    @property
    def votes(self) -> bool:
        """Whether it makes its holders voting members, rather than giving another role."""
        return self.role is Role.MEMBER


class GoneMark(NamedTuple):
    """A platform role that was deleted, and the number of memberships that depend on it."""

    key: str
    name: str
    members: int


_MAPPINGS = sa.select(
    *MARK.c["id", "group_id", "workspace", "platform_role_id", "name", "stakeholder_id"],
    sa.func.coalesce(STAKEHOLDER.c.name, ""),
    *MARK.c["role", "holder_count", "counted_at", "is_deleted"],
).outerjoin(STAKEHOLDER, STAKEHOLDER.c.id == MARK.c.stakeholder_id)
GONE = in_own_groups(MARK, IS_COORDINATOR, MARK.c.gone)
"""The inbox query for deleted platform roles in the groups that the person coordinates."""


def _list_mappings(session: Session, query: sa.Select[*tuple[Any, ...]]) -> list[RoleMapping]:
    return [RoleMapping(*row) for row in session.exec(query).all()]


def list_for_group(session: Session, group_id: int) -> list[RoleMapping]:
    """List a group's mappings in the order of its stakeholder groups. If a person has two, the first applies."""
    query = _MAPPINGS.where(MARK.c.group_id == group_id)
    return _list_mappings(session, query.order_by(STAKEHOLDER.c.place.nulls_last(), MARK.c.id))


def in_space(session: Session, space: str) -> list[RoleMapping]:
    """List the mappings of all groups in a workspace."""
    return _list_mappings(
        session, _MAPPINGS.where(MARK.c.space == space).order_by(MARK.c.group_id, MARK.c.id)
    )


def by_mark(session: Session, group_id: int, mark: str) -> RoleMapping | None:
    """Return a group's mapping of the platform role with this id."""
    query = _MAPPINGS.where(MARK.c.group_id == group_id, MARK.c.mark == mark)
    return next(iter(_list_mappings(session, query)), None)


def voting(session: Session, group_id: int) -> list[str]:
    """List the names of the platform roles that give a vote in a group."""
    query = select(MarkRow.name).where(MarkRow.group_id == group_id, MarkRow.role == Role.MEMBER)
    return list(session.exec(query.order_by(col(MarkRow.id))))


def space_of(where: ChannelRef) -> str:
    """Return the address of a channel's workspace."""
    return str(ChannelRef(where.platform, where.space, ""))


def followed_in(session: Session, group_id: int, where: ChannelRef) -> list[RoleMapping]:
    """List a group's mappings in the workspace of a channel."""
    return [mapping for mapping in list_for_group(session, group_id) if mapping.space == space_of(where)]


def gone(session: Session, group_id: int) -> list[GoneMark]:
    """List a group's mappings whose platform role was deleted."""
    holders = MEMBERSHIP.c.group_id == MARK.c.group_id, MEMBERSHIP.c.held_by == MARK.c.mark, IS_ACTIVE
    members = sa.select(sa.func.count()).where(*holders).correlate(MARK).scalar_subquery()
    query = sa.select(MARK.c.mark, MARK.c.name, members).where(MARK.c.group_id == group_id, MARK.c.gone)
    return [GoneMark(*row) for row in session.exec(query.order_by(MARK.c.id)).all()]


def count_unseen_voters(session: Session, group_id: int) -> Counter[str]:
    """Count, by stakeholder group, the people who can vote by a platform role but have never used the bot.

    Anyone with two such roles counts twice, because the platform does not say who they are.
    """
    missing = Counter[str]()
    counted = [mapping for mapping in list_for_group(session, group_id) if mapping.votes and mapping.people]
    if not counted:
        return missing
    is_known = ACCOUNT.c.person_id.in_(
        sa.select(MEMBERSHIP.c.person_id).where(MEMBERSHIP.c.group_id == group_id)
    )
    query = sa.select(ACCOUNT.c.roles, sa.func.count()).where(is_known).group_by(ACCOUNT.c.roles)
    known = session.exec(query).all()
    for mapping in counted:
        missing[mapping.stakeholder] += max(
            mapping.people - sum(count for roles, count in known if mapping.mark in roles), 0
        )
    return +missing


def add(
    session: Session,
    *,
    group_id: int,
    space: str,
    mark: str,
    name: str,
    stakeholder_id: int | None,
    role: Role,
    people: int,
    counted_at: datetime,
) -> None:
    """Add a mapping, replacing any that the group has for the same platform role."""
    session.exec(sa.delete(MarkRow).where(col(MarkRow.group_id) == group_id, col(MarkRow.mark) == mark))
    mapping = MarkRow(
        group_id=group_id,
        space=space,
        mark=mark,
        name=name,
        stakeholder_id=stakeholder_id,
        role=role,
        people=people,
        counted_at=counted_at,
    )
    session.add(mapping)


def remove(session: Session, mark_id: int) -> None:
    """Delete a mapping."""
    session.exec(sa.delete(MarkRow).where(col(MarkRow.id) == mark_id))


# Reports from a platform list the mappings before their groups are locked, so a row may no longer exist.


def lose(session: Session, mark_id: int) -> None:
    """Record that a platform role was deleted. Only those who are members already keep their vote."""
    session.exec(sa.update(MarkRow).where(col(MarkRow.id) == mark_id).values(is_deleted=True, holder_count=0))


def count(session: Session, mark_id: int, people: int, at: datetime) -> None:
    """Store how many people have a platform role."""
    session.exec(
        sa.update(MarkRow).where(col(MarkRow.id) == mark_id).values(holder_count=people, counted_at=at)
    )
