"""Persons and their accounts, the context of a request, and finding members by name."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef, ChannelRef
from bot.models.interactions import UserLocale
from bot.models.members import (
    CallerInfo,
    Group,
    GroupStatus,
    Membership,
    Person,
    is_active_member,
    resolve_locale,
)
from bot.ports import NamedRow
from storage.db.normalize import normalize_name
from storage.db.session import Session
from storage.engine import idempotency
from storage.groups.tables import (
    ACCOUNT,
    CHANNEL,
    GONE,
    GROUP,
    HAS_ACCOUNT,
    IS_ACTIVE,
    IS_CURRENT,
    MEMBERSHIP,
    ONLY_BY_MAIL,
    PERSON,
    REACHED,
    STAKEHOLDER,
    AccountRow,
    ChannelRow,
    MembershipRow,
    PersonRow,
)

GROUP_COLUMNS = (
    GROUP.c.id,
    GROUP.c.key,
    GROUP.c.name,
    GROUP.c.zone,
    GROUP.c.language,
    GROUP.c.stage,
    GROUP.c.joining,
    GROUP.c.last_at,
    GROUP.c.public_from,
    GROUP.c.address,
    GROUP.c.follows,
    GROUP.c.terms,
)
"""The fields of `bot.models.members.Group`, in order."""
SEAT_COLUMNS = (
    MEMBERSHIP.c.id,
    MEMBERSHIP.c.number,
    sa.func.coalesce(STAKEHOLDER.c.name, ""),
    MEMBERSHIP.c.role,
    MEMBERSHIP.c.lent_role,
    MEMBERSHIP.c.lent_until,
    MEMBERSHIP.c.votes,
    MEMBERSHIP.c.added_by,
    MEMBERSHIP.c.held_by,
)
"""The fields of `bot.models.members.Membership`, in order."""
_PERSON_FIELDS = (
    PERSON.c.id,
    PERSON.c.name,
    PERSON.c.language,
    PERSON.c.zone,
    PERSON.c.heard_locale,
    PERSON.c.heard_zone,
)


def _select_from_first_group(column: sa.ColumnElement[str]) -> sa.ScalarSelect[str]:
    """Select a column of a person's oldest current group or, if they have none, of the one that they left last."""
    return (
        sa.select(column)
        .join(MEMBERSHIP, MEMBERSHIP.c.group_id == GROUP.c.id)
        .where(MEMBERSHIP.c.person_id == PERSON.c.id)
        .order_by(IS_CURRENT.desc(), MEMBERSHIP.c.until.desc(), MEMBERSHIP.c.id)
        .limit(1)
        .correlate(PERSON)
        .scalar_subquery()
    )


PERSON_COLUMNS = (
    *_PERSON_FIELDS,
    _select_from_first_group(GROUP.c.language),
    _select_from_first_group(GROUP.c.zone),
)


def as_person(*values: Any) -> Person:
    """Build a person from the values of `PERSON_COLUMNS`."""
    language, timezone = values[-2:]
    return replace(Person(*values[:-2]), usual=UserLocale(language or "en", timezone or "UTC"))


# The context of a request. Commands and the outbox run these statements all the time, so they are built once.

_ACCOUNT_REF = sa.bindparam("account", type_=sa.String)
_CHANNEL = sa.bindparam("channel", type_=sa.String)
_GROUP_ID = sa.bindparam("group", type_=sa.Integer)
_STATUS_COLUMNS = MEMBERSHIP.c.pending, GONE, MEMBERSHIP.c.lost_role
_STATUS_START = len(_PERSON_FIELDS)
_GROUP_START = _STATUS_START + len(_STATUS_COLUMNS)
_SEAT_START = _GROUP_START + len(GROUP_COLUMNS)


def _select_context(is_the_group: sa.ColumnElement[bool]) -> sa.Select[*tuple[Any, ...]]:
    """Select exactly one row, in which the columns of a missing person, group or membership are NULL."""
    one_row = sa.select(sa.literal(1).label("one")).subquery("one_row")
    joined = (
        one_row.outerjoin(ACCOUNT, ACCOUNT.c.ref == _ACCOUNT_REF)
        .outerjoin(PERSON, PERSON.c.id == ACCOUNT.c.person_id)
        .outerjoin(GROUP, is_the_group)
        .outerjoin(
            MEMBERSHIP,
            (MEMBERSHIP.c.group_id == GROUP.c.id) & (MEMBERSHIP.c.person_id == PERSON.c.id) & IS_CURRENT,
        )
        .outerjoin(STAKEHOLDER, STAKEHOLDER.c.id == MEMBERSHIP.c.stakeholder_id)
    )
    # A command that writes needs these too, and here they cost no statement of their own.
    for_writers = GROUP.c.seq, GROUP.c.hash, idempotency.ANSWER
    columns = *_PERSON_FIELDS, *_STATUS_COLUMNS, *GROUP_COLUMNS, *SEAT_COLUMNS, *for_writers
    return sa.select(*columns).select_from(joined)


