"""Subscriptions to digests, and who receives which digest."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, delete, select

from bot.domain.members import GroupStatus
from bot.i18n import Text
from bot.ids import PersonId
from storage.db.base import Model, OnUndo, personal_column
from storage.db.session import Session
from storage.digests.schedules import DigestIssue, DigestSchedule, ScheduleAudience
from storage.groups.tables import (
    ACTIVE_MEMBERSHIP_CONDITION,
    HAS_JOINED_CONDITION,
    IS_COORDINATOR_CONDITION,
    IS_EMAIL_ONLY_CONDITION,
    PERSON_TIMEZONE_EXPRESSION,
    Group,
    Membership,
    Person,
)


class DigestSubscription(Model, table=True):
    """One person's choice whether to receive one group's digest."""

    __tablename__ = "digest_subscription"
    __undo__ = OnUndo.RESTORE

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    person_id: PersonId = personal_column(
        Text("your subscriptions to digests"), foreign_key="person.id", primary_key=True, index=True, sa_type=sa.Integer
    )
    is_active: bool = True
    """False for somebody who has unsubscribed from a digest that they would get by default."""


_CHOICE = (
    select(col(DigestSubscription.is_active))
    .where(DigestSubscription.group_id == Membership.group_id, DigestSubscription.person_id == Membership.person_id)
    .correlate(Membership)
    .scalar_subquery()
)
_RECEIVES_ISSUES = sa.func.coalesce(_CHOICE, IS_COORDINATOR_CONDITION)
_SUBSCRIBERS = select(col(Membership.person_id)).where(ACTIVE_MEMBERSHIP_CONDITION, _RECEIVES_ISSUES)


def is_subscribed(session: Session, group_id: int, person_id: PersonId) -> bool:
    """Return whether a member receives a group's digest. By default, only coordinators do."""
    query = _SUBSCRIBERS.where(Membership.group_id == group_id, Membership.person_id == person_id)
    return session.exec(query).first() is not None


def receives_digest(session: Session, group_id: int, person_id: PersonId) -> bool:
    """Return whether a member gets the group's issues, or the weekly digest of those without a chat."""
    query = select(col(Membership.person_id)).where(ACTIVE_MEMBERSHIP_CONDITION, _RECEIVES_ISSUES | _RECEIVES_WEEKLY)
    return (
        session.exec(query.where(Membership.group_id == group_id, Membership.person_id == person_id)).first()
        is not None
    )


def set_subscription(session: Session, group_id: int, person_id: PersonId, *, is_active: bool) -> None:
    """Subscribe or unsubscribe a member. A choice is stored only if it differs from their default."""
    own = col(DigestSubscription.group_id) == group_id, col(DigestSubscription.person_id) == person_id
    session.exec(delete(DigestSubscription).where(*own))
    receives = is_subscribed if is_active else receives_digest
    if receives(session, group_id, person_id) != is_active:
        session.add(DigestSubscription(group_id=group_id, person_id=person_id, is_active=is_active))


def list_subscriber_ids(session: Session, group_id: int) -> list[PersonId]:
    """List the person ids of the active members who receive a group's digest."""
    return sorted(session.exec(_SUBSCRIBERS.where(Membership.group_id == group_id)))


_IS_OWN_MEMBERSHIP = sa.and_(
    col(Membership.person_id) == sa.bindparam("person", type_=sa.Integer),
    ACTIVE_MEMBERSHIP_CONDITION,
    sa.exists().where(col(Group.id) == Membership.group_id, col(Group.status) != GroupStatus.CLOSED),
)
_OWN_SCHEDULES = (
    select(DigestSchedule)
    .join_from(Membership, DigestSchedule, col(DigestSchedule.group_id) == Membership.group_id)
    .where(_IS_OWN_MEMBERSHIP, _RECEIVES_ISSUES, DigestSchedule.audience == ScheduleAudience.COORDINATORS)
)
OTHER_TIMEZONE_INBOX_QUERY = _OWN_SCHEDULES.where(
    sa.exists().where(
        col(Person.id) == Membership.person_id,
        col(Group.id) == Membership.group_id,
        PERSON_TIMEZONE_EXPRESSION.not_in(("", col(Group.timezone))),
    )
)
"""The inbox query for the digests that a person receives from groups in another time zone."""
ISSUES_INBOX_QUERY = (
    select(DigestSchedule, DigestIssue)
    .join_from(Membership, DigestSchedule, col(DigestSchedule.group_id) == Membership.group_id)
    .join(DigestIssue, col(DigestIssue.digest_id) == DigestSchedule.id)
    .where(_IS_OWN_MEMBERSHIP, _RECEIVES_ISSUES, DigestSchedule.audience == ScheduleAudience.COORDINATORS)
)
"""The inbox query for the issues of the groups that a person coordinates or subscribes to."""
_RECEIVES_WEEKLY = sa.and_(
    IS_EMAIL_ONLY_CONDITION, HAS_JOINED_CONDITION, _CHOICE.is_(None), IS_COORDINATOR_CONDITION.is_not(True)
)
WEEKLY_INBOX_QUERY = select(Membership).where(_IS_OWN_MEMBERSHIP, _RECEIVES_WEEKLY)
"""The inbox query for the other memberships of a person without a chat."""


_ISSUES_SINCE = ISSUES_INBOX_QUERY.where(col(DigestIssue.period_end) > sa.bindparam("since")).order_by(
    col(DigestIssue.period_end), col(DigestSchedule.id)
)


def list_issues_for_person(
    session: Session, person_id: PersonId, since: datetime
) -> list[tuple[DigestSchedule, DigestIssue]]:
    """List the issues after a given time that a person receives, oldest first, each with its schedule."""
    return list(session.exec(_ISSUES_SINCE, params={"person": person_id, "since": since}))


def has_weekly_readers(session: Session, group_id: int) -> bool:
    """Return whether any of a group's members gets a weekly digest instead of the issues."""
    query = select(Membership.id).where(Membership.group_id == group_id, ACTIVE_MEMBERSHIP_CONDITION, _RECEIVES_WEEKLY)
    return session.exec(query.limit(1)).first() is not None


def list_weekly_memberships(session: Session, person_id: PersonId, joined_before: datetime) -> list[Membership]:
    """List the memberships for which a person without a chat gets a weekly digest instead of the issues."""
    query = WEEKLY_INBOX_QUERY.where(Membership.joined_at < joined_before).order_by(col(Membership.id))
    return list(session.exec(query, params={"person": person_id}))


def list_schedules_in_other_timezones(session: Session, person_id: PersonId) -> list[DigestSchedule]:
    """List the digests that a person receives from groups in another time zone."""
    return list(session.exec(OTHER_TIMEZONE_INBOX_QUERY.order_by(col(DigestSchedule.id)), params={"person": person_id}))
