"""What groups ask of each other. A request is one row for all of them, so their pages cannot disagree. Each group on it
has a side, with a number of its own. Groups speak here, not people: who did it stands in the record of their group."""

from datetime import datetime
from enum import StrEnum
from typing import Any, Final

import sqlalchemy as sa
from sqlmodel import Field

from bot.frozen import frozen
from bot.people import Stage
from storage.db.base import ALWAYS, KeptText, Model, moment, table
from storage.db.prepared import Statement, insert_new, update, upsert
from storage.db.query import one, row, rows, writes
from storage.db.transaction import Transaction
from storage.family import OtherGroup
from storage.groups.people import GROUP_COLUMNS, as_group
from storage.groups.tables import FACILITATES, GROUP, PRESENT, SEAT, in_own_groups


class Status(StrEnum):
    OFFERED = "offered"
    """To anybody in the family."""
    WAITING = "waiting"
    RECEIVED = "received"
    CONSIDERED = "considered"
    """Members are asked."""
    UNDER_WAY = "under way"
    ANSWERED = "answered"
    """The group that asked has not said yet whether that is enough."""
    DISPUTED = "disputed"
    DONE = "done"
    DECLINED = "declined"
    WITHDRAWN = "withdrawn"
    LAPSED = "lapsed"
    """It was offered, and nobody took it in time."""


class RequestBase(Model):
    id: int = Field(default=None, primary_key=True)
    key: KeptText = Field(unique=True)
    asker_id: int = Field(foreign_key="group.id")
    text: KeptText
    asked_at: datetime = moment()
    is_offer: bool
    state: KeptText
    holder_id: int
    """The group that has it now. 0 while it is offered."""
    taken_by: int
    """The number of the member there who took the offer, or 0."""
    due_at: datetime = moment()

    @property
    def is_over(self) -> bool:
        return self.state in (Status.DONE, Status.DECLINED, Status.WITHDRAWN, Status.LAPSED)

    @property
    def owes_answer(self) -> bool:
        """Whether the group that has it does."""
        return not self.is_over and self.state not in (Status.OFFERED, Status.ANSWERED)


class RequestRow(RequestBase, table=True):
    __tablename__ = "group_request"


class SideBase(Model):
    request_id: int = Field(foreign_key="group_request.id", primary_key=True)
    group_id: int = Field(foreign_key="group.id", primary_key=True)
    number: int
    from_id: int
    """The id of the group from which this one has it. 0 for the group that asks."""
    since: datetime = moment()
    is_advice: bool = False
    """It came from one of this group's own parts, and so it has to be answered."""
    is_unknown: bool = False
    """It came from strangers, and nobody here has taken it up. Only members find it, and only if they look."""
    left_at: int = 0
    """The last step that this group reads: it gave the request back, or another one took the offer. Else 0."""
    is_open: bool = True
    changed_at: datetime = moment()
    """Like `is_open` it follows the request, for the indexes."""


class SideRow(SideBase, table=True):
    __tablename__ = "request_side"
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_request_side_open", "group_id", "is_open", "changed_at"),
        sa.Index("ix_request_side_given", "from_id", "group_id", "since"),
    )


class Side(SideBase):
    """With what is known of its group."""

    name: str
    public_from: datetime | None
    is_closed: bool

    @property
    def short(self) -> str:
        return f"Q-{self.number}"

    def was_public(self, at: datetime) -> bool:
        return self.public_from is not None and self.public_from <= at


class Request(RequestBase):
    """As the group `group_id` has it."""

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
    """The group that asks was public then, and still is."""
    zone: str
    """Of the group that asks: its days are meant."""

    @property
    def short(self) -> str:
        """The id that people type in this group."""
        return f"Q-{self.number}"

    def is_late(self, at: datetime) -> bool:
        return self.is_open and self.owes_answer and self.due_at <= at


class OwnRequest(Request):
    """In a group of one person."""

    is_theirs: bool
    """They facilitate there, or have taken it."""


