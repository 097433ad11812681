"""Adding, editing, deleting and hiding progress notes."""

from bot.errors import require_change
from bot.framework.quotas import require_remaining_quota
from bot.ids import ParticipantNumber
from commands.action_items import permissions
from commands.action_items.permissions import NOTE_EDIT_QUOTA
from commands.action_items.services import recording
from commands.common import moderation
from commands.common.context import Context
from storage import audit
from storage.account import change_notices
from storage.action_items.tables import ActionItem, ProgressNote
from storage.audit_kinds import ActionItemAudit


def add_note(ctx: Context, item: ActionItem, text: str) -> ProgressNote:
    """Add the caller's note, and tell those whom it concerns.

    Raises:
        CommandError: The action item has too many notes.
    """
    permissions.require_room_for_note(item)
    number = item.next_note_number
    note = ProgressNote(
        group_id=item.group_id,
        number=number,
        author_number=ctx.membership.participant_number,
        text=text,
        text_seq=audit.log_event(ctx, ActionItemAudit.NOTE_ADDED, item, {"note": number}, note=text),
        created_at=ctx.now,
    )
    item.notes.append(note)
    recording.notify_participants(ctx, item, list_note_recipients(item, note), note.text_seq)
    return note


def list_note_recipients(item: ActionItem, note: ProgressNote) -> list[ParticipantNumber]:
    """List who hears of a note. An assignee reports to the creator; anybody else also addresses the assignees."""
    if note.author_number in item.assignee_numbers and note.author_number != item.creator_number:
        return [item.creator_number]
    return [item.creator_number, *recording.list_responsible(item)]


def edit_note(ctx: Context, item: ActionItem, note: ProgressNote, text: str) -> None:
    """Replace the text of a note, and tell those whom it concerns."""
    require_change(note.text, text)
    require_remaining_quota(ctx, NOTE_EDIT_QUOTA)
    change_notices.delete_notices_of_entry(ctx.tx, item.group_id, note.text_seq)
    note.text = text
    note.edited_at = ctx.now
    note.text_seq = audit.log_event(ctx, ActionItemAudit.NOTE_EDITED, item, {"note": note.number}, note=text)
    recording.notify_participants(ctx, item, list_note_recipients(item, note), note.text_seq)


def delete_note(ctx: Context, item: ActionItem, note: ProgressNote) -> None:
    """Mark a note as deleted, and withdraw the notices of it."""
    note.is_deleted = True
    audit.log_event(ctx, ActionItemAudit.NOTE_DELETED, item, {"note": note.number})
    change_notices.delete_notices_of_entry(ctx.tx, item.group_id, note.text_seq)


def hide_note(ctx: Context, item: ActionItem, note: ProgressNote, reason: str) -> None:
    """Hide a note on the record, and withdraw the notices of it."""
    note.hiding_seq = moderation.record_hiding(
        ctx,
        ActionItemAudit.NOTE_HIDDEN,
        item,
        {"note": note.number},
        author_number=note.author_number,
        title=item.text,
        reason=reason,
    )
    change_notices.delete_notices_of_entry(ctx.tx, item.group_id, note.text_seq)
