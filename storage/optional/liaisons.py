"""Liaison requests between groups.

All groups share one row for a request, so their pages cannot disagree. Each group involved has a side, with its own
number. Who acted for a group is stored only in that group's audit log.
"""

from datetime import datetime
from enum import StrEnum
from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import Field, col, func, select

from bot.frozen import frozen
from bot.models.members import GroupProfile, GroupStatus
from storage.db.base import EPOCH, Model, ReadModel, RetainedText, datetime_column, enum_column, get_table, list_columns
from storage.db.session import Session
from storage.groups.modules import select_records
from storage.groups.tables import (
    ACTIVE_MEMBERSHIP_CONDITION,
    IS_FACILITATOR_CONDITION,
    Group,
    Membership,
    select_rows_in_person_groups,
)
from storage.members.people import GROUP_COLUMNS
from storage.optional.subgroups import LiaisonTargetGroup


class LiaisonStatus(StrEnum):
    """The status of a liaison request."""

    OFFERED = "offered"
    """It is open to any related group."""
    WAITING = "waiting"
    IN_PROGRESS = "in_progress"
    ANSWERED = "answered"
    """The sender has not yet said whether the response is sufficient."""
    DISPUTED = "disputed"
    DONE = "done"
    DECLINED = "declined"
    WITHDRAWN = "withdrawn"
    LAPSED = "lapsed"
    """It was offered, and nobody claimed it in time."""


class LiaisonRequestBase(Model):
    """The columns of a liaison request."""

    id: int = Field(default=None, primary_key=True)
    key: RetainedText = Field(unique=True)
    sender_group_id: int = Field(foreign_key="group.id")
    text: RetainedText
    sent_at: datetime = datetime_column()
    is_offer: bool
    """Whether it was posted to all related groups."""
    helper_number: int = 0
    """The number of the sending group's member who offers help, or 0 if the group asks for something."""
    state: LiaisonStatus = enum_column(LiaisonStatus)
    assigned_group_id: int
    """The group that is responsible for it now, or 0 while it is on offer."""
    claimant_number: int = 0
    """The number of the member there who claimed it, or whose help was requested, or 0."""
    due_at: datetime = datetime_column()

    @property
    def is_finished(self) -> bool:
        """Whether it has reached a final status."""
        return self.state in (LiaisonStatus.DONE, LiaisonStatus.DECLINED, LiaisonStatus.WITHDRAWN, LiaisonStatus.LAPSED)

    @property
    def needs_response(self) -> bool:
        """Whether the group that holds it has yet to respond."""
        return not self.is_finished and self.state not in (LiaisonStatus.OFFERED, LiaisonStatus.ANSWERED)


class LiaisonRequestRow(LiaisonRequestBase, table=True):
    """A liaison request."""

    __tablename__ = "liaison_request"


class LiaisonSideBase(Model):
    """The columns of a group's side of a request."""

    request_id: int = Field(foreign_key="liaison_request.id", primary_key=True)
    group_id: int = Field(foreign_key="group.id", primary_key=True)
    number: int
    from_group_id: int
    """The id of the group that sent or referred it to this one, or 0 for the sender."""
    received_at: datetime = datetime_column()
    is_from_subgroup: bool = False
    """Whether it came from a subgroup, and therefore requires a response."""
    is_unsolicited: bool = False
    """Whether it came from an unrelated group and has not been taken up. Only members see it, without notification."""
    last_visible_event_id: int = 0
    """The id of the last event that this group may read after it declined or lost the request, or 0."""
    is_open: bool = True
    changed_at: datetime = datetime_column()
    """This and `is_open` are copied from the request so that they can be indexed."""


class LiaisonSideRow(LiaisonSideBase, table=True):
    """A group's side of a request."""

    __tablename__ = "liaison_side"
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_liaison_side_open", "group_id", "is_open", "changed_at"),
        sa.Index("ix_liaison_side_sender", "from_group_id", "group_id", "received_at"),
    )


class LiaisonSide(LiaisonSideBase, ReadModel):
    """A side with the name and visibility of its group."""

    group_name: str
    public_from: datetime | None
    is_group_closed: bool

    @property
    def short_id(self) -> str:
        """The id that people type in this group."""
        return f"Q-{self.number}"

    def was_public(self, as_of: datetime) -> bool:
        """Return whether the group was public at a given time."""
        return self.public_from is not None and self.public_from <= as_of


