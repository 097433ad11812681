"""The names under which members are shown, so that nobody can pose as another member or as an officer."""

import re
from collections.abc import Sequence

import sqlalchemy as sa
from sqlmodel import col, select

from bot.addresses import AccountRef
from bot.domain.members import (
    ROLE_ALIASES,
    JoinMethod,
    Role,
)
from bot.ids import ParticipantNumber, PersonId
from bot.normalize import list_bracketed_parts, list_reordered_skeletons, make_confusable_skeleton, normalize_name
from storage.account import linking
from storage.db.session import Session
from storage.groups.tables import (
    HAS_ACCOUNT_CONDITION,
    HAS_JOINED_CONDITION,
    IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION,
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Membership,
    Participant,
)
from storage.members import people


def _has_skeleton(condition: sa.ColumnElement[bool]) -> sa.ColumnElement[bool]:
    """Match a group's memberships by their names. With only a join, SQLite could start from all its memberships."""
    group_id: sa.BindParameter[int] = sa.bindparam("group_id")
    numbers = sa.select(col(Participant.number)).where(col(Participant.group_id) == group_id, condition).correlate(None)
    return (col(Membership.group_id) == group_id) & col(Membership.number).in_(numbers)


_IS_CONFUSABLE = _has_skeleton(col(Participant.name_skeleton) == sa.bindparam("name_skeleton"))
_IS_CURRENT_NAMESAKE = MEMBERSHIP_NOT_ENDED_CONDITION & _has_skeleton(
    col(Participant.name_skeleton).in_(sa.bindparam("name_skeletons", expanding=True))
)
_EXPECTED_NAMESAKES = select(col(Membership.number), col(Participant.name_skeleton)).where(
    IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION, _IS_CURRENT_NAMESAKE, ~HAS_JOINED_CONDITION
)
_CURRENT_NAMESAKES = select(col(Membership.person_id)).where(_IS_CURRENT_NAMESAKE)


def find_namesake_number(session: Session, group_id: int, name: str, *, in_any_order: bool) -> ParticipantNumber | None:
    """Return the number of the expected participant with a confusable name, or None unless there is exactly one.

    "Li Wei" need not be "Wei Li", so `in_any_order` is only for a match that somebody will confirm.
    """
    skeleton = make_confusable_skeleton(name)
    skeletons = [skeleton, *(list_reordered_skeletons(name) if in_any_order else ())]
    rows = session.exec(_EXPECTED_NAMESAKES, params={"group_id": group_id, "name_skeletons": skeletons}).all()
    numbers = [number for number, found in rows if found == skeleton] or [number for number, _ in rows]
    return numbers[0] if len(numbers) == 1 else None


def list_namesake_ids(session: Session, group_id: int, name: str) -> list[PersonId]:
    """List the current members with a confusable name, including those to whose name a number was appended.

    If there are none, those count who have the family name at the other end: "Eva Lund" for "Lund Eva".
    """

    def list_ids(skeletons: Sequence[str]) -> list[PersonId]:
        return [*session.exec(_CURRENT_NAMESAKES, params={"group_id": group_id, "name_skeletons": skeletons})]

    return list_ids([make_confusable_skeleton(name)]) or list_ids(list_reordered_skeletons(name))


_ROLE_NAMES = frozenset((*ROLE_ALIASES, *(role.value for role in Role)))


_OTHER_NAMESAKE = (
    select(Membership.id)
    .where(_IS_CONFUSABLE, Membership.person_id != sa.bindparam("person_id"), ~col(Membership.is_pending_approval))
    .limit(1)
)


_OTHER_NAMESAKE_OF_GUEST = _OTHER_NAMESAKE.where(
    (col(Membership.join_method) != JoinMethod.GUEST) | HAS_ACCOUNT_CONDITION
)
"""Guests who are only a name cannot act, and so cannot pose as each other."""


def _make_display_name(
    session: Session,
    group_id: int,
    person_id: PersonId,
    number: ParticipantNumber,
    name: str,
    *,
    is_name_only: bool = False,
) -> str:
    """Return the name to show for a member.

    Their number is appended if the name is confusable with another member's, or claims a role: "Ana (coordinator)".
    """
    has_role = not _ROLE_NAMES.isdisjoint(
        normalize_name(re.sub(r"\W", " ", " ".join(list_bracketed_parts(name)))).split()
    )
    params = {"group_id": group_id, "name_skeleton": make_confusable_skeleton(name), "person_id": person_id}
    other = session.exec(_OTHER_NAMESAKE_OF_GUEST if is_name_only else _OTHER_NAMESAKE, params=params).first()
    return f"{name} {number}" if other is not None or (has_role and number != 1) else name


def remove_appended_number(session: Session, group_id: int, person_id: PersonId, name: str) -> str:
    """Return a person's name in a group without the number that was appended to it, so that it can be saved again."""
    query = select(Participant.number).where(
        IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION,
        Membership.group_id == group_id,
        Membership.person_id == person_id,
        Participant.name == name,
        Participant.name_skeleton != make_confusable_skeleton(name),  # It is made before the number is appended.
    )
    number = session.exec(query).first()
    return name if number is None else name.removesuffix(f" {number}")


def set_name(
    session: Session,
    group_id: int,
    person_id: PersonId,
    number: ParticipantNumber,
    name: str,
    *,
    is_name_only: bool = False,
) -> None:
    """Name a participant, and add them if the number is new. `person_id` is the person behind the number."""
    display_name = _make_display_name(session, group_id, person_id, number, name, is_name_only=is_name_only)
    participant = Participant(
        group_id=group_id,
        number=number,
        name=display_name,
        normalized_name=normalize_name(display_name),
        name_skeleton=make_confusable_skeleton(name),
    )
    session.merge(participant)
    session.flush()


def rename_person(session: Session, account: AccountRef, person_id: PersonId, old_name: str, name: str) -> None:
    """Rename a person, also in the groups that know them as `old_name`. A linked account renames nothing."""
    if linking.find_linked_account(session, account) is not None:
        return
    people.update_name_if_still_old(session, person_id, old_name, name)
    query = select(Participant).where(IS_MEMBERSHIP_OF_PARTICIPANT_CONDITION, Membership.person_id == person_id)
    for participant in session.exec(query).all():
        if participant.name in (old_name, f"{old_name} {participant.number}"):
            set_name(session, participant.group_id, person_id, participant.number, name)
