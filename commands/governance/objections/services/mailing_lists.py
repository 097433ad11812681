"""Comments that arrive through a mailing list.

The sender of an email can be forged. Such a comment is therefore marked as unconfirmed, and kept apart from
the person's own comments, until they confirm it.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from commands.common.context import Context
from commands.governance.objections import domain, permissions
from commands.governance.objections.commands import MAX_OBJECTION_LENGTH, ObjectionKindChoice
from commands.governance.objections.services import quotas
from commands.polls.domain.events import MailingListCommentReceived
from commands.polls.services import guests
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import ObjectionAudit
from storage.db import short_ids
from storage.engine import outbox
from storage.objections import objections
from storage.objections.objections import Objection, ObjectionStatus

_MAX_PARAGRAPHS: Final = 20
"""Limit for appending to a comment, because every longer version stays in the audit log."""


def add_emailed_comment(ctx: Context, event: MailingListCommentReceived) -> None:
    """Add an unconfirmed comment, or append to the sender's unanswered one if there is room.

    Raises:
        CommandError: The poll or the group does not accept the comment, or a quota is exhausted.
    """
    tx = ctx.tx
    poll = event.poll
    text = guests.disable_links_if_guest(ctx, event.text)
    permissions.require_open_for_comments(ctx, poll)
    guests.require_caller_not_removed(ctx)
    participant = guests.find_caller_participant_number(ctx)
    earlier = objections.find_latest_unconfirmed(tx, poll.id, participant) if participant else None
    combined = f"{earlier.text}\n{text}" if earlier and earlier.state == ObjectionStatus.OPEN else ""
    facts = {"poll": poll.short_id, "kind": ObjectionKindChoice.COMMENT.value}
    if earlier and 0 < len(combined) <= MAX_OBJECTION_LENGTH and combined.count("\n") < _MAX_PARAGRAPHS:
        seq = audit.log_event(ctx, ObjectionAudit.RECEIVED_BY_EMAIL, earlier, facts, actor=participant, text=combined)
        earlier.reopen_with_text(seq)
    else:
        # The sender is unverified, so their role must not raise the quota.
        as_guest = replace(ctx, membership_or_none=None)
        quotas.require_below_unanswered_comment_limit(as_guest, poll, unconfirmed=True)
        participant = guests.get_or_create_participant_number(ctx)
        number = short_ids.allocate_number(tx, poll.group_id, "objection")
        seq = audit.log_event(
            ctx,
            ObjectionAudit.RECEIVED_BY_EMAIL,
            audit.AuditSubject(poll.group_id, f"O-{number}"),
            facts,
            actor=participant,
            text=text,
        )
        row = Objection(
            key=ctx.generate_key(),
            group_id=poll.group_id,
            poll_id=poll.id,
            number=number,
            kind=domain.get_comment_kind(poll),
            author_number=participant,
            raised_at=ctx.now,
            text_seq=seq,
            mailing_list_post=event.parent_message_ref,
            is_unconfirmed=True,
        )
        tx.add(row)
    outbox.refresh_cards(tx, "poll card", poll.key)
    delivery_log.schedule_participant_notification_planning(tx, poll.group_id, {poll.proposer_number}, ctx.now)


def confirm_comment(ctx: Context, comment: Objection) -> None:
    """Record that an emailed comment is really its sender's."""
    audit.log_event(ctx, ObjectionAudit.CONFIRMED, comment, actor=comment.author_number)
    comment.is_unconfirmed = False
    outbox.refresh_cards(ctx.tx, "poll card", comment.poll.key)
