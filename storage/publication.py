"""The queries that decide what a public group shows: the current wording, and what publishing carries over."""

from collections.abc import Collection
from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col, select

from bot.domain.polls.methods import VotingMethod
from storage import audit_queries
from storage.action_items.tables import ActionItem
from storage.db.base import format_short_id
from storage.db.session import Session
from storage.groups.tables import IS_COORDINATOR_CONDITION, Group, Membership
from storage.polls.personnel import get_options_for_audit_log
from storage.polls.polls import IS_LISTED_CONDITION, IS_REDACTED_CONDITION, POLL_BEGAN_AT, WITH_PUBLICITY, Poll
from storage.polls.states import PollStatus
from storage.rotation.rotations import list_rotations


def get_unpublished_short_ids(
    session: Session, group_id: int, public_from: datetime, among: Collection[str] | None = None
) -> set[str]:
    """Return the short ids whose audit entries outsiders may not read. `among` narrows the search.

    These are the entities that were first logged in private, and the polls that have no public page.
    """
    query = select(col(Poll.number)).where(
        Poll.group_id == group_id, Poll.state == PollStatus.CANCELLED, public_from > POLL_BEGAN_AT
    )
    withdrawn = {format_short_id("P", number) for number in session.exec(query)}
    return audit_queries.get_private_short_ids(session, group_id, public_from, among, withdrawn)


def list_polls_with_same_wording(session: Session, poll: Poll) -> list[Poll]:
    """List the group's other polls that have a poll's question and text, unless they were undone or are hidden."""
    query = select(Poll).where(Poll.group_id == poll.group_id, Poll.question == poll.question, Poll.text == poll.text)
    others = query.where(Poll.id != poll.id, IS_LISTED_CONDITION, ~IS_REDACTED_CONDITION)
    return list(session.exec(others.options(WITH_PUBLICITY).order_by(col(Poll.number))))


def get_poll_texts(session: Session, group_id: int) -> dict[str, tuple[str, ...]]:
    """Return each poll's wording by short id. A poll whose wording is hidden has none."""
    polls = session.exec(select(Poll).where(Poll.group_id == group_id, ~IS_REDACTED_CONDITION))
    return {poll.short_id: (poll.audit_question, poll.text, *get_options_for_audit_log(poll)) for poll in polls}


def get_action_item_texts(session: Session, group_id: int) -> dict[str, tuple[str, ...]]:
    """Return each action item's text and label by short id."""
    query = select(col(ActionItem.number), ActionItem.text, ActionItem.label).where(ActionItem.group_id == group_id)
    return {format_short_id("A", number): (text, label) for number, text, label in session.exec(query)}


def get_rotation_texts(session: Session, group_id: int) -> dict[str, tuple[str, ...]]:
    """Return each rotation's role by short id."""
    return {rotation.short_id: (rotation.role,) for rotation in list_rotations(session, group_id)}


def list_unopened_polls(session: Session, group_id: int) -> list[Poll]:
    """List the scheduled polls. Drafts are left out, because they began when they were shared."""
    query = select(Poll).where(Poll.group_id == group_id, Poll.state == PollStatus.SCHEDULED)
    return list(session.exec(query.where(col(Poll.shared_at).is_(None)).order_by(col(Poll.number))))


def list_time_polls(session: Session, group_id: int) -> list[Poll]:
    """List the time polls that have not been cancelled."""
    query = select(Poll).where(Poll.group_id == group_id, Poll.method == VotingMethod.AVAILABILITY)
    return list(session.exec(query.where(Poll.state != PollStatus.CANCELLED).order_by(col(Poll.number))))


def list_open_polls_for(session: Session, group_id: int, purpose: str) -> list[Poll]:
    """List the open polls that have a purpose, such as "nominations"."""
    query = select(Poll).where(Poll.group_id == group_id, Poll.state == PollStatus.OPEN, Poll.purpose == purpose)
    return list(session.exec(query.order_by(col(Poll.number))))


def list_unreviewed_group_ids(session: Session) -> list[int]:
    """List the groups that were published without a review of their private texts."""
    return list(session.exec(select(Group.id).where(col(Group.has_unreviewed_texts)).order_by(col(Group.id))))


UNREVIEWED_TEXTS_INBOX_QUERY = (
    select(Group.id)
    .join(Membership, col(Membership.group_id) == Group.id)
    .where(Membership.person_id == sa.bindparam("person"), IS_COORDINATOR_CONDITION, col(Group.has_unreviewed_texts))
)
"""The inbox query for the groups that the person coordinates, and that were published without a review."""