def _is_visible() -> sa.ColumnElement[bool]:
    """Return the condition that a group is public, uses the channel, or has the account as a member."""
    membership, account, group_channel = (
        MEMBERSHIP.alias("own_membership"),
        ACCOUNT.alias("own_account"),
        CHANNEL.alias("group_channel"),
    )
    uses_channel = sa.exists().where(
        group_channel.c.address == _CHANNEL, group_channel.c.group_id == GROUP.c.id
    )
    is_member = sa.exists().where(
        account.c.ref == _ACCOUNT_REF,
        membership.c.person_id == account.c.person_id,
        membership.c.group_id == GROUP.c.id,
        membership.c.ended_at.is_(None),
    )
    return GROUP.c.public_from.is_not(None) | uses_channel | is_member


_GROUP_OF_CHANNEL = sa.select(CHANNEL.c.group_id).where(CHANNEL.c.channel == _CHANNEL)
_CONTEXT_IN_CHANNEL = _select_context(GROUP.c.id == _GROUP_OF_CHANNEL.scalar_subquery())
_CONTEXT_IN_GROUP = _select_context(GROUP.c.id == _GROUP_ID)
_CONTEXT_BY_BUTTON = _select_context((GROUP.c.id == _GROUP_ID) & _is_visible())
_LOCK_GROUP = sa.select(GROUP.c.id).where(GROUP.c.id == _GROUP_ID).with_for_update()
_GROUP_BY_ID = sa.select(*GROUP_COLUMNS).where(GROUP.c.id == _GROUP_ID)
_PERSON_BY_ID = sa.select(*PERSON_COLUMNS).where(PERSON.c.id == sa.bindparam("person_id"))
_PERSON_OF_ACCOUNT = sa.select(ACCOUNT.c.person_id).where(ACCOUNT.c.ref == _ACCOUNT_REF)


def context(
    session: Session,
    account: AccountRef | None,
    where: ChannelRef,
    group: str | int | None,
    request: str = "",
) -> CallerInfo:
    """Return the person, group and membership of a request.

    A writing transaction locks the group before it reads anything.

    Args:
        session: The transaction.
        account: The sender, or None for the scheduler.
        channel: The channel that the request came from.
        group: A name that was typed, or the id on a button. None means the group of the channel or, in a private
            message, the person's only group.
        request_id: The idempotency key, whose stored reply is read by the same statement.
    """
    ref, address = str(account) if account else "", str(where.home)
    if isinstance(group, int):
        lock_group(session, group)
        result = _read_context(session, _CONTEXT_BY_BUTTON, request, ref, channel=address, group_id=group)
        if result.group is None and result.person and _is_on_office_roll(session, group, result.person.id):
            # They were removed after the record date. As after the loss of a platform role, only that vote remains.
            return CallerInfo(
                replace(result.person, gone=True, lost_role=True), get_group(session, group), None
            )
        return result
    if account is None and where.is_private:  # The scheduler.
        return CallerInfo(None, None, None)
    if group is not None or where.is_private:
        group = _find_own_group(session, ref, group)
    elif session.writes and session.postgresql:
        group = session.scalar(_GROUP_OF_CHANNEL, {"channel": address}) or at_shared(session, where)
    else:
        result = _read_context(session, _CONTEXT_IN_CHANNEL, request, ref, channel=address)
        if result.group is not None or (group := at_shared(session, where)) is None:
            return result
    if group is not None:
        lock_group(session, group)
    return _read_context(session, _CONTEXT_IN_GROUP, request, ref, group_id=group)


