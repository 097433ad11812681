"""Role mappings: platform roles and user groups that give a stakeholder group or a role in a group."""

from datetime import datetime
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.addresses import ChannelRef
from bot.frozen import frozen
from bot.models.members import Role
from storage.db.base import Model, RetainedText, datetime_column, enum_column
from storage.db.session import Session
from storage.groups.tables import (
    ACTIVE_MEMBERSHIP_CONDITION,
    IS_COORDINATOR_CONDITION,
    Membership,
    StakeholderGroup,
    select_rows_in_person_groups,
)


class RoleMappingRow(Model, table=True):
    """A role mapping, from a role or user group in a workspace to a stakeholder group or a role."""

    __tablename__ = "role_mapping"
    __table_args__ = (sa.UniqueConstraint("group_id", "platform_role_id"),)

    id: int = Field(default=None, primary_key=True)
    group_id: int = Field(foreign_key="group.id")
    workspace: RetainedText = Field(index=True)
    platform_role_id: RetainedText = Field(index=True)
    name: RetainedText
    """As it is mentioned: "@delegates"."""
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")
    role: Role = enum_column(Role, default=Role.MEMBER)
    is_mentionable: bool = False
    """Whether the bot may mention the role, because whoever mapped it could."""
    verified_at: datetime = datetime_column()
    """When the role was known to exist. A member who seems to lose it later may only have seen it deleted."""
    is_deleted: bool = Field(default=False, sa_column_kwargs={"server_default": sa.false()})
    """Whether it was deleted on its platform. Its holders remain members."""


@frozen
class RoleMapping:
    """A snapshot of a `RoleMappingRow`, with the name of its stakeholder group."""

    id: int
    group_id: int
    workspace: str
    platform_role_id: str
    name: str
    stakeholder_id: int | None
    stakeholder: str
    role: Role
    is_mentionable: bool
    verified_at: datetime
    is_deleted: bool

    @property
    def gives_vote(self) -> bool:
        """Whether it makes its holders voting members, rather than giving another role."""
        return self.role is Role.MEMBER


class DeletedPlatformRole(NamedTuple):
    """A platform role that was deleted, and the number of memberships that depend on it."""

    platform_role_id: str
    name: str
    member_count: int


_MAPPINGS = sa.select(
    col(RoleMappingRow.id),
    col(RoleMappingRow.group_id),
    col(RoleMappingRow.workspace),
    col(RoleMappingRow.platform_role_id),
    col(RoleMappingRow.name),
    col(RoleMappingRow.stakeholder_id),
    func.coalesce(col(StakeholderGroup.name), ""),
    col(RoleMappingRow.role),
    col(RoleMappingRow.is_mentionable),
    col(RoleMappingRow.verified_at),
    col(RoleMappingRow.is_deleted),
).outerjoin(StakeholderGroup, col(StakeholderGroup.id) == RoleMappingRow.stakeholder_id)
DELETED_PLATFORM_ROLE_INBOX_QUERY = select_rows_in_person_groups(
    RoleMappingRow, IS_COORDINATOR_CONDITION, col(RoleMappingRow.is_deleted)
)
"""The inbox query for deleted platform roles in the groups that the person coordinates."""


def _list_mappings(session: Session, query: sa.Select[*tuple[Any, ...]], **params: int) -> list[RoleMapping]:
    return [RoleMapping(*row) for row in session.read_all(query, **params)]


_OF_GROUP = _MAPPINGS.where(col(RoleMappingRow.group_id) == sa.bindparam("group_id")).order_by(
    col(StakeholderGroup.position).nulls_last(), col(RoleMappingRow.id)
)


def list_for_group(session: Session, group_id: int) -> list[RoleMapping]:
    """List a group's mappings in the order of its stakeholder groups. If a person has two, the first applies."""
    return _list_mappings(session, _OF_GROUP, group_id=group_id)


def list_for_all_groups_in_workspace(session: Session, workspace: str) -> list[RoleMapping]:
    """List the mappings of all groups in a workspace."""
    return _list_mappings(
        session,
        _MAPPINGS.where(col(RoleMappingRow.workspace) == workspace).order_by(
            col(RoleMappingRow.group_id), col(RoleMappingRow.id)
        ),
    )


