"""Links between subgroups and their parent groups.

A group's related groups are its parent, its subgroups and its parent's other subgroups. The relation reaches no
further, so that no group becomes visible through what a third group agrees to.
"""

from collections.abc import Collection
from datetime import datetime
from enum import StrEnum

import sqlalchemy as sa
from sqlalchemy.orm import aliased, contains_eager, joinedload
from sqlmodel import Field, Relationship, col, func, select

from bot.domain.members import GroupProfile, GroupStatus
from bot.frozen import frozen
from storage.db.base import Model, OnUndo, RetainedText, datetime_column, enum_column, get_relationship
from storage.db.session import Session
from storage.groups.modules import select_records
from storage.groups.tables import IS_COORDINATOR_CONDITION, Group, Membership
from storage.members.people import GROUP_COLUMNS


class ParentLinkStatus(StrEnum):
    """Whether the parent group has approved a link."""

    PROPOSED = "proposed"
    AGREED = "agreed"
    ENDED = "ended"
    """Also a proposal that was declined or withdrawn."""


class ParentLink(Model, table=True):
    """A proposed, current or former link from a subgroup to a parent group. Its dates are in the parent's time zone."""

    __tablename__ = "parent_link"
    __undo__ = OnUndo.RESTORE

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    parent_id: int = Field(foreign_key="group.id", primary_key=True, index=True)
    state: ParentLinkStatus = enum_column(ParentLinkStatus)
    ends_at: datetime | None = datetime_column(default=None, nullable=True)
    """When the subgroup's mandate ends."""
    reason: RetainedText = ""
    """Why the parent group last changed the mandate."""
    changed_by_group_id: int = Field(foreign_key="group.id")
    """The id of the group that changed it last."""
    changed_at: datetime = datetime_column()

    subgroup: Group = Relationship(sa_relationship_kwargs={"foreign_keys": "ParentLink.group_id"})
    parent: Group = Relationship(sa_relationship_kwargs={"foreign_keys": "ParentLink.parent_id"})

    @property
    def key(self) -> str:
        """The identifier used in buttons and jobs."""
        return f"{self.group_id}/{self.parent_id}"

    def get_other_group_id(self, group_id: int) -> int:
        """Return the id of the group at the other end."""
        return self.parent_id if group_id == self.group_id else self.group_id

    def get_other_group_name(self, group_id: int) -> str:
        """Return the name of the group at the other end."""
        return self.parent.name if group_id == self.group_id else self.subgroup.name

    def has_ended(self, now: datetime) -> bool:
        """Return whether the mandate is over."""
        return self.ends_at is not None and self.ends_at <= now


@frozen
class LiaisonTargetGroup:
    """A group that another one may address."""

    group: GroupProfile
    unique_name: str
    """What people type to mean this one alone."""
    is_related_or_joined: bool
    """It is a related group, or the caller is a member of it."""


_SUBGROUP = aliased(Group, name="subgroup")
_PARENT = aliased(Group, name="parent")
_BETWEEN_OPEN_GROUPS = (
    select(ParentLink)
    .join(_SUBGROUP, col(_SUBGROUP.id) == ParentLink.group_id)
    .join(_PARENT, col(_PARENT.id) == ParentLink.parent_id)
    .where(col(_SUBGROUP.status) != GroupStatus.CLOSED, col(_PARENT.status) != GroupStatus.CLOSED)
)
"""A link ends when either group is closed."""
_LINKS = _BETWEEN_OPEN_GROUPS.options(
    contains_eager(get_relationship(ParentLink.subgroup).of_type(_SUBGROUP)),
    contains_eager(get_relationship(ParentLink.parent).of_type(_PARENT)),
)
_IS_ACTIVE = col(ParentLink.state) != ParentLinkStatus.ENDED
_COORDINATED = select(Membership.id).where(
    Membership.person_id == sa.bindparam("person", type_=sa.Integer), IS_COORDINATOR_CONDITION
)
PARENT_LINK_INBOX_QUERIES = tuple(
    _COORDINATED.join(ParentLink, end == col(Membership.group_id))
    for end in (col(ParentLink.group_id), col(ParentLink.parent_id))
)
"""The inbox queries for links of the groups that the person coordinates."""


def propose_parent_link(
    session: Session, subgroup_id: int, parent_id: int, ends_at: datetime | None, now: datetime
) -> ParentLink:
    """Store a subgroup's proposal, replacing any earlier link between the two groups."""
    link = ParentLink(
        group_id=subgroup_id,
        parent_id=parent_id,
        state=ParentLinkStatus.PROPOSED,
        ends_at=ends_at,
        reason="",
        changed_by_group_id=subgroup_id,
        changed_at=now,
    )
    return session.save(session.merge(link))


