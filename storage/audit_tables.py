"""The audit log's tables: each group's hash chain of entries, and the erasable personal values beside them."""

from datetime import datetime
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import Field, col, func, select

from bot.domain.audit_chain import parse_facts
from bot.i18n import Text
from bot.ids import ParticipantNumber
from storage.db import row_changes
from storage.db.base import (
    Model,
    OnUndo,
    RetainedText,
    datetime_column,
    get_table,
    map_expression,
    participant_key,
    participant_relationship,
    personal_column,
)
from storage.groups.tables import Participant

NAMES_PARTICIPANT_SQL: Final = """body LIKE '%"participant"%'"""
"""The few entries that may be about a participant. Only a query with this very text uses their index."""


class AuditEntry(Model, table=True):
    """An audit entry. Only `append_entry` writes one, and it must never be changed once committed.

    `body` is its canonical form, and `hash` covers the body and the previous entry
    (bot/domain/audit_chain.py). `actor_number` is a participant number, or None for the system.
    """

    __tablename__ = "audit_entry"
    __undo__ = OnUndo.KEEP
    __table_args__ = (
        participant_key("actor_number"),
        sa.Index("ix_audit_entry_group_subject", "group_id", "subject", "seq"),
        sa.Index("ix_audit_entry_about_participant", "group_id", sqlite_where=sa.text(NAMES_PARTICIPANT_SQL)),
        sa.Index("ix_audit_entry_actor", "group_id", "actor_number", "created_at"),
    )

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    seq: int = Field(primary_key=True)
    created_at: datetime = datetime_column()
    actor_number: ParticipantNumber | None = Field(sa_type=sa.Integer)
    kind: RetainedText
    subject: RetainedText
    body: RetainedText
    hash: RetainedText
    changes: RetainedText = ""
    """If it is the last entry of its transaction, the changes to audited rows (storage/db/row_changes.py).

    They are not published, so the body holds only their hash.
    """

    actor: Participant | None = participant_relationship("AuditEntry.actor_number", lazy="select")

    @property
    def facts(self) -> dict[str, Any]:
        """The facts in its body."""
        return parse_facts(self.body)


class UndoneEntry(Model, table=True):
    """The mark on an entry whose change was undone. The entry stays in the log, but no other view reads it."""

    __tablename__ = "undone_entry"
    __undo__ = OnUndo.FORBID

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    seq: int = Field(primary_key=True)
    undo_seq: int
    """The entry that records the Undo."""


row_changes.audit_table(
    UndoneEntry,
    lambda row: Text("The mark on an undone entry"),
    columns=("undo_seq",),
)

IS_STANDING_CONDITION: Final = ~(
    sa.exists()
    .where(col(UndoneEntry.group_id) == AuditEntry.group_id, col(UndoneEntry.seq) == AuditEntry.seq)
    .correlate_except(UndoneEntry)
)
"""Audit entries that have not been undone."""


class PersonalValue(Model, table=True):
    """A personal value of an entry, and its salt.

    The entry holds only the hash of both, so the value can be erased without breaking the chain.
    """

    __tablename__ = "personal_value"
    __undo__ = OnUndo.KEEP

    group_id: int = Field(primary_key=True)
    seq: int = Field(primary_key=True)
    field: RetainedText = Field(primary_key=True)
    salt: str = personal_column()
    value: str = personal_column()

    __table_args__ = (sa.ForeignKeyConstraint(["group_id", "seq"], ["audit_entry.group_id", "audit_entry.seq"]),)


_VALUE = aliased(PersonalValue)


def make_personal_text_expression(
    group: sa.SQLColumnExpression[Any], seq: sa.SQLColumnExpression[Any], field: str
) -> sa.ColumnElement[str]:
    """Build a column with a personal value of an entry, for another query. It is empty once erased."""
    text = (
        select(_VALUE.value)
        .where(_VALUE.group_id == group, _VALUE.seq == seq, _VALUE.field == field)
        .correlate_except(_VALUE)
        .scalar_subquery()
    )
    return func.coalesce(text, "")


def map_personal_text(model: type[Model], name: str, seq: sa.SQLColumnExpression[Any], field: str) -> None:
    """Map an attribute to a personal value of the entry in the column `seq`. It is empty if absent or erased.

    Entries are inserted at the end of a transaction, so a command cannot read back a text that it has just logged.
    """
    map_expression(model, name, make_personal_text_expression(get_table(model).c.group_id, seq, field))
