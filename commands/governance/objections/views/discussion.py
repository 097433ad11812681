"""Blocks and inbox items for the members' discussion of a poll."""

from collections.abc import Iterable, Sequence
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Quote, to_blocks
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for, undo_buttons_for
from bot.framework.inbox import InboxItem
from bot.framework.undo_marks import UndoGuard
from bot.i18n import Bold, LazyText, Plural, Text, verbatim_text
from bot.rendering.phrases import format_participant, format_text_or_erased_placeholder
from commands.common.delivery import policies
from commands.governance.objections.commands import (
    DeleteComment,
    EditComment,
    ListComments,
    ReplyToComment,
    ShowObjection,
)
from commands.governance.objections.domain import DiscussionCommentPosted
from commands.governance.objections.views import cards, public_comments
from storage.objections.objections import Objection, ObjectionStatus


def make_reply_button(comment: Objection) -> Button:
    """Return the button that opens the form for a reply."""
    return button_for(Text("Reply"), partial(ReplyToComment, objection=comment), comment.group_id)


def list_thread_buttons(comment: Objection, replies: Sequence[Objection]) -> list[Button]:
    """List the button that shows a comment's thread, or nothing if none of the replies belongs to it."""
    count = sum(reply.parent_id == comment.id for reply in replies)
    label = Plural("View {n} reply", "View {n} replies", n=count)
    return [button_for(label, partial(ShowObjection, objection=comment), comment.group_id)] if count else []


def format_comment(comment: Objection) -> LazyText:
    """Format a comment with its author, or say that it was deleted or hidden."""
    if comment.state == ObjectionStatus.HIDDEN:
        return public_comments.render_hidden_comment(comment).text
    if comment.state == ObjectionStatus.WITHDRAWN:
        return Text("This comment has been deleted.")
    name: LazyText = Text("{name}", name=Bold(format_participant(comment.author)))
    text = format_text_or_erased_placeholder(comment.text)
    if comment.edited_at:
        text = Text("{text} (edited)", text=text)
    if comment.parent_id is not None:
        return Text("{name} replied: {text}", name=name, text=text)
    return Text("{name} commented: {reason}", name=name, reason=text)


def render_comment(comment: Objection, buttons: Iterable[Button]) -> tuple[Block, ...]:
    """Render a comment with its buttons."""
    return to_blocks([format_comment(comment), ButtonRow(buttons)])


def make_inbox_item(comment: Objection) -> InboxItem:
    """Return the notice of a new comment. It has no due date, because nobody has to reply."""
    details = button_for(Text("Details"), partial(ShowObjection, objection=comment), comment.group_id)
    return InboxItem(
        verbatim_text(comment.poll.question),
        (make_reply_button(comment), details),
        lead=Text("New comment"),
        note=Quote(format_comment(comment)),
        row_button=make_reply_button(comment),
        open_button=details,
        key=comment.key,
        group_id=comment.group_id,
        version=comment.key,  # An edit notifies nobody.
        policy=policies.PUBLIC_NOTICE,
        short_id=comment.short_id,
        poll_short_id=comment.poll.short_id,
        comments_button=button_for(Text("View comments"), partial(ListComments, poll=comment.poll), comment.group_id),
    )


def render_comment_posted(posted: DiscussionCommentPosted) -> Reply:
    """Confirm a new comment, with buttons to delete and edit it."""
    comment = posted.comment
    undo = undo_buttons_for(partial(DeleteComment, objection=comment), comment.group_id, UndoGuard.ITEM)
    edit = button_for(Text("Edit"), partial(EditComment, objection=comment), comment.group_id)
    return Reply.from_parts(
        Text("Comment posted. A comment does not affect the result."),
        posted.delivery_warnings,
        ButtonRow([*undo, edit]),
        list_item=cards.make_objection_list_item(comment),
    )
