"""The audit entries by or about a person, and the personal values stored with them.

A value that describes somebody belongs to that participant. Typed text belongs both to its author and to the person
whom it is about.
"""

import json
from collections.abc import Iterator
from datetime import datetime
from typing import Any

import sqlalchemy as sa
from sqlmodel import col, select

from bot.domain import audit_chain
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from storage.audit import MEMBERS_ONLY_FACTS_FIELD
from storage.audit_queries import HashedValue
from storage.audit_tables import NAMES_PARTICIPANT_SQL, AuditEntry, PersonalValue
from storage.db.base import get_table
from storage.db.session import Session

SUBJECT_ATTRIBUTE_FIELDS = frozenset(("name", "region", "affiliation"))
"""Fields that describe the subject of an entry."""
ERASURE_EXEMPT_FIELDS = frozenset(("rationale", "ruling", "answer"))
"""Fields written on behalf of the group. They are part of a decision, and remain after an erasure."""


@frozen
class ParticipantAuditEntry:
    """An audit entry by or about a participant."""

    seq: int
    created_at: datetime
    kind: str
    subject: str


def _select_from_entries(
    column: sa.SQLColumnExpression[Any], group_id: int, number: ParticipantNumber
) -> sa.CompoundSelect[Any]:
    """Select a column of the audit entries by or about a participant. An entry that is both is listed twice."""
    # Quotes within typed text are escaped, so this matches only the fact itself.
    fact = f'"participant":{number}'
    is_about = col(AuditEntry.body).contains(fact + ",") | col(AuditEntry.body).contains(fact + "}")
    entries = sa.select(column).where(col(AuditEntry.group_id) == group_id).correlate(None)
    # Each half has its own index. With OR, the whole log would be read.
    return sa.union_all(
        entries.where(col(AuditEntry.actor_number) == number), entries.where(sa.text(NAMES_PARTICIPANT_SQL), is_about)
    )


def _concerns_participant_condition(group_id: int, number: ParticipantNumber) -> sa.ColumnElement[bool]:
    """Return the condition that an audit entry is by or about a participant."""
    numbers = _select_from_entries(col(AuditEntry.seq), group_id, number)
    return (col(AuditEntry.group_id) == group_id) & col(AuditEntry.seq).in_(numbers)


def select_audit_subjects(group_id: int, number: ParticipantNumber) -> sa.CompoundSelect[Any]:
    """Return a query for the subjects, such as short ids, of the audit entries by or about a participant."""
    return _select_from_entries(col(AuditEntry.subject), group_id, number)


def iter_participant_values(session: Session, group_id: int, number: ParticipantNumber) -> Iterator[HashedValue]:
    """Yield a participant's personal values that have not been erased."""
    query = (
        sa.select(
            col(PersonalValue.seq),
            col(PersonalValue.field),
            col(PersonalValue.salt),
            col(PersonalValue.value),
            col(AuditEntry.body),
        )
        .join_from(
            PersonalValue,
            AuditEntry,
            (col(PersonalValue.group_id) == AuditEntry.group_id) & (col(PersonalValue.seq) == AuditEntry.seq),
        )
        .where(_concerns_participant_condition(group_id, number), col(PersonalValue.field) != MEMBERS_ONLY_FACTS_FIELD)
    )
    for row in sorted(session.exec(query)):  # With ORDER BY, SQLite would read all of the group's values.
        if belongs_to_participant(json.loads(row.body), row.field, number):
            yield HashedValue(*row)


def belongs_to_participant(body: dict[str, Any], field: str, number: ParticipantNumber) -> bool:
    """Return whether the personal value `field` of an audit entry belongs to a participant."""
    if field == MEMBERS_ONLY_FACTS_FIELD:
        return False
    subject_number = body.get("facts", {}).get("participant")
    if field in SUBJECT_ATTRIBUTE_FIELDS and subject_number is not None:
        return bool(subject_number == number)
    return number == subject_number or body.get("by") == audit_chain.format_actor(number)


def list_participant_entries(session: Session, group_id: int, number: ParticipantNumber) -> list[ParticipantAuditEntry]:
    """List the audit entries by or about a participant, in order."""
    query = select(AuditEntry.seq, AuditEntry.created_at, AuditEntry.kind, AuditEntry.subject).where(
        _concerns_participant_condition(group_id, number)
    )
    return [ParticipantAuditEntry(*row) for row in session.exec(query.order_by(col(AuditEntry.seq))).all()]


def erase_contributions(session: Session, group_id: int, number: ParticipantNumber) -> None:
    """Delete a participant's personal values and their salts, except `ERASURE_EXEMPT_FIELDS`.

    The hash chain stays valid.
    """
    erased = (
        value
        for value in iter_participant_values(session, group_id, number)
        if value.field not in ERASURE_EXEMPT_FIELDS
    )
    if keys := [{"seq": value.seq, "field": value.field} for value in erased]:
        # One execution for each value, because there may be more of them than a statement can have parameters.
        is_value = (
            col(PersonalValue.seq) == sa.bindparam("seq"),
            col(PersonalValue.field) == sa.bindparam("field"),
        )
        session.exec(
            sa.delete(get_table(PersonalValue)).where(col(PersonalValue.group_id) == group_id, *is_value),
            params=keys,
        )
