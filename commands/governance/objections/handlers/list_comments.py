"""Handlers for comments that arrive through a mailing list.

The sender of an email can be forged. Such a comment is therefore marked as unconfirmed, and kept apart from
the person's own comments, until they confirm it.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import Reply
from commands.governance.objections import permissions
from commands.governance.objections.commands import TEXT, ConfirmComment, ObjectionKind
from commands.governance.objections.handlers import comments
from commands.polls.api.voting import CommentMailed, guests
from storage import audit
from storage.account import delivery_log
from storage.db import short_ids
from storage.engine import outbox
from storage.objections import objections
from storage.objections.objections import ObjectionRow, ObjectionStatus
from storage.session import UnitOfWork

MAILED: Final = "objection.mailed"
_PARAGRAPHS: Final = 20
"""Limit for appending to a comment, because every longer version stays in the audit log."""


def add(ctx: CommandContext[UnitOfWork], event: CommentMailed) -> None:
    """Add an unconfirmed comment, or append to the sender's unanswered one if there is room.

    Raises:
        CommandError: The poll or the group does not accept the comment, or a quota is exhausted.
    """
    tx, poll, text = ctx.tx, event.poll, guests.without_links(ctx, event.text)
    permissions.may_comment_on(ctx, poll)
    guests.must_be_welcome(ctx)
    participant = guests.own_number(ctx)
    earlier = objections.last_mailed(tx, poll.id, participant) if participant else None
    combined = f"{earlier.text}\n{text}" if earlier and earlier.state == ObjectionStatus.OPEN else ""
    facts = {"poll": poll.short, "kind": ObjectionKind.COMMENT.value}
    if earlier and 0 < len(combined) <= TEXT and combined.count("\n") < _PARAGRAPHS:
        seq = audit.log_event(ctx, MAILED, earlier, facts, by=participant, text=combined)
        objections.reword(tx, earlier.id, seq, "")
    else:
        # The sender is unverified, so their role must not raise the quota.
        as_guest = replace(ctx, membership_or_none=None)
        comments.must_have_room(as_guest, poll, unconfirmed=True)
        participant = guests.take_part(ctx)
        number = short_ids.next_number(tx, poll.group_id, "objection")
        seq = audit.log_event(
            ctx, MAILED, audit.NewEntity(poll.group_id, f"O-{number}"), facts, by=participant, text=text
        )
        row = ObjectionRow(
            key=ctx.generate_key(),
            group_id=poll.group_id,
            poll_id=poll.id,
            number=number,
            kind=ObjectionKind.COMMENT,
            raised_by=participant,
            raised_at=ctx.now,
            text_seq=seq,
            stakeholder="",
            heard_at=event.post,
            unconfirmed=True,
            was_asked_for=poll.asks_everybody,
        )
        tx.add(row)
    outbox.refresh_cards(tx, "poll card", poll.key)
    delivery_log.wake_participants(tx, poll.group_id, {poll.opener}, ctx.now)


def confirm(ctx: CommandContext[UnitOfWork], command: ConfirmComment) -> Reply:
    """Confirm that an emailed comment is the caller's, unless it has grown since they read it."""
    comment = command.objection
    permissions.require_can_confirm(ctx, comment)
    if command.seen not in ("", str(comment.text_seq)):
        raise CommandError(Text("More was added to it since. Please read it again."))
    audit.log_event(ctx, "objection.confirmed", comment, by=comment.raised_by)
    objections.confirm(ctx.tx, comment.id)
    outbox.refresh_cards(ctx.tx, "poll card", comment.poll_key)
    return Reply.of(Text("It is yours now: “{reason}”", reason=comment.text))
