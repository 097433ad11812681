"""Handlers for progress notes, which follow the rules in commands/common/moderation.py."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from bot.contracts.interactions import Form, Reply
from bot.errors import CommandError, invalid_argument_error, permission_denied_error, require_change
from bot.framework.calls import undo_buttons_for
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Code, Plural, Text, verbatim_text
from commands.action_items import selectors, services, views
from commands.action_items.commands import AddProgressNote, DeleteProgressNote, EditProgressNote, HideProgressNote
from commands.action_items.notifications import render_change_warnings
from commands.action_items.permissions import require_can_add_note, require_open
from commands.common import moderation
from commands.common.context import Context
from storage import audit
from storage.account import change_notices
from storage.action_items import ActionItem, ProgressNote
from storage.audit_kinds import ActionItemAudit

router = CommandRouter(ActionItem)

NOTE_EDIT_QUOTA = DailyQuota(
    member_limit=30,
    new_member_limit=10,
    facilitator_limit=100,
    audit_kinds=(ActionItemAudit.NOTE_EDITED,),
    format_limit_reached=lambda n: Plural(
        "You have reached the daily limit of {n} edit to progress notes. Try again tomorrow.",
        "You have reached the daily limit of {n} edits to progress notes. Try again tomorrow.",
        n=n,
    ),
)
"""Edits are limited because every version stays in the audit log."""


@router.command(guards={"action": require_can_add_note})
def add_progress_note(ctx: Context, command: AddProgressNote) -> Reply:
    """Add a member's note."""
    item = command.action
    note = services.add_note(ctx, item, command.text)
    undo = undo_buttons_for(partial(DeleteProgressNote, action=item, note=note.number), item.group_id)
    reply = views.render_confirmation(Text("Note added:"), views.format_quoted_text(item), undo, note=note.text)
    return reply.followed_by(render_change_warnings(ctx, item, services.list_note_recipients(item, note)))


def _get_unhidden_note(item: ActionItem, number: int) -> ProgressNote:
    note = next((note for note in item.notes if note.number == number), None)
    if note is None:
        show = Code(f"/action show {item.short_id}")
        text = Text("There is no progress note {number}. To view the notes, use {show}", number=number, show=show)
        raise invalid_argument_error("note", text)
    if note.is_hidden:
        raise CommandError(Text("A facilitator has already hidden this progress note."))
    return note


def _get_own_note(ctx: Context, item: ActionItem, number: int) -> ProgressNote:
    note = _get_unhidden_note(item, number)
    if note.is_deleted:
        raise CommandError(Text("This progress note has been deleted."))
    if note.author_number != ctx.membership.participant_number:
        text = Text("Only its author, {name}, can edit or delete this progress note.", name=note.author.name)
        raise permission_denied_error(text)
    return note


def customize_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the note's text."""
    if not (arguments.get("action") and arguments.get("note")):
        return form
    return form.with_initial_values({"text": _get_own_note(ctx, arguments["action"], arguments["note"]).text})


@frozen
class EditedNote:
    """What Undo needs to reverse an edit of a note."""

    action_key: str
    number: int
    old_text: str
    new_text: str


def undo_edit_note(ctx: Context, saved: EditedNote) -> Reply:
    """Restore the text of a note through another edit, so that it stays marked as edited."""
    item = selectors.get_action_item(ctx, saved.action_key, is_key=True)
    if _get_own_note(ctx, item, saved.number).text != saved.new_text:
        raise undo_conflict_error()
    return edit_progress_note(ctx, EditProgressNote(action=item, note=saved.number, text=saved.old_text))


