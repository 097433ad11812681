"""Liaison requests between groups.

All groups share one row for a request, so their pages cannot disagree. Each group involved has a side, with its own
number. Who acted for a group is stored only in that group's audit log.
"""

from datetime import datetime
from enum import StrEnum
from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.frozen import frozen
from bot.models.members import Group, GroupStatus
from storage.db.base import ALWAYS, Model, ReadModel, StoredText, datetime_column, enum, table
from storage.db.session import Session
from storage.groups.subgroups import OtherGroup
from storage.groups.tables import GROUP, IS_ACTIVE, IS_FACILITATOR, MEMBERSHIP, in_own_groups
from storage.members.people import GROUP_COLUMNS


class RequestStatus(StrEnum):
    """The status of a liaison request."""

    OFFERED = "offered"
    """It is open to any related group."""
    WAITING = "waiting"
    RECEIVED = "received"
    CONSIDERED = "considered"
    """The members are being consulted."""
    UNDER_WAY = "under way"
    ANSWERED = "answered"
    """The sender has not yet said whether the response is sufficient."""
    DISPUTED = "disputed"
    DONE = "done"
    DECLINED = "declined"
    WITHDRAWN = "withdrawn"
    LAPSED = "lapsed"
    """It was offered, and nobody claimed it in time."""


class RequestBase(Model):
    """The columns of a liaison request."""

    id: int = Field(default=None, primary_key=True)
    key: StoredText = Field(unique=True)
    asker_id: int = Field(foreign_key="group.id")
    text: StoredText
    asked_at: datetime = datetime_column()
    is_offer: bool
    state: RequestStatus = enum(RequestStatus)
    holder_id: int
    """The group that is responsible for it now, or 0 while it is on offer."""
    taken_by: int = 0
    """The number of the member there who claimed the offer, or 0."""
    due_at: datetime = datetime_column()

    @property
    def is_over(self) -> bool:
        """Whether it has reached a final status."""
        return self.state in (
            RequestStatus.DONE,
            RequestStatus.DECLINED,
            RequestStatus.WITHDRAWN,
            RequestStatus.LAPSED,
        )

    @property
    def owes_answer(self) -> bool:
        """Whether the group that holds it has yet to respond."""
        return not self.is_over and self.state not in (RequestStatus.OFFERED, RequestStatus.ANSWERED)


class RequestRow(RequestBase, table=True):
    """A liaison request."""

    __tablename__ = "liaison_request"


class SideBase(Model):
    """The columns of a group's side of a request."""

    request_id: int = Field(foreign_key="liaison_request.id", primary_key=True)
    group_id: int = Field(foreign_key="group.id", primary_key=True)
    number: int
    from_id: int
    """The id of the group that sent or referred it to this one, or 0 for the sender."""
    since: datetime = datetime_column()
    is_advice: bool = False
    """Whether it came from a subgroup, and therefore requires a response."""
    is_unknown: bool = False
    """Whether it came from an unrelated group and has not been taken up. Only members see it, without notification."""
    left_at: int = 0
    """The id of the last event that this group may read after it declined or lost the request, or 0."""
    is_open: bool = True
    changed_at: datetime = datetime_column()
    """This and `is_open` are copied from the request so that they can be indexed."""


class SideRow(SideBase, table=True):
    """A group's side of a request."""

    __tablename__ = "liaison_side"
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_liaison_side_open", "group_id", "is_open", "changed_at"),
        sa.Index("ix_liaison_side_sender", "from_group_id", "group_id", "received_at"),
    )


class Side(SideBase, ReadModel):
    """A side with the name and visibility of its group."""

    name: str
    public_from: datetime | None
    is_closed: bool

    @property
    def short(self) -> str:
        """The id that people type in this group."""
        return f"Q-{self.number}"

    def was_public(self, at: datetime) -> bool:
        """Return whether the group was public at a given time."""
        return self.public_from is not None and self.public_from <= at


class LiaisonRequest(RequestBase, ReadModel):
    """A request as the group `group_id` sees it."""

    group_id: int
    number: int
    from_id: int
    since: datetime
    is_advice: bool
    is_unknown: bool
    left_at: int
    is_open: bool
    changed_at: datetime
    is_public: bool
    """Whether the sender was public when it asked, and still is."""
    zone: str
    """The time zone of the sender, in which due dates are meant."""

    @property
    def short(self) -> str:
        """The id that people type in this group."""
        return f"Q-{self.number}"

    def is_late(self, at: datetime) -> bool:
        """Return whether a response is overdue at a given time."""
        return self.is_open and self.owes_answer and self.due_at <= at