class Step(Model):
    """What the group `group_id` did. `to_id`: the group that has it from then on, if that changed."""

    id: int = Field(default=None, primary_key=True)
    request_id: int = Field(foreign_key="group_request.id", index=True)
    group_id: int
    kind: KeptText
    to_id: int = 0
    text: KeptText = ""
    poll_key: KeptText = ""
    """The call whose outcome is the answer."""
    due_at: datetime = moment()
    at: datetime = moment()


class StepRow(Step, table=True):
    __tablename__ = "request_step"


@frozen
class Receiver:
    """Whom people name for a request."""

    other: OtherGroup | None
    """None: anybody."""

    @property
    def typed(self) -> str:
        return self.other.typed if self.other else "anybody"


REQUEST, SIDE, STEP = table(RequestRow), table(SideRow), table(StepRow)
_ASKER = GROUP.alias("asker")
_IS_PUBLIC = _ASKER.c.public_from.is_not(None) & (_ASKER.c.public_from <= REQUEST.c.asked_at)
_REQUESTS = (
    sa.select(REQUEST, *SIDE.c[1:], sa.type_coerce(_IS_PUBLIC, sa.Boolean).label("is_public"), _ASKER.c.zone)
    .join_from(SIDE, REQUEST, REQUEST.c.id == SIDE.c.request_id)
    .join(_ASKER, _ASKER.c.id == REQUEST.c.asker_id)
)
WAITING = in_own_groups(SIDE)
"""For `Overview.sought`."""


@row(Request)
def by_key(group_id: int, key: str) -> Statement:
    return _REQUESTS.where(SIDE.c.group_id == group_id, REQUEST.c.key == key)


@row(Request)
def by_number(group_id: int, number: int) -> Statement:
    return _REQUESTS.where(SIDE.c.group_id == group_id, SIDE.c.number == number)


@row(Request)
def of_asker(key: str) -> Statement:
    """As the group that asks has it."""
    return _REQUESTS.where(SIDE.c.group_id == REQUEST.c.asker_id, REQUEST.c.key == key)


@rows(Request)
def listed(
    group_id: int,
    is_open: bool,
    most: int,
    skip: int = 0,
    public_since: datetime = ALWAYS,
    public: bool = False,
) -> Statement:
    """Open ones: those that owe an answer first, by date. Others: the newest first. For the `public`, only what they
    may read."""
    may_be_read = _IS_PUBLIC & ~SIDE.c.is_unknown & (SIDE.c.since >= public_since)
    query = _REQUESTS.where(
        SIDE.c.group_id == group_id,
        SIDE.c.is_open == is_open,
        ~sa.type_coerce(public, sa.Boolean) | may_be_read,
    )
    is_answered = REQUEST.c.state == sa.literal(Status.ANSWERED.value)
    due = sa.case((SIDE.c.is_open, REQUEST.c.due_at))
    order = SIDE.c.is_open & is_answered, due, SIDE.c.changed_at.desc(), SIDE.c.number
    return query.order_by(*order).limit(most).offset(skip)


@rows(Request)
def asked_since(group_id: int, changed_after: datetime) -> Statement:
    """Those that the group asks, and that have changed since then."""
    either = SIDE.c.is_open.in_([sa.true(), sa.false()])  # For the index.
    own = SIDE.c.group_id == group_id, REQUEST.c.asker_id == group_id
    return _REQUESTS.where(*own, either, SIDE.c.changed_at > changed_after).order_by(SIDE.c.number)


@rows(OwnRequest)
def for_person(person_id: int, is_open: bool, changed_after: datetime = ALWAYS) -> Statement:
    """In all their groups, by date."""
    has_taken = (REQUEST.c.holder_id == SEAT.c.group_id) & (REQUEST.c.taken_by == SEAT.c.number)
    query = _REQUESTS.add_columns(sa.type_coerce(FACILITATES | has_taken, sa.Boolean).label("is_theirs"))
    query = query.join(SEAT, SEAT.c.group_id == SIDE.c.group_id).where(SEAT.c.person_id == person_id, PRESENT)
    return query.where(SIDE.c.is_open == is_open, SIDE.c.changed_at > changed_after).order_by(
        REQUEST.c.due_at
    )