def find_by_platform_role(session: Session, group_id: int, platform_role_id: str) -> RoleMapping | None:
    """Return a group's mapping of the platform role with this id."""
    query = _MAPPINGS.where(
        col(RoleMappingRow.group_id) == group_id, col(RoleMappingRow.platform_role_id) == platform_role_id
    )
    return next(iter(_list_mappings(session, query)), None)


def is_role_mapped(session: Session, platform_role_id: str) -> bool:
    """Return whether any group has mapped a platform role."""
    query = select(RoleMappingRow.id).where(RoleMappingRow.platform_role_id == platform_role_id)
    return session.exec(query.limit(1)).first() is not None


def lock_platform_role(session: Session, platform_role_id: str) -> None:
    """Lock a role until the transaction ends, so that one group cannot map it while another begins to rotate it."""
    if session.is_writable and session.is_postgresql:
        session.scalar(sa.select(func.pg_advisory_xact_lock(func.hashtext(platform_role_id))))


def list_voting_role_names(session: Session, group_id: int) -> list[str]:
    """List the names of the platform roles that give a vote in a group."""
    query = select(RoleMappingRow.name).where(RoleMappingRow.group_id == group_id, RoleMappingRow.role == Role.MEMBER)
    return list(session.exec(query.order_by(col(RoleMappingRow.id))))


def get_workspace_address(channel: ChannelRef) -> str:
    """Return the address of a channel's workspace."""
    return str(ChannelRef(channel.platform, channel.workspace, ""))


def list_for_group_in_workspace(session: Session, group_id: int, channel: ChannelRef) -> list[RoleMapping]:
    """List a group's mappings in the workspace of a channel."""
    return [
        mapping for mapping in list_for_group(session, group_id) if mapping.workspace == get_workspace_address(channel)
    ]


def list_deleted_roles(session: Session, group_id: int) -> list[DeletedPlatformRole]:
    """List a group's mappings whose platform role was deleted."""
    holders = (
        col(Membership.group_id) == RoleMappingRow.group_id,
        col(Membership.platform_role_id) == RoleMappingRow.platform_role_id,
        ACTIVE_MEMBERSHIP_CONDITION,
    )
    members = select(func.count()).where(*holders).correlate(RoleMappingRow).scalar_subquery()
    query = select(RoleMappingRow.platform_role_id, RoleMappingRow.name, members).where(
        RoleMappingRow.group_id == group_id, col(RoleMappingRow.is_deleted)
    )
    return [DeletedPlatformRole(*row) for row in session.exec(query.order_by(col(RoleMappingRow.id))).all()]


def add_mapping(
    session: Session,
    *,
    group_id: int,
    workspace: str,
    platform_role_id: str,
    name: str,
    stakeholder_id: int | None,
    role: Role,
    is_mentionable: bool,
    verified_at: datetime,
) -> None:
    """Add a mapping, replacing any that the group has for the same platform role."""
    session.exec(
        sa.delete(RoleMappingRow).where(
            col(RoleMappingRow.group_id) == group_id, col(RoleMappingRow.platform_role_id) == platform_role_id
        )
    )
    mapping = RoleMappingRow(
        group_id=group_id,
        workspace=workspace,
        platform_role_id=platform_role_id,
        name=name,
        stakeholder_id=stakeholder_id,
        role=role,
        is_mentionable=is_mentionable,
        verified_at=verified_at,
    )
    session.add(mapping)


def delete_mapping(session: Session, mapping_id: int) -> None:
    """Delete a mapping."""
    session.exec(sa.delete(RoleMappingRow).where(col(RoleMappingRow.id) == mapping_id))


# Reports from a platform list the mappings before their groups are locked, so a row may no longer exist.


def mark_role_deleted(session: Session, mapping_id: int) -> None:
    """Record that a platform role was deleted. Only those who are members already keep their vote."""
    session.exec(sa.update(RoleMappingRow).where(col(RoleMappingRow.id) == mapping_id).values(is_deleted=True))


def mark_role_verified(session: Session, group_id: int, platform_role_id: str, now: datetime) -> None:
    """Record that a platform role still exists."""
    is_mapping = col(RoleMappingRow.group_id) == group_id, col(RoleMappingRow.platform_role_id) == platform_role_id
    session.exec(sa.update(RoleMappingRow).where(*is_mapping).values(verified_at=now))
