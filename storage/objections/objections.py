"""Objections and comments on polls, with their supporters and responses.

Texts are stored with audit entries, where they can be erased. An objection refers to the entries that hold its
latest text, response and ruling.
"""

from datetime import datetime
from enum import StrEnum
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col

from bot.frozen import frozen
from bot.i18n import Text
from bot.models.members import JoinMethod
from storage.audit import personal_text_column
from storage.db.base import (
    Model,
    ReadModel,
    StoredText,
    datetime_column,
    enum,
    personal_column,
    short_id,
    table,
)
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.groups.tables import IS_ACTIVE, IS_FACILITATOR, MEMBERSHIP, in_own_groups, is_in_own_group
from storage.members.memberships import name_column, seat_of
from storage.polls.pending_outcomes import AWAITED
from storage.polls.polls import COMMENTS, POLL, QUESTION
from storage.polls.translations import TranslatedText

OBJECTION_KIND, COMMENT_KIND = "objection", "comment"


class ObjectionStatus(StrEnum):
    """The status of an objection or a comment."""

    OPEN = "open"
    """It has no response, or the response did not resolve it."""
    ANSWERED = "answered"
    """Its author has not said yet whether the response resolves it."""
    HELD = "held"
    """It has a response, which is withheld until all comments have one."""
    RESOLVED = "resolved"
    OVERRULED = "overruled"
    WITHDRAWN = "withdrawn"
    HIDDEN = "hidden"
    """It is a comment that a facilitator has hidden."""


_LIVE = (ObjectionStatus.OPEN, ObjectionStatus.ANSWERED)
"""The statuses in which an objection can block a poll. A response alone does not resolve it."""


class ObjectionBase(Model):
    """The columns of an objection or a comment.

    A person has at most one objection and one confirmed comment on a poll. `raised_by`, `responded_by` and
    `ruled_by` are participant numbers. Columns about a response or a ruling are 0 or empty until there is one.
    """

    id: int = Field(default=None, primary_key=True)
    key: StoredText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    poll_id: int = Field(foreign_key="poll.id")
    number: int
    kind: StoredText
    state: ObjectionStatus = enum(ObjectionStatus, default=ObjectionStatus.OPEN)
    raised_by: int = personal_column(Text("objections and comments"), kept=True)
    raised_at: datetime = datetime_column()
    stakeholder: StoredText
    """The author's stakeholder group at the time, or empty."""
    text_seq: int
    """The audit entry that holds its text and what would resolve it."""
    resolution: StoredText = ""
    """Whether the response changes the proposal."""
    answered_by: int = personal_column(kept=True, default=0)
    answer_seq: int = 0
    ruled_by: int = personal_column(kept=True, default=0)
    ruling_seq: int = 0
    nameless: bool = Field(default=False, sa_column_kwargs={"server_default": sa.false()})
    """Whether it is anonymous. The author then has a separate participant number, linked to them in the vault."""
    opinion: StoredText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The author's opinion of the text, if a comment gives one."""
    heard_at: StoredText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The mailing list post that a comment replied to. The response is sent there as well."""
    unconfirmed: bool = Field(default=False, sa_column_kwargs={"server_default": sa.false()})
    """Whether it came by email, whose sender anyone can forge. A person may have several such comments."""
    was_asked_for: bool = Field(default=False, sa_column_kwargs={"server_default": sa.false()})
    """Whether the poll is a public comment. This repeats its method, so that an index finds unanswered comments."""


class ObjectionRow(ObjectionBase, table=True):
    """An objection or a comment."""

    __tablename__ = "objection"
    __table_args__ = (
        sa.UniqueConstraint("group_id", "number"),
        sa.Index("ix_objection_poll_id", "poll_id", "raised_by"),
        sa.Index(
            "ix_objection_own",
            "poll_id",
            "raised_by",
            "kind",
            unique=True,
            sqlite_where=sa.text("NOT unconfirmed"),
        ),
        sa.Index("ix_objection_public_comment", "group_id", "is_public_comment", "state"),
        sa.Index("ix_objection_state", "group_id", "kind", "state"),
    )


class Objection(ObjectionBase, ReadModel):
    """An objection with its texts and its poll. Names and texts are empty if they are absent or erased."""

    name: str
    is_guest: bool
    text: str
    resolve: str
    """What would resolve it, according to its author."""
    organisation: str
    """The organisation that a guest says they speak for."""
    answerer: str
    answer: str
    ruler: str
    ruling: str
    poll_key: str
    poll_number: int
    poll_part: str
    poll_state: str
    poll_method: str
    is_check_in: bool
    question: TranslatedText
    asked_by: int
    """The participant who proposed the poll."""
    asked_at: datetime
    closes_at: datetime

    @property
    def short(self) -> str:
        """The id that people type."""
        return f"O-{self.number}"

    @property
    def poll(self) -> str:
        """The short id of its poll."""
        return short_id("P", self.poll_number, self.poll_part)

    @property
    def is_open(self) -> bool:
        """Whether it can stop the poll. A comment never does."""
        return self.kind == OBJECTION_KIND and self.state in _LIVE

    @property
    def outlives_poll(self) -> bool:
        """Whether it needs a response although its poll has closed."""
        return self.was_asked_for and self.poll_state == "closed"

    @property
    def kept(self) -> bool:
        """Whether it was answered, and that did not resolve it."""
        return self.state == ObjectionStatus.OPEN and self.answer_seq != 0


class SignerRow(Model, table=True):
    """A participant's present or withdrawn support for an objection."""

    __tablename__ = "objection_supporter"

    objection_id: int = Field(foreign_key="objection.id", primary_key=True)
    participant: int = personal_column(Text("objections that you support"), kept=True, primary_key=True)
    gone: bool = False


