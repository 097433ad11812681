"""Notices to coordinators that a channel is hidden from most of its group, so that losing it shuts nobody out.

Each is an unencrypted row of the vault, with a namespace for the channel. Its key is the coordinator's account, so it
is erased with that account.
"""

from datetime import datetime
from typing import Final, NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef, ChannelRef
from bot.domain.members import GroupStatus
from bot.ids import PersonId
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore
from storage.engine import vault
from storage.engine.vault import VaultEntry
from storage.groups.tables import IS_COORDINATOR_CONDITION, Account, Group, GroupChannel, Membership

_NAMESPACE_PREFIX: Final = f"{vault.UNENCRYPTED_NAMESPACE_PREFIX}lockdown "
_NAMESPACE: Final = _NAMESPACE_PREFIX + sa.type_coerce(col(GroupChannel.address), sa.String)

LOCKDOWN_INBOX_QUERY = (
    select(GroupChannel.group_id, col(GroupChannel.address), GroupChannel.name, VaultEntry.value)
    .join_from(Membership, GroupChannel, col(GroupChannel.group_id) == Membership.group_id)
    .join(Group, (col(Group.id) == Membership.group_id) & (col(Group.status) != GroupStatus.CLOSED))
    .join(Account, col(Account.person_id) == Membership.person_id)
    .join(VaultEntry, (col(VaultEntry.namespace) == _NAMESPACE) & (col(VaultEntry.key) == col(Account.ref)))
    .where(Membership.person_id == sa.bindparam("person", type_=sa.Integer), IS_COORDINATOR_CONDITION)
)
"""The inbox query for the person's notices in the groups that they coordinate, unless those are closed."""


class LockdownNotice(NamedTuple):
    """One coordinator's notice about one channel."""

    group_id: int
    channel: ChannelRef
    channel_name: str
    created_at: datetime


def add_notice(session: Session, channel: ChannelRef, account: AccountRef, now: datetime) -> None:
    """Store a notice, unless the account has one for this channel already."""
    row = {"namespace": f"{_NAMESPACE_PREFIX}{channel}", "key": str(account), "value": now.isoformat()}
    session.exec(insert_or_ignore(session, VaultEntry, on=("namespace", "key")), params=row)


def delete_notice(session: Session, channel: ChannelRef, account: AccountRef) -> None:
    """Delete a notice, if it exists."""
    vault.delete_value(session, f"{_NAMESPACE_PREFIX}{channel}", str(account))


def delete_channel_notices(session: Session, channel: ChannelRef) -> None:
    """Delete all notices about a channel."""
    session.exec(sa.delete(VaultEntry).where(col(VaultEntry.namespace) == f"{_NAMESPACE_PREFIX}{channel}"))


def list_notices(session: Session, person_id: PersonId) -> list[LockdownNotice]:
    """List a person's notices in the groups that they coordinate, unless those are closed, by channel."""
    rows = session.exec(LOCKDOWN_INBOX_QUERY.order_by(col(GroupChannel.address)), params={"person": person_id})
    return [LockdownNotice(group_id, channel, name, datetime.fromisoformat(at)) for group_id, channel, name, at in rows]