@rows(Side)
def sides(request_id: int) -> Statement:
    is_closed = sa.type_coerce(GROUP.c.stage == sa.literal(Stage.CLOSED.value), sa.Boolean)
    known = GROUP.c.name, GROUP.c.public_from, is_closed.label("is_closed")
    query = sa.select(SIDE, *known).join(GROUP, GROUP.c.id == SIDE.c.group_id)
    return query.where(SIDE.c.request_id == request_id).order_by(SIDE.c.group_id)


@rows(Step)
def steps(request_id: int) -> Statement:
    return sa.select(STEP).where(STEP.c.request_id == request_id).order_by(STEP.c.id)


# Between two groups


@rows(Request)
def given(by: int, to: int, most: int) -> Statement:
    """What one group gave to another, the newest first, as that one has it."""
    query = _REQUESTS.where(SIDE.c.from_id == by, SIDE.c.group_id == to)
    return query.order_by(SIDE.c.since.desc(), SIDE.c.number.desc()).limit(most)


@one(int)
def untouched(by: int, to: int) -> Statement:
    """How many of these nobody has taken up yet."""
    theirs = SIDE.c.from_id == by, SIDE.c.group_id == to, SIDE.c.is_open, REQUEST.c.holder_id == to
    waits = REQUEST.c.state == sa.literal(Status.WAITING.value)
    return sa.select(sa.func.count()).join_from(SIDE, REQUEST).where(*theirs, waits)


@one(int)
def from_strangers(group_id: int, since: datetime) -> Statement:
    return sa.select(sa.func.count()).where(
        SIDE.c.group_id == group_id, SIDE.c.is_unknown, SIDE.c.since > since
    )


@rows(as_group)
def partners(group_id: int) -> Statement:
    """The groups that it has asked, or that have asked it and were heard. No closed ones."""
    asked = sa.select(SIDE.c.group_id).where(SIDE.c.from_id == group_id)
    heard = sa.select(SIDE.c.from_id).where(SIDE.c.group_id == group_id, ~SIDE.c.is_unknown)
    living = GROUP.c.id.in_(sa.union(asked, heard)), GROUP.c.stage != sa.literal(Stage.CLOSED.value)
    return sa.select(*GROUP_COLUMNS).where(*living).order_by(GROUP.c.folded, GROUP.c.id)


# What happens to it

CHANGING: Final = ("state", "holder_id", "taken_by", "due_at")
_ADD = insert_new(RequestRow, *(name for name in RequestBase.model_fields if name != "id"))
_CHANGE = update(RequestRow, *CHANGING)
_SAVE_SIDE = upsert(SideRow, ("request_id", "group_id"), *[*SideBase.model_fields][2:])
_ADD_STEP = insert_new(StepRow, *(name for name in Step.model_fields if name != "id"))


def add(tx: Transaction, **values: Any) -> int:
    return tx.write_new(_ADD, **values, taken_by=0)


def change(tx: Transaction, request: RequestBase) -> None:
    tx.write(_CHANGE, **request.model_dump(include={"id", *CHANGING}))


def save_side(tx: Transaction, side: SideBase, **values: Any) -> None:
    tx.write(_SAVE_SIDE, **side.model_dump(include=set(SideBase.model_fields)) | values)


def add_step(tx: Transaction, step: Step) -> int:
    return tx.write_new(_ADD_STEP, **step.model_dump(exclude={"id"}))


@writes
def remove_step(step_id: int) -> Statement:
    return sa.delete(STEP).where(STEP.c.id == step_id)


@writes
def remove_side(request_id: int, group_id: int) -> Statement:
    return sa.delete(SIDE).where(SIDE.c.request_id == request_id, SIDE.c.group_id == group_id)