OBJECTION, SIGNER = table(ObjectionRow), table(SignerRow)


class Supporter(NamedTuple):
    """A present or former supporter of an objection."""

    objection_id: int
    participant: int
    name: str
    gone: bool


@frozen
class PollObjections:
    """The objections to a poll, without comments."""

    objections: tuple[Objection, ...] = ()
    supporters: tuple[Supporter, ...] = ()
    """Those who support one now."""

    def _in(self, *states: ObjectionStatus) -> tuple[Objection, ...]:
        return tuple(objection for objection in self.objections if objection.state in states)

    def of(self, poll_id: int) -> "PollObjections":
        """Return only the objections to one item of a multipart poll."""
        own = tuple(objection for objection in self.objections if objection.poll_id == poll_id)
        ids = {objection.id for objection in own}
        return PollObjections(
            own, tuple(supporter for supporter in self.supporters if supporter.objection_id in ids)
        )

    @property
    def parts(self) -> frozenset[str]:
        """The numbers of the items that have an open objection."""
        return frozenset(objection.poll_part for objection in self._in(*_LIVE))

    @property
    def standing(self) -> tuple[str, ...]:
        """The short ids of those that are open, answered or not."""
        return tuple(objection.short for objection in self._in(*_LIVE))

    @property
    def latest(self) -> Objection | None:
        """The newest open objection, or None."""
        return max(self._in(*_LIVE), key=lambda objection: objection.number, default=None)

    @property
    def holders(self) -> frozenset[int]:
        """The participants who raised or support an open objection. They never count as in favour."""
        live = {objection.id: objection.raised_by for objection in self._in(*_LIVE)}
        return frozenset(live.values()).union(
            supporter.participant for supporter in self.supporters if supporter.objection_id in live
        )

    @property
    def unanswered(self) -> tuple[str, ...]:
        """The short ids of those that have no response."""
        return tuple(
            objection.short for objection in self._in(ObjectionStatus.OPEN) if not objection.answer_seq
        )

    @property
    def settled(self) -> tuple[str, ...]:
        """The short ids of those that were resolved, withdrawn or overruled."""
        return tuple(
            objection.short
            for objection in self._in(
                ObjectionStatus.RESOLVED, ObjectionStatus.WITHDRAWN, ObjectionStatus.OVERRULED
            )
        )

    @property
    def resolved(self) -> int:
        """The number of objections that their authors have declared resolved."""
        return len(self._in(ObjectionStatus.RESOLVED))

    @property
    def overruled(self) -> tuple[str, ...]:
        """The short ids of those that a facilitator overruled. Their authors may still oppose the proposal."""
        return tuple(objection.short for objection in self._in(ObjectionStatus.OVERRULED))

    @property
    def ballots(self) -> frozenset[int]:
        """The participants who raised an objection, whether or not it is open."""
        return frozenset(objection.raised_by for objection in self.objections)

    @property
    def content(self) -> frozenset[int]:
        """The participants whose objection was resolved or withdrawn. Their ballot may still object."""
        return frozenset(
            objection.raised_by for objection in self._in(ObjectionStatus.RESOLVED, ObjectionStatus.WITHDRAWN)
        )


