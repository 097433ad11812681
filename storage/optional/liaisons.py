"""Liaison requests between groups.

All groups share one row for a request, so their pages cannot disagree. Each group involved has a side, with its own
number. Who acted for a group is stored only in that group's audit log.
"""

from datetime import datetime
from enum import StrEnum
from functools import cache
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import aliased, contains_eager, joinedload
from sqlmodel import Field, Relationship, col, func, select
from sqlmodel.sql.expression import SelectOfScalar

from bot.domain.members import GroupProfile, GroupStatus
from bot.frozen import frozen
from bot.ids import EntityTitle, ParticipantNumber, PersonId
from storage.db.base import (
    EPOCH,
    Model,
    OnUndo,
    RetainedText,
    datetime_column,
    enum_column,
    format_short_id,
    get_relationship,
    get_table,
    participant_key,
)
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
from storage.polls.polls import Poll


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


class LiaisonEventKind(StrEnum):
    """The kind of an event in a request's history. Each is also an audit kind, such as `liaison.sent`."""

    SENT = "sent"
    OFFERED = "offered"
    HELP_OFFERED = "help_offered"
    CLAIMED = "claimed"
    REFERRED = "referred"
    INTERIM_RESPONSE = "progress_reported"
    RESPONDED = "responded"
    DISPUTED = "disputed"
    ACCEPTED = "accepted"
    DECLINED = "declined"
    WITHDRAWN = "withdrawn"
    LAPSED = "lapsed"


class LiaisonRequest(Model, table=True):
    """A request from one group to another, or an offer to all related groups. It is due in the sender's time zone."""

    __tablename__ = "liaison_request"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (
        participant_key("helper_number", group_column="sender_group_id"),
        participant_key("claimant_number", group_column="assigned_group_id"),
    )

    id: int = Field(default=None, primary_key=True)
    key: RetainedText = Field(unique=True)
    sender_group_id: int = Field(foreign_key="group.id")
    text: RetainedText
    sent_at: datetime = datetime_column()
    is_offer: bool
    """Whether it was posted to all related groups."""
    helper_number: ParticipantNumber | None = Field(default=None, sa_type=sa.Integer)
    """The number of the sending group's member who offers help, or None if the group asks for something."""
    state: LiaisonStatus = enum_column(LiaisonStatus)
    assigned_group_id: int | None = Field(default=None, foreign_key="group.id")
    """The group that is responsible for it now, or None while it is on offer."""
    claimant_number: ParticipantNumber | None = Field(default=None, sa_type=sa.Integer)
    """The number of the member there who claimed it, or whose help was requested."""
    due_at: datetime = datetime_column()

    sender: Group = Relationship(sa_relationship_kwargs={"foreign_keys": "LiaisonRequest.sender_group_id"})

    @property
    def is_public(self) -> bool:
        """Whether the sender was public when it asked, and still is."""
        return self.sender.public_from is not None and self.sender.public_from <= self.sent_at

    @property
    def is_finished(self) -> bool:
        """Whether it has reached a final status."""
        return self.state in (LiaisonStatus.DONE, LiaisonStatus.DECLINED, LiaisonStatus.WITHDRAWN, LiaisonStatus.LAPSED)

    @property
    def needs_response(self) -> bool:
        """Whether the group that holds it has yet to respond."""
        return not self.is_finished and self.state not in (LiaisonStatus.OFFERED, LiaisonStatus.ANSWERED)


