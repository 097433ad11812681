"""The assignees of action items, and the items in a person's inbox."""

from collections.abc import Collection
from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import joinedload
from sqlmodel import col, select

from bot.ids import ParticipantNumber, PersonId
from storage.action_items.action_items import BY_DUE_DATE, IS_PENDING_CONDITION, select_in_state
from storage.action_items.tables import ActionAssignment, ActionItem, ActionItemStatus, Audience, AudienceEntry
from storage.db.base import (
    UtcDateTime,
    get_relationship,
)
from storage.db.session import Session
from storage.decisions.decisions import DecisionStatus
from storage.groups.tables import (
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Membership,
    Participant,
    select_rows_in_person_groups,
)
from storage.members.absences import Absence
from storage.members.memberships import (
    list_participants,
)


def set_assignees(session: Session, item: ActionItem, numbers: Collection[ParticipantNumber]) -> None:
    """Replace the assignees of an action item. Those who remain keep their rows, so they are not told again."""
    current = {assignment.participant_number: assignment for assignment in item.assignments}
    item.assignments = [
        current.get(assignee.number)
        or ActionAssignment(group_id=item.group_id, participant_number=assignee.number, participant=assignee)
        for assignee in list_participants(session, item.group_id, numbers)
    ]


def set_audience(item: ActionItem, audience: Audience) -> None:
    """Replace an action item's audience. A one-off item needs none, unless it is for a stakeholder group."""
    if item.occurrence_at is None and not audience.stakeholder_ids:
        audience = Audience()
    item.audience_entries = [
        *(AudienceEntry(group_id=item.group_id, participant_number=number) for number in audience.participant_numbers),
        *(AudienceEntry(group_id=item.group_id, stakeholder_id=row_id) for row_id in audience.stakeholder_ids),
    ]


def list_assignee_person_ids(
    session: Session, action_item_id: int, assigned_at: datetime | None = None
) -> list[PersonId]:
    """List the person ids of the members who still have to do it, or of those whom others assigned at a given time."""
    group_id = select(ActionItem.group_id).where(ActionItem.id == action_item_id).scalar_subquery()
    numbers = select(ActionAssignment.participant_number).where(
        ActionAssignment.action_item_id == action_item_id, IS_PENDING_CONDITION
    )
    if assigned_at is not None:
        numbers = numbers.where(ActionAssignment.assigned_at == assigned_at)
    query = select(col(Membership.person_id)).where(
        col(Membership.group_id) == group_id, col(Membership.number).in_(numbers), MEMBERSHIP_NOT_ENDED_CONDITION
    )
    return list(session.exec(query.order_by(col(Membership.number))))


class InboxAssignment(NamedTuple):
    """An action item in the inbox of one of its assignees."""

    item: ActionItem
    assignment: ActionAssignment
    is_new: bool
    """Whether somebody else assigned it to them recently."""


# The inbox and the notification planner run these queries very often, so they are built once, with parameters.
_NEW_SINCE = sa.bindparam("since", type_=UtcDateTime)
_WAS_AWAY = sa.exists().where(
    col(Absence.membership_id) == Membership.id,
    col(Absence.starts_at) <= ActionAssignment.assigned_at,
    col(Absence.ends_at) > _NEW_SINCE,
)
_IS_NEW = col(ActionAssignment.assigned_at).is_not(None) & (
    (col(ActionAssignment.assigned_at) > _NEW_SINCE) | _WAS_AWAY
)
_ASSIGNED = (
    select(ActionItem, ActionAssignment, _IS_NEW.label("is_new"))
    .join_from(ActionItem, ActionAssignment)
    .join(Membership, col(Membership.group_id) == ActionItem.group_id)
    .where(
        Membership.person_id == sa.bindparam("person_id"),
        Membership.number == ActionAssignment.participant_number,
        IS_PENDING_CONDITION,
        MEMBERSHIP_NOT_ENDED_CONDITION,
        ActionItem.state == ActionItemStatus.OPEN,
    )
    .options(
        joinedload(get_relationship(ActionAssignment.assigner)).joinedload(get_relationship(Participant.membership))
    )
    .order_by(*BY_DUE_DATE)
    .limit(sa.bindparam("limit"))
)
_ASSIGNED_DUE_OR_NEW = _ASSIGNED.where((col(ActionItem.due_at) <= sa.bindparam("until")) | _IS_NEW)


def list_assigned_to_person(
    session: Session, person_id: PersonId, limit: int, *, new_since: datetime, due_by: datetime | None = None
) -> list[InboxAssignment]:
    """List a person's open action items in all groups, by due date.

    An item is new if someone else assigned it after `new_since`, or during an absence that ended after that time.
    With `due_by`, only those are listed that are new or due by then.
    """
    query = _ASSIGNED if due_by is None else _ASSIGNED_DUE_OR_NEW
    params = {
        "person_id": person_id,
        "until": due_by,
        "since": new_since,
        "limit": limit,
    }
    return [InboxAssignment(*row) for row in session.exec(query, params=params).unique()]


def list_with_void_decision(session: Session, group_id: int) -> list[ActionItem]:
    """List a group's open action items whose decision has been superseded or set aside."""
    states = DecisionStatus.SUPERSEDED, DecisionStatus.SET_ASIDE
    query = select_in_state(group_id, ActionItemStatus.OPEN).where(col(ActionItem.decision_state).in_(states))
    return list(session.exec(query).unique())


ASSIGNED_INBOX_QUERY = select_rows_in_person_groups(
    ActionItem,
    col(ActionItem.state) == ActionItemStatus.OPEN,
    col(ActionAssignment.participant_number) == Membership.number,
).join(ActionAssignment, col(ActionAssignment.action_item_id) == ActionItem.id)
"""The inbox query for the person's open action items."""