def _words(seq: sa.ColumnElement[Any], field: str) -> sa.ColumnElement[str]:
    return personal_text_column(OBJECTION.c.group_id, seq, field)


_author = MEMBERSHIP.alias("author")
_BY_GUEST = sa.exists().where(
    _author.c.id == seat_of(OBJECTION.c.group_id, OBJECTION.c.raised_by),
    _author.c.arrival == JoinMethod.GUEST.value,
)
OBJECTIONS = sa.select(
    OBJECTION,
    name_column(OBJECTION.c.group_id, OBJECTION.c.raised_by).label("name"),
    _BY_GUEST.label("is_guest"),
    _words(OBJECTION.c.text_seq, "text").label("text"),
    _words(OBJECTION.c.text_seq, "resolve").label("remedy"),
    _words(OBJECTION.c.text_seq, "organisation").label("organization"),
    name_column(OBJECTION.c.group_id, OBJECTION.c.answered_by).label("responder_name"),
    _words(OBJECTION.c.answer_seq, "answer").label("response"),
    name_column(OBJECTION.c.group_id, OBJECTION.c.ruled_by).label("ruled_by_name"),
    _words(OBJECTION.c.ruling_seq, "ruling").label("ruling"),
    POLL.c.key.label("poll_key"),
    POLL.c.number.label("poll_number"),
    POLL.c.part.label("poll_item_number"),
    POLL.c.state.label("poll_state"),
    POLL.c.method.label("poll_method"),
    POLL.c.is_check_in,
    QUESTION,
    POLL.c.opener.label("proposer"),
    POLL.c.opens_at.label("poll_opened_at"),
    POLL.c.closes_at,
).join(POLL, POLL.c.id == OBJECTION.c.poll_id)
_newest_first = OBJECTION.c.number.desc()
_IS_OBJECTION = OBJECTION.c.kind == OBJECTION_KIND
# Every vote runs this condition, and SQLAlchemy renders IN anew for each execution.
IS_LIVE = _IS_OBJECTION & sa.or_(*(OBJECTION.c.state == objection for objection in _LIVE))
SUPPORTS = (SIGNER.c.objection_id == OBJECTION.c.id) & ~SIGNER.c.gone


def _list_objections(
    session: Session, query: sa.Select[*tuple[Any, ...]], **params: int | str
) -> list[Objection]:
    return [Objection.model_validate(row) for row in session.exec(query, params=params).all()]


def _find_objection(session: Session, query: sa.Select[*tuple[Any, ...]]) -> Objection | None:
    row = session.exec(query).first()
    return Objection.model_validate(row) if row else None


def by_number(session: Session, group_id: int, number: int) -> Objection | None:
    """Return the group's objection or comment with this number, or None."""
    query = OBJECTIONS.where(OBJECTION.c.group_id == group_id, OBJECTION.c.number == number)
    return _find_objection(session, query)