def find_link(session: Session, subgroup_id: int, parent_id: int) -> ParentLink | None:
    """Return the link from a subgroup to a parent group, in any state."""
    query = _LINKS.where(col(ParentLink.group_id) == subgroup_id, col(ParentLink.parent_id) == parent_id)
    return session.exec(query).first()


_TO_PARENT = _LINKS.where(col(ParentLink.group_id) == sa.bindparam("group_id"), _IS_ACTIVE)


def find_agreed_or_proposed_parent_link(session: Session, group_id: int) -> ParentLink | None:
    """Return a group's agreed or proposed link to its parent."""
    return session.exec(_TO_PARENT, params={"group_id": group_id}).first()


def list_subgroup_links(session: Session, group_id: int) -> list[ParentLink]:
    """List a group's agreed and proposed links to subgroups, by name."""
    query = _LINKS.where(col(ParentLink.parent_id) == group_id, _IS_ACTIVE)
    return list(session.exec(query.order_by(col(_SUBGROUP.normalized_name), col(_SUBGROUP.id))))


def list_all_subgroup_links(session: Session, group_id: int) -> list[ParentLink]:
    """List a group's links to subgroups in any state, including those to groups that have closed."""
    query = select(ParentLink).where(ParentLink.parent_id == group_id)
    return list(session.exec(query.options(joinedload(get_relationship(ParentLink.subgroup), innerjoin=True))))


def select_linked_group_ids(group_id: int | sa.BindParameter[int]) -> list[sa.Select[int]]:
    """Build the queries for the id of a group's parent and for those of its subgroups, if their links are agreed."""
    agreed = _BETWEEN_OPEN_GROUPS.where(col(ParentLink.state) == ParentLinkStatus.AGREED)
    return [
        agreed.with_only_columns(col(ParentLink.parent_id)).where(col(ParentLink.group_id) == group_id),
        agreed.with_only_columns(col(ParentLink.group_id)).where(col(ParentLink.parent_id) == group_id),
    ]


def list_parent_and_subgroup_links(session: Session, group_id: int, ended_after: datetime) -> list[ParentLink]:
    """List a group's links in both directions, including those that ended after a given time."""
    is_own = (col(ParentLink.group_id) == group_id) | (col(ParentLink.parent_id) == group_id)
    query = _LINKS.where(is_own, _IS_ACTIVE | (col(ParentLink.changed_at) > ended_after))
    return list(session.exec(query.order_by(col(ParentLink.changed_at))))


def get_groups(session: Session, group_ids: Collection[int]) -> dict[int, GroupProfile]:
    """Return groups by their ids."""
    query = sa.select(*GROUP_COLUMNS).where(col(Group.id).in_(group_ids))
    return {group.id: group for group in (GroupProfile(*row) for row in session.exec(query).all())}


def count_recent_link_proposals(session: Session, parent_id: int, since: datetime) -> int:
    """Count the links to a parent group that changed after a given time and are not agreed."""
    query = select(func.count()).where(
        ParentLink.parent_id == parent_id,
        ParentLink.state != ParentLinkStatus.AGREED,
        ParentLink.changed_at > since,
    )
    return session.exec(query).one()


def find_agreed_parent_link(session: Session, group_id: int) -> ParentLink | None:
    """Return a group's link to its parent, if both have agreed to it."""
    link = find_agreed_or_proposed_parent_link(session, group_id)
    return link if link is not None and link.state is ParentLinkStatus.AGREED else None


def list_related_groups(session: Session, group_id: int) -> list[GroupProfile]:
    """List a group's agreed parent, subgroups and sibling groups that are not closed, by name."""
    link = find_agreed_parent_link(session, group_id)
    parents = [group_id, link.parent_id] if link else [group_id]
    subgroups = select(ParentLink.group_id).where(
        col(ParentLink.parent_id).in_(parents), ParentLink.state == ParentLinkStatus.AGREED
    )
    ids = [*parents, *session.exec(subgroups)]
    is_related = (col(Group.id).in_(ids), col(Group.id) != group_id, col(Group.status) != GroupStatus.CLOSED)
    query = sa.select(*GROUP_COLUMNS).where(*is_related).order_by(col(Group.normalized_name), col(Group.id))
    return [GroupProfile(*row) for row in session.exec(query).all()]


RECORD_QUERIES = (select_records(col(ParentLink.group_id)), select_records(col(ParentLink.parent_id)))
"""A group's links to parent groups and to subgroups."""
