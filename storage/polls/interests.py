"""Declared interests."""

import sqlalchemy as sa
from sqlmodel import col, select

from bot.domain.disclosures import DisclosureQuestion
from bot.ids import ParticipantNumber
from storage.db.session import Session
from storage.disclosures import IS_GENERAL_CONDITION, Disclosure
from storage.groups.tables import (
    MEMBERSHIP_NOT_ENDED_CONDITION,
    Membership,
)

_IS_INTEREST = col(Disclosure.question) == DisclosureQuestion.INTEREST


def has_general_statements(session: Session, group_id: int) -> bool:
    """Return whether any current member has made a general statement, or has been asked for one."""
    # With a join, SQLite would start from the memberships and read them all.
    is_by_member = sa.exists().where(
        col(Membership.group_id) == Disclosure.group_id,
        col(Membership.number) == Disclosure.author_number,
        MEMBERSHIP_NOT_ENDED_CONDITION,
    )
    query = select(Disclosure.id).where(is_by_member)
    query = query.where(col(Disclosure.group_id) == group_id, _IS_INTEREST, IS_GENERAL_CONDITION)
    return session.exec(query.limit(1)).first() is not None


_DECLARED = select(col(Disclosure.author_number)).where(Disclosure.poll_id == sa.bindparam("poll_id"), _IS_INTEREST)


def list_conflicted_participant_numbers(session: Session, poll_id: int) -> list[ParticipantNumber]:
    """List the participants who have declared an interest in a poll."""
    return list(session.exec(_DECLARED, params={"poll_id": poll_id}))