def by_key(session: Session, group_id: int, key: str) -> Objection | None:
    """Return the group's objection or comment with this key, or None."""
    query = OBJECTIONS.where(OBJECTION.c.group_id == group_id, OBJECTION.c.key == key)
    return _find_objection(session, query)


def of_person(session: Session, poll_id: int, participant: int, kind: str) -> Objection | None:
    """Return a participant's objection or confirmed comment on a poll, or None."""
    own = OBJECTION.c.raised_by == participant, OBJECTION.c.kind == kind, ~OBJECTION.c.unconfirmed
    query = OBJECTIONS.where(OBJECTION.c.poll_id == poll_id, *own)
    return _find_objection(session, query)


def last_mailed(session: Session, poll_id: int, participant: int) -> Objection | None:
    """Return the latest unconfirmed comment on a poll that came from a participant's address, or None."""
    theirs = OBJECTION.c.poll_id == poll_id, OBJECTION.c.raised_by == participant, OBJECTION.c.unconfirmed
    query = OBJECTIONS.where(*theirs, ~_IS_OBJECTION).order_by(_newest_first).limit(1)
    return _find_objection(session, query)


_POLL_OR_ITEM = POLL.alias("poll_or_item")


def is_about(poll_id: int | sa.BindParameter[int]) -> sa.ColumnElement[bool]:
    """Build the condition that an objection concerns a poll or one of its items."""
    matches = (_POLL_OR_ITEM.c.id == poll_id) | (_POLL_OR_ITEM.c.part_of == poll_id)
    return OBJECTION.c.poll_id.in_(sa.select(_POLL_OR_ITEM.c.id).where(matches))


_OF_POLL = OBJECTIONS.where(is_about(sa.bindparam("poll_id")), _IS_OBJECTION).order_by(OBJECTION.c.number)


def list_for_poll(session: Session, poll_id: int) -> list[Objection]:
    """List the objections to a poll and its items, oldest first, without comments."""
    return _list_objections(session, _OF_POLL, poll_id=poll_id)


def newest(session: Session, group_id: int, most: int) -> list[Objection]:
    """List a group's objections and comments, newest first."""
    query = OBJECTIONS.where(OBJECTION.c.group_id == group_id).order_by(_newest_first).limit(most)
    return _list_objections(session, query)


_SUPPORTERS = (
    sa.select(SIGNER.c.objection_id, SIGNER.c.participant, MEMBERSHIP.c.name, SIGNER.c.gone)
    .join_from(SIGNER, OBJECTION, OBJECTION.c.id == SIGNER.c.objection_id)
    .join(MEMBERSHIP, MEMBERSHIP.c.id == seat_of(OBJECTION.c.group_id, SIGNER.c.participant))
    .where(is_about(sa.bindparam("poll_id")))
    .order_by(MEMBERSHIP.c.folded, MEMBERSHIP.c.id)
)


def supporters(session: Session, poll_id: int) -> list[Supporter]:
    """List the present and former supporters of the objections to a poll, by name."""
    return [Supporter(*row) for row in session.exec(_SUPPORTERS, params={"poll_id": poll_id}).all()]


def summarize_objections(session: Session, poll_id: int) -> PollObjections:
    """Return the objections to a poll and their present supporters, leaving out cancelled items."""
    all_objections = list_for_poll(session, poll_id)
    objections = tuple(
        objection
        for objection in all_objections
        if objection.poll_id == poll_id or objection.poll_state != "withdrawn"
    )
    all_supporters = supporters(session, poll_id) if objections else ()
    return PollObjections(objections, tuple(supporter for supporter in all_supporters if not supporter.gone))


def live_with(session: Session, group_id: int, participant: int) -> list[Objection]:
    """List the unsettled objections and comments that a participant raised or supports in open polls."""
    supported = sa.exists().where(SUPPORTS, SIGNER.c.participant == participant)
    is_unresolved = OBJECTION.c.state.in_(_LIVE), POLL.c.state == "open"
    query = OBJECTIONS.where(OBJECTION.c.group_id == group_id, *is_unresolved)
    statement = query.where((OBJECTION.c.raised_by == participant) | supported).order_by(OBJECTION.c.id)
    return _list_objections(session, statement)


