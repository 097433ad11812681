"""Polls that have ended, each with its decision. All lists and pages of results are built from these rows."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

import sqlalchemy as sa

from storage.action_items import ACTION
from storage.audit import ENTRY
from storage.db.base import ALWAYS, UtcDateTime, short_id_in
from storage.db.session import Session
from storage.decisions.decisions import DECIDED, DECISION, IS_LISTED, LATER, Decision, DecisionStatus
from storage.decisions.implementation import UPDATED
from storage.polls import translations
from storage.polls.pending_outcomes import AWAITED
from storage.polls.polls import CHANGE, IS_WHOLE, POLL, PollBase
from storage.polls.states import ChangeKind, PollStatus


class Over(NamedTuple):
    """A poll with translated texts, and what became of it."""

    poll: PollBase
    due_at: datetime | None
    """When its outcome must be declared, or None if no declaration is pending."""
    decision: Decision | None


_POLL_FIELDS = tuple(POLL.c.keys())
_DECISION_FIELDS = tuple(column.name for column in DECIDED)
_OVER = sa.select(POLL, AWAITED.c.due_at, *DECIDED).select_from(
    POLL.outerjoin(DECISION, DECISION.c.poll_id == POLL.c.id)
    .outerjoin(LATER, LATER.c.id == DECISION.c.replaced_by_id)
    .outerjoin(AWAITED, AWAITED.c.poll_id == POLL.c.id)
)


def _make_over(row: Sequence[Any]) -> Over:
    due_at, *decided = row[len(_POLL_FIELDS) :]
    poll = translations.told(dict(zip(_POLL_FIELDS, row, strict=False)))
    decision = dict(zip(_DECISION_FIELDS, decided, strict=True))
    # Validation would turn `Translated` texts into plain strings.
    return Over(
        PollBase.model_construct(**poll),
        due_at,
        None if decision["id"] is None else Decision.model_validate(decision),
    )


def _fetch(session: Session, query: sa.Select[*tuple[Any, ...]], **params: object) -> list[Over]:
    return [_make_over(row) for row in session.exec(query, params=params).all()]


_OF_POLL = _OVER.where(POLL.c.id == sa.bindparam("poll_id"))


def of(session: Session, poll_id: int) -> Over:
    """Return a poll with its decision."""
    return _make_over(session.exec(_OF_POLL, params={"poll_id": poll_id}).one())


def parts(session: Session, whole_id: int) -> list[Over]:
    """List the items of a multipart poll with their decisions, in order."""
    return _fetch(session, _OVER.where(POLL.c.part_of == whole_id).order_by(POLL.c.id))


def decided(session: Session, group_id: int, state: str, most: int, since: datetime = ALWAYS) -> list[Over]:
    """List the decisions on polls that opened at or after `since`, newest first. An empty `state` matches all."""
    query = _OVER.where(DECISION.c.group_id == group_id, IS_LISTED, POLL.c.opens_at >= since)
    if state:
        query = query.where(DECISION.c.state == state)
    return _fetch(session, query.order_by(DECISION.c.number.desc()).limit(most))


def undecided(session: Session, group_id: int, since: datetime, after: datetime, most: int) -> list[Over]:
    """List the polls that opened from `since` on and ended without a decision from `after` on, newest first.

    Check-ins, and polls that never opened or were undone, are left out.
    """
    was_undone = sa.exists().where(CHANGE.c.poll_id == POLL.c.id, CHANGE.c.kind == ChangeKind.UNDONE)
    query = _OVER.where(
        POLL.c.group_id == group_id,
        POLL.c.opens_at >= since,
        POLL.c.ended_at >= after,
        POLL.c.ended_at >= POLL.c.opens_at,
        DECISION.c.id.is_(None),
        IS_WHOLE,
        ~was_undone,
        ~POLL.c.is_check_in,
    )
    return _fetch(session, query.order_by(POLL.c.ended_at.desc(), POLL.c.id.desc()).limit(most))


_RELATED = DECISION.alias("related")


def _select_news() -> sa.Select[*tuple[Any, ...]]:
    group_id, since = sa.bindparam("group_id", type_=sa.Integer), sa.bindparam("since", type_=UtcDateTime)
    changed, ended = DECISION.alias("changed"), POLL.alias("ended")
    is_void = changed.c.state.in_([DecisionStatus.SET_ASIDE, DecisionStatus.SUPERSEDED])
    numbers = sa.select(changed.c.number).where(
        changed.c.group_id == group_id, changed.c.changed_at > since, (changed.c.decided_at > since) | is_void
    )
    # Each half has its own index. With OR, all polls of the group would be read.
    ids = sa.union(
        sa.select(ended.c.id).where(ended.c.group_id == group_id, ended.c.ended_at > since),
        sa.select(_RELATED.c.poll_id).where(_RELATED.c.group_id == group_id, _RELATED.c.number.in_(numbers)),
    )
    query = _OVER.where(POLL.c.id.in_(ids), IS_WHOLE, AWAITED.c.poll_id.is_(None), ~POLL.c.is_check_in)
    return query.order_by(POLL.c.ended_at, POLL.c.number)


_NEWS = _select_news()


def news(session: Session, group_id: int, since: datetime) -> list[Over]:
    """List the polls that ended after `since`, or whose decision was since declared, changed, set aside or replaced.

    A change to one item counts for its multipart poll. Check-ins and polls that await a declaration are left out.
    """
    return _fetch(session, _NEWS, group_id=group_id, since=since)


def decided_between(
    session: Session, group_id: int, since: datetime, until: datetime, begins: datetime
) -> list[Over]:
    """List the decisions made after `since` and up to `until`, and earlier ones that were followed up, oldest first.

    Items, and polls that opened before `opened_since`, are left out.
    """
    has_update = sa.exists().where(
        _RELATED.c.group_id == DECISION.c.group_id,
        _RELATED.c.number == DECISION.c.number,
        ENTRY.c.group_id == _RELATED.c.group_id,
        ENTRY.c.subject == short_id_in(_RELATED, "D"),
        ENTRY.c.kind == UPDATED,
    )
    short_id = short_id_in(POLL, "P")
    has_action = sa.exists().where(
        ACTION.c.group_id == POLL.c.group_id,
        (ACTION.c.poll == short_id) | ACTION.c.poll.like(short_id + ".%"),
    )
    query = _OVER.where(
        DECISION.c.group_id == group_id,
        IS_WHOLE,
        POLL.c.opens_at >= begins,
        DECISION.c.decided_at <= until,
        (DECISION.c.decided_at > since) | has_update | has_action,
    )
    return _fetch(session, query.order_by(DECISION.c.number))


def closed_between(
    session: Session, group_id: int, since: datetime, until: datetime, begins: datetime
) -> list[Over]:
    """List the polls that closed after `since` and up to `until`, oldest first.

    Items, check-ins, and polls that opened before `opened_since`, are left out.
    """
    closed = POLL.c.state == PollStatus.CLOSED, POLL.c.ended_at > since, POLL.c.ended_at <= until
    query = _OVER.where(
        POLL.c.group_id == group_id, IS_WHOLE, ~POLL.c.is_check_in, *closed, POLL.c.opens_at >= begins
    )
    return _fetch(session, query.order_by(POLL.c.ended_at, POLL.c.number))
