"""Handlers that reply to, edit, delete and hide comments. `raise_objection` adds them."""

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.objections import forms, permissions
from commands.governance.objections.commands import (
    DeleteComment,
    EditComment,
    HideComment,
    ReplyToComment,
)
from commands.governance.objections.domain import DeletedComment, Hiding
from commands.governance.objections.selectors import objections
from commands.governance.objections.services import discussion, moderating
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
