"""The implementation status of decisions: updates by facilitators, and the history of related action items."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa

from storage.action_items import ACTION, ACTIONS, STEPS, ActionItemEvent, ActionView
from storage.audit import ENTRY, personal_text_column
from storage.db.base import short_id_in
from storage.db.session import Session
from storage.decisions.decisions import DECISION, DECISIONS, Decision, DecisionRow
from storage.groups.tables import IS_FACILITATOR, MEMBERSHIP, is_in_own_group
from storage.polls.polls import POLL, QUESTION

UPDATED = "decision.reported"
"""The kind of audit entry for a status update. Its subject is the multipart decision, or in old logs an item."""


class Update(NamedTuple):
    """The audit entry of a status update, with its note."""

    seq: int
    at: datetime
    subject: str
    body: str
    note: str


def updates(session: Session, group_id: int, number: int) -> list[Update]:
    """List the status updates of the group's decision with this number."""
    note = personal_text_column(ENTRY.c.group_id, ENTRY.c.seq, "note")
    short_ids = sa.select(short_id_in(DECISION, "D")).where(
        DECISION.c.group_id == group_id, DECISION.c.number == number
    )
    conditions = ENTRY.c.group_id == group_id, ENTRY.c.subject.in_(short_ids), ENTRY.c.kind == UPDATED
    query = sa.select(ENTRY.c.seq, ENTRY.c.at, ENTRY.c.subject, ENTRY.c.body, note).where(*conditions)
    return [Update(*row) for row in session.exec(query).all()]


def _follow_up(group_id: int, poll_id: int) -> tuple[sa.ColumnElement[bool], ...]:
    short_ids = sa.select(short_id_in(POLL, "P")).where((POLL.c.id == poll_id) | (POLL.c.part_of == poll_id))
    return ACTION.c.group_id == group_id, ACTION.c.poll.in_(short_ids)


def actions(session: Session, group_id: int, poll_id: int) -> list[ActionView]:
    """List the action items that follow up a poll or one of its items."""
    query = ACTIONS.where(*_follow_up(group_id, poll_id))
    return [ActionView.model_validate(row) for row in session.exec(query).all()]


def action_steps(session: Session, group_id: int, poll_id: int) -> list[ActionItemEvent]:
    """List the audit entries of the action items that `list_follow_up_items` returns."""
    query = STEPS.where(*_follow_up(group_id, poll_id))
    return [ActionItemEvent(*row) for row in session.exec(query).all()]


def part_titles(session: Session, poll_id: int) -> dict[str, str]:
    """Return the title of each item of a multipart poll by its number, in order."""
    query = sa.select(POLL.c.part, QUESTION).where(POLL.c.part_of == poll_id).order_by(POLL.c.id)
    return dict(session.exec(query).all())


# Queries for the inbox


def to_follow_up(session: Session, person_id: int, most: int) -> list[Decision]:
    """List the decisions whose status a person is being asked for as a facilitator, newest first."""
    is_facilitator = sa.exists().where(
        MEMBERSHIP.c.group_id == DECISION.c.group_id, MEMBERSHIP.c.person_id == person_id, IS_FACILITATOR
    )
    asked = DECISIONS.where(
        is_in_own_group(DECISION, person_id), DECISION.c.follow_up_at.is_not(None), is_facilitator
    )
    query = asked.order_by(DECISION.c.follow_up_at.desc(), DECISION.c.id).limit(most)
    return [Decision.model_validate(row) for row in session.exec(query).all()]


def ask(session: Session, decision_id: int, at: datetime | None) -> None:
    """Ask facilitators for a decision's implementation status from `requested_at`, or stop asking if it is None."""
    session.get_one(DecisionRow, decision_id).follow_up_at = at
