"""Finding members by a mention or a typed name."""

from collections.abc import Sequence
from dataclasses import replace
from functools import cache, partial
from typing import Any

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef
from bot.normalize import normalize_name
from bot.ports.store import PersonMatch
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
_HAS_NUMBER = col(Membership.number) == sa.bindparam("number")
_HAS_NAME = col(Participant.normalized_name) == sa.bindparam("name")
_HAS_NAME_LIKE = col(Participant.normalized_name).like(sa.bindparam("pattern"))
_HAS_NAME_BUT_NO_ACCOUNT = _HAS_NAME & ~HAS_ACCOUNT_CONDITION.where(
    col(Account.ref).like(sa.bindparam("pattern", type_=sa.String))
)
_GROUP_ID = sa.bindparam("group_id", type_=sa.Integer)
_MENTIONED_PERSON = (
    sa.select(select_name_in_group(_GROUP_ID), col(Account.person_id), col(Membership.id))
    .join_from(Account, Person)
    .outerjoin(
        Membership,
        (col(Membership.person_id) == Account.person_id)
        & (col(Membership.group_id) == _GROUP_ID)
        & MEMBERSHIP_NOT_ENDED_CONDITION,
    )
    .where(col(Account.ref) == sa.bindparam("mention"))
)
"""Built once, because a list of attendees runs it for each mention."""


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
        return find(_HAS_NUMBER, number=int(number))
    name = normalize_name(text.removeprefix("@"))
    matches = find(_HAS_NAME, name=name)
    if not matches and name.isalpha() and len(name) <= _MAX_PATTERN_LENGTH:
        return find(_HAS_NAME_LIKE, pattern=f"{name} %")
    return matches


def _list_mentioned(
    session: Session, group_id: int | None, text: str, mention: AccountRef, *, members_only: bool
) -> list[PersonMatch]:
    rows = session.read_all(_MENTIONED_PERSON, group_id=group_id, mention=mention)
    name, person_id, membership_id = rows[0] if rows else (mention.user, None, None)
    if members_only and membership_id is None:  # They may take part by email.
        typed = normalize_name(text.removeprefix("@").replace("-", " "))
        pattern = f"{mention.platform}:%"
        if matches := _list_members(session, group_id, _HAS_NAME_BUT_NO_ACCOUNT, name=typed, pattern=pattern):
            return [replace(match, account=mention) for match in matches]
    # The platform has looked up a plain name, but the group may know somebody else by exactly that name.
    is_guess = membership_id is not None and text[:1].isalnum() and normalize_name(text) != normalize_name(name)
    if is_guess and (matches := _list_members(session, group_id, _HAS_NAME, name=normalize_name(text))):
        return matches
    return [PersonMatch(name, mention, person_id, membership_id)]


def _list_members(
    session: Session,
    group_id: int | None,
    condition: sa.ColumnElement[bool],
    *,
    removed: bool = False,
    **params: str | int,
) -> list[PersonMatch]:
    if group_id is None:
        return []
    rows = session.read_all(_select_members(condition, removed=removed), group_id=group_id, **params)
    return [
        PersonMatch(name, None, person_id, membership_id, number, stakeholder_name or "")
        for membership_id, name, person_id, number, stakeholder_name in sorted(rows)
    ]


@cache
def _select_members(condition: sa.ColumnElement[bool], *, removed: bool) -> sa.Select[*tuple[Any, ...]]:
    """Build the query for one of this module's conditions, once: a list of attendees runs it for each name."""
    state = col(Membership.is_removed) if removed else MEMBERSHIP_NOT_ENDED_CONDITION
    stakeholder = select(StakeholderGroup.name).where(StakeholderGroup.id == Membership.stakeholder_id)
    return (
        sa.select(
            col(Membership.id),
            col(Participant.name),
            col(Membership.person_id),
            col(Membership.number),
            stakeholder.scalar_subquery(),
        )
        .join_from(Membership, Participant, IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION)
        .where(state, col(Membership.group_id) == sa.bindparam("group_id"), condition)
    )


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
