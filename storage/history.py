"""Reading what happened to an entity from the audit log, with the texts that have not been erased."""

from collections.abc import Collection, Iterable, Mapping
from datetime import datetime
from itertools import groupby
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlmodel import col

from bot.domain.audit_chain import AuditKind, parse_facts
from bot.ids import ParticipantNumber
from storage.audit_tables import AuditEntry, PersonalValue
from storage.db.session import Session
from storage.groups.tables import Participant


class LoggedEvent(NamedTuple):
    """An audit entry, with its actor's present name."""

    seq: int
    occurred_at: datetime
    kind: str
    subject: str
    actor_number: ParticipantNumber | None
    actor_name: str
    """Empty for the system."""
    facts: Mapping[str, Any]
    texts: Mapping[str, str]
    """What people wrote, by field. An erased text is absent."""


def list_events(
    session: Session, group_id: int, kinds: Collection[AuditKind], *conditions: sa.ColumnElement[bool]
) -> list[LoggedEvent]:
    """List a group's entries of some kinds that meet some conditions on `AuditEntry`, oldest first."""
    in_group = col(AuditEntry.group_id) == group_id
    query = (
        sa.select(
            col(AuditEntry.seq),
            col(AuditEntry.created_at),
            col(AuditEntry.kind),
            col(AuditEntry.subject),
            col(AuditEntry.actor_number),
            col(Participant.name),
            col(AuditEntry.body),
            col(PersonalValue.field),
            col(PersonalValue.value),
        )
        .outerjoin_from(
            AuditEntry,
            Participant,
            (col(Participant.group_id) == AuditEntry.group_id) & (col(Participant.number) == AuditEntry.actor_number),
        )
        .outerjoin(
            PersonalValue,
            (col(PersonalValue.group_id) == AuditEntry.group_id) & (col(PersonalValue.seq) == AuditEntry.seq),
        )
        .where(in_group, col(AuditEntry.kind).in_(kinds), *conditions)
    )
    # With ORDER BY, the database would walk the whole log instead of using the index of subjects.
    rows = sorted(session.exec(query), key=lambda row: row.seq)
    return [
        LoggedEvent(seq, at, kind, subject, actor, name or "", parse_facts(body), _collect_texts(values))
        for (seq, at, kind, subject, actor, name, body), values in groupby(rows, key=lambda row: row[:7])
    ]


def _collect_texts(rows: Iterable[sa.Row[*tuple[Any, ...]]]) -> dict[str, str]:
    return {row.field: row.value for row in rows if row.field}


def is_about_condition(short_ids: sa.Select[str]) -> sa.ColumnElement[bool]:
    """Build the condition that an entry is about one of the entities that a query selects."""
    return col(AuditEntry.subject).in_(short_ids)


def list_events_about(
    session: Session, group_id: int, short_ids: Collection[str], kinds: Collection[AuditKind]
) -> list[LoggedEvent]:
    """List the entries of some kinds about some entities, oldest first."""
    return list_events(session, group_id, kinds, col(AuditEntry.subject).in_(short_ids)) if short_ids else []
