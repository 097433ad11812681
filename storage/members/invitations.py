"""The progress of a group's email invitations. There can be thousands, so the database counts them."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa

from bot.models.members import InvitationStatus, JoinMethod
from storage.db.session import Session
from storage.groups.tables import HAS_ACCOUNT, HAS_COME, MEMBERSHIP, is_sitting

_WAITS = MEMBERSHIP.c.invitation == InvitationStatus.WAITING
_HAS_ADDRESS = (MEMBERSHIP.c.invitation != InvitationStatus.NONE) | HAS_ACCOUNT
WAS_ASKED = (MEMBERSHIP.c.arrival == JoinMethod.INVITED) & ~_WAITS & _HAS_ADDRESS
"""Memberships of people whose invitation was sent, or who joined before it was."""


class Asked(NamedTuple):
    """The numbers of invitations that were sent, accepted, and added recently."""

    people: int
    came: int
    lately: int


def asked(session: Session, group_id: int, lately_from: datetime) -> Asked:
    """Count a group's sent invitations. Those added after `recent_since` count as recent."""
    counts = (
        sa.func.count(sa.case((condition, 1))) for condition in (HAS_COME, MEMBERSHIP.c.since > lately_from)
    )
    query = sa.select(sa.func.count(), *counts).select_from(MEMBERSHIP)
    statement = query.where(MEMBERSHIP.c.group_id == group_id, is_sitting(MEMBERSHIP), WAS_ASKED)
    return Asked(*session.exec(statement).one())


class PendingInvitation(NamedTuple):
    """An invitation that is not sent yet. `inviter_id` is the person who asked for it."""

    seat_id: int
    inviter_id: int | None


_INVITER = MEMBERSHIP.alias("inviter")


def waiting(session: Session, group_id: int) -> list[PendingInvitation]:
    """List the invitations that are not sent yet, in the order of the pasted list."""
    is_inviter = _INVITER.c.group_id == group_id, _INVITER.c.number == MEMBERSHIP.c.added_by
    inviter_id = sa.select(_INVITER.c.person_id).where(*is_inviter).limit(1).scalar_subquery()
    pending = sa.select(MEMBERSHIP.c.id, inviter_id).where(
        MEMBERSHIP.c.group_id == group_id, is_sitting(MEMBERSHIP), _WAITS
    )
    query = pending.order_by(MEMBERSHIP.c.id)
    return [PendingInvitation(*row) for row in session.exec(query).all()]
