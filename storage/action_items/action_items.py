"""Finding and listing action items."""

from collections.abc import Collection, Sequence
from datetime import UTC, datetime
from enum import StrEnum
from typing import Any

import sqlalchemy as sa
from sqlalchemy.orm import selectinload
from sqlmodel import col, func, select
from sqlmodel.sql.expression import SelectOfScalar

from bot.ids import EntityTitle, ParticipantNumber
from storage.action_items.tables import FINAL_STATUSES, ActionAssignment, ActionItem, ActionItemStatus, ProgressNote
from storage.audit_kinds import ActionItemAudit
from storage.audit_tables import IS_STANDING_CONDITION, AuditEntry
from storage.db.base import (
    UtcDateTime,
    format_short_id,
    get_relationship,
    make_short_id_expression,
)
from storage.db.session import Session
from storage.groups.tables import (
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Group,
    Membership,
)

#
# The join to the assignments repeats an action item for each assignee. `unique()` removes the repetitions.


SERIES_ID = func.coalesce(col(ActionItem.first_id), col(ActionItem.id))
SERIES_COUNT = func.count(SERIES_ID.distinct())
"""The number of action items, in which all occurrences of a series count as one."""


BY_DUE_DATE = (col(ActionItem.due_at).is_(None), col(ActionItem.due_at), col(ActionItem.id))


def select_in_state(group_id: int, state: ActionItemStatus) -> SelectOfScalar[ActionItem]:
    """Select a group's action items in one state."""
    return select(ActionItem).where(ActionItem.group_id == group_id, ActionItem.state == state)


def created_since_condition(group_id: int, since: datetime) -> sa.ColumnElement[bool]:
    """Build the condition for a group's action items that were created from a given time on."""
    return (col(ActionItem.group_id) == group_id) & (col(ActionItem.created_at) >= since)


IS_PENDING_CONDITION = col(ActionAssignment.done_at).is_(None)


def _is_assigned_to(participants: Collection[ParticipantNumber], state: ActionItemStatus) -> sa.ColumnElement[bool]:
    """Match the action items of some participants. An open one is no longer theirs once their part is done."""
    is_theirs = col(ActionAssignment.participant_number).in_(participants)
    return col(ActionItem.assignments).any(
        is_theirs & IS_PENDING_CONDITION if state is ActionItemStatus.OPEN else is_theirs
    )


def list_with_own_timezone(session: Session, group_id: int, participant: ParticipantNumber) -> list[ActionItem]:
    """List the items that have a series or a zone other than the group's, and that a participant has had a hand in."""
    acted_on = select(AuditEntry.subject).where(AuditEntry.group_id == group_id, AuditEntry.actor_number == participant)
    assigned = select(ActionAssignment.action_item_id).where(ActionAssignment.participant_number == participant)
    query = select(ActionItem).join(Group, col(Group.id) == ActionItem.group_id)
    query = query.where(
        ActionItem.group_id == group_id,
        (col(ActionItem.due_timezone) != Group.timezone) | col(ActionItem.series).is_not(None),
        (col(ActionItem.creator_number) == participant)
        | col(ActionItem.id).in_(assigned.where(ActionAssignment.action_item_id == ActionItem.id))
        | make_short_id_expression(ActionItem, "A").in_(acted_on),
    )
    return list(session.exec(query).unique())


def list_repeating(session: Session, group_id: int) -> list[ActionItem]:
    """List the newest action item of each series that was not cancelled."""
    is_running = col(ActionItem.ended_at).is_(None) | (col(ActionItem.state) == ActionItemStatus.DONE)
    query = select(ActionItem).where(ActionItem.group_id == group_id, col(ActionItem.series).is_not(None), is_running)
    return list(session.exec(query.order_by(col(ActionItem.number))).unique())


def find_next_occurrence(session: Session, action_item_id: int) -> ActionItem | None:
    """Return the action item that follows one in its series."""
    return session.exec(select(ActionItem).where(ActionItem.previous_id == action_item_id)).unique().one_or_none()


def list_later_open_occurrences(session: Session, item: ActionItem) -> list[ActionItem]:
    """List the open action items that follow one in its series, earliest first."""
    query = select(ActionItem).where(
        ActionItem.group_id == item.group_id,
        ActionItem.state == ActionItemStatus.OPEN,
        ActionItem.first_id == (item.first_id or item.id),
        ActionItem.number > item.number,
    )
    return list(session.exec(query.order_by(col(ActionItem.number))).unique())


def find_by_number(session: Session, group_id: int, number: int) -> ActionItem | None:
    """Return the group's action item with this number."""
    query = select(ActionItem).where(ActionItem.group_id == group_id, ActionItem.number == number)
    return session.exec(query).unique().one_or_none()


