"""Handlers for the members' discussion of a poll: comments with one level of replies, which need no response."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from bot.blocks import ButtonRow, Paragraph, StatusLine
from bot.errors import CommandError, require_change
from bot.framework.calls import button_for, undo_buttons_for
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Plural, Text, verbatim_text
from bot.models.interactions import Form, Reply
from commands.context import Context
from commands.delivery import forecast
from commands.governance.objections import lookup, permissions
from commands.governance.objections.commands import DeleteComment, EditComment, ObjectionKind, ReplyToComment
from commands.governance.objections.views import cards, discussion
from storage import audit
from storage.account import delivery_log, notifications
from storage.db import short_ids
from storage.objections import objections
from storage.objections.objections import Objection, ObjectionRow, ObjectionStatus
from storage.polls.polls import Poll

router = CommandRouter()

MAX_REPLIES = 30
"""The limit for one thread, which is always shown whole."""
DISCUSSION_QUOTA = DailyQuota(
    member_limit=30,
    new_member_limit=10,
    facilitator_limit=100,
    audit_kinds=("comment.posted", "comment.edited"),
    format_limit_reached=lambda n: Plural(
        "You have reached the daily limit of {n} comment. Try again tomorrow.",
        "You have reached the daily limit of {n} comments. Try again tomorrow.",
        n=n,
    ),
)
"""Edits count too, because every version stays in the audit log."""


def post_comment(ctx: Context, poll: Poll, text: str, thread: Sequence[Objection] = ()) -> Reply:
    """Add the caller's comment to a discussion, and notify the proposer and the authors of the thread.

    Args:
        ctx: The context of a member.
        poll: A poll or an item that accepts comments.
        text: The comment.
        thread: For a reply, the comments that it follows, oldest first.
    """
    require_remaining_quota(ctx, DISCUSSION_QUOTA)
    author = ctx.membership.participant_number
    number = short_ids.allocate_number(ctx.tx, poll.group_id, "objection")
    subject = audit.AuditSubject(poll.group_id, f"O-{number}")
    row = ObjectionRow(
        key=ctx.generate_key(),
        group_id=poll.group_id,
        poll_id=poll.id,
        number=number,
        kind=ObjectionKind.COMMENT,
        state=ObjectionStatus.POSTED,
        author_number=author,
        raised_at=ctx.now,
        text_seq=audit.log_event(ctx, "comment.posted", subject, {"poll": poll.short_id}, text=text),
        stakeholder=ctx.membership.stakeholder,
        is_discussion=True,
        parent_number=thread[0].number if thread else None,
    )
    ctx.tx.add(row)
    notified = {poll.proposer_number, *(earlier.author_number for earlier in thread)} - {author}
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, poll.group_id, notified)
    delivery_log.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
    comment = lookup.get_objection(ctx, row.key, is_key=True)
    undo = undo_buttons_for(partial(DeleteComment, objection=comment), poll.group_id)
    edit = button_for(Text("Edit"), partial(EditComment, objection=comment), poll.group_id)
    blocks = (
        StatusLine(Text("Comment posted:"), verbatim_text(text)),
        Paragraph(Text("A comment does not affect the result.")),
        ButtonRow((*undo, edit)),
        *forecast.render_warnings(ctx, person_ids),
    )
    return Reply(blocks, list_item=cards.make_objection_list_item(comment))


def customize_reply_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Quote the comment that is being replied to. A web page shows it anyway."""
    comment: Objection | None = arguments.get("objection")
    if comment is None or ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages:
        return form
    return replace(form, subtitle=discussion.format_comment(comment))


@router.command(guards={"objection": permissions.require_can_reply}, customize_form=customize_reply_form)
def reply_to_comment(ctx: Context, command: ReplyToComment) -> Reply:
    """Add a reply at the end of a comment's thread. A reply to a reply joins the same thread."""
    thread = lookup.list_thread(ctx.tx, command.objection)
    if len(thread) > MAX_REPLIES:
        raise CommandError(
            Text("This thread has reached the limit of {n} replies. Add a new comment instead.", n=MAX_REPLIES)
        )
    return post_comment(ctx, lookup.get_objected_poll_item(ctx, command.objection), command.text, thread)


def customize_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the comment's text."""
    comment: Objection | None = arguments.get("objection")
    return form.with_initial_values({"text": comment.text}) if comment else form


@router.command(guards={"objection": permissions.require_can_edit_comment}, customize_form=customize_edit_form)
def edit_comment(ctx: Context, command: EditComment) -> Reply:
    """Replace the text of the caller's comment, and mark it as edited."""
    comment = command.objection
    require_change(comment.text, command.text)
    require_remaining_quota(ctx, DISCUSSION_QUOTA)
    row = ctx.tx.get_one(ObjectionRow, comment.id)
    row.text_seq = audit.log_event(ctx, "comment.edited", comment, text=command.text)
    row.edited_at = ctx.now
    return Reply((StatusLine(Text("Comment edited:"), verbatim_text(command.text)),))


@frozen
class DeletedComment:
    """The comment that Undo restores."""

    key: str


def undo_delete_comment(ctx: Context, saved: DeletedComment) -> Reply:
    """Restore a deleted comment, unless a facilitator has hidden it since."""
    comment = lookup.get_objection(ctx, saved.key, is_key=True)
    if comment.state != ObjectionStatus.WITHDRAWN:
        raise undo_conflict_error()
    audit.log_event(ctx, "comment.restored", comment)
    objections.set_status(ctx.tx, comment.id, ObjectionStatus.POSTED)
    return Reply.from_text(Text("The comment is visible again."))


@router.command(guards={"objection": permissions.require_can_delete_comment}, undo=undo_delete_comment)
def delete_comment(ctx: Context, command: DeleteComment) -> Reply:
    """Remove the caller's comment from the discussion. Its replies stay."""
    comment = command.objection
    audit.log_event(ctx, "comment.deleted", comment)
    objections.set_status(ctx.tx, comment.id, ObjectionStatus.WITHDRAWN)
    undo = make_undo_buttons(ctx, DeleteComment, DeletedComment(comment.key))
    return Reply(render_undoable_change(Text("Comment deleted:"), verbatim_text(comment.text), buttons=undo))
