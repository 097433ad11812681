"""The changes to a poll that are announced to everyone, such as an edit or a new deadline."""

from collections.abc import Collection
from datetime import datetime
from typing import ClassVar

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.domain.polls.edits import PollEdit
from bot.i18n import Text
from bot.ids import ParticipantNumber
from storage.audit_kinds import BallotAudit
from storage.audit_tables import AuditEntry, make_personal_text_expression
from storage.db.base import (
    Model,
    OnUndo,
    enum_column,
    json_column,
    map_expression,
    participant_key,
    participant_relationship,
    personal_column,
)
from storage.db.session import Session
from storage.groups.tables import Participant
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind


class PollChange(Model, table=True):
    """An announced change. Its time and its texts are those of the audit entry `seq`."""

    __tablename__ = "poll_change"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (participant_key("actor_number"),)

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    seq: int = Field(primary_key=True)
    group_id: int
    kind: PollChangeKind = enum_column(PollChangeKind)
    actor_number: ParticipantNumber | None = personal_column(
        Text("changes you made to polls"), survives_erasure=True, sa_type=sa.Integer
    )
    """The participant who made the change, or None for a job."""
    edit: PollEdit | None = json_column(PollEdit, default=None)
    """How the texts changed, if they did."""

    actor: Participant | None = participant_relationship("PollChange.actor_number")
    created_at: ClassVar[datetime]
    reason: ClassVar[str]
    """Empty if none was given, and after an erasure."""
    ruling: ClassVar[str]
    """Why an option was hidden."""

    @property
    def actor_name(self) -> str:
        """The name of whoever made the change. It is empty for a job."""
        return self.actor.name if self.actor else ""


_CREATED_AT = (
    select(AuditEntry.created_at)
    .where(AuditEntry.group_id == PollChange.group_id, AuditEntry.seq == PollChange.seq)
    .correlate_except(AuditEntry)
)
map_expression(PollChange, "created_at", _CREATED_AT.scalar_subquery())
for _field in ("reason", "ruling"):
    map_expression(
        PollChange, _field, make_personal_text_expression(col(PollChange.group_id), col(PollChange.seq), _field)
    )


def add_change(
    session: Session,
    poll: Poll,
    seq: int,
    kind: PollChangeKind,
    actor: ParticipantNumber | None,
    edit: PollEdit | None = None,
) -> None:
    """Record that the audit entry `seq` changed a poll."""
    session.add(PollChange(poll_id=poll.id, group_id=poll.group_id, seq=seq, kind=kind, actor_number=actor, edit=edit))


def count_changes_by_actor(session: Session, poll_id: int, kind: PollChangeKind, actor: ParticipantNumber) -> int:
    """Count the changes of one kind that a participant has made to a poll."""
    query = select(func.count()).where(
        PollChange.poll_id == poll_id, PollChange.kind == kind, PollChange.actor_number == actor
    )
    return session.exec(query).one()


def has_voted_since(session: Session, poll: Poll, voter: ParticipantNumber, seq: int) -> bool:
    """Return whether a participant has cast a named vote in a poll after the audit entry `seq`."""
    query = select(AuditEntry.seq).where(
        AuditEntry.group_id == poll.group_id,
        AuditEntry.subject == poll.short_id,
        AuditEntry.seq > seq,
        AuditEntry.kind == BallotAudit.CAST,
        AuditEntry.actor_number == voter,
    )
    return session.exec(query.limit(1)).first() is not None


def delete_change(session: Session, poll_id: int, seq: int) -> None:
    """Delete a change that was undone. The audit log keeps both the change and its reversal."""
    if change := session.get(PollChange, (poll_id, seq)):
        session.delete(change)


# Audit entries are inserted at the end of their transaction. Until then, a change has no time, and is not listed.
_CHANGES = (
    select(PollChange)
    .where(_CREATED_AT.exists())
    .order_by(col(PollChange.seq))
    .execution_options(populate_existing=True)
)
_CHANGES_OF_POLL = _CHANGES.where(PollChange.poll_id == sa.bindparam("poll_id"))


def list_changes(session: Session, poll_id: int) -> list[PollChange]:
    """List the changes to a poll, oldest first."""
    return list(session.exec(_CHANGES_OF_POLL, params={"poll_id": poll_id}))


def list_changes_by_poll(session: Session, poll_ids: Collection[int]) -> dict[int, list[PollChange]]:
    """List the changes to each poll, oldest first."""
    changes: dict[int, list[PollChange]] = {poll_id: [] for poll_id in poll_ids}
    for change in session.exec(_CHANGES.where(col(PollChange.poll_id).in_(poll_ids))):
        changes[change.poll_id].append(change)
    return changes
