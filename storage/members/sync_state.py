"""The channels that accounts have left, their platform roles, absent members, and acting coordinators."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef, ChannelRef
from bot.errors import Hindrance
from bot.models.members import Role
from storage.db.session import Session
from storage.engine import dead_letters
from storage.groups import groups
from storage.groups.tables import (
    COORDINATES,
    FACILITATES,
    GONE,
    GROUP,
    PRESENT,
    SEAT,
    SITTING,
    AccountRow,
    SeatRow,
    in_own_groups,
    is_sitting,
)
from storage.members.disqualifications import is_disqualified


class Whereabouts(NamedTuple):
    """An account, with the channels and workspaces that it has left."""

    account: AccountRef
    left: tuple[str, ...]

    def has_left(self, channel: ChannelRef) -> bool:
        """Return whether the account has left a channel or its workspace."""
        return any(_is_in(channel, place) for place in self.left)

    def could_be_in(self, channel: ChannelRef) -> bool:
        """Return whether the account has access to a channel's workspace. Discord accounts belong to no server."""
        return self.account.platform == channel.platform and self.account.space in ("", channel.space)


def _is_in(channel: ChannelRef, place: str) -> bool:
    """Return whether `place` is the channel or contains it. `discord:/` is all of Discord."""
    address, around = str(channel), place.replace(":/", ":")
    return address == place or (place.endswith("/") and address.startswith(around))


def _list_accounts(session: Session, person_id: int) -> list[AccountRow]:
    return list(session.exec(select(AccountRow).where(AccountRow.person_id == person_id)))


def note(session: Session, account: AccountRef, place: ChannelRef, *, here: bool) -> None:
    """Record that an account is in a channel, or has left it. A reference without a channel means the workspace."""
    row = session.exec(select(AccountRow).where(AccountRow.ref == str(account))).first()
    if row is None or (not here and str(place) in row.gone_from):
        return
    left = row.gone_from
    updated = (
        tuple(address for address in left if not _is_in(place, address)) if here else (*left, str(place))
    )
    if updated != left:  # Any assignment would count as a write.
        row.gone_from = updated


def roles_of(session: Session, person_id: int) -> set[str]:
    """Return the ids of the mapped platform roles that any of a person's accounts has."""
    return {role for account in _list_accounts(session, person_id) for role in account.roles}


def note_roles(
    session: Session, person_id: int, account: AccountRef, has: set[str], lost: set[str]
) -> set[str]:
    """Record the platform roles that an account has or has lost, and return those that changed."""
    query = select(AccountRow).where(AccountRow.person_id == person_id, AccountRow.ref == str(account))
    row = session.exec(query).one()
    before = set(row.roles)
    after = (before - lost) | has
    if after != before:
        row.roles = tuple(sorted(after))
    return after ^ before


def groups_ever(session: Session, person_id: int) -> list[int]:
    """List the ids of a person's current and former groups, in order."""
    query = select(SeatRow.group_id).where(SeatRow.person_id == person_id).distinct()
    return list(session.exec(query.order_by(col(SeatRow.group_id))))


def has_left(session: Session, person_id: int, group_id: int, without: str = "") -> bool:
    """Return whether a person has left all of a group's channels that they were in, ignoring the channel `without`.

    This is never true of somebody who takes part only by email.
    """
    channels = [ChannelRef.parse(each) for each in groups.homes(session, group_id) if each != without]
    known = [
        Whereabouts(AccountRef.parse(row.ref), row.gone_from) for row in _list_accounts(session, person_id)
    ]
    left, closed = False, set[str]()
    if len(channels) > 1:  # Nobody can follow the group in a channel where the bot cannot post.
        shut = Hindrance.SHUT_OUT
        closed = {address for address, _, why in dead_letters.in_homes(session, group_id) if why == shut}
    for where in known:
        for channel in channels:
            if where.has_left(channel):
                left = True
            elif where.could_be_in(channel) and str(channel) not in closed:
                return False
    return left


# Members who are gone


class Gone(NamedTuple):
    """A member who has left the group's channels or lost their platform role."""

    number: int
    name: str
    lost_role: bool


def gone(session: Session, group_id: int) -> list[Gone]:
    """List the approved members who are gone, the earliest first."""
    query = (
        select(SeatRow.number, SeatRow.name, SeatRow.lost_role)
        .where(SeatRow.group_id == group_id, SITTING, GONE, ~col(SeatRow.pending))
        .order_by(col(SeatRow.gone_at), col(SeatRow.id))
    )
    return [Gone(*row) for row in session.exec(query).all()]


_OTHER = SEAT.alias("other")
ANYBODY_GONE = in_own_groups(_OTHER, COORDINATES, _OTHER.c.gone_at.is_not(None), is_sitting(_OTHER))
"""For `Overview.sought`."""


# Acting coordinators

_LENT = SEAT.c.lent_role == Role.COORDINATOR
STANDS_IN = sa.select(SEAT.c.id).where(
    SEAT.c.person_id == sa.bindparam("person", type_=sa.Integer), SITTING, _LENT
)
"""For `Overview.sought`."""


def keep_coordinated(session: Session, group_id: int, now: datetime) -> None:
    """Make the facilitators acting coordinators while no coordinator is present, unless they were voted out."""
    in_group = col(SeatRow.group_id) == group_id
    coordinators = select(SeatRow.id).where(in_group, PRESENT, SeatRow.role == Role.COORDINATOR)
    if session.exec(coordinators.limit(1)).first() is None:
        eligible = sa.update(SeatRow).where(in_group, FACILITATES, ~is_disqualified(now))
        session.exec(eligible.values(lent_role=Role.COORDINATOR))
        return
    for row in session.exec(select(SeatRow).where(in_group, _LENT)).all():
        # A member who has the current turn remains a facilitator until it ends.
        row.lent_role = None if row.lent_until is None else Role.FACILITATOR


def stands_in(session: Session, person_id: int) -> list[tuple[int, str]]:
    """List the id and name of each group in which a person is an acting coordinator."""
    query = sa.select(GROUP.c.id, GROUP.c.name).join(SEAT, SEAT.c.group_id == GROUP.c.id)
    query = query.where(SEAT.c.person_id == person_id, SITTING, _LENT).order_by(GROUP.c.id)
    return [(group_id, name) for group_id, name in session.exec(query).all()]
