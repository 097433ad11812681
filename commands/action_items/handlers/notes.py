"""Handlers for progress notes, which follow the rules in commands/common/moderation.py."""

from __future__ import annotations

from functools import partial

from bot.contracts.interactions import Reply
from bot.framework.calls import undo_buttons_for
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Text
from commands.action_items import forms, notifications, permissions, selectors
from commands.action_items.commands import AddProgressNote, DeleteProgressNote, EditProgressNote, HideProgressNote
from commands.action_items.domain import EditedNote, RemovedNote
from commands.action_items.services import notes
from commands.action_items.views import cards
from commands.common import moderation
from commands.common.context import Context
from storage import audit
from storage.action_items import ActionItem, ProgressNote
from storage.audit_kinds import ActionItemAudit

router = CommandRouter(ActionItem)


@router.command(guards={"action": permissions.require_can_add_note})
def add_progress_note(ctx: Context, command: AddProgressNote) -> Reply:
    """Add a member's note."""
    item = command.action
    note = notes.add_note(ctx, item, command.text)
    undo = undo_buttons_for(partial(DeleteProgressNote, action=item, note=note.number), item.group_id)
    warnings = notifications.render_change_warnings(ctx, item, notes.list_note_recipients(item, note))
    return cards.render_confirmation(Text("Note added:"), item, undo, warnings)


def undo_edit_note(ctx: Context, saved: EditedNote) -> Reply:
    """Restore the text of a note through another edit, so that it stays marked as edited.

    Raises:
        CommandError: The note has since been edited, deleted or hidden.
    """
    item = selectors.get_action_item(ctx, saved.action_key, is_key=True)
    if selectors.get_own_note(ctx, item, saved.number).text != saved.new_text:
        raise undo_conflict_error()
    return edit_progress_note(ctx, EditProgressNote(action=item, note=saved.number, text=saved.old_text))


@router.command(
    guards={"action": permissions.require_open},
    customize_form=forms.customize_note_form,
    undo=undo_edit_note,
)
def edit_progress_note(ctx: Context, command: EditProgressNote) -> Reply:
    """Replace the text of the caller's note on an open action item, and mark it as edited."""
    item = command.action
    note = selectors.get_own_note(ctx, item, command.note)
    saved = EditedNote(item.key, note.number, note.text, command.text)
    notes.edit_note(ctx, item, note, command.text)
    undo = make_undo_buttons(ctx, EditProgressNote, saved)
    return cards.render_confirmation(Text("Note updated:"), item, undo)


def undo_delete_note(ctx: Context, saved: RemovedNote) -> Reply:
    """Restore a deleted note.

    Raises:
        CommandError: The note no longer exists, or a facilitator has hidden it since.
    """
    item = selectors.get_action_item(ctx, saved.action_key, is_key=True)
    note = ctx.tx.get(ProgressNote, saved.note_id)
    if note is None or note.hiding_seq is not None:
        raise undo_conflict_error()
    note.is_deleted = False
    audit.log_event(ctx, ActionItemAudit.NOTE_RESTORED, item, {"note": note.number})
    return Reply.from_text(Text("The progress note is visible again."))


@router.command(suggestion_filters={"action": selectors.has_own_note}, undo=undo_delete_note)
def delete_progress_note(ctx: Context, command: DeleteProgressNote) -> Reply:
    """Delete the caller's note, also after the action item has ended or was reassigned."""
    item = command.action
    note = selectors.get_own_note(ctx, item, command.note)
    notes.delete_note(ctx, item, note)
    undo = make_undo_buttons(ctx, DeleteProgressNote, RemovedNote(item.key, note.id))
    return cards.render_confirmation(Text("Note deleted:"), item, undo)


def undo_hide_note(ctx: Context, saved: RemovedNote) -> Reply:
    """Stop hiding a note. One that its author had deleted stays deleted.

    Raises:
        CommandError: The note no longer exists, or is not hidden.
    """
    item = selectors.get_action_item(ctx, saved.action_key, is_key=True)
    note = ctx.tx.get(ProgressNote, saved.note_id)
    if note is None or note.hiding_seq is None:
        raise undo_conflict_error()
    moderation.record_unhiding(
        ctx, ActionItemAudit.NOTE_RESTORED, item, author_number=note.author_number, hiding_seq=note.hiding_seq
    )
    note.hiding_seq = None
    return Reply.from_text(Text("The progress note is no longer hidden."))


@router.command(suggestion_filters={"action": selectors.has_notes}, undo=undo_hide_note)
def hide_progress_note(ctx: Context, command: HideProgressNote) -> Reply:
    """Replace a note with the caller's name and reason. Hiding a deleted one keeps its author from restoring it."""
    item = command.action
    note = selectors.get_unhidden_note(item, command.note)
    notes.hide_note(ctx, item, note, command.reason)
    undo = make_undo_buttons(ctx, HideProgressNote, RemovedNote(item.key, note.id))
    return cards.render_confirmation(Text("Note hidden:"), item, undo)
