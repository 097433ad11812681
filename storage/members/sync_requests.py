"""The schedule of member syncs, which ask a platform who is in a channel and how many people have its roles.

No command waits for the answers.
"""

from datetime import datetime, timedelta
from typing import Final

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef, ChannelRef
from bot.models.member_sync import SyncRequest
from bot.models.members import GroupStatus
from storage.db.session import Session
from storage.groups.tables import (
    ACCOUNT,
    CHANNEL,
    GONE,
    HAS_ROLES,
    IS_CURRENT,
    MEMBERSHIP,
    ChannelRow,
    begins,
)
from storage.members import people, role_mappings

DAILY: Final = timedelta(days=1)
LARGE: Final = 100
REST: Final = timedelta(hours=1)
"""The least time between syncs of a group with over `LARGE_GROUP_SIZE` accounts. Its roles are still counted."""

# The scheduler's loop runs this statement, so it is built once.
_NEXT_DUE = (
    select(ChannelRow)
    .where(col(ChannelRow.look_at) <= sa.bindparam("now"))
    .where(begins(CHANNEL.c.channel, sa.bindparam("prefix", type_=sa.String)))
    .order_by(col(ChannelRow.look_at))
    .limit(1)
)
_LOCK_NEXT_DUE = _NEXT_DUE.with_for_update()


def ask(session: Session, group_id: int, at: datetime) -> None:
    """Make a group's channels due for a sync no later than `due_at`."""
    due_later = col(ChannelRow.group_id) == group_id, col(ChannelRow.look_at) > at
    session.exec(sa.update(ChannelRow).where(*due_later).values(next_sync_at=at))


def ask_again(session: Session, place: str, at: datetime) -> None:
    """Make all channels whose address begins with `address_prefix` due for a sync no later than `due_at`."""
    due_later = col(ChannelRow.look_at) > at, begins(CHANNEL.c.channel, place)
    session.exec(sa.update(ChannelRow).where(*due_later).values(next_sync_at=at))


def is_due(session: Session, platform: str, at: datetime) -> bool:
    """Return whether any channel on a platform is due for a sync."""
    return session.exec(_NEXT_DUE, params={"now": at, "prefix": f"{platform}:"}).first() is not None


def take(session: Session, platform: str, at: datetime) -> list[SyncRequest]:
    """Return the sync requests for the channel that is due next, and schedule its following sync."""
    prefix = f"{platform}:"
    # The lock keeps the row from being deleted before the assignments below are flushed.
    row = session.exec(_LOCK_NEXT_DUE, params={"now": at, "prefix": prefix}).first()
    if row is None:
        return []
    # Members who left the channel may be back, and former members may return through a role.
    query = (
        sa.select(ACCOUNT.c.ref)
        .join(MEMBERSHIP, MEMBERSHIP.c.person_id == ACCOUNT.c.person_id)
        .where(MEMBERSHIP.c.group_id == row.group_id, IS_CURRENT | HAS_ROLES, begins(ACCOUNT.c.ref, prefix))
        .order_by(MEMBERSHIP.c.id)
    )
    accounts = tuple(dict.fromkeys(map(AccountRef.parse, session.scalars(query).all())))
    channel = ChannelRef.parse(row.channel)
    roles = tuple(
        mapping.mark
        for mapping in role_mappings.followed_in(session, row.group_id, channel)
        if not mapping.gone
    )
    is_large = len(accounts) > LARGE
    role_counts = [SyncRequest(channel, roles, ())] if is_large and roles else []
    if is_large and row.looked_at is not None and at < row.looked_at + REST:
        row.look_at = row.looked_at + REST
        return role_counts
    row.look_at, row.looked_at = at + DAILY, at
    is_closed = people.get_group(session, row.group_id).stage is GroupStatus.CLOSED
    return [] if is_closed else [*role_counts, SyncRequest(channel, roles, accounts)]


def of_account(session: Session, account: AccountRef, *, gone: bool, by_role: bool) -> list[SyncRequest]:
    """Return the sync requests for one account.

    With `deactivated`, they cover the channels that its person has left. With `by_role`, they cover the other channels
    in which the person's membership or office depends on a platform role.
    """
    depends_on_role = (MEMBERSHIP.c.held_by != "") | (MEMBERSHIP.c.lent_role.is_not(None) & HAS_ROLES)
    query = (
        sa.select(CHANNEL.c.channel, GONE)
        .join_from(CHANNEL, MEMBERSHIP, MEMBERSHIP.c.group_id == CHANNEL.c.group_id)
        .join(ACCOUNT, ACCOUNT.c.person_id == MEMBERSHIP.c.person_id)
        .where(ACCOUNT.c.ref == str(account), IS_CURRENT, GONE | depends_on_role)
    )
    channels: dict[str, ChannelRef] = {}
    for address, has_left in session.exec(query).all():
        channel = ChannelRef.parse(address)
        if channel.platform == account.platform and (gone if has_left else by_role):
            # An account without a workspace belongs to a whole server, so one request for each server is enough.
            channels[str(channel) if account.space else channel.space] = channel
    return [SyncRequest(channel, (), (account,)) for channel in channels.values()]
