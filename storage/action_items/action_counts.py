"""Counting action items."""

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.ids import ParticipantNumber
from storage.action_items.action_items import (
    BY_DUE_DATE,
    IS_PENDING_CONDITION,
    SERIES_COUNT,
    SERIES_ID,
    created_since_condition,
    find_by_number,
    select_matching,
)
from storage.action_items.tables import ActionAssignment, ActionItem, ActionItemStatus
from storage.db.base import (
    UtcDateTime,
)
from storage.db.session import Session
from storage.groups.tables import (
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Membership,
    StakeholderGroup,
)
from storage.members.memberships import (
    select_latest_membership_id,
)


class OpenCounts(NamedTuple):
    """The numbers of open action items. A series counts once, except in `occurrences`."""

    open: int
    overdue: int
    occurrences: int


def count_open_items(
    session: Session,
    group_id: int,
    now: datetime,
    *,
    assignees: Sequence[ParticipantNumber] | None = None,
    label: str = "",
    since: datetime | None = None,
) -> OpenCounts:
    """Count the open action items that `list_action_items` lists with the same filters."""
    query = select_matching(group_id, ActionItemStatus.OPEN, assignees, label, since)
    overdue = SERIES_COUNT.filter(col(ActionItem.due_at) <= now)
    assert query.whereclause is not None
    return OpenCounts(*session.exec(select(SERIES_COUNT, overdue, func.count()).where(query.whereclause)).one())


def count_by_state(session: Session, group_id: int, since: datetime) -> dict[ActionItemStatus, int]:
    """Count the action items that were created from `since` on. States without any are omitted."""
    query = select(ActionItem.state, func.count()).where(created_since_condition(group_id, since))
    return dict(session.exec(query.group_by(col(ActionItem.state))).all())


def count_overdue(session: Session, group_id: int, since: datetime, now: datetime) -> int:
    """Count the overdue action items that were created from `since` on."""
    query = select(func.count()).where(
        created_since_condition(group_id, since),
        ActionItem.state == ActionItemStatus.OPEN,
        col(ActionItem.due_at) <= now,
    )
    return session.exec(query).one()


_SERIES_DUE_AT = func.min(col(ActionItem.due_at)).over(partition_by=SERIES_ID)
_NEXT_DUE = (
    select(ActionItem)
    .where(ActionItem.group_id == sa.bindparam("group_id"), ActionItem.state == ActionItemStatus.OPEN)
    .order_by((sa.bindparam("now", type_=UtcDateTime) >= _SERIES_DUE_AT).is_(True), *BY_DUE_DATE)
    .limit(1)
)


def find_next_due(session: Session, group_id: int, now: datetime) -> ActionItem | None:
    """Return the open action item that is due next or, if all are overdue, the oldest.

    As in `count_open_items`, a series is overdue if any of its occurrences is.
    """
    return session.exec(_NEXT_DUE, params={"group_id": group_id, "now": now}).unique().first()


def summarize_undated(session: Session, group_id: int) -> tuple[int, ActionItem | None]:
    """Return the number of a group's open action items without a date, and the oldest."""
    query = select(func.count(), func.min(col(ActionItem.number))).where(
        ActionItem.group_id == group_id,
        ActionItem.state == ActionItemStatus.OPEN,
        col(ActionItem.due_at).is_(None),
    )
    count, number = session.exec(query).one()
    return count, find_by_number(session, group_id, number) if count else None


def count_open_by_assignee(session: Session, group_id: int, since: datetime) -> dict[ParticipantNumber, int]:
    """Count open action items by participant number, for everyone who has had one from `since` on."""
    query = (
        select(
            ActionAssignment.participant_number,
            func.count().filter(col(ActionItem.state) == ActionItemStatus.OPEN, IS_PENDING_CONDITION),
        )
        .join(ActionItem)
        .where(created_since_condition(group_id, since))
        .group_by(col(ActionAssignment.participant_number))
    )
    return dict(session.exec(query).all())


_ASSIGNED_COUNT = sa.select(func.count(col(ActionAssignment.action_item_id).distinct())).where(
    col(ActionAssignment.group_id) == sa.bindparam("group_id"),
    col(ActionAssignment.assigner_number) == sa.bindparam("assigner"),
    col(ActionAssignment.assigned_at) >= sa.bindparam("since"),
)


def count_assigned_to_others(session: Session, group_id: int, participant: ParticipantNumber, since: datetime) -> int:
    """Count the action items that a participant has assigned to others from `since` on."""
    ((count,),) = session.read_all(_ASSIGNED_COUNT, group_id=group_id, assigner=participant, since=since)
    return int(count)


def count_by_stakeholder(session: Session, group_id: int, since: datetime, until: datetime) -> dict[str, int]:
    """Count the action items of each stakeholder group that are open, or ended after `since`.

    Those added after `until` are left out.
    """
    query = (
        select(StakeholderGroup.name, func.count(sa.distinct(col(ActionItem.id))))
        .join_from(ActionItem, ActionAssignment, col(ActionAssignment.action_item_id) == ActionItem.id)
        .join(
            Membership,
            col(Membership.id)
            == select_latest_membership_id(col(ActionItem.group_id), col(ActionAssignment.participant_number)),
        )
        .join(StakeholderGroup, col(StakeholderGroup.id) == Membership.stakeholder_id)
        .where(
            ActionItem.group_id == group_id,
            (col(ActionItem.state) == ActionItemStatus.OPEN) | (col(ActionItem.ended_at) > since),
            ActionItem.created_at <= until,
            MEMBERSHIP_NOT_ENDED_CONDITION,
        )
        .group_by(col(StakeholderGroup.id), col(StakeholderGroup.name), col(StakeholderGroup.position))
        .order_by(col(StakeholderGroup.position))
    )
    return dict(session.exec(query).all())