def _read_context(
    session: Session,
    query: sa.Select[*tuple[Any, ...]],
    request: str,
    account: str,
    *,
    channel: str = "",
    group_id: int | None = None,
) -> CallerInfo:
    params = {"request": request, "account": account, "channel": channel, "group": group_id}
    *row, seq, head, reply = session.exec(query, params=params).one()
    result = _make_context(row)
    if session.writes:
        idempotency.looked_up(session, request, reply)
        if result.group is not None:
            session.heads_read[result.group.id] = seq, head, result.group.last_at
    if result.group is None and result.person is not None and result.person.id is not None:
        return replace(result, person=find_person(session, result.person.id))
    return result


def _make_context(row: Sequence[Any]) -> CallerInfo:
    pending, is_deactivated, lost_role = map(bool, row[_STATUS_START:_GROUP_START])
    sender: tuple[Any, ...] = (*row[:_STATUS_START], pending, is_deactivated, lost_role)
    group, membership = row[_GROUP_START:_SEAT_START], row[_SEAT_START:]
    return CallerInfo(
        Person(*sender) if sender[0] is not None else None,
        Group(*group) if group[0] is not None else None,
        Membership(*membership)
        if membership[0] is not None and is_active_member(pending, is_deactivated)
        else None,
    )


# The modules of these tables import this one.
_POLL = sa.table(
    "poll", sa.column("id"), sa.column("group_id"), sa.column("state"), sa.column("participant_numbers")
)
_ROLL = sa.table("roll_entry", sa.column("poll_id"), sa.column("membership_id"))


def _is_on_office_roll(session: Session, group_id: int, person_id: int | None) -> bool:
    """Return whether a person is on the roll of an open vote about an office, though others ended their membership."""
    own = (
        MEMBERSHIP.c.person_id == person_id,
        MEMBERSHIP.c.group_id == group_id,
        MEMBERSHIP.c.removed | MEMBERSHIP.c.lost_role,
    )
    is_open = (
        _POLL.c.group_id == MEMBERSHIP.c.group_id,
        _POLL.c.state == "open",
        _POLL.c.participant_numbers != "",
    )
    on_roll = _ROLL.c.poll_id == _POLL.c.id, _ROLL.c.membership_id == MEMBERSHIP.c.id
    return session.scalar(sa.select(_POLL.c.id).where(*own, *is_open, *on_roll).limit(1)) is not None


class GroupName(NamedTuple):
    """A group, with the fields that are needed to match a typed name."""

    id: int
    name: str
    folded: str
    stage: GroupStatus


def _find_own_group(session: Session, account: str, name: str | None) -> int | None:
    """Return the id of the person's group with this name, or of their only one.

    A closed group counts only if it is named, and no open one has that name.
    """
    named = [
        group for group in groups_at(session, account) if name is None or group.folded == normalize_name(name)
    ]
    not_closed = [group for group in named if group.stage is not GroupStatus.CLOSED]
    matches = not_closed if not_closed or name is None else named
    return matches[0].id if len(matches) == 1 else None


_GROUPS_OF_ACCOUNT = (
    sa.select(GROUP.c.id, GROUP.c.name, GROUP.c.folded, GROUP.c.stage)
    .join(MEMBERSHIP, (MEMBERSHIP.c.group_id == GROUP.c.id) & IS_CURRENT)
    .join(ACCOUNT, ACCOUNT.c.person_id == MEMBERSHIP.c.person_id)
    .where(ACCOUNT.c.ref == _ACCOUNT_REF)
    .order_by(GROUP.c.folded)
)


def groups_at(session: Session, account: str) -> list[GroupName]:
    """List the groups of which an account's person is a member, by name."""
    return [GroupName(*row) for row in session.exec(_GROUPS_OF_ACCOUNT, params={"account": account}).all()]


def own_groups(session: Session, account: AccountRef, typed: str = "") -> list[str]:
    """List the names that contain `text`, of the open groups of which an account's person is a member."""
    own = groups_at(session, str(account))
    return [
        group.name
        for group in own
        if group.stage is not GroupStatus.CLOSED and normalize_name(typed) in group.folded
    ]


def room(channel: ChannelRef) -> str:
    """Return a channel's address without its workspace, for `ChannelRow.room`."""
    return str(ChannelRef(channel.platform, "", channel.channel))


def is_home(session: Session, group_id: int, channel: ChannelRef) -> bool:
    """Return whether a channel belongs to a group."""
    owner_id = session.scalar(_GROUP_OF_CHANNEL, {"channel": str(channel.home)})
    return (owner_id or at_shared(session, channel)) == group_id


_GROUP_OF_ROOM = select(ChannelRow.group_id).where(ChannelRow.room == sa.bindparam("shared_address"))


