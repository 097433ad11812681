"""The audit entries by or about a person, and the personal values stored with them.

A value that describes somebody belongs to that participant. Typed text belongs both to its author and to the person
whom it is about.
"""

import json
from collections.abc import Iterator
from datetime import datetime
from typing import Any

import sqlalchemy as sa

from bot.frozen import frozen
from bot.models import audit_chain
from storage.audit import ENTRY, FOR_MEMBERS, OPENING, Opening
from storage.db.session import Session

DESCRIBES = frozenset(("name", "region", "affiliation"))
"""Fields that describe the subject of an entry."""
IN_OFFICE = frozenset(("rationale", "ruling", "answer"))
"""Fields written on behalf of the group. They are part of a decision, and remain after an erasure."""


@frozen
class Deed:
    """An audit entry by or about a participant."""

    seq: int
    at: datetime
    kind: str
    subject: str


def _concerns(group_id: int, number: int) -> sa.ColumnElement[bool]:
    """Return the condition that an audit entry is by or about a participant."""
    # Quotes within typed text are escaped, so this matches only the fact itself.
    fact = f'"participant":{number}'
    is_about = ENTRY.c.body.contains(fact + ",") | ENTRY.c.body.contains(fact + "}")
    return (ENTRY.c.group_id == group_id) & ((ENTRY.c.by == number) | is_about)


def select_subjects(group_id: int, number: int) -> sa.Select[str]:
    """Return a query for the subjects, such as short ids, of the audit entries by or about a participant."""
    return sa.select(ENTRY.c.subject).where(_concerns(group_id, number))


def words(session: Session, group_id: int, number: int) -> Iterator[Opening]:
    """Yield a participant's personal values that have not been erased."""
    query = (
        sa.select(OPENING.c.seq, OPENING.c.field, OPENING.c.salt, OPENING.c.value, ENTRY.c.body)
        .join_from(OPENING, ENTRY, (OPENING.c.group_id == ENTRY.c.group_id) & (OPENING.c.seq == ENTRY.c.seq))
        .where(_concerns(group_id, number))
        .order_by(OPENING.c.seq, OPENING.c.field)
    )
    for row in session.exec(query).all():
        if is_theirs(json.loads(row.body), row.field, number):
            yield Opening(*row)


def is_theirs(body: dict[str, Any], field: str, number: int) -> bool:
    """Return whether the personal value `field` of an audit entry belongs to a participant."""
    if field == FOR_MEMBERS:
        return False
    subject_number = body.get("facts", {}).get("participant")
    if field in DESCRIBES and subject_number is not None:
        return bool(subject_number == number)
    return number == subject_number or body.get("by") == audit_chain.format_actor(number)


def deeds(session: Session, group_id: int, number: int) -> list[Deed]:
    """List the audit entries by or about a participant, in order."""
    query = sa.select(ENTRY.c.seq, ENTRY.c.at, ENTRY.c.kind, ENTRY.c.subject).where(
        _concerns(group_id, number)
    )
    return [Deed(*row) for row in session.exec(query.order_by(ENTRY.c.seq)).all()]


def erase(session: Session, group_id: int, number: int) -> None:
    """Delete a participant's personal values and their salts, except `OFFICIAL_FIELDS`. The hash chain stays valid."""
    erased = (value for value in words(session, group_id, number) if value.field not in IN_OFFICE)
    if keys := [{"seq": value.seq, "field": value.field} for value in erased]:
        # One execution for each value, because there may be more of them than a statement can have parameters.
        is_value = OPENING.c.seq == sa.bindparam("seq"), OPENING.c.field == sa.bindparam("field")
        session.exec(sa.delete(OPENING).where(OPENING.c.group_id == group_id, *is_value), params=keys)