class LiaisonRequest(LiaisonRequestBase, ReadModel):
    """A request as the group `group_id` sees it."""

    group_id: int
    number: int
    from_group_id: int
    received_at: datetime
    is_from_subgroup: bool
    is_unsolicited: bool
    last_visible_event_id: int
    is_open: bool
    changed_at: datetime
    is_public: bool
    """Whether the sender was public when it asked, and still is."""
    timezone: str
    """The time zone of the sender, in which due dates are meant."""

    @property
    def short_id(self) -> str:
        """The id that people type in this group."""
        return f"Q-{self.number}"

    def is_overdue(self, now: datetime) -> bool:
        """Return whether a response is overdue at a given time."""
        return self.is_open and self.needs_response and self.due_at <= now


class PersonLiaisonRequest(LiaisonRequest):
    """A request in one of a person's groups."""

    is_responsible: bool
    """Whether they facilitate in that group or have claimed the request."""


class LiaisonEvent(Model, table=True):
    """An action of the group `group_id` on a request. `to_group_id` is the group that holds the request afterwards."""

    __tablename__ = "liaison_event"

    id: int = Field(default=None, primary_key=True)
    request_id: int = Field(foreign_key="liaison_request.id", index=True)
    group_id: int
    kind: RetainedText
    to_group_id: int = 0
    text: RetainedText = ""
    poll_key: RetainedText = ""
    """The key of the poll that the response cites."""
    due_at: datetime = datetime_column()
    created_at: datetime = datetime_column()


@frozen
class LiaisonRecipient:
    """The recipient that was named for a request."""

    target_group: LiaisonTargetGroup | None
    """None for an offer to any related group."""

    @property
    def unique_name(self) -> str:
        """The recipient as people type it."""
        return self.target_group.unique_name if self.target_group else "anybody"


_SENDER = aliased(Group, name="sender")
_IS_PUBLIC = col(_SENDER.public_from).is_not(None) & (col(_SENDER.public_from) <= LiaisonRequestRow.sent_at)
_REQUESTS = (
    sa.select(
        *list_columns(LiaisonRequestRow),
        *list_columns(LiaisonSideRow)[1:],
        _IS_PUBLIC.label("is_public"),
        col(_SENDER.timezone),
    )
    .join_from(LiaisonSideRow, LiaisonRequestRow, col(LiaisonRequestRow.id) == LiaisonSideRow.request_id)
    .join(_SENDER, col(_SENDER.id) == LiaisonRequestRow.sender_group_id)
)
LIAISON_REQUEST_INBOX_QUERY = select_rows_in_person_groups(LiaisonSideRow)
"""The inbox query for requests in the person's groups."""


def find_by_key(session: Session, group_id: int, key: str) -> LiaisonRequest | None:
    """Return the request with this key as a group sees it, or None if the group is not involved."""
    query = _REQUESTS.where(col(LiaisonSideRow.group_id) == group_id, col(LiaisonRequestRow.key) == key)
    row = session.exec(query).first()
    return LiaisonRequest.model_validate(row) if row else None


def find_by_number(session: Session, group_id: int, number: int) -> LiaisonRequest | None:
    """Return the request that has this number in a group, or None."""
    query = _REQUESTS.where(col(LiaisonSideRow.group_id) == group_id, col(LiaisonSideRow.number) == number)
    row = session.exec(query).first()
    return LiaisonRequest.model_validate(row) if row else None


def find_sender_view_by_key(session: Session, key: str) -> LiaisonRequest | None:
    """Return the request with this key as its sender sees it, or None."""
    query = _REQUESTS.where(
        col(LiaisonSideRow.group_id) == LiaisonRequestRow.sender_group_id, col(LiaisonRequestRow.key) == key
    )
    row = session.exec(query).first()
    return LiaisonRequest.model_validate(row) if row else None


