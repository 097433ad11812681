"""Finding members by a mention or a typed name."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef
from bot.ports.store import PersonMatch
from storage.db.normalize import normalize_name
from storage.db.session import Session
from storage.groups.tables import (
    HAS_ACCOUNT_CONDITION,
    IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION,
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Account,
    Membership,
    Participant,
    Person,
    StakeholderGroup,
    select_name_in_group,
)

_MAX_PATTERN_LENGTH = 1000
"""Longer than any first name. SQLite refuses a pattern of more than 50,000 bytes."""


def list_matching_people(
    session: Session,
    group_id: int | None,
    text: str,
    mention: AccountRef | None,
    *,
    members_only: bool = False,
    removed: bool = False,
) -> Sequence[PersonMatch]:
    """List the people that a mention or a typed name can mean.

    A first name is enough. `#7` means participant 7; buttons use that form, because names are not unique.
    With `members_only`, a mention also matches a member of that name who has no account on its platform.
    With `removed`, a name is sought among the removed members instead.
    """
    if mention is not None:
        return _list_mentioned(session, group_id, text, mention, members_only=members_only)
    find = partial(_list_members, session, group_id, removed=removed)
    number = text.removeprefix("#")
    if text.startswith("#") and number.isascii() and number.isdecimal() and len(number) < 10:
        return find(col(Membership.number) == int(number))
    name = normalize_name(text.removeprefix("@"))
    matches = find(col(Participant.normalized_name) == name)
    if not matches and name.isalpha() and len(name) <= _MAX_PATTERN_LENGTH:
        return find(col(Participant.normalized_name).like(f"{name} %"))
    return matches


def _list_mentioned(
    session: Session, group_id: int | None, text: str, mention: AccountRef, *, members_only: bool
) -> list[PersonMatch]:
    is_member = (
        (col(Membership.person_id) == Account.person_id)
        & (col(Membership.group_id) == group_id)
        & MEMBERSHIP_NOT_ENDED_CONDITION
    )
    query = (
        select(select_name_in_group(group_id), Account.person_id, Membership.id)
        .join_from(Account, Person)
        .outerjoin(Membership, is_member)
        .where(Account.ref == mention)
    )
    name, person_id, membership_id = session.exec(query).first() or (mention.user, None, None)
    if members_only and membership_id is None:  # They may take part by email.
        has_name = col(Participant.normalized_name) == normalize_name(text.removeprefix("@").replace("-", " "))
        has_account = HAS_ACCOUNT_CONDITION.where(col(Account.ref).like(f"{mention.platform}:%"))
        if matches := _list_members(session, group_id, has_name & ~has_account):
            return [replace(match, account=mention) for match in matches]
    return [PersonMatch(name, mention, person_id, membership_id)]


def _list_members(
    session: Session, group_id: int | None, condition: sa.ColumnElement[bool], *, removed: bool = False
) -> list[PersonMatch]:
    if group_id is None:
        return []
    state = col(Membership.is_removed) if removed else MEMBERSHIP_NOT_ENDED_CONDITION
    stakeholder = select(StakeholderGroup.name).where(StakeholderGroup.id == Membership.stakeholder_id)
    query = (
        sa.select(
            col(Participant.name),
            col(Membership.person_id),
            col(Membership.id),
            col(Membership.number),
            stakeholder.scalar_subquery(),
        )
        .join_from(Membership, Participant, IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION)
        .where(state, col(Membership.group_id) == group_id, condition)
        .order_by(col(Membership.id))
    )
    return [
        PersonMatch(name, None, person_id, membership_id, number, stakeholder_name or "")
        for name, person_id, membership_id, number, stakeholder_name in session.exec(query).all()
    ]


def suggest_member_names(session: Session, group_id: int, text: str, limit: int) -> list[str]:
    """List the names of members that contain `text`, ignoring case and accents."""
    fragment = normalize_name(text.removeprefix("@")).replace("%", "").replace("_", "")
    query = (
        select(Participant.name)
        .join(Membership, IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION)
        .where(
            Membership.group_id == group_id,
            col(Participant.normalized_name).contains(fragment),
            MEMBERSHIP_NOT_ENDED_CONDITION,
        )
    )
    return list(session.exec(query.order_by(Participant.normalized_name).limit(limit)))
