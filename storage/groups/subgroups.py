"""Links between subgroups and their parent groups.

A group's related groups are its parent, its subgroups and its parent's other subgroups. The relation reaches no
further, so that no group becomes visible through what a third group agrees to.
"""

from datetime import datetime
from enum import StrEnum
from typing import Any

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.frozen import frozen
from bot.models.members import Group, GroupStatus
from storage.db.base import Model, ReadModel, StoredText, datetime_column, enum, table
from storage.db.session import Session
from storage.groups.tables import GROUP, IS_COORDINATOR, MEMBERSHIP
from storage.members.people import GROUP_COLUMNS


class ParentLinkStatus(StrEnum):
    """Whether the parent group has approved a link."""

    PROPOSED = "proposed"
    AGREED = "agreed"
    ENDED = "ended"
    """Also a proposal that was declined or withdrawn."""


class LinkBase(Model):
    """The columns of a link from the subgroup `group_id` to the parent group `parent_id`."""

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    larger_id: int = Field(foreign_key="group.id", primary_key=True, index=True)
    state: ParentLinkStatus = enum(ParentLinkStatus)
    until: datetime | None = datetime_column(default=None, nullable=True)
    """When the subgroup's mandate ends."""
    reason: StoredText = ""
    """Why the parent group last changed the mandate."""
    changed_by: int
    """The id of the group that changed it last."""
    changed_at: datetime = datetime_column()


class LinkRow(LinkBase, table=True):
    """A proposed, current or former link."""

    __tablename__ = "parent_link"


class ParentLink(LinkBase, ReadModel):
    """A link with the names of both groups and the parent's time zone, in which its dates are shown."""

    part: str
    larger: str
    zone: str

    @property
    def key(self) -> str:
        """The identifier used in buttons and jobs."""
        return f"{self.group_id}/{self.larger_id}"

    def other(self, group_id: int) -> int:
        """Return the id of the group at the other end."""
        return self.larger_id if group_id == self.group_id else self.group_id

    def name_for(self, group_id: int) -> str:
        """Return the name of the group at the other end."""
        return self.larger if group_id == self.group_id else self.part

    def has_ended(self, at: datetime) -> bool:
        """Return whether the mandate is over."""
        return self.until is not None and self.until <= at


@frozen
class OtherGroup:
    """A group that another one may address."""

    group: Group
    typed: str
    """What people type to mean this one alone."""
    is_close: bool
    """It is a related group, or the caller is a member of it."""
    is_known: bool
    """It is close, or the two have exchanged requests. Otherwise it was found only because it is public."""


LINK = table(LinkRow)
_PART, _LARGER = GROUP.alias("subgroup"), GROUP.alias("parent")
_LINKS = (
    sa.select(LINK, _PART.c.name.label("subgroup_name"), _LARGER.c.name.label("parent_name"), _LARGER.c.zone)
    .join(_PART, _PART.c.id == LINK.c.group_id)
    .join(_LARGER, _LARGER.c.id == LINK.c.larger_id)
    .where(_PART.c.stage != GroupStatus.CLOSED, _LARGER.c.stage != GroupStatus.CLOSED)
)
"""A link ends when either group is closed."""
_IS_ACTIVE = LINK.c.state != ParentLinkStatus.ENDED
_coordinated = sa.select(MEMBERSHIP.c.id).where(
    MEMBERSHIP.c.person_id == sa.bindparam("person", type_=sa.Integer), IS_COORDINATOR
)
WAITING = tuple(
    _coordinated.join(LINK, end == MEMBERSHIP.c.group_id) for end in (LINK.c.group_id, LINK.c.larger_id)
)
"""The inbox queries for links of the groups that the person coordinates."""


def propose(session: Session, part_id: int, larger_id: int, until: datetime | None, now: datetime) -> LinkRow:
    """Store a subgroup's proposal, replacing any earlier link between the two groups."""
    link = LinkRow(
        group_id=part_id,
        larger_id=larger_id,
        state=ParentLinkStatus.PROPOSED,
        until=until,
        reason="",
        changed_by=part_id,
        changed_at=now,
    )
    return session.merge(link)


def to_change(session: Session, link: ParentLink, group_id: int, now: datetime) -> LinkRow:
    """Return the row behind a link, marked as changed by one of its groups. `link` stays as it was."""
    row = session.get_one(LinkRow, (link.group_id, link.larger_id))
    row.changed_by, row.changed_at = group_id, now
    return row


def _list_links(session: Session, query: sa.Select[*tuple[Any, ...]]) -> list[ParentLink]:
    return [ParentLink.model_validate(row) for row in session.exec(query).all()]


def between(session: Session, part_id: int, larger_id: int) -> ParentLink | None:
    """Return the link from a subgroup to a parent group, in any state."""
    query = _LINKS.where(LINK.c.group_id == part_id, LINK.c.larger_id == larger_id)
    return next(iter(_list_links(session, query)), None)


_UPWARD = _LINKS.where(LINK.c.group_id == sa.bindparam("group_id"), _IS_ACTIVE)


def upward(session: Session, group_id: int) -> ParentLink | None:
    """Return a group's agreed or proposed link to its parent."""
    row = session.exec(_UPWARD, params={"group_id": group_id}).first()
    return ParentLink.model_validate(row) if row else None


def parts(session: Session, group_id: int) -> list[ParentLink]:
    """List a group's agreed and proposed links to subgroups, by name."""
    query = _LINKS.where(LINK.c.larger_id == group_id, _IS_ACTIVE)
    return _list_links(session, query.order_by(_PART.c.folded, _PART.c.id))


def of_group(session: Session, group_id: int, ended_after: datetime) -> list[ParentLink]:
    """List a group's links in both directions, including those that ended after a given time."""
    is_own = (LINK.c.group_id == group_id) | (LINK.c.larger_id == group_id)
    query = _LINKS.where(is_own, _IS_ACTIVE | (LINK.c.changed_at > ended_after))
    return _list_links(session, query.order_by(LINK.c.changed_at))


def proposed_since(session: Session, larger_id: int, since: datetime) -> int:
    """Count the links to a parent group that changed after a given time and are not agreed."""
    query = select(func.count()).where(
        LinkRow.larger_id == larger_id, LinkRow.state != ParentLinkStatus.AGREED, LinkRow.changed_at > since
    )
    return session.exec(query).one()


def find_parent_link(session: Session, group_id: int) -> ParentLink | None:
    """Return a group's link to its parent, if both have agreed to it."""
    link = upward(session, group_id)
    return link if link is not None and link.state is ParentLinkStatus.AGREED else None


def list_related_groups(session: Session, group_id: int) -> list[Group]:
    """List a group's related groups that are not closed, by name."""
    link = find_parent_link(session, group_id)
    parents = [group_id, link.larger_id] if link else [group_id]
    subgroups = select(LinkRow.group_id).where(
        col(LinkRow.larger_id).in_(parents), LinkRow.state == ParentLinkStatus.AGREED
    )
    ids = [*parents, *session.exec(subgroups)]
    is_related = GROUP.c.id.in_(ids), GROUP.c.id != group_id, GROUP.c.stage != GroupStatus.CLOSED
    query = sa.select(*GROUP_COLUMNS).where(*is_related).order_by(GROUP.c.folded, GROUP.c.id)
    return [Group(*row) for row in session.exec(query).all()]