def find_by_key(session: Session, key: str) -> ActionItem | None:
    """Return the action item with this key, of any group."""
    return session.exec(select(ActionItem).where(ActionItem.key == key)).unique().one_or_none()


def list_action_items(
    session: Session,
    group_id: int,
    state: ActionItemStatus,
    limit: int,
    *,
    offset: int = 0,
    assignees: Sequence[ParticipantNumber] | None = None,
    label: str = "",
    since: datetime | None = None,
    overdue_at: datetime | None = None,
) -> list[ActionItem]:
    """List a page of a group's action items in a state, by due date.

    Args:
        limit: The size of the page.
        offset: The number of items to skip.
        assignees: Only those of these participants. An empty list selects the unassigned ones.
        label: Only those with this normalised label.
        since: Only those created from this time on.
        overdue_at: Only those that were due by this time.
    """
    query = select_matching(group_id, state, assignees, label, since)
    if overdue_at:
        query = query.where(col(ActionItem.due_at) <= overdue_at)
    return list(session.exec(query.order_by(*BY_DUE_DATE).limit(limit).offset(offset)).unique())


def select_matching(
    group_id: int,
    state: ActionItemStatus,
    assignees: Sequence[ParticipantNumber] | None,
    label: str,
    since: datetime | None,
) -> SelectOfScalar[ActionItem]:
    """Select a group's action items that match the filters of a list."""
    query = select_in_state(group_id, state)
    if assignees:
        query = query.where(_is_assigned_to(assignees, state))
    elif assignees is not None:
        query = query.where(~col(ActionItem.assignments).any())
    if label:
        query = query.where(col(ActionItem.normalized_label) == label)
    if since:
        query = query.where(col(ActionItem.created_at) >= since)
    return query


def list_due_by(session: Session, group_id: int, end: datetime) -> Sequence[ActionItem]:
    """List a group's open action items that are due by a time, by due date. A digest's sections share one statement."""

    def read() -> Sequence[ActionItem]:
        query = select_in_state(group_id, ActionItemStatus.OPEN).where(col(ActionItem.due_at) <= end)
        return session.exec(query.order_by(*BY_DUE_DATE)).unique().all()

    return session.read_once((list_due_by, group_id, end), read)


def list_due_after(session: Session, group_id: int, since: datetime) -> list[ActionItem]:
    """List the action items in any state that are due after a given time, earliest first."""
    query = select(ActionItem).where(col(ActionItem.group_id) == group_id, col(ActionItem.due_at) > since)
    return list(session.exec(query.order_by(*BY_DUE_DATE)).unique())


def list_completed(session: Session, group_id: int, since: datetime) -> list[ActionItem]:
    """List a group's action items that were completed after a given time, by due date."""
    query = select_in_state(group_id, ActionItemStatus.DONE).where(col(ActionItem.ended_at) > since)
    return list(session.exec(query.order_by(*BY_DUE_DATE)).unique())


def list_open_created_by(session: Session, group_id: int, participant: ParticipantNumber) -> list[ActionItem]:
    """List the open action items that a participant added, oldest first."""
    query = select_in_state(group_id, ActionItemStatus.OPEN).where(col(ActionItem.creator_number) == participant)
    return list(session.exec(query.order_by(col(ActionItem.id))).unique())


def list_open_with_texts(session: Session, group_id: int, texts: Collection[str]) -> list[ActionItem]:
    """List the open action items that have one of some titles."""
    query = select_in_state(group_id, ActionItemStatus.OPEN).where(col(ActionItem.text).in_(texts))
    return list(session.exec(query).unique())


def list_added_between(session: Session, group_id: int, start: datetime, end: datetime) -> list[ActionItem]:
    """List the action items that people added in a period, oldest first. Later occurrences are left out."""
    query = select(ActionItem).where(
        created_since_condition(group_id, start), ActionItem.created_at <= end, col(ActionItem.first_id).is_(None)
    )
    return list(session.exec(query.order_by(col(ActionItem.number))).unique())


def list_open_for_polls(session: Session, group_id: int, poll_ids: Collection[int]) -> list[ActionItem]:
    """List the open action items that follow up some polls, by due date."""
    if not poll_ids:
        return []
    query = select_in_state(group_id, ActionItemStatus.OPEN).where(col(ActionItem.poll_id).in_(poll_ids))
    return list(session.exec(query.order_by(*BY_DUE_DATE)).unique())


