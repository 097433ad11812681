"""The channels that accounts have left, their platform roles, deactivated members, and acting coordinators."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef, ChannelRef
from bot.errors import DeliveryFailure
from bot.models.members import Role
from storage.db.session import Session
from storage.engine import dead_letters
from storage.groups import groups
from storage.groups.tables import (
    GONE,
    GROUP,
    IS_ACTIVE,
    IS_COORDINATOR,
    IS_CURRENT,
    IS_FACILITATOR,
    MEMBERSHIP,
    AccountRow,
    MembershipRow,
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
        return any(_is_in(channel, container) for container in self.left)

    def could_be_in(self, channel: ChannelRef) -> bool:
        """Return whether the account has access to a channel's workspace. Discord accounts belong to no server."""
        return self.account.platform == channel.platform and self.account.space in ("", channel.space)


def _is_in(channel: ChannelRef, place: str) -> bool:
    """Return whether `container` is the channel or contains it. `discord:/` is all of Discord."""
    address, prefix = str(channel), place.replace(":/", ":")
    return address == place or (place.endswith("/") and address.startswith(prefix))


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
    query = select(MembershipRow.group_id).where(MembershipRow.person_id == person_id).distinct()
    return list(session.exec(query.order_by(col(MembershipRow.group_id))))


def has_left(session: Session, person_id: int, group_id: int, without: str = "") -> bool:
    """Return whether a person has left all of a group's channels that they were in, except `ignored_address`.

    This is never true of somebody who takes part only by email.
    """
    channels = [
        ChannelRef.parse(address)
        for address in groups.list_channel_addresses(session, group_id)
        if address != without
    ]
    known = [
        Whereabouts(AccountRef.parse(row.ref), row.gone_from) for row in _list_accounts(session, person_id)
    ]
    left, blocked = False, set[str]()
    if len(channels) > 1:  # Nobody can follow the group in a channel where the bot cannot post.
        shut_out = DeliveryFailure.SHUT_OUT
        blocked = {
            address for address, _, failure in dead_letters.in_homes(session, group_id) if failure == shut_out
        }
    for presence in known:
        for channel in channels:
            if presence.has_left(channel):
                left = True
            elif presence.could_be_in(channel) and str(channel) not in blocked:
                return False
    return left


# Deactivated members


class Gone(NamedTuple):
    """A member who has left the group's channels or lost their platform role."""

    number: int
    name: str
    lost_role: bool


def gone(session: Session, group_id: int) -> list[Gone]:
    """List the approved members who are deactivated, the earliest first."""
    query = (
        select(MembershipRow.number, MembershipRow.name, MembershipRow.lost_role)
        .where(MembershipRow.group_id == group_id, IS_CURRENT, GONE, ~col(MembershipRow.pending))
        .order_by(col(MembershipRow.gone_at), col(MembershipRow.id))
    )
    return [Gone(*row) for row in session.exec(query).all()]


_OTHER = MEMBERSHIP.alias("other")
ANYBODY_GONE = in_own_groups(_OTHER, IS_COORDINATOR, _OTHER.c.gone_at.is_not(None), is_sitting(_OTHER))
"""The inbox query for deactivated members of the groups that the person coordinates."""


# Acting coordinators

_LENT = MEMBERSHIP.c.lent_role == Role.COORDINATOR
STANDS_IN = sa.select(MEMBERSHIP.c.id).where(
    MEMBERSHIP.c.person_id == sa.bindparam("person", type_=sa.Integer), IS_CURRENT, _LENT
)
"""The inbox query for groups in which the person is an acting coordinator."""


def keep_coordinated(session: Session, group_id: int, now: datetime) -> None:
    """Make the facilitators acting coordinators while no coordinator is active, unless they were voted out."""
    in_group = col(MembershipRow.group_id) == group_id
    coordinators = select(MembershipRow.id).where(in_group, IS_ACTIVE, MembershipRow.role == Role.COORDINATOR)
    if session.exec(coordinators.limit(1)).first() is None:
        eligible = sa.update(MembershipRow).where(in_group, IS_FACILITATOR, ~is_disqualified(now))
        session.exec(eligible.values(temporary_role=Role.COORDINATOR))
        return
    for row in session.exec(select(MembershipRow).where(in_group, _LENT)).all():
        # A member who has the current turn remains a facilitator until it ends.
        row.lent_role = None if row.lent_until is None else Role.FACILITATOR


def stands_in(session: Session, person_id: int) -> list[tuple[int, str]]:
    """List the id and name of each group in which a person is an acting coordinator."""
    query = sa.select(GROUP.c.id, GROUP.c.name).join(MEMBERSHIP, MEMBERSHIP.c.group_id == GROUP.c.id)
    query = query.where(MEMBERSHIP.c.person_id == person_id, IS_CURRENT, _LENT).order_by(GROUP.c.id)
    return [(group_id, name) for group_id, name in session.exec(query).all()]
