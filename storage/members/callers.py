"""The context of a request: its person, group and membership.

Commands and the outbox run these statements all the time, so they are built once.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import col, select

from bot.addresses import AccountRef, ChannelRef
from bot.domain.members import (
    CallerInfo,
    GroupProfile,
    GroupStatus,
    MemberAccess,
    PersonProfile,
    is_active_member,
)
from bot.normalize import normalize_name
from storage.db.session import Session
from storage.engine import idempotency
from storage.groups.group_locks import GROUP_ID_PARAMETER, lock_group
from storage.groups.tables import (
    DEACTIVATED_MEMBERSHIP_CONDITION,
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Account,
    Group,
    GroupChannel,
    Membership,
    Person,
    StakeholderGroup,
)
from storage.members.people import ACCOUNT_PARAMETER, GROUP_COLUMNS, MEMBERSHIP_COLUMNS, PERSON_FIELDS, find_person

_CHANNEL = sa.bindparam("channel", type_=sa.String)
_STATUS_COLUMNS = (
    col(Membership.is_pending_approval),
    DEACTIVATED_MEMBERSHIP_CONDITION,
    col(Membership.has_lost_platform_role),
)
_STATUS_START = len(PERSON_FIELDS)
_GROUP_START = _STATUS_START + len(_STATUS_COLUMNS)
_MEMBERSHIP_START = _GROUP_START + len(GROUP_COLUMNS)


def _select_context(is_the_group: sa.ColumnElement[bool]) -> sa.Select[*tuple[Any, ...]]:
    """Select exactly one row, in which the columns of a missing person, group or membership are NULL."""
    one_row = select(sa.literal(1).label("one")).subquery("one_row")
    joined = (
        one_row.outerjoin(Account, col(Account.ref) == ACCOUNT_PARAMETER)
        .outerjoin(Person, col(Person.id) == Account.person_id)
        .outerjoin(Group, is_the_group)
        .outerjoin(
            Membership,
            (col(Membership.group_id) == Group.id)
            & (col(Membership.person_id) == Person.id)
            & MEMBERSHIP_NOT_ENDED_CONDITION,
        )
        .outerjoin(StakeholderGroup, col(StakeholderGroup.id) == Membership.stakeholder_id)
    )
    # A command that writes needs these too, and here they cost no statement of their own.
    for_writers = col(Group.audit_seq), col(Group.audit_hash), idempotency.STORED_REPLY_SUBQUERY
    columns = *PERSON_FIELDS, *_STATUS_COLUMNS, *GROUP_COLUMNS, *MEMBERSHIP_COLUMNS, *for_writers
    return sa.select(*columns).select_from(joined)


def _is_visible() -> sa.ColumnElement[bool]:
    """Return the condition that a group is public, uses the channel, or has the account as a member."""
    membership = aliased(Membership, name="own_membership")
    account = aliased(Account, name="own_account")
    group_channel = aliased(GroupChannel, name="group_channel")
    uses_channel = sa.exists().where(col(group_channel.address) == _CHANNEL, col(group_channel.group_id) == Group.id)
    is_member = sa.exists().where(
        col(account.ref) == ACCOUNT_PARAMETER,
        col(membership.person_id) == account.person_id,
        col(membership.group_id) == Group.id,
        col(membership.ended_at).is_(None),
    )
    return col(Group.public_from).is_not(None) | uses_channel | is_member


_GROUP_OF_CHANNEL = select(GroupChannel.group_id).where(GroupChannel.address == _CHANNEL)
_CONTEXT_IN_CHANNEL = _select_context(col(Group.id) == _GROUP_OF_CHANNEL.scalar_subquery())
_CONTEXT_IN_GROUP = _select_context(col(Group.id) == GROUP_ID_PARAMETER)
_CONTEXT_BY_BUTTON = _select_context((col(Group.id) == GROUP_ID_PARAMETER) & _is_visible())


def load_caller_info(
    session: Session, account: AccountRef | None, channel: ChannelRef, group: str | int | None, request_id: str = ""
) -> CallerInfo:
    """Return the person, group and membership of a request.

    A writing transaction locks the group before it reads anything.

    Args:
        account: The sender, or None for the scheduler.
        channel: The channel that the request came from.
        group: A name that was typed, or the id on a button. None means the group of the channel or, in a private
            message, the person's only group.
        request_id: The idempotency key, whose stored reply is read by the same statement.
    """
    address = str(channel.without_thread)
    if isinstance(group, int):
        lock_group(session, group)
        return _read_context(session, _CONTEXT_BY_BUTTON, request_id, account, channel=address, group_id=group)
    if account is None and channel.is_private:  # The scheduler.
        return CallerInfo(None, None, None)
    if group is not None or channel.is_private:
        group = _find_own_group(session, account, group) if account else None
    elif session.is_writable and session.is_postgresql:
        group = session.scalar(_GROUP_OF_CHANNEL, {"channel": address}) or find_shared_channel_group_id(
            session, channel
        )
    else:
        result = _read_context(session, _CONTEXT_IN_CHANNEL, request_id, account, channel=address)
        if result.group is not None or (group := find_shared_channel_group_id(session, channel)) is None:
            return result
    if group is not None:
        lock_group(session, group)
    return _read_context(session, _CONTEXT_IN_GROUP, request_id, account, group_id=group)


def _read_context(
    session: Session,
    query: sa.Select[*tuple[Any, ...]],
    request_id: str,
    account: AccountRef | None,
    *,
    channel: str = "",
    group_id: int | None = None,
) -> CallerInfo:
    params = {"request": request_id, "account": account, "channel": channel, "group": group_id}
    *row, seq, head, reply = session.exec(query, params=params).one()
    result = _make_context(row)
    if session.is_writable:
        idempotency.cache_stored_reply(session, request_id, reply)
        if result.group is not None:
            session.audit_heads[result.group.id] = seq, head, result.group.last_audit_entry_at
    if result.group is None and result.person is not None and result.person.id is not None:
        return replace(result, person=find_person(session, result.person.id))
    return result


def _make_context(row: Sequence[Any]) -> CallerInfo:
    pending, is_deactivated, lost_role = map(bool, row[_STATUS_START:_GROUP_START])
    sender: tuple[Any, ...] = (*row[:_STATUS_START], pending, is_deactivated, lost_role)
    group = row[_GROUP_START:_MEMBERSHIP_START]
    membership = row[_MEMBERSHIP_START:]
    return CallerInfo(
        PersonProfile(*sender) if sender[0] is not None else None,
        GroupProfile(*group) if group[0] is not None else None,
        MemberAccess(*membership)
        if membership[0] is not None and is_active_member(is_pending=pending, is_deactivated=is_deactivated)
        else None,
    )


class GroupNameEntry(NamedTuple):
    """A group, with the fields that are needed to match a typed name."""

    id: int
    name: str
    normalized_name: str
    status: GroupStatus


def _find_own_group(session: Session, account: AccountRef, name: str | None) -> int | None:
    """Return the id of the person's group with this name, or of their only one.

    A closed group counts only if it is named, and no open one has that name.
    """
    named = [
        group
        for group in list_account_groups(session, account)
        if name is None or group.normalized_name == normalize_name(name)
    ]
    not_closed = [group for group in named if group.status is not GroupStatus.CLOSED]
    matches = not_closed if not_closed or name is None else named
    return matches[0].id if len(matches) == 1 else None


_GROUPS_OF_ACCOUNT = (
    select(Group.id, Group.name, Group.normalized_name, Group.status)
    .join(Membership, (col(Membership.group_id) == Group.id) & MEMBERSHIP_NOT_ENDED_CONDITION)
    .join(Account, col(Account.person_id) == Membership.person_id)
    .where(Account.ref == ACCOUNT_PARAMETER)
    .order_by(col(Group.normalized_name))
)


def list_account_groups(session: Session, account: AccountRef) -> list[GroupNameEntry]:
    """List the groups of which an account's person is a member, by name."""
    return [GroupNameEntry(*row) for row in session.exec(_GROUPS_OF_ACCOUNT, params={"account": account}).all()]


def list_matching_joined_group_names(session: Session, account: AccountRef, text: str = "") -> list[str]:
    """List the names that contain `text`, of the open groups of which an account's person is a member."""
    own = list_account_groups(session, account)
    return [
        group.name
        for group in own
        if group.status is not GroupStatus.CLOSED and normalize_name(text) in group.normalized_name
    ]


def is_group_channel(session: Session, group_id: int, channel: ChannelRef) -> bool:
    """Return whether a channel belongs to a group."""
    owner_id = session.scalar(_GROUP_OF_CHANNEL, {"channel": str(channel.without_thread)})
    return (owner_id or find_shared_channel_group_id(session, channel)) == group_id


_GROUP_OF_SHARED_CHANNEL = select(GroupChannel.group_id).where(
    GroupChannel.shared_address == sa.bindparam("shared_address")
)


def find_shared_channel_group_id(session: Session, channel: ChannelRef) -> int | None:
    """Return the id of the group that uses a shared channel, whichever workspace it was added from."""
    if not channel.workspace or channel.is_private:
        return None
    return session.exec(_GROUP_OF_SHARED_CHANNEL, params={"shared_address": channel.without_workspace}).first()