# Queries for the inbox

_PERSON_ID = sa.bindparam("person_id", type_=sa.Integer)
_LIMIT = sa.bindparam("limit", type_=sa.Integer)
_BY_DEADLINE = POLL.c.closes_at, OBJECTION.c.id
_TO_DECIDE = (
    (POLL.c.state == "open")
    | sa.exists().where(AWAITED.c.poll_id == POLL.c.id)
    | ((POLL.c.method == COMMENTS) & (POLL.c.state == "closed"))
)
"""An objection is pending only until its poll has a result. Public comments need a response even after the close."""


def consultations(person_id: sa.BindParameter[int], *states: ObjectionStatus) -> sa.Select[Any]:
    """Build a query for the ids of the public comment polls in a person's groups with comments in these states."""
    comment = OBJECTION.alias()
    conditions = (
        comment.c.was_asked_for == sa.true(),
        comment.c.state.in_(states),
    )
    return sa.select(comment.c.poll_id).where(is_in_own_group(comment, person_id), *conditions)


_open_poll, _awaited = POLL.alias(), AWAITED.alias()
IS_UNDECIDED = OBJECTION.c.poll_id.in_(
    sa.union_all(
        sa.select(_open_poll.c.id).where(
            is_in_own_group(_open_poll, _PERSON_ID), _open_poll.c.state == "open"
        ),
        sa.select(_awaited.c.poll_id).where(is_in_own_group(_awaited, _PERSON_ID)),
        consultations(_PERSON_ID, *_LIVE, ObjectionStatus.OVERRULED),
    )
)
"""The condition that an objection in the groups of the parameter `person_id` may still need attention.

Inbox queries use it instead of naming a group. Otherwise the database would read every objection that the group has
ever had.
"""


WAITING = (
    in_own_groups(POLL, POLL.c.state == "open").join(OBJECTION, OBJECTION.c.poll_id == POLL.c.id),
    in_own_groups(AWAITED).join(OBJECTION, OBJECTION.c.poll_id == AWAITED.c.poll_id),
    consultations(sa.bindparam("person", type_=sa.Integer), *_LIVE, ObjectionStatus.OVERRULED),
)
"""The inbox queries for objections and comments on undecided polls in the person's groups."""


_asker = MEMBERSHIP.alias()
_ASKER_ANSWERS = (
    sa.exists()
    .where(
        _asker.c.group_id == OBJECTION.c.group_id,
        _asker.c.number == POLL.c.opener,
        _asker.c.until.is_(None),
        _asker.c.number != OBJECTION.c.raised_by,
    )
    .correlate(OBJECTION, POLL)
)
_IS_RESPONDER = sa.exists().where(
    MEMBERSHIP.c.group_id == OBJECTION.c.group_id,
    MEMBERSHIP.c.person_id == _PERSON_ID,
    IS_ACTIVE,
    OBJECTION.c.raised_by != MEMBERSHIP.c.number,
    (POLL.c.opener == MEMBERSHIP.c.number) | (IS_FACILITATOR & ~_ASKER_ANSWERS),
)
_TO_ANSWER = (
    OBJECTIONS.where(
        IS_UNDECIDED,
        OBJECTION.c.state == ObjectionStatus.OPEN,
        _IS_OBJECTION | (OBJECTION.c.answer_seq == 0),
        POLL.c.method != COMMENTS,  # Public comments are reported together, for each poll.
        _TO_DECIDE,
        _IS_RESPONDER,
    )
    .order_by(*_BY_DEADLINE)
    .limit(_LIMIT)
)