class LiaisonSide(Model, table=True):
    """A request as one of its parties knows it. Commands act on the side of the caller's group."""

    __tablename__ = "liaison_side"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_liaison_side_open", "group_id", "is_open", "changed_at"),
        sa.Index("ix_liaison_side_sender", "from_group_id", "group_id", "received_at"),
    )

    request_id: int = Field(foreign_key="liaison_request.id", primary_key=True)
    group_id: int = Field(foreign_key="group.id", primary_key=True)
    number: int
    from_group_id: int | None = Field(default=None, foreign_key="group.id")
    """The id of the group that sent or referred it to this one, or None for the sender."""
    received_at: datetime = datetime_column()
    is_from_subgroup: bool = False
    """Whether it came from a subgroup, and therefore requires a response."""
    is_unsolicited: bool = False
    """Whether it came from an unrelated group and has not been taken up. Only members see it, without notification."""
    last_visible_event_id: int | None = Field(default=None, foreign_key="liaison_event.id", index=True)
    """The id of the last event that this group may read after it declined or lost the request."""
    is_open: bool = True
    changed_at: datetime = datetime_column()
    """This and `is_open` are copied from the request so that they can be indexed."""

    request: LiaisonRequest = Relationship()
    group: Group = Relationship(sa_relationship_kwargs={"foreign_keys": "LiaisonSide.group_id"})

    @property
    def key(self) -> str:
        """The request's key, which buttons and jobs use."""
        return self.request.key

    @property
    def is_group_closed(self) -> bool:
        """Whether this group has been closed."""
        return self.group.status is GroupStatus.CLOSED

    @property
    def short_id(self) -> str:
        """The id that people type in this group."""
        return f"Q-{self.number}"

    def was_public(self, as_of: datetime) -> bool:
        """Return whether the group was public at a given time."""
        return self.group.public_from is not None and self.group.public_from <= as_of

    def is_overdue(self, now: datetime) -> bool:
        """Return whether a response is overdue at a given time."""
        return self.is_open and self.request.needs_response and self.request.due_at <= now


class LiaisonEvent(Model, table=True):
    """An action of the group `group_id` on a request. `to_group_id` is the group that holds the request afterwards."""

    __tablename__ = "liaison_event"
    __undo__ = OnUndo.RESTORE

    id: int = Field(default=None, primary_key=True)
    request_id: int = Field(foreign_key="liaison_request.id", index=True)
    group_id: int = Field(foreign_key="group.id")
    kind: LiaisonEventKind = enum_column(LiaisonEventKind)
    to_group_id: int | None = Field(default=None, foreign_key="group.id")
    text: RetainedText = ""
    poll_id: int | None = Field(default=None, foreign_key="poll.id", index=True)
    """The poll that the response cites."""
    due_at: datetime = datetime_column()
    created_at: datetime = datetime_column()

    poll: Poll | None = Relationship()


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
_IS_PUBLIC = col(_SENDER.public_from).is_not(None) & (col(_SENDER.public_from) <= LiaisonRequest.sent_at)


def _join_requests[SelectT: sa.Select[*tuple[Any, ...],]](sides: SelectT) -> SelectT:
    """Load each side's request and its sender."""
    return (
        sides.join_from(LiaisonSide, LiaisonRequest)
        .join(_SENDER, col(_SENDER.id) == LiaisonRequest.sender_group_id)
        .options(
            contains_eager(get_relationship(LiaisonSide.request)).contains_eager(
                get_relationship(LiaisonRequest.sender).of_type(_SENDER)
            )
        )
    )


_REQUESTS = _join_requests(select(LiaisonSide))
LIAISON_REQUEST_INBOX_QUERY = select_rows_in_person_groups(LiaisonSide)
"""The inbox query for requests in the person's groups."""


def find_by_key(session: Session, group_id: int, key: str) -> LiaisonSide | None:
    """Return the request with this key as a group sees it, or None if the group is not involved."""
    query = _REQUESTS.where(col(LiaisonSide.group_id) == group_id, col(LiaisonRequest.key) == key)
    return session.exec(query).first()


def find_by_number(session: Session, group_id: int, number: int) -> LiaisonSide | None:
    """Return the request that has this number in a group, or None."""
    query = _REQUESTS.where(col(LiaisonSide.group_id) == group_id, col(LiaisonSide.number) == number)
    return session.exec(query).first()


def find_sender_side(session: Session, key: str) -> LiaisonSide | None:
    """Return the request with this key as its sender sees it, or None."""
    query = _REQUESTS.where(col(LiaisonSide.group_id) == LiaisonRequest.sender_group_id, col(LiaisonRequest.key) == key)
    return session.exec(query).first()


