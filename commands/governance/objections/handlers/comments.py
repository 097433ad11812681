"""Handlers that reply to, edit, delete, confirm, hide and escalate comments. `raise_objection` adds them."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from bot.i18n import Text
from bot.rendering.phrases import format_participant
from commands.common.context import Context
from commands.governance.objections import forms, permissions
from commands.governance.objections.commands import (
    ConfirmEmailedComment,
    DeleteComment,
    EditComment,
    EscalateCommentToObjection,
    HideComment,
    ReplyToComment,
)
from commands.governance.objections.domain import DeletedComment, Hiding
from commands.governance.objections.selectors import objections
from commands.governance.objections.services import discussion, mailing_lists, moderating
from commands.governance.objections.views import confirmations, public_comments
from commands.governance.objections.views.discussion import render_comment_posted
from storage.objections.objections import Objection

router = CommandRouter(Objection)


@router.command(guards={"objection": permissions.require_can_reply}, customize_form=forms.customize_reply_form)
def reply_to_comment(ctx: Context, command: ReplyToComment) -> Reply:
    """Add a reply at the end of a comment's thread."""
    return render_comment_posted(discussion.post_reply(ctx, command.objection, command.text))


@router.command(guards={"objection": permissions.require_can_edit_comment}, customize_form=forms.customize_edit_form)
def edit_comment(ctx: Context, command: EditComment) -> Reply:
    """Replace the text of the caller's comment."""
    discussion.edit_comment(ctx, command.objection, command.text)
    return Reply.from_text(Text("Comment edited."))


def undo_delete_comment(ctx: Context, saved: DeletedComment) -> Reply:
    """Restore the caller's deleted comment."""
    discussion.restore_comment(ctx, objections.get_objection(ctx, saved.key, is_key=True))
    return Reply.from_text(Text("The comment is visible again."))


@router.command(guards={"objection": permissions.require_can_delete_comment}, undo=undo_delete_comment)
def delete_comment(ctx: Context, command: DeleteComment) -> Reply:
    """Remove the caller's comment from the discussion."""
    comment = command.objection
    discussion.delete_comment(ctx, comment)
    undo = make_undo_buttons(ctx, DeleteComment, DeletedComment(comment.key))
    return confirmations.render_comment_deleted(comment, undo)


@router.command(guards={"objection": permissions.require_can_confirm_emailed_comment})
def confirm_emailed_comment(ctx: Context, command: ConfirmEmailedComment) -> Reply:
    """Confirm that an emailed comment is the caller's, unless it has grown since they read it."""
    comment = command.objection
    if command.version not in ("", str(comment.text_seq)):
        raise CommandError(Text("Text has been added to this comment since you viewed it. Please review it again."))
    mailing_lists.confirm_comment(ctx, comment)
    return Reply.from_text(Text("You have confirmed your comment."))


def undo_hide_comment(ctx: Context, saved: Hiding) -> Reply:
    """Restore all comments that were hidden together."""
    moderating.unhide_comment(ctx, saved)
    return Reply.from_text(Text("The comment is visible again."))


@router.command(guards={"objection": permissions.require_can_hide}, undo=undo_hide_comment)
def hide_comment(ctx: Context, command: HideComment) -> Reply:
    """Hide an abusive comment and all identical ones. Their number and the reason remain public."""
    hiding = moderating.hide_comment(ctx, command.objection, command.text)
    undo = make_undo_buttons(ctx, HideComment, hiding)
    return public_comments.render_comments_hidden(command.objection, len(hiding.old_statuses), undo)


@router.command(guards={"objection": permissions.require_can_escalate_comment})
def escalate_comment_to_objection(ctx: Context, command: EscalateCommentToObjection) -> Reply:
    """Turn a non-voter's comment into a blocking objection in their name."""
    moderating.escalate_comment(ctx, command.objection)
    name = format_participant(command.objection.author)
    return Reply.from_text(Text("The comment from {name} will now be treated as an objection.", name=name))
