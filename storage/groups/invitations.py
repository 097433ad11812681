"""How far the invitations of a group have come. There may be thousands, so the database counts them."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa

from bot.people import Arrival, Invitation
from storage.db.prepared import Statement
from storage.db.query import one, rows
from storage.groups.tables import HAS_ACCOUNT, HAS_COME, SEAT, is_sitting

_WAITS = SEAT.c.invitation == sa.literal(Invitation.WAITING.value)
_HAS_ADDRESS = (SEAT.c.invitation != sa.literal(Invitation.NONE.value)) | HAS_ACCOUNT
WAS_ASKED = (SEAT.c.arrival == sa.literal(Arrival.INVITED.value)) & ~_WAITS & _HAS_ADDRESS
"""Seats of people whose invitation was sent, or who came without it."""


class Asked(NamedTuple):
    """How many `people` were asked, how many of them `came`, and how many got their seat `lately`."""

    people: int
    came: int
    lately: int


@one(Asked)
def asked(group_id: int, lately_from: datetime) -> Statement:
    some = (sa.func.count(sa.case((each, 1))) for each in (HAS_COME, SEAT.c.since > lately_from))
    query = sa.select(sa.func.count(), *some).select_from(SEAT)
    return query.where(SEAT.c.group_id == group_id, is_sitting(SEAT), WAS_ASKED)


class PendingInvitation(NamedTuple):
    """An invitation that is not sent yet. `inviter_id` is the person who asked for it."""

    seat_id: int
    inviter_id: int | None


@rows(PendingInvitation)
def waiting(group_id: int) -> Statement:
    """List the invitations that are not sent yet, in the order of the pasted list."""
    inviter = SEAT.alias("inviter")
    is_inviter = inviter.c.group_id == group_id, inviter.c.number == SEAT.c.added_by
    inviter_id = sa.select(inviter.c.person_id).where(*is_inviter).limit(1).scalar_subquery()
    pending = sa.select(SEAT.c.id, inviter_id).where(SEAT.c.group_id == group_id, is_sitting(SEAT), _WAITS)
    return pending.order_by(SEAT.c.id)