@router.command(
    guards={"action": lambda ctx, item: require_open(item)}, customize_form=customize_edit_form, undo=undo_edit_note
)
def edit_progress_note(ctx: Context, command: EditProgressNote) -> Reply:
    """Replace the text of the caller's note on an open action item, and mark it as edited."""
    item = command.action
    note = _get_own_note(ctx, item, command.note)
    require_change(note.text, command.text)
    require_remaining_quota(ctx, NOTE_EDIT_QUOTA)
    change_notices.delete_notices_of_entry(ctx.tx, item.group_id, note.text_seq)
    undo = make_undo_buttons(ctx, EditProgressNote, EditedNote(item.key, note.number, note.text, command.text))
    note.text = command.text
    note.edited_at = ctx.now
    note.text_seq = audit.log_event(ctx, ActionItemAudit.NOTE_EDITED, item, {"note": note.number}, note=command.text)
    services.notify_participants(ctx, item, services.list_note_recipients(item, note), note.text_seq)
    return views.render_confirmation(Text("Updated:"), views.format_quoted_text(item), undo, note=command.text)


@frozen
class RemovedNote:
    """The deleted or hidden note that Undo restores."""

    action_key: str
    note_id: int


def undo_delete_note(ctx: Context, saved: RemovedNote) -> Reply:
    """Restore a deleted note, unless a facilitator has hidden it since."""
    item = selectors.get_action_item(ctx, saved.action_key, is_key=True)
    note = ctx.tx.get(ProgressNote, saved.note_id)
    if note is None or note.hiding_seq is not None:
        raise undo_conflict_error()
    note.is_deleted = False
    audit.log_event(ctx, ActionItemAudit.NOTE_RESTORED, item, {"note": note.number})
    return Reply.from_text(Text("The progress note is visible again."))


def has_own_note(ctx: Context, item: ActionItem) -> bool:
    """Return whether an action item has a visible note by the caller."""
    return any(note.author_number == ctx.membership.participant_number for note in item.readable_notes)


@router.command(suggestion_filters={"action": has_own_note}, undo=undo_delete_note)
def delete_progress_note(ctx: Context, command: DeleteProgressNote) -> Reply:
    """Delete the caller's note, also after the action item has ended or was reassigned."""
    item = command.action
    note = _get_own_note(ctx, item, command.note)
    note.is_deleted = True
    audit.log_event(ctx, ActionItemAudit.NOTE_DELETED, item, {"note": note.number})
    change_notices.delete_notices_of_entry(ctx.tx, item.group_id, note.text_seq)
    undo = make_undo_buttons(ctx, DeleteProgressNote, RemovedNote(item.key, note.id))
    return Reply(render_undoable_change(Text("Progress note deleted:"), verbatim_text(note.text), buttons=undo))


def undo_hide_note(ctx: Context, saved: RemovedNote) -> Reply:
    """Stop hiding a note. One that its author had deleted stays deleted."""
    item = selectors.get_action_item(ctx, saved.action_key, is_key=True)
    note = ctx.tx.get(ProgressNote, saved.note_id)
    if note is None or note.hiding_seq is None:
        raise undo_conflict_error()
    moderation.record_unhiding(
        ctx, ActionItemAudit.NOTE_RESTORED, item, author_number=note.author_number, hiding_seq=note.hiding_seq
    )
    note.hiding_seq = None
    return Reply.from_text(Text("The progress note is no longer hidden."))


def has_notes(ctx: Context, item: ActionItem) -> bool:
    """Return whether an action item has a visible note."""
    return bool(item.readable_notes)


@router.command(suggestion_filters={"action": has_notes}, undo=undo_hide_note)
def hide_progress_note(ctx: Context, command: HideProgressNote) -> Reply:
    """Replace a note with the caller's name and reason. Hiding a deleted one keeps its author from restoring it."""
    item = command.action
    note = _get_unhidden_note(item, command.note)
    note.hiding_seq = moderation.record_hiding(
        ctx,
        ActionItemAudit.NOTE_HIDDEN,
        item,
        {"note": note.number},
        author_number=note.author_number,
        title=item.text,
        reason=command.reason,
    )
    change_notices.delete_notices_of_entry(ctx.tx, item.group_id, note.text_seq)
    undo = make_undo_buttons(ctx, HideProgressNote, RemovedNote(item.key, note.id))
    subject = Text("Note {number} by {name} on “{title}”", number=note.number, name=note.author.name, title=item.text)
    return Reply(render_undoable_change(Text("Hidden:"), subject, command.reason, undo))