@cache
def _select_listed(*, is_open: bool, public: bool) -> sa.Select[*tuple[Any, ...]]:
    query = _REQUESTS.where(
        col(LiaisonSideRow.group_id) == sa.bindparam("group_id"), col(LiaisonSideRow.is_open) == is_open
    )
    if public:
        query = query.where(
            _IS_PUBLIC,
            ~col(LiaisonSideRow.is_unsolicited),
            col(LiaisonSideRow.received_at) >= sa.bindparam("public_since"),
        )
    if is_open:
        query = query.order_by(col(LiaisonRequestRow.state) == LiaisonStatus.ANSWERED, col(LiaisonRequestRow.due_at))
    query = query.order_by(col(LiaisonSideRow.changed_at).desc(), col(LiaisonSideRow.number))
    return query.limit(sa.bindparam("limit")).offset(sa.bindparam("offset"))


def list_requests(
    session: Session,
    group_id: int,
    limit: int,
    offset: int = 0,
    public_since: datetime = EPOCH,
    *,
    is_open: bool,
    public: bool = False,
) -> list[LiaisonRequest]:
    """List a group's open or closed requests.

    Open requests are ordered by due date, with answered ones last. Closed requests are ordered by their last
    change, latest first. With `public`, only public requests that reached the group at or after `public_since` are
    listed.
    """
    query = _select_listed(is_open=is_open, public=public)
    params = {"group_id": group_id, "public_since": public_since, "limit": limit, "offset": offset}
    return [LiaisonRequest.model_validate(row) for row in session.exec(query, params=params).all()]


def list_sent_since(session: Session, group_id: int, changed_after: datetime) -> list[LiaisonRequest]:
    """List the requests that a group has sent and that changed after a given time."""
    either = col(LiaisonSideRow.is_open).in_([True, False])  # Lets the database use `ix_liaison_side_open`.
    own = col(LiaisonSideRow.group_id) == group_id, col(LiaisonRequestRow.sender_group_id) == group_id
    query = _REQUESTS.where(*own, either, col(LiaisonSideRow.changed_at) > changed_after).order_by(
        col(LiaisonSideRow.number)
    )
    return [LiaisonRequest.model_validate(row) for row in session.exec(query).all()]


def list_for_person(
    session: Session, person_id: int, changed_after: datetime = EPOCH, *, is_open: bool
) -> list[PersonLiaisonRequest]:
    """List the open or closed requests in the groups in which a person is active, by due date.

    Only requests that changed after `changed_after` are included.
    """
    has_claimed = (col(LiaisonRequestRow.assigned_group_id) == Membership.group_id) & (
        col(LiaisonRequestRow.claimant_number) == Membership.number
    )
    is_responsible = func.coalesce(IS_FACILITATOR_CONDITION | has_claimed, sa.false(), type_=sa.Boolean)
    query = _REQUESTS.add_columns(is_responsible.label("is_responsible"))
    query = query.join(Membership, col(Membership.group_id) == LiaisonSideRow.group_id).where(
        col(Membership.person_id) == person_id, ACTIVE_MEMBERSHIP_CONDITION
    )
    statement = query.where(
        col(LiaisonSideRow.is_open) == is_open, col(LiaisonSideRow.changed_at) > changed_after
    ).order_by(col(LiaisonRequestRow.due_at))
    return [PersonLiaisonRequest.model_validate(row) for row in session.exec(statement).all()]


_IS_GROUP_CLOSED = col(Group.status) == GroupStatus.CLOSED
_SIDES = (
    sa.select(
        *list_columns(LiaisonSideRow),
        col(Group.name).label("group_name"),
        col(Group.public_from),
        _IS_GROUP_CLOSED.label("is_group_closed"),
    )
    .join(Group, col(Group.id) == LiaisonSideRow.group_id)
    .where(col(LiaisonSideRow.request_id).in_(sa.bindparam("request_ids", expanding=True)))
    .order_by(col(LiaisonSideRow.group_id))
)


def list_request_sides(session: Session, *request_ids: int) -> list[LiaisonSide]:
    """List the sides of one or more requests, by group id."""
    return [LiaisonSide.model_validate(row) for row in session.exec(_SIDES, params={"request_ids": request_ids}).all()]