class OwnRequest(LiaisonRequest):
    """A request in one of a person's groups."""

    is_theirs: bool
    """Whether they facilitate in that group or have claimed the request."""


class RequestEvent(Model, table=True):
    """An action of the group `group_id` on a request. `to_group_id` is the group that holds the request afterwards."""

    __tablename__ = "liaison_event"

    id: int = Field(default=None, primary_key=True)
    request_id: int = Field(foreign_key="liaison_request.id", index=True)
    group_id: int
    kind: StoredText
    to_id: int = 0
    text: StoredText = ""
    poll_key: StoredText = ""
    """The key of the poll whose outcome is the response."""
    due_at: datetime = datetime_column()
    at: datetime = datetime_column()


@frozen
class Recipient:
    """The recipient that was named for a request."""

    other: OtherGroup | None
    """None for an offer to any related group."""

    @property
    def typed(self) -> str:
        """The recipient as people type it."""
        return self.other.typed if self.other else "anybody"


REQUEST, SIDE = table(RequestRow), table(SideRow)
_ASKER = GROUP.alias("sender")
_IS_PUBLIC = _ASKER.c.public_from.is_not(None) & (_ASKER.c.public_from <= REQUEST.c.asked_at)
_REQUESTS = (
    sa.select(REQUEST, *SIDE.c[1:], _IS_PUBLIC.label("is_public"), _ASKER.c.zone)
    .join_from(SIDE, REQUEST, REQUEST.c.id == SIDE.c.request_id)
    .join(_ASKER, _ASKER.c.id == REQUEST.c.asker_id)
)
WAITING = in_own_groups(SIDE)
"""The inbox query for requests in the person's groups."""


def by_key(session: Session, group_id: int, key: str) -> LiaisonRequest | None:
    """Return the request with this key as a group sees it, or None if the group is not involved."""
    query = _REQUESTS.where(SIDE.c.group_id == group_id, REQUEST.c.key == key)
    row = session.exec(query).first()
    return LiaisonRequest.model_validate(row) if row else None


def by_number(session: Session, group_id: int, number: int) -> LiaisonRequest | None:
    """Return the request that has this number in a group, or None."""
    query = _REQUESTS.where(SIDE.c.group_id == group_id, SIDE.c.number == number)
    row = session.exec(query).first()
    return LiaisonRequest.model_validate(row) if row else None


def of_asker(session: Session, key: str) -> LiaisonRequest | None:
    """Return the request with this key as its sender sees it, or None."""
    query = _REQUESTS.where(SIDE.c.group_id == REQUEST.c.asker_id, REQUEST.c.key == key)
    row = session.exec(query).first()
    return LiaisonRequest.model_validate(row) if row else None


@cache
def _select_listed(*, is_open: bool, public: bool) -> sa.Select[*tuple[Any, ...]]:
    query = _REQUESTS.where(SIDE.c.group_id == sa.bindparam("group_id"), SIDE.c.is_open == is_open)
    if public:
        query = query.where(_IS_PUBLIC, ~SIDE.c.is_unknown, SIDE.c.since >= sa.bindparam("public_since"))
    if is_open:
        query = query.order_by(REQUEST.c.state == RequestStatus.ANSWERED, REQUEST.c.due_at)
    query = query.order_by(SIDE.c.changed_at.desc(), SIDE.c.number)
    return query.limit(sa.bindparam("limit")).offset(sa.bindparam("offset"))


def list_requests(
    session: Session,
    group_id: int,
    is_open: bool,
    most: int,
    skip: int = 0,
    public_since: datetime = ALWAYS,
    public: bool = False,
) -> list[LiaisonRequest]:
    """List a group's open or closed requests.

    Open requests are ordered by due date, with answered ones last. Closed requests are ordered by their last
    change, latest first. With `public`, only public requests that reached the group at or after `public_since` are
    listed.
    """
    query = _select_listed(is_open=is_open, public=public)
    params = {"group_id": group_id, "public_since": public_since, "limit": most, "offset": skip}
    return [LiaisonRequest.model_validate(row) for row in session.exec(query, params=params).all()]