def to_answer(session: Session, person_id: int, most: int) -> list[Objection]:
    """List the objections and comments that a person should respond to, in all their groups.

    The proposer responds. Facilitators do so if the proposer is the author or has left. A comment gets one
    response.
    """
    return _list_objections(session, _TO_ANSWER, person_id=person_id, limit=most)


def _is_person(participant: sa.Column[Any]) -> sa.ColumnElement[bool]:
    """Build the condition that a participant column of an undecided objection refers to `_PERSON_ID`."""
    is_member = MEMBERSHIP.c.group_id == OBJECTION.c.group_id, MEMBERSHIP.c.number == participant
    return IS_UNDECIDED & sa.exists().where(*is_member, MEMBERSHIP.c.person_id == _PERSON_ID)


_OF_RAISER = (
    OBJECTIONS.where(
        OBJECTION.c.state == sa.bindparam("state"), _TO_DECIDE, _is_person(OBJECTION.c.raised_by)
    )
    .order_by(*_BY_DEADLINE)
    .limit(_LIMIT)
)


def of_raiser(session: Session, person_id: int, state: str, most: int) -> list[Objection]:
    """List a person's own pending objections and comments that have this status, in all their groups."""
    return _list_objections(session, _OF_RAISER, person_id=person_id, state=state, limit=most)


_WITHOUT_NAME = (
    OBJECTIONS.where(IS_UNDECIDED, OBJECTION.c.nameless)
    .where(OBJECTION.c.state.in_([ObjectionStatus.ANSWERED, ObjectionStatus.OVERRULED]), _TO_DECIDE)
    .order_by(*_BY_DEADLINE)
    .limit(_LIMIT)
)


def without_name(session: Session, person_id: int, most: int) -> list[Objection]:
    """List the anonymous objections in a person's groups that have been answered or overruled."""
    return _list_objections(session, _WITHOUT_NAME, person_id=person_id, limit=most)


_SETTLED_BY = (
    OBJECTIONS.where(
        OBJECTION.c.resolution == sa.bindparam("resolution"), OBJECTION.c.state == ObjectionStatus.RESOLVED
    )
    .where(POLL.c.state == "open", _is_person(OBJECTION.c.answered_by))
    .order_by(OBJECTION.c.id)
    .limit(_LIMIT)
)


def settled_by(session: Session, person_id: int, resolution: str, most: int) -> list[Objection]:
    """List the objections to open polls that a person resolved with this kind of response."""
    return _list_objections(session, _SETTLED_BY, person_id=person_id, resolution=resolution, limit=most)


_IS_SUPPORTER = sa.exists().where(
    SUPPORTS,
    MEMBERSHIP.c.group_id == OBJECTION.c.group_id,
    MEMBERSHIP.c.number == SIGNER.c.participant,
    MEMBERSHIP.c.person_id == _PERSON_ID,
)
_LOST_SUPPORT = (
    OBJECTIONS.where(
        IS_UNDECIDED, OBJECTION.c.state.in_((ObjectionStatus.RESOLVED, ObjectionStatus.WITHDRAWN))
    )
    .where(_IS_SUPPORTER, POLL.c.state == "open")
    .order_by(*_BY_DEADLINE)
    .limit(_LIMIT)
)


def lost_support_of(session: Session, person_id: int, most: int) -> list[Objection]:
    """List the objections to open polls that a person supports and that were resolved or withdrawn."""
    return _list_objections(session, _LOST_SUPPORT, person_id=person_id, limit=most)


_UNANSWERED = (
    OBJECTIONS.where(OBJECTION.c.group_id == sa.bindparam("group_id"), _IS_OBJECTION)
    .where(OBJECTION.c.state == ObjectionStatus.OPEN, OBJECTION.c.answer_seq == 0, _TO_DECIDE)
    .order_by(POLL.c.closes_at, OBJECTION.c.number)
)


def unanswered(session: Session, group_id: int) -> list[Objection]:
    """List a group's objections that have no response, by the closing time of their polls."""
    return _list_objections(session, _UNANSWERED, group_id=group_id)