@cache
def _select_listed(*, is_open: bool, public: bool) -> SelectOfScalar[LiaisonSide]:
    query = _REQUESTS.where(col(LiaisonSide.group_id) == sa.bindparam("group_id"), col(LiaisonSide.is_open) == is_open)
    if public:
        query = query.where(
            _IS_PUBLIC,
            ~col(LiaisonSide.is_unsolicited),
            col(LiaisonSide.received_at) >= sa.bindparam("public_since"),
        )
    if is_open:
        query = query.order_by(col(LiaisonRequest.state) == LiaisonStatus.ANSWERED, col(LiaisonRequest.due_at))
    query = query.order_by(col(LiaisonSide.changed_at).desc(), col(LiaisonSide.number))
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
) -> list[LiaisonSide]:
    """List a group's open or closed requests.

    Open requests are ordered by due date, with answered ones last. Closed requests are ordered by their last
    change, latest first. With `public`, only public requests that reached the group at or after `public_since` are
    listed.
    """
    query = _select_listed(is_open=is_open, public=public)
    params = {"group_id": group_id, "public_since": public_since, "limit": limit, "offset": offset}
    return list(session.exec(query, params=params))


def list_sent_since(session: Session, group_id: int, changed_after: datetime) -> list[LiaisonSide]:
    """List the requests that a group has sent and that changed after a given time."""
    either = col(LiaisonSide.is_open).in_([True, False])  # Lets the database use `ix_liaison_side_open`.
    own = col(LiaisonSide.group_id) == group_id, col(LiaisonRequest.sender_group_id) == group_id
    query = _REQUESTS.where(*own, either, col(LiaisonSide.changed_at) > changed_after).order_by(col(LiaisonSide.number))
    return list(session.exec(query))


def list_alive_between(session: Session, group_id: int, since: datetime, until: datetime) -> list[LiaisonSide]:
    """List a group's requests and offers that began by `until`, and last changed after `since`, by number."""
    in_period = col(LiaisonSide.changed_at) > since, col(LiaisonSide.received_at) <= until
    query = _REQUESTS.where(col(LiaisonSide.group_id) == group_id, *in_period)
    return list(session.exec(query.order_by(col(LiaisonSide.number))))


def list_for_person(
    session: Session, person_id: PersonId, changed_after: datetime = EPOCH, *, is_open: bool
) -> list[tuple[LiaisonSide, bool]]:
    """List the open or closed requests in the groups in which a person is active, by due date.

    Only requests that changed after `changed_after` are included. Each comes with whether the person is responsible
    for it, as a facilitator or because they claimed it.
    """
    has_claimed = (col(LiaisonRequest.assigned_group_id) == Membership.group_id) & (
        col(LiaisonRequest.claimant_number) == Membership.number
    )
    is_responsible = func.coalesce(IS_FACILITATOR_CONDITION | has_claimed, sa.false(), type_=sa.Boolean)
    query = _join_requests(select(LiaisonSide, is_responsible))
    query = query.join(Membership, col(Membership.group_id) == LiaisonSide.group_id).where(
        col(Membership.person_id) == person_id, ACTIVE_MEMBERSHIP_CONDITION
    )
    statement = query.where(col(LiaisonSide.is_open) == is_open, col(LiaisonSide.changed_at) > changed_after).order_by(
        col(LiaisonRequest.due_at)
    )
    return [(side, is_theirs) for side, is_theirs in session.exec(statement)]


_SIDES = (
    select(LiaisonSide)
    .options(joinedload(get_relationship(LiaisonSide.group), innerjoin=True))
    .where(col(LiaisonSide.request_id).in_(sa.bindparam("request_ids", expanding=True)))
    .order_by(col(LiaisonSide.group_id))
)


def list_request_sides(session: Session, *request_ids: int) -> list[LiaisonSide]:
    """List the sides of one or more requests, by group id."""
    return list(session.exec(_SIDES, params={"request_ids": request_ids}))


def list_events(session: Session, *request_ids: int) -> list[LiaisonEvent]:
    """List the history of one or more requests, oldest first."""
    query = select(LiaisonEvent).where(col(LiaisonEvent.request_id).in_(request_ids))
    return list(session.exec(query.order_by(col(LiaisonEvent.id))))


# Between two groups


