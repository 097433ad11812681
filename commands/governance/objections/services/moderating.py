"""Hiding comments."""

from commands.common import moderation
from commands.common.context import Context
from commands.governance.objections.domain import Hiding
from storage.audit_kinds import ObjectionAudit
from storage.engine import outbox
from storage.objections import comments, objections
from storage.objections.objections import Objection
from storage.polls.polls import POLL_CARD_KIND


def hide_comment(ctx: Context, comment: Objection, reason: str) -> Hiding:
    """Hide a comment and all unanswered ones with the same text."""
    seq = moderation.record_hiding(
        ctx,
        ObjectionAudit.HIDDEN,
        comment,
        author_number=comment.author_number,
        title=comment.poll.question,
        reason=reason,
    )
    old_statuses = comments.list_identical_comment_statuses(ctx.tx, comment)
    comments.hide_identical_comments(ctx.tx, comment, ctx.membership.participant_number, seq)
    outbox.refresh_cards(ctx.tx, POLL_CARD_KIND, comment.poll.key)
    return Hiding(comment.key, seq, old_statuses)


def unhide_comment(ctx: Context, saved: Hiding) -> None:
    """Restore all comments that were hidden together."""
    tx = ctx.tx
    comment = objections.find_by_key(tx, ctx.group.id, saved.comment_key)
    assert comment is not None, "a comment is never deleted"
    for objection_id, status in saved.old_statuses:
        tx.get_one(Objection, objection_id).restore_status(status)
    moderation.record_unhiding(
        ctx, ObjectionAudit.RESTORED, comment, author_number=comment.author_number, hiding_seq=saved.seq
    )
    outbox.refresh_cards(tx, POLL_CARD_KIND, comment.poll.key)