def asked_since(session: Session, group_id: int, changed_after: datetime) -> list[LiaisonRequest]:
    """List the requests that a group has sent and that changed after a given time."""
    either = SIDE.c.is_open.in_([True, False])  # Lets the database use `ix_liaison_side_open`.
    own = SIDE.c.group_id == group_id, REQUEST.c.asker_id == group_id
    query = _REQUESTS.where(*own, either, SIDE.c.changed_at > changed_after).order_by(SIDE.c.number)
    return [LiaisonRequest.model_validate(row) for row in session.exec(query).all()]


def for_person(
    session: Session, person_id: int, is_open: bool, changed_after: datetime = ALWAYS
) -> list[OwnRequest]:
    """List the open or closed requests in all of a person's groups, by due date."""
    has_claimed = (REQUEST.c.holder_id == MEMBERSHIP.c.group_id) & (REQUEST.c.taken_by == MEMBERSHIP.c.number)
    is_responsible = sa.func.coalesce(IS_FACILITATOR | has_claimed, sa.false(), type_=sa.Boolean)
    query = _REQUESTS.add_columns(is_responsible.label("is_responsible"))
    query = query.join(MEMBERSHIP, MEMBERSHIP.c.group_id == SIDE.c.group_id).where(
        MEMBERSHIP.c.person_id == person_id, IS_ACTIVE
    )
    statement = query.where(SIDE.c.is_open == is_open, SIDE.c.changed_at > changed_after).order_by(
        REQUEST.c.due_at
    )
    return [OwnRequest.model_validate(row) for row in session.exec(statement).all()]


_IS_GROUP_CLOSED = GROUP.c.stage == GroupStatus.CLOSED
_SIDES = (
    sa.select(SIDE, GROUP.c.name, GROUP.c.public_from, _IS_GROUP_CLOSED.label("is_closed"))
    .join(GROUP, GROUP.c.id == SIDE.c.group_id)
    .where(SIDE.c.request_id == sa.bindparam("request_id"))
    .order_by(SIDE.c.group_id)
)


def sides(session: Session, request_id: int) -> list[Side]:
    """List the sides of a request, by group id."""
    return [Side.model_validate(row) for row in session.exec(_SIDES, params={"request_id": request_id}).all()]


def steps(session: Session, request_id: int) -> list[RequestEvent]:
    """List the history of a request, oldest first."""
    return list(
        session.exec(
            select(RequestEvent).where(RequestEvent.request_id == request_id).order_by(col(RequestEvent.id))
        )
    )


# Between two groups


def given(session: Session, by: int, to: int, most: int) -> list[LiaisonRequest]:
    """List the requests that one group sent or referred to another, newest first, as the recipient sees them."""
    query = _REQUESTS.where(SIDE.c.from_id == by, SIDE.c.group_id == to)
    statement = query.order_by(SIDE.c.since.desc(), SIDE.c.number.desc()).limit(most)
    return [LiaisonRequest.model_validate(row) for row in session.exec(statement).all()]


def untouched(session: Session, by: int, to: int) -> int:
    """Count the requests from one group that another has not taken up yet."""
    theirs = SIDE.c.from_id == by, SIDE.c.group_id == to, SIDE.c.is_open, REQUEST.c.holder_id == to
    is_waiting = REQUEST.c.state == RequestStatus.WAITING
    query = sa.select(sa.func.count()).join_from(SIDE, REQUEST).where(*theirs, is_waiting)
    return session.scalars(query).one()


def from_strangers(session: Session, group_id: int, since: datetime) -> int:
    """Count the requests from unrelated groups that arrived after `since` and have not been taken up."""
    query = select(func.count()).where(
        SideRow.group_id == group_id, SideRow.is_unknown, SideRow.since > since
    )
    return session.exec(query).one()


def partners(session: Session, group_id: int) -> list[Group]:
    """List the active groups that this group has sent a request to, or whose request it has accepted."""
    recipients = sa.select(SIDE.c.group_id).where(SIDE.c.from_id == group_id)
    senders = sa.select(SIDE.c.from_id).where(SIDE.c.group_id == group_id, ~SIDE.c.is_unknown)
    conditions = GROUP.c.id.in_(sa.union(recipients, senders)), GROUP.c.stage != GroupStatus.CLOSED.value
    query = sa.select(*GROUP_COLUMNS).where(*conditions).order_by(GROUP.c.folded, GROUP.c.id)
    return [Group(*row) for row in session.exec(query).all()]