def list_open_with_notes(session: Session, group_id: int, since: datetime) -> list[ActionItem]:
    """List a group's open action items that got a readable note after a given time, by due date."""
    is_readable = ~col(ProgressNote.is_deleted) & col(ProgressNote.hiding_seq).is_(None)
    has_note = col(ActionItem.notes).any(is_readable & (col(ProgressNote.created_at) > since))
    query = select_in_state(group_id, ActionItemStatus.OPEN).where(has_note)
    query = query.options(selectinload(get_relationship(ActionItem.notes)))
    return list(session.exec(query.order_by(*BY_DUE_DATE)).unique())


def list_labels(session: Session, group_id: int, since: datetime) -> list[str]:
    """List the labels of the action items that were created from `since` on, alphabetically."""
    label = col(ActionItem.normalized_label)
    query = select(func.min(ActionItem.label)).where(created_since_condition(group_id, since), label != "")
    return list(session.exec(query.group_by(label).order_by(label)).all())


class ActionItemOrder(StrEnum):
    """The order of a list of action items. A leading hyphen reverses it."""

    DUE = "due"
    DUE_DESCENDING = "-due"
    ID = "id"
    ID_DESCENDING = "-id"
    TEXT = "text"
    TEXT_DESCENDING = "-text"


_NO_DUE_DATE = sa.literal(datetime(9000, 1, 1, tzinfo=UTC), UtcDateTime)


_SORT_KEYS: dict[str, sa.SQLColumnExpression[Any]] = {
    "due": func.coalesce(col(ActionItem.due_at), _NO_DUE_DATE),
    "id": col(ActionItem.number),
    "text": func.lower(col(ActionItem.text)),
}


def search_action_items(
    session: Session,
    group_id: int,
    since: datetime,
    *,
    state: ActionItemStatus,
    text: str,
    participant: ParticipantNumber | None,
    stakeholder_id: int | None,
    label: str,
    poll_short_id: str | None,
    kept_number: int | None = None,
    due_by: datetime | None = None,
    order: ActionItemOrder,
    after_number: int | None,
    limit: int,
) -> list[ActionItem]:
    """List the matching action items that follow the item `after_number` in the given order.

    The item `kept_number` matches whatever its state and assignees.
    """
    scope = created_since_condition(group_id, since)
    assignees = col(ActionItem.assignments)
    is_kept = col(ActionItem.number) == kept_number if kept_number else sa.false()
    query = select(ActionItem).where(scope, (col(ActionItem.state) == state) | is_kept)
    if text:
        query = query.where(col(ActionItem.text).icontains(text, autoescape=True))
    if participant:
        query = query.where(_is_assigned_to([participant], state) | is_kept)
    if stakeholder_id:
        members = select(Membership.number).where(
            Membership.group_id == group_id,
            Membership.stakeholder_id == stakeholder_id,
            MEMBERSHIP_NOT_ENDED_CONDITION,
        )
        query = query.where(assignees.any(col(ActionAssignment.participant_number).in_(members)))
    if label:
        query = query.where(col(ActionItem.normalized_label) == label)
    if poll_short_id:
        query = query.where(ActionItem.poll_short_id == poll_short_id)
    if due_by:
        query = query.where(col(ActionItem.due_at) <= due_by)
    key = _SORT_KEYS[order.removeprefix("-")]
    number = col(ActionItem.number)
    is_descending = order.startswith("-")
    if after_number:
        last_key = select(key).where(scope, number == after_number).correlate(None).scalar_subquery()
        row = sa.tuple_(key, number)
        last = sa.tuple_(last_key, sa.literal(after_number))
        query = query.where(row < last if is_descending else row > last)
    query = query.order_by(key.desc(), number.desc()) if is_descending else query.order_by(key, number)
    return list(session.exec(query.limit(limit)).unique())


ACTION_ITEM_EVENT_QUERY = (
    sa.select(
        col(AuditEntry.seq),
        col(AuditEntry.created_at),
        col(AuditEntry.kind),
        col(ActionItem.number),
        col(AuditEntry.body),
    )
    .join_from(
        ActionItem,
        AuditEntry,
        (col(AuditEntry.group_id) == ActionItem.group_id)
        & (col(AuditEntry.subject) == make_short_id_expression(ActionItem, "A")),
    )
    .where(
        col(AuditEntry.kind).in_(
            (ActionItemAudit.ADDED, ActionItemAudit.REOPENED, ActionItemAudit.RESCHEDULED, *FINAL_STATUSES)
        ),
        IS_STANDING_CONDITION,
    )
)


def list_titles(session: Session, group_id: int) -> list[EntityTitle]:
    """List the texts of all of a group's action items, newest first."""
    query = select(ActionItem.number, ActionItem.text, col(ActionItem.ended_at).is_(None)).where(
        ActionItem.group_id == group_id
    )
    return [
        EntityTitle(format_short_id("A", number), text, is_open)
        for number, text, is_open in session.exec(query.order_by(col(ActionItem.number).desc()))
    ]
