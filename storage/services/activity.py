"""Counts of the open polls and action items of groups, and who facilitates them."""

from collections.abc import Hashable
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import col, func, select

from bot.addresses import GROUP_ID_LINK_PREFIX
from bot.domain.members import GroupStatus, Role, is_active_member
from bot.frozen import frozen
from bot.ids import PersonId
from storage.action_items.action_items import SERIES_COUNT
from storage.action_items.tables import ActionItem
from storage.db.session import Session
from storage.groups.tables import (
    DEACTIVATED_MEMBERSHIP_CONDITION,
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Group,
    Membership,
    current_membership_condition,
)
from storage.members import memberships
from storage.polls.polls import Poll
from storage.polls.voter_rolls import RollEntry


@frozen
class GroupActivity:
    """One of a person's groups, with their status in it and the numbers of its open items."""

    group_id: int
    group_name: str
    role: Role
    is_pending_approval: bool
    is_deactivated: bool
    has_lost_platform_role: bool
    open_poll_count: int
    open_action_item_count: int
    missed_poll_count: int
    """Open polls that began before the person joined."""
    facilitator_name: str | None
    """The name of the member who has the current turn."""
    slug: str = ""
    """The slug of its web page, or empty."""

    @property
    def address(self) -> str:
        """The first segment of its URLs, as in `GroupProfile.address`."""
        return self.slug or f"{GROUP_ID_LINK_PREFIX}{self.group_id}"

    @property
    def is_active(self) -> bool:
        """Whether they are approved and have not left its channels."""
        return is_active_member(is_pending=self.is_pending_approval, is_deactivated=self.is_deactivated)

    @property
    def is_coordinator(self) -> bool:
        """Whether they are one of its active coordinators."""
        return self.role is Role.COORDINATOR and self.is_active


class OpenItemCounts(NamedTuple):
    """The numbers of a group's open items."""

    poll_count: int
    action_item_count: int
    liaison_request_count: int | None
    """None if the group has never sent or received one."""


def _count_open(model: type[Poll | ActionItem], *conditions: sa.ColumnElement[bool]) -> sa.ScalarSelect[int]:
    is_open = (col(model.group_id) == Group.id, col(model.state) == "open", *conditions)
    count = SERIES_COUNT if model is ActionItem else func.count()
    return select(count).where(*is_open).correlate(Group, Membership).scalar_subquery()


_OTHER = aliased(Membership, name="other")
_FACILITATOR = (
    select(_OTHER.name)
    .where(_OTHER.group_id == Group.id, current_membership_condition(_OTHER))
    .where(col(_OTHER.temporary_role).is_not(None), col(_OTHER.temporary_role_until) > sa.bindparam("now"))
    .limit(1)
    .scalar_subquery()
)
# Automatic correlation would reach only the directly enclosing query.
_IS_ON_ROLL = (
    sa.exists()
    .where(col(RollEntry.poll_id) == Poll.id, col(RollEntry.number) == Membership.number)
    .correlate(Poll, Membership)
)
# Built once, because the inbox runs it.
_OWN_GROUPS = (
    sa.select(
        col(Group.id),
        col(Group.name),
        col(Membership.role),
        col(Membership.is_pending_approval),
        DEACTIVATED_MEMBERSHIP_CONDITION,
        col(Membership.has_lost_platform_role),
        _count_open(Poll),
        _count_open(ActionItem),
        _count_open(Poll, col(Poll.opens_at) <= Membership.joined_at, ~_IS_ON_ROLL),
        _FACILITATOR,
        col(Group.slug),
    )
    .join(Membership, col(Membership.group_id) == Group.id)
    .where(
        col(Membership.person_id) == sa.bindparam("person_id"),
        MEMBERSHIP_NOT_ENDED_CONDITION,
        col(Group.status) != GroupStatus.CLOSED,
    )
    .order_by(col(Group.normalized_name), col(Group.id))
)


def list_group_activity(session: Session, person_id: PersonId, now: datetime) -> list[GroupActivity]:
    """List a person's open groups by name, with the numbers of their open items."""
    rows = session.exec(_OWN_GROUPS, params={"person_id": person_id, "now": now}).all()
    return [GroupActivity(*row) for row in rows]


_OPEN_ITEM_COUNTS = select(_count_open(Poll), _count_open(ActionItem)).where(Group.id == sa.bindparam("group_id"))


@cache
def _select_open_item_counts(request_count: Any) -> sa.Executable:
    return _OPEN_ITEM_COUNTS.add_columns(sa.null() if request_count is None else request_count)


def count_open_items(session: Session, group_id: int, request_count: Hashable) -> OpenItemCounts:
    """Count a group's open items in one statement. `request_count` is that of `open_request_count_hook`, or None."""
    (row,) = session.read_all(_select_open_item_counts(request_count), group_id=group_id)
    return OpenItemCounts(*row)


def list_facilitator_names(session: Session, group_id: int) -> list[str]:
    """List the names of those who have the current turn or, if nobody has, of the facilitators."""
    facilitators = memberships.list_facilitators(session, group_id)
    on_turn = [member.name for member in facilitators if member.temporary_role]
    return on_turn or [member.name for member in facilitators if member.effective_role is Role.FACILITATOR]
