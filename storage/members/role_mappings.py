"""Role mappings: platform roles and user groups that give a stakeholder group or a role in a group."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, Relationship, col, func, select

from bot.addresses import ChannelRef
from bot.domain.members import Role
from storage.db.base import Model, OnUndo, RetainedText, address_column, datetime_column, enum_column
from storage.db.session import Session
from storage.groups.tables import (
    ACTIVE_MEMBERSHIP_CONDITION,
    IS_COORDINATOR_CONDITION,
    Membership,
    StakeholderGroup,
    select_rows_in_person_groups,
)


class RoleMapping(Model, table=True):
    """A role mapping, from a role or user group in a workspace to a stakeholder group or a role."""

    __tablename__ = "role_mapping"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (sa.UniqueConstraint("group_id", "platform_role_id"),)

    id: int = Field(default=None, primary_key=True)
    group_id: int = Field(foreign_key="group.id")
    workspace: ChannelRef = address_column(ChannelRef, index=True)
    platform_role_id: RetainedText = Field(index=True)
    name: RetainedText
    """As it is mentioned: "@delegates"."""
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")
    role: Role = enum_column(Role, default=Role.MEMBER)
    is_mentionable: bool = False
    """Whether the bot may mention the role, because whoever mapped it could."""
    verified_at: datetime = datetime_column()
    """When the role was last known to exist on its platform.

    If it turns out to have been deleted, members who were deactivated since then for losing it are restored.
    """
    is_deleted: bool = False
    """Whether it was deleted on its platform. Its holders remain members."""

    stakeholder: StakeholderGroup | None = Relationship(sa_relationship_kwargs={"lazy": "joined"})

    @property
    def stakeholder_name(self) -> str:
        """The name of its stakeholder group, which is empty if it has none."""
        return self.stakeholder.name if self.stakeholder else ""

    @property
    def gives_vote(self) -> bool:
        """Whether it makes its holders voting members, rather than giving another role."""
        return self.role is Role.MEMBER


class DeletedPlatformRole(NamedTuple):
    """A platform role that was deleted, and the number of memberships that depend on it."""

    platform_role_id: str
    name: str
    member_count: int


DELETED_PLATFORM_ROLE_INBOX_QUERY = select_rows_in_person_groups(
    RoleMapping, IS_COORDINATOR_CONDITION, col(RoleMapping.is_deleted)
)
"""The inbox query for deleted platform roles in the groups that the person coordinates."""


# A report from a platform may have loaded the mappings before their group was locked.
_MAPPINGS = select(RoleMapping).execution_options(populate_existing=True)
_OF_GROUP = (
    _MAPPINGS.outerjoin(StakeholderGroup)
    .where(col(RoleMapping.group_id) == sa.bindparam("group_id"))
    .order_by(col(StakeholderGroup.position).nulls_last(), col(RoleMapping.id))
)


def list_for_group(session: Session, group_id: int) -> list[RoleMapping]:
    """List a group's mappings in the order of its stakeholder groups. If a person has two, the first applies."""
    return list(session.read_all(_OF_GROUP, group_id=group_id))


def list_for_all_groups_in_workspace(session: Session, workspace: ChannelRef) -> list[RoleMapping]:
    """List the mappings of all groups in a workspace."""
    query = _MAPPINGS.where(RoleMapping.workspace == workspace)
    return list(session.exec(query.order_by(col(RoleMapping.group_id), col(RoleMapping.id))))


def find_by_platform_role(session: Session, group_id: int, platform_role_id: str) -> RoleMapping | None:
    """Return a group's mapping of the platform role with this id."""
    query = _MAPPINGS.where(
        col(RoleMapping.group_id) == group_id, col(RoleMapping.platform_role_id) == platform_role_id
    )
    return session.exec(query).first()


def is_role_mapped(session: Session, platform_role_id: str) -> bool:
    """Return whether any group has mapped a platform role."""
    query = select(RoleMapping.id).where(RoleMapping.platform_role_id == platform_role_id)
    return session.exec(query.limit(1)).first() is not None


def lock_platform_role(session: Session, platform_role_id: str) -> None:
    """Lock a role until the transaction ends, so that one group cannot map it while another begins to rotate it."""
    if session.is_writable and session.is_postgresql:
        session.scalar(sa.select(func.pg_advisory_xact_lock(func.hashtext(platform_role_id))))


def list_voting_role_names(session: Session, group_id: int) -> list[str]:
    """List the names of the platform roles that give a vote in a group."""
    query = select(RoleMapping.name).where(RoleMapping.group_id == group_id, RoleMapping.role == Role.MEMBER)
    return list(session.exec(query.order_by(col(RoleMapping.id))))


def list_for_group_in_workspace(session: Session, group_id: int, channel: ChannelRef) -> list[RoleMapping]:
    """List a group's mappings in the workspace of a channel."""
    return [mapping for mapping in list_for_group(session, group_id) if mapping.workspace == channel.whole_workspace]


def list_deleted_roles(session: Session, group_id: int) -> list[DeletedPlatformRole]:
    """List a group's mappings whose platform role was deleted."""
    holders = (
        col(Membership.group_id) == RoleMapping.group_id,
        col(Membership.platform_role_id) == RoleMapping.platform_role_id,
        ACTIVE_MEMBERSHIP_CONDITION,
    )
    members = select(func.count()).where(*holders).correlate(RoleMapping).scalar_subquery()
    query = select(RoleMapping.platform_role_id, RoleMapping.name, members).where(
        RoleMapping.group_id == group_id, col(RoleMapping.is_deleted)
    )
    return [DeletedPlatformRole(*row) for row in session.exec(query.order_by(col(RoleMapping.id))).all()]


def delete_mapping(session: Session, mapping_id: int) -> None:
    """Delete a mapping."""
    session.exec(sa.delete(RoleMapping).where(col(RoleMapping.id) == mapping_id))


# Reports from a platform list the mappings before their groups are locked, so a row may no longer exist.


def mark_role_deleted(session: Session, mapping_id: int) -> None:
    """Record that a platform role was deleted. Only those who are members already keep their vote."""
    session.exec(sa.update(RoleMapping).where(col(RoleMapping.id) == mapping_id).values(is_deleted=True))


def mark_role_verified(session: Session, group_id: int, platform_role_id: str, now: datetime) -> None:
    """Record that a platform role still exists."""
    is_mapping = col(RoleMapping.group_id) == group_id, col(RoleMapping.platform_role_id) == platform_role_id
    session.exec(sa.update(RoleMapping).where(*is_mapping).values(verified_at=now))