def at_shared(session: Session, channel: ChannelRef) -> int | None:
    """Return the id of the group that uses a shared channel, whichever workspace it was added from."""
    if not channel.space or channel.is_private:
        return None
    return session.exec(_GROUP_OF_ROOM, params={"shared_address": room(channel)}).first()


def lock_group(session: Session, group_id: int) -> None:
    """Lock a group until the transaction ends, so that its commands run one at a time.

    `load_context` does this too, but scheduled commands have no context. SQLite has only one writer and needs no lock.
    """
    if session.writes and session.postgresql:
        session.scalar(_LOCK_GROUP, {"group": group_id})


def get_group(session: Session, group_id: int) -> Group:
    """Return the group with this id, which must exist."""
    return Group(*session.exec(_GROUP_BY_ID, params={"group": group_id}).one())


@cache
def any_found(sought: tuple[tuple[Any, ...], ...]) -> sa.Select[*tuple[bool, ...]]:
    """Return one statement that tells, for each tuple of queries, whether any of them finds a row."""
    return sa.select(*(sa.or_(*map(sa.exists, alternatives)) for alternatives in sought))


# Persons and their accounts


def find_person_id(session: Session, account: AccountRef) -> int | None:
    """Return the id of an account's person, or None if the account is unknown."""
    return session.scalars(_PERSON_OF_ACCOUNT, {"account": str(account)}).first()


def person_of_address(session: Session, address: str) -> int | None:
    """Return the id of the person in the private conversation with this address, or None if they are unknown."""
    return find_person_id(session, ChannelRef.parse(address).account)


def person_of(session: Session, account: AccountRef, name: str, at: datetime) -> int:
    """Return the id of an account's person, adding both if they are new."""
    person_id = find_person_id(session, account)
    if person_id is None:
        person_id = session.save(PersonRow(name=name or account.user, created_at=at)).id
        add_account(session, person_id, account)
    return person_id


def add_account(session: Session, person_id: int, account: AccountRef) -> AccountRef:
    """Add an account to a person, and return it."""
    session.add(AccountRow(ref=str(account), person_id=person_id))
    return account


def add_expected(session: Session, name: str, at: datetime, *, zone: str = "") -> int:
    """Add a person without an account, such as a name on an imported list, and return their id."""
    return session.save(PersonRow(name=name, zone=zone, created_at=at)).id


def find_person(session: Session, person_id: int) -> Person | None:
    """Return a person, with the language and time zone of their first group as a fallback."""
    row = session.exec(_PERSON_BY_ID, params={"person_id": person_id}).first()
    return as_person(*row) if row else None


def name_of(session: Session, person_id: int) -> str:
    """Return a person's name, or "" if they are unknown or erased."""
    return session.exec(select(PersonRow.name).where(PersonRow.id == person_id)).first() or ""


def get_row(session: Session, person_id: int) -> PersonRow:
    """Return a person's row, to assign their language or time zone."""
    return session.get_one(PersonRow, person_id)


def rename(session: Session, person_id: int, was: str, name: str) -> None:
    """Change a person's name, if it is still `old_name`."""
    unchanged = col(PersonRow.id) == person_id, col(PersonRow.name) == was
    session.exec(sa.update(PersonRow).where(*unchanged).values(name=name))


def hear(session: Session, person_id: int, locale: str, zone: str) -> None:
    """Store the locale and time zone that a person's platform reports."""
    row = get_row(session, person_id)
    row.heard_locale, row.heard_zone = locale, zone


# Finding members by name


def find_named(
    session: Session, group_id: int | None, typed: str, mention: AccountRef | None, *, member: bool = False
) -> Sequence[NamedRow]:
    """List the people that a mention or a typed name can mean.

    A first name is enough. `#7` means participant 7; buttons use that form, because names are not unique.
    With `members_only`, a mention also matches a member of that name who has no account on its platform.
    """
    if mention is not None:
        return _list_mentioned(session, group_id, typed, mention, member=member)
    number = typed.removeprefix("#")
    if typed.startswith("#") and number.isascii() and number.isdecimal() and len(number) < 10:
        return _list_members(session, group_id, MEMBERSHIP.c.number == int(number))
    name = normalize_name(typed.removeprefix("@"))
    matches = _list_members(session, group_id, MEMBERSHIP.c.folded == name)
    if not matches and name.isalpha():
        return _list_members(session, group_id, MEMBERSHIP.c.folded.like(f"{name} %"))
    return matches