def list_between_groups(session: Session, from_group_id: int, to_group_id: int, limit: int) -> list[LiaisonSide]:
    """List the requests that one group sent or referred to another, newest first, as the recipient sees them."""
    query = _REQUESTS.where(col(LiaisonSide.from_group_id) == from_group_id, col(LiaisonSide.group_id) == to_group_id)
    statement = query.order_by(col(LiaisonSide.received_at).desc(), col(LiaisonSide.number).desc()).limit(limit)
    return list(session.exec(statement))


def count_unclaimed_from_group(session: Session, from_group_id: int, to_group_id: int) -> int:
    """Count the requests from one group that another has not taken up yet."""
    theirs = (
        col(LiaisonSide.from_group_id) == from_group_id,
        col(LiaisonSide.group_id) == to_group_id,
        col(LiaisonSide.is_open),
        col(LiaisonRequest.assigned_group_id) == to_group_id,
    )
    is_waiting = col(LiaisonRequest.state) == LiaisonStatus.WAITING
    query = select(func.count()).join_from(LiaisonSide, LiaisonRequest).where(*theirs, is_waiting)
    return session.exec(query).one()


def count_unsolicited(session: Session, group_id: int, since: datetime) -> int:
    """Count the requests from unrelated groups that arrived after `since` and have not been taken up."""
    query = select(func.count()).where(
        LiaisonSide.group_id == group_id, LiaisonSide.is_unsolicited, LiaisonSide.received_at > since
    )
    return session.exec(query).one()


def list_previously_contacted_groups(session: Session, group_id: int) -> list[GroupProfile]:
    """List the groups that this group has sent a request to, or had a solicited request from, by name.

    A request that was taken up counts as solicited. Closed groups are left out.
    """
    recipients = select(LiaisonSide.group_id).where(LiaisonSide.from_group_id == group_id)
    senders = select(LiaisonSide.from_group_id).where(
        LiaisonSide.group_id == group_id, ~col(LiaisonSide.is_unsolicited)
    )
    conditions = (col(Group.id).in_(sa.union(recipients, senders)), col(Group.status) != GroupStatus.CLOSED.value)
    query = sa.select(*GROUP_COLUMNS).where(*conditions).order_by(col(Group.normalized_name), col(Group.id))
    return [GroupProfile(*row) for row in session.exec(query).all()]


def list_offer_keys(session: Session, group_id: int, number: ParticipantNumber) -> list[str]:
    """List the keys of all of a participant's offers of help."""
    query = (
        select(LiaisonRequest.key)
        .join(LiaisonSide)
        .where(LiaisonSide.group_id == group_id, LiaisonRequest.sender_group_id == group_id)
        .where(LiaisonRequest.helper_number == number)
    )
    return list(session.exec(query))


_SIDES_OF_GROUP = col(LiaisonSide.group_id) == sa.bindparam("group_id")
_OPEN_SIDES = select(sa.func.count()).where(_SIDES_OF_GROUP, LiaisonSide.is_open == sa.true()).scalar_subquery()
OPEN_REQUEST_COUNT_QUERY = sa.case((sa.exists().where(_SIDES_OF_GROUP), _OPEN_SIDES))
"""The number of a group's open requests, or NULL if it has never sent or received one."""


def _select_exported_requests(group_id: int) -> sa.ColumnElement[bool]:
    """Match the requests to which no other group is a party. The history of the others cannot be divided."""
    shared = select(LiaisonSide.request_id).where(LiaisonSide.group_id != group_id).correlate(None)
    return col(LiaisonRequest.id).not_in(shared)


get_table(LiaisonRequest).info["export_condition"] = _select_exported_requests


RECORD_QUERIES = (select_records(col(LiaisonSide.group_id)),)
"""The requests and offers that a group has sent or received."""


def list_titles(session: Session, group_id: int) -> list[EntityTitle]:
    """List the texts of all of a group's requests, newest first."""
    query = select(LiaisonSide.number, LiaisonRequest.text, LiaisonSide.is_open).where(
        LiaisonSide.group_id == group_id, LiaisonSide.request_id == LiaisonRequest.id
    )
    return [
        EntityTitle(format_short_id("Q", number), text, is_open)
        for number, text, is_open in session.exec(query.order_by(col(LiaisonSide.number).desc()))
    ]
