"""The members' discussion of a poll: comments with one level of replies, which need no response."""

from collections.abc import Sequence

from bot.errors import CommandError, require_change
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.framework.undo import undo_conflict_error
from bot.i18n import Plural, Text
from commands.common.context import Context
from commands.common.delivery import estimates
from commands.governance.objections.domain import DiscussionCommentPosted
from commands.governance.objections.selectors import objections
from storage import audit
from storage.account import notifications, planner_jobs
from storage.audit_kinds import CommentAudit
from storage.db import short_ids
from storage.engine import outbox
from storage.objections.objections import Objection, ObjectionKind, ObjectionStatus
from storage.polls.polls import POLL_CARD_KIND, Poll

MAX_REPLIES = 30
"""The limit for one thread, which is always shown whole."""
DISCUSSION_QUOTA = DailyQuota(
    member_limit=30,
    new_member_limit=10,
    facilitator_limit=100,
    audit_kinds=(CommentAudit.POSTED, CommentAudit.EDITED),
    format_limit_reached=lambda n: Plural(
        "You have reached the daily limit of {n} comment. Try again tomorrow.",
        "You have reached the daily limit of {n} comments. Try again tomorrow.",
        n=n,
    ),
)
"""Edits count too, because every version stays in the audit log."""


def post_comment(ctx: Context, poll: Poll, text: str, thread: Sequence[Objection] = ()) -> DiscussionCommentPosted:
    """Add the caller's comment to a discussion, and notify the proposer and the authors of the thread.

    Args:
        ctx: The context of a member.
        poll: A poll that accepts comments.
        text: The comment.
        thread: For a reply, the comments that it follows, oldest first.
    """
    require_remaining_quota(ctx, DISCUSSION_QUOTA)
    author = ctx.membership.participant_number
    number = short_ids.allocate_number(ctx.tx, poll.group_id, "objection")
    subject = audit.AuditSubject(poll.group_id, f"O-{number}")
    comment = Objection(
        key=ctx.generate_key(),
        group_id=poll.group_id,
        poll_id=poll.id,
        number=number,
        kind=ObjectionKind.DISCUSSION_COMMENT,
        state=ObjectionStatus.POSTED,
        author_number=author,
        raised_at=ctx.now,
        text_seq=audit.log_event(ctx, CommentAudit.POSTED, subject, {"poll": poll.short_id}, text=text),
        stakeholder=ctx.membership.stakeholder,
        parent_id=thread[0].id if thread else None,
    )
    ctx.tx.save(comment)
    _refresh_comment_count(ctx, poll)
    notified = {poll.proposer_number, *(earlier.author_number for earlier in thread)} - {author}
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, poll.group_id, notified)
    planner_jobs.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
    return DiscussionCommentPosted(comment, tuple(estimates.render_warnings(ctx, person_ids)))


def post_reply(ctx: Context, comment: Objection, text: str) -> DiscussionCommentPosted:
    """Add a reply at the end of a comment's thread. A reply to a reply joins the same thread.

    Raises:
        CommandError: The thread already has `MAX_REPLIES` replies.
    """
    thread = objections.list_thread(ctx.tx, comment)
    if len(thread) > MAX_REPLIES:
        raise CommandError(
            Text("This thread has reached the limit of {n} replies. Add a new comment instead.", n=MAX_REPLIES)
        )
    return post_comment(ctx, comment.poll, text, thread)


def edit_comment(ctx: Context, comment: Objection, text: str) -> None:
    """Replace the text of a comment, and mark it as edited."""
    require_change(comment.text, text)
    require_remaining_quota(ctx, DISCUSSION_QUOTA)
    comment.text_seq = audit.log_event(ctx, CommentAudit.EDITED, comment, text=text)
    comment.edited_at = ctx.now


def delete_comment(ctx: Context, comment: Objection) -> None:
    """Remove a comment from the discussion. Its replies stay."""
    audit.log_event(ctx, CommentAudit.DELETED, comment)
    comment.state = ObjectionStatus.WITHDRAWN
    _refresh_comment_count(ctx, comment.poll)


def restore_comment(ctx: Context, comment: Objection) -> None:
    """Restore a deleted comment.

    Raises:
        CommandError: It has since been restored, or hidden by a facilitator.
    """
    if comment.state != ObjectionStatus.WITHDRAWN:
        raise undo_conflict_error()
    audit.log_event(ctx, CommentAudit.RESTORED, comment)
    comment.state = ObjectionStatus.POSTED
    _refresh_comment_count(ctx, comment.poll)


def _refresh_comment_count(ctx: Context, poll: Poll) -> None:
    if poll.is_draft:  # No other card counts the comments of a discussion.
        outbox.refresh_cards(ctx.tx, POLL_CARD_KIND, poll.key)