def list_events(session: Session, *request_ids: int) -> list[LiaisonEvent]:
    """List the history of one or more requests, oldest first."""
    query = select(LiaisonEvent).where(col(LiaisonEvent.request_id).in_(request_ids))
    return list(session.exec(query.order_by(col(LiaisonEvent.id))))


# Between two groups


def list_between_groups(session: Session, from_group_id: int, to_group_id: int, limit: int) -> list[LiaisonRequest]:
    """List the requests that one group sent or referred to another, newest first, as the recipient sees them."""
    query = _REQUESTS.where(
        col(LiaisonSideRow.from_group_id) == from_group_id, col(LiaisonSideRow.group_id) == to_group_id
    )
    statement = query.order_by(col(LiaisonSideRow.received_at).desc(), col(LiaisonSideRow.number).desc()).limit(limit)
    return [LiaisonRequest.model_validate(row) for row in session.exec(statement).all()]


def count_unclaimed_from_group(session: Session, from_group_id: int, to_group_id: int) -> int:
    """Count the requests from one group that another has not taken up yet."""
    theirs = (
        col(LiaisonSideRow.from_group_id) == from_group_id,
        col(LiaisonSideRow.group_id) == to_group_id,
        col(LiaisonSideRow.is_open),
        col(LiaisonRequestRow.assigned_group_id) == to_group_id,
    )
    is_waiting = col(LiaisonRequestRow.state) == LiaisonStatus.WAITING
    query = select(func.count()).join_from(LiaisonSideRow, LiaisonRequestRow).where(*theirs, is_waiting)
    return session.exec(query).one()


def count_unsolicited(session: Session, group_id: int, since: datetime) -> int:
    """Count the requests from unrelated groups that arrived after `since` and have not been taken up."""
    query = select(func.count()).where(
        LiaisonSideRow.group_id == group_id, LiaisonSideRow.is_unsolicited, LiaisonSideRow.received_at > since
    )
    return session.exec(query).one()


def list_previously_contacted_groups(session: Session, group_id: int) -> list[GroupProfile]:
    """List the groups that this group has sent a request to, or had a solicited request from, by name.

    A request that was taken up counts as solicited. Closed groups are left out.
    """
    recipients = select(LiaisonSideRow.group_id).where(LiaisonSideRow.from_group_id == group_id)
    senders = select(LiaisonSideRow.from_group_id).where(
        LiaisonSideRow.group_id == group_id, ~col(LiaisonSideRow.is_unsolicited)
    )
    conditions = (col(Group.id).in_(sa.union(recipients, senders)), col(Group.status) != GroupStatus.CLOSED.value)
    query = sa.select(*GROUP_COLUMNS).where(*conditions).order_by(col(Group.normalized_name), col(Group.id))
    return [GroupProfile(*row) for row in session.exec(query).all()]


def list_offer_keys(session: Session, group_id: int, number: int) -> list[str]:
    """List the keys of all of a participant's offers of help."""
    query = (
        select(LiaisonRequestRow.key)
        .join(LiaisonSideRow)
        .where(LiaisonSideRow.group_id == group_id, LiaisonRequestRow.sender_group_id == group_id)
        .where(LiaisonRequestRow.helper_number == number)
    )
    return list(session.exec(query))


_SIDES_OF_GROUP = col(LiaisonSideRow.group_id) == sa.bindparam("group_id")
_OPEN_SIDES = select(sa.func.count()).where(_SIDES_OF_GROUP, LiaisonSideRow.is_open == sa.true()).scalar_subquery()
OPEN_REQUEST_COUNT_QUERY = sa.case((sa.exists().where(_SIDES_OF_GROUP), _OPEN_SIDES))
"""The number of a group's open requests, or NULL if it has never sent or received one."""


def _select_exported_requests(group_id: int) -> sa.ColumnElement[bool]:
    """Match the requests to which no other group is a party. The history of the others cannot be divided."""
    shared = select(LiaisonSideRow.request_id).where(LiaisonSideRow.group_id != group_id).correlate(None)
    return col(LiaisonRequestRow.id).not_in(shared)


get_table(LiaisonRequestRow).info["export_condition"] = _select_exported_requests


RECORD_QUERIES = (select_records(col(LiaisonSideRow.group_id)),)
"""The requests and offers that a group has sent or received."""
