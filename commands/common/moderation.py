"""The rules for taking back what a member wrote, which comments, progress notes, options and reminders share.

Authors edit and delete. Facilitators hide, on the record: their name and reason replace the words, and the author is
notified. The words themselves are never in the body of an audit entry, so no published entry has to change.
"""

from collections.abc import Mapping

from bot.domain.audit_chain import AuditKind, AuditValue
from bot.ids import ParticipantNumber
from commands.common.context import Context
from storage import audit
from storage.account import change_notices, notifications
from storage.audit import HasShortId
from storage.engine import saved_changes


def record_hiding(
    ctx: Context,
    kind: AuditKind,
    entity: HasShortId,
    facts: Mapping[str, AuditValue] | None = None,
    *,
    author_number: ParticipantNumber,
    title: str,
    reason: str,
) -> int:
    """Log that the caller hides a text, notify its author, and return the number of the audit entry.

    Args:
        entity: What the text belongs to.
        facts: Further facts of the entry. They must not repeat the text.
        author_number: The participant who wrote it.
        title: What the author's notice calls the entity.
        reason: It is stored as the entry's `ruling`, which outlasts the erasure of the caller's data.
    """
    saved_changes.delete_changes_in_groups(ctx.tx, [entity.group_id])
    seq = audit.log_event(ctx, kind, entity, facts, ruling=reason)
    authors = notifications.list_person_ids_for_participants(ctx.tx, entity.group_id, [author_number])
    change_notices.add_change_notice(ctx, seq, title, authors)
    return seq


def record_unhiding(
    ctx: Context, kind: AuditKind, entity: HasShortId, *, author_number: ParticipantNumber, hiding_seq: int
) -> None:
    """Log that the hiding in the audit entry `hiding_seq` is undone, and retract the author's notice of it."""
    audit.log_event(ctx, kind, entity, audit.make_affected_facts(ctx, [author_number]))
    change_notices.retract_change_notice(ctx.tx, entity.group_id, hiding_seq, ctx.now)