def comments_since(session: Session, group_id: int, participant: int, since: datetime) -> int:
    """Count a participant's confirmed comments since a given time."""
    theirs = OBJECTION.c.group_id == group_id, OBJECTION.c.raised_by == participant, ~_IS_OBJECTION
    query = sa.select(sa.func.count()).where(
        *theirs, ~OBJECTION.c.unconfirmed, OBJECTION.c.raised_at >= since
    )
    return session.scalars(query).one()


class ObjectionCount(NamedTuple):
    """The number of objections and comments from a stakeholder group."""

    stakeholder: str
    times: int


def counts(session: Session, group_id: int, since: datetime, until: datetime) -> list[ObjectionCount]:
    """Count objections and comments by stakeholder group, raised after `since` and up to `until`."""
    raised = (OBJECTION.c.group_id == group_id, OBJECTION.c.raised_at > since, OBJECTION.c.stakeholder != "")
    query = (
        sa.select(OBJECTION.c.stakeholder, sa.func.count())
        .where(*raised, OBJECTION.c.raised_at <= until)
        .group_by(OBJECTION.c.stakeholder)
    )
    return [ObjectionCount(*row) for row in session.exec(query).all()]


# Changes. An `Objection` that was read earlier keeps its values.


def move(session: Session, objection_id: int, state: ObjectionStatus) -> None:
    """Set the status of an objection."""
    session.get_one(ObjectionRow, objection_id).state = state


def treat_as_objection(session: Session, objection_id: int) -> None:
    """Turn a comment into an objection, which can block its poll."""
    session.get_one(ObjectionRow, objection_id).kind = OBJECTION_KIND


def confirm(session: Session, objection_id: int) -> None:
    """Mark an emailed comment as confirmed by its author."""
    session.get_one(ObjectionRow, objection_id).unconfirmed = False


def reword(session: Session, objection_id: int, text_seq: int, opinion: str) -> None:
    """Reopen an objection with the text of the audit entry `text_seq`. Earlier responses stay in the audit log."""
    row = session.get_one(ObjectionRow, objection_id)
    row.state, row.text_seq, row.opinion = ObjectionStatus.OPEN, text_seq, opinion
    row.resolution, row.answered_by, row.answer_seq = "", 0, 0


def answer(session: Session, objection_id: int, resolution: str, answered_by: int, answer_seq: int) -> None:
    """Mark an objection as answered by the response in the audit entry `response_seq`."""
    row = session.get_one(ObjectionRow, objection_id)
    row.state, row.resolution = ObjectionStatus.ANSWERED, resolution
    row.answered_by, row.answer_seq = answered_by, answer_seq


def overrule(session: Session, objection_id: int, ruled_by: int, ruling_seq: int) -> None:
    """Mark an objection as overruled for the reason in the audit entry `ruling_seq`."""
    row = session.get_one(ObjectionRow, objection_id)
    row.state, row.ruled_by, row.ruling_seq = ObjectionStatus.OVERRULED, ruled_by, ruling_seq


def restore(session: Session, objection_id: int, state: ObjectionStatus) -> None:
    """Return an objection or a comment to an earlier status, and clear any ruling on it."""
    row = session.get_one(ObjectionRow, objection_id)
    row.state, row.ruled_by, row.ruling_seq = state, 0, 0


def move_to_member(session: Session, poll_id: int, substitute: int, member: int) -> None:
    """Transfer an alternate's objections to a poll to the member whom they represented."""
    theirs = is_about(poll_id), col(ObjectionRow.raised_by) == substitute, _IS_OBJECTION
    session.exec(sa.update(ObjectionRow).where(*theirs).values(raised_by=member))


def support(session: Session, objection_id: int, participant: int, *, gone: bool = False) -> None:
    """Record a participant's support for an objection, or its withdrawal."""
    session.exec(
        upsert(session, SignerRow),
        params={"objection_id": objection_id, "participant": participant, "is_withdrawn": gone},
    )