def _list_mentioned(
    session: Session, group_id: int | None, typed: str, mention: AccountRef, *, member: bool
) -> list[NamedRow]:
    is_member = (
        (MEMBERSHIP.c.person_id == ACCOUNT.c.person_id) & (MEMBERSHIP.c.group_id == group_id) & IS_CURRENT
    )
    query = (
        sa.select(PERSON.c.name, ACCOUNT.c.person_id, MEMBERSHIP.c.id)
        .join_from(ACCOUNT, PERSON)
        .outerjoin(MEMBERSHIP, is_member)
        .where(ACCOUNT.c.ref == str(mention))
    )
    name, person_id, membership_id = session.exec(query).first() or (mention.user, None, None)
    if member and membership_id is None:  # They may take part by email.
        has_name = MEMBERSHIP.c.folded == normalize_name(typed.removeprefix("@").replace("-", " "))
        has_account = HAS_ACCOUNT.where(ACCOUNT.c.ref.like(f"{mention.platform}:%"))
        if matches := _list_members(session, group_id, has_name & ~has_account):
            return [replace(match, account=mention) for match in matches]
    return [NamedRow(name, mention, person_id, membership_id)]


def _list_members(
    session: Session, group_id: int | None, condition: sa.ColumnElement[bool]
) -> list[NamedRow]:
    stakeholder = sa.select(STAKEHOLDER.c.name).where(STAKEHOLDER.c.id == MEMBERSHIP.c.stakeholder_id)
    query = (
        sa.select(
            MEMBERSHIP.c.name,
            MEMBERSHIP.c.person_id,
            MEMBERSHIP.c.id,
            MEMBERSHIP.c.number,
            stakeholder.scalar_subquery(),
        )
        .where(IS_CURRENT, MEMBERSHIP.c.group_id == group_id, condition)
        .order_by(MEMBERSHIP.c.id)
    )
    return [
        NamedRow(name, None, person_id, membership_id, number, stakeholder_name or "")
        for name, person_id, membership_id, number, stakeholder_name in session.exec(query).all()
    ]


def find_like(session: Session, group_id: int, typed: str, most: int) -> list[str]:
    """List the names of members that contain `text`, ignoring case and accents."""
    fragment = normalize_name(typed.removeprefix("@")).replace("%", "").replace("_", "")
    query = select(MembershipRow.name).where(
        MembershipRow.group_id == group_id, col(MembershipRow.folded).contains(fragment), IS_CURRENT
    )
    return list(session.exec(query.order_by(MembershipRow.folded).limit(most)))


# Where people receive messages


def by_mail(session: Session, group_id: int) -> list[int]:
    """List the person ids of a group's members who have no chat account."""
    query = select(MembershipRow.person_id).where(MembershipRow.group_id == group_id, IS_ACTIVE, ONLY_BY_MAIL)
    return list(session.exec(query))


def is_by_mail(session: Session, person_id: int) -> bool:
    """Return whether a person is a current or former member who has no chat account."""
    query = select(MembershipRow.id).where(MembershipRow.person_id == person_id, ONLY_BY_MAIL)
    return session.exec(query.limit(1)).first() is not None


def address_of(session: Session, person_id: int) -> str | None:
    """Return the address of the private conversation with a person's chosen account, or else with their first.

    Returns None if they have no account that can receive messages.
    """
    query = select(AccountRow.ref).where(AccountRow.person_id == person_id, REACHED)
    ref = session.exec(query.order_by(col(AccountRow.told).desc(), col(AccountRow.id))).first()
    return None if ref is None else str(ChannelRef.private(AccountRef.parse(ref)))


def reader_at(session: Session, address: str, group: Group) -> UserLocale | None:
    """Return the locale for a message about a group: the person's in a private conversation, else the group's.

    Returns None if the person is no longer active in the group.
    """
    channel = ChannelRef.parse(address)
    if not channel.is_private:
        return group.reader
    query = (
        sa.select(*_PERSON_FIELDS)
        .join(ACCOUNT, ACCOUNT.c.person_id == PERSON.c.id)
        .join(MEMBERSHIP, MEMBERSHIP.c.person_id == PERSON.c.id)
        .where(ACCOUNT.c.ref == str(channel.account), MEMBERSHIP.c.group_id == group.id, IS_ACTIVE)
    )
    row = session.exec(query).first()
    return resolve_locale(Person(*row), group) if row else None
