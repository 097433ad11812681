"""Groups that are part of a larger one. The family of a group is its larger group, its parts, and the other parts of
its larger group. It never reaches further: nobody becomes known by what a third group agrees to."""

from datetime import datetime
from enum import StrEnum

import sqlalchemy as sa
from sqlmodel import Field

from bot.frozen import frozen
from bot.people import Group, Stage
from storage.db.base import KeptText, Model, moment, table
from storage.db.prepared import Statement, upsert
from storage.db.query import one, row, rows
from storage.db.transaction import Transaction
from storage.groups.people import GROUP_COLUMNS, as_group
from storage.groups.tables import COORDINATES, GROUP, SEAT


class LinkState(StrEnum):
    PROPOSED = "proposed"
    AGREED = "agreed"
    ENDED = "ended"
    """Also what was refused, or taken back before there was an answer."""


class LinkBase(Model):
    """The group `group_id` is part of `larger_id`, wants to be, or was."""

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    larger_id: int = Field(foreign_key="group.id", primary_key=True, index=True)
    state: KeptText
    until: datetime | None = moment(default=None, nullable=True)
    """When its mandate ends."""
    reason: KeptText = ""
    """Why the larger group last changed that."""
    changed_by: int
    """The id of the group that changed it last."""
    changed_at: datetime = moment()


class LinkRow(LinkBase, table=True):
    __tablename__ = "family_link"


class Link(LinkBase):
    """With the names of both groups, and the zone of the larger one: its days are meant."""

    part: str
    larger: str
    zone: str

    @property
    def key(self) -> str:
        return f"{self.group_id}/{self.larger_id}"

    def other(self, group_id: int) -> int:
        return self.larger_id if group_id == self.group_id else self.group_id

    def name_for(self, group_id: int) -> str:
        """Of the other group."""
        return self.larger if group_id == self.group_id else self.part

    def has_ended(self, at: datetime) -> bool:
        """Whether the mandate is over."""
        return self.until is not None and self.until <= at


@frozen
class OtherGroup:
    """A group that another one may address."""

    group: Group
    typed: str
    """What people type to mean this one alone."""
    is_close: bool
    """It is of the family, or the person who asks is a member there."""
    is_known: bool
    """It is close, or the two have asked each other before. Else it was only found because it is public."""


LINK = table(LinkRow)
_PART, _LARGER = GROUP.alias("part"), GROUP.alias("larger")
_CLOSED, _AGREED = sa.literal(Stage.CLOSED.value), sa.literal(LinkState.AGREED.value)
_LINKS = (
    sa.select(LINK, _PART.c.name.label("part"), _LARGER.c.name.label("larger"), _LARGER.c.zone)
    .join(_PART, _PART.c.id == LINK.c.group_id)
    .join(_LARGER, _LARGER.c.id == LINK.c.larger_id)
    .where(_PART.c.stage != _CLOSED, _LARGER.c.stage != _CLOSED)
)
"""A link ends when one of the two is closed."""
_LIVES = LINK.c.state != sa.literal(LinkState.ENDED.value)
_SAVE = upsert(LinkRow, ("group_id", "larger_id"), "state", "until", "reason", "changed_by", "changed_at")
_coordinated = sa.select(SEAT.c.id).where(
    SEAT.c.person_id == sa.bindparam("person", type_=sa.Integer), COORDINATES
)
WAITING = tuple(
    _coordinated.join(LINK, end == SEAT.c.group_id) for end in (LINK.c.group_id, LINK.c.larger_id)
)
"""For `Overview.sought`."""


def save(tx: Transaction, link: LinkBase) -> None:
    tx.write(_SAVE, **link.model_dump(include=set(LinkBase.model_fields)))


@row(Link)
def between(part_id: int, larger_id: int) -> Statement:
    """In any state."""
    return _LINKS.where(LINK.c.group_id == part_id, LINK.c.larger_id == larger_id)


@row(Link)
def upward(group_id: int) -> Statement:
    """To its larger group, agreed or proposed."""
    return _LINKS.where(LINK.c.group_id == group_id, _LIVES)


@rows(Link)
def parts(group_id: int) -> Statement:
    """Agreed or proposed."""
    return _LINKS.where(LINK.c.larger_id == group_id, _LIVES).order_by(_PART.c.folded, _PART.c.id)


@rows(Link)
def of_group(group_id: int, ended_after: datetime) -> Statement:
    """Upward and downward, also those that ended lately."""
    ours = (LINK.c.group_id == group_id) | (LINK.c.larger_id == group_id)
    return _LINKS.where(ours, _LIVES | (LINK.c.changed_at > ended_after)).order_by(LINK.c.changed_at)


@one(int)
def proposed_since(larger_id: int, since: datetime) -> Statement:
    """How many groups asked lately to become its part, and are none."""
    lately = LINK.c.larger_id == larger_id, LINK.c.state != _AGREED, LINK.c.changed_at > since
    return sa.select(sa.func.count()).where(*lately)


def mandate(tx: Transaction, group_id: int) -> Link | None:
    """To its larger group, once both have agreed."""
    link = upward(tx, group_id)
    return link if link is not None and link.state == LinkState.AGREED else None


def members(tx: Transaction, group_id: int) -> list[Group]:
    """The other groups of its family, without closed ones."""
    link = mandate(tx, group_id)
    return _members(tx, group_id, link.larger_id if link else group_id)


@rows(as_group)
def _members(group_id: int, larger_id: int) -> Statement:
    below = sa.select(LINK.c.group_id).where(
        (LINK.c.larger_id == group_id) | (LINK.c.larger_id == larger_id), LINK.c.state == _AGREED
    )
    ids = sa.union(below, sa.select(_LARGER.c.id).where(_LARGER.c.id == larger_id))
    living = GROUP.c.id.in_(ids), GROUP.c.id != group_id, GROUP.c.stage != _CLOSED
    return sa.select(*GROUP_COLUMNS).where(*living).order_by(GROUP.c.folded, GROUP.c.id)
