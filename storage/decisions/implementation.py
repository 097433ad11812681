"""The implementation status of decisions: updates by facilitators, and the history of related action items."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa

from storage.action_items import (
    ACTION_ITEM,
    ACTION_ITEM_EVENT_QUERY,
    ACTION_ITEM_VIEW_QUERY,
    ActionItemEvent,
    ActionItemView,
)
from storage.audit import AUDIT_ENTRY, personal_text_column
from storage.db.base import short_id_column
from storage.db.session import Session
from storage.decisions.decisions import DECISION, DECISION_QUERY, Decision, DecisionRow
from storage.groups.tables import IS_FACILITATOR, MEMBERSHIP, is_in_own_group
from storage.polls.polls import POLL, TRANSLATED_QUESTION_COLUMN

STATUS_UPDATE_AUDIT_KIND = "decision.progress_reported"
"""The kind of audit entry for a status update. Its subject is the multipart decision, or in old logs an item."""


class StatusUpdate(NamedTuple):
    """The audit entry of a status update, with its note."""

    seq: int
    created_at: datetime
    subject: str
    body: str
    note: str


def list_status_updates(session: Session, group_id: int, number: int) -> list[StatusUpdate]:
    """List the status updates of the group's decision with this number."""
    note = personal_text_column(AUDIT_ENTRY.c.group_id, AUDIT_ENTRY.c.seq, "note")
    short_ids = sa.select(short_id_column(DECISION, "D")).where(
        DECISION.c.group_id == group_id, DECISION.c.number == number
    )
    conditions = (
        AUDIT_ENTRY.c.group_id == group_id,
        AUDIT_ENTRY.c.subject.in_(short_ids),
        AUDIT_ENTRY.c.kind == STATUS_UPDATE_AUDIT_KIND,
    )
    query = sa.select(
        AUDIT_ENTRY.c.seq, AUDIT_ENTRY.c.created_at, AUDIT_ENTRY.c.subject, AUDIT_ENTRY.c.body, note
    ).where(*conditions)
    return [StatusUpdate(*row) for row in session.exec(query).all()]


def _follows_up(group_id: int, poll_id: int) -> tuple[sa.ColumnElement[bool], ...]:
    short_ids = sa.select(short_id_column(POLL, "P")).where(
        (POLL.c.id == poll_id) | (POLL.c.parent_id == poll_id)
    )
    return ACTION_ITEM.c.group_id == group_id, ACTION_ITEM.c.poll_short_id.in_(short_ids)


def list_follow_up_action_items(session: Session, group_id: int, poll_id: int) -> list[ActionItemView]:
    """List the action items that follow up a poll or one of its items."""
    query = ACTION_ITEM_VIEW_QUERY.where(*_follows_up(group_id, poll_id))
    return [ActionItemView.model_validate(row) for row in session.exec(query).all()]


def list_follow_up_events(session: Session, group_id: int, poll_id: int) -> list[ActionItemEvent]:
    """List the audit events of the action items that follow up a poll or one of its items."""
    query = ACTION_ITEM_EVENT_QUERY.where(*_follows_up(group_id, poll_id))
    return [ActionItemEvent(*row) for row in session.exec(query).all()]


def get_item_titles(session: Session, poll_id: int) -> dict[str, str]:
    """Return the title of each item of a multipart poll by its number, in order."""
    query = (
        sa.select(POLL.c.item_number, TRANSLATED_QUESTION_COLUMN)
        .where(POLL.c.parent_id == poll_id)
        .order_by(POLL.c.id)
    )
    return dict(session.exec(query).all())


# Queries for the inbox


def list_needing_update(session: Session, person_id: int, limit: int) -> list[Decision]:
    """List the decisions whose status a person is being asked for as a facilitator, newest first."""
    is_facilitator = sa.exists().where(
        MEMBERSHIP.c.group_id == DECISION.c.group_id, MEMBERSHIP.c.person_id == person_id, IS_FACILITATOR
    )
    asked = DECISION_QUERY.where(
        is_in_own_group(DECISION, person_id), DECISION.c.status_requested_at.is_not(None), is_facilitator
    )
    query = asked.order_by(DECISION.c.status_requested_at.desc(), DECISION.c.id).limit(limit)
    return [Decision.model_validate(row) for row in session.exec(query).all()]


def request_status_update(session: Session, decision_id: int, requested_at: datetime | None) -> None:
    """Ask facilitators for a decision's implementation status from `requested_at`, or stop asking if it is None."""
    session.get_one(DecisionRow, decision_id).status_requested_at = requested_at
