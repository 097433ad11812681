"""Handlers for progress notes, which follow the rules in commands/common/moderation.py."""

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.action_items import forms, notifications, permissions, selectors
from commands.action_items.commands import AddProgressNote, DeleteProgressNote, EditProgressNote, HideProgressNote
from commands.action_items.services import notes
from commands.action_items.views import cards
from commands.common.context import Context
from storage.action_items.tables import ActionItem

router = CommandRouter(ActionItem)


@router.command(guards={"action": permissions.require_can_add_note}, restores_rows=True)
def add_progress_note(ctx: Context, command: AddProgressNote) -> Reply:
    """Add a member's note."""
    item = command.action
    note = notes.add_note(ctx, item, command.text)
    warnings = notifications.render_change_warnings(ctx, item, notes.list_note_recipients(item, note))
    return cards.render_confirmation(Text("Note added:"), item, warnings)


@router.command(
    guards={"action": permissions.require_open},
    customize_form=forms.customize_note_form,
    restores_rows=True,
)
def edit_progress_note(ctx: Context, command: EditProgressNote) -> Reply:
    """Replace the text of the caller's note on an open action item, and mark it as edited."""
    item = command.action
    note = selectors.get_own_note(ctx, item, command.note)
    notes.edit_note(ctx, item, note, command.text)
    return cards.render_confirmation(Text("Note updated:"), item)


@router.command(suggestion_filters={"action": selectors.has_own_note}, restores_rows=True)
def delete_progress_note(ctx: Context, command: DeleteProgressNote) -> Reply:
    """Delete the caller's note, also after the action item has ended or was reassigned."""
    item = command.action
    note = selectors.get_own_note(ctx, item, command.note)
    notes.delete_note(ctx, item, note)
    return cards.render_confirmation(Text("Note deleted:"), item)


@router.command(suggestion_filters={"action": selectors.has_notes}, restores_rows=True)
def hide_progress_note(ctx: Context, command: HideProgressNote) -> Reply:
    """Replace a note with the caller's name and reason. Hiding a deleted one keeps its author from restoring it."""
    item = command.action
    note = selectors.get_unhidden_note(item, command.note)
    notes.hide_note(ctx, item, note, command.reason)
    return cards.render_confirmation(Text("Note hidden:"), item)
