"""Cancelling and reopening polls. For an hour a cancelled poll can be reopened, and even secret votes are kept."""

from __future__ import annotations

from bot.framework.events import PollEndReason
from bot.framework.undo import UNDO_PERIOD
from bot.models.audit_chain import AuditValue
from commands.context import Context
from commands.polls.models import FINALIZE_CANCELLATION_JOB, OPEN_POLL_JOB
from commands.polls.selectors import result_facts
from commands.polls.selectors.batches import needs_batched_count
from commands.polls.selectors.details import compute_result
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.closing.close import end_poll
from storage.account import change_notices, notifications
from storage.objections import objections
from storage.polls import ballots, participation
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, PollStatus, VoteVisibility
from storage.session import UnitOfWork


def end_as_canceled(ctx: Context, poll: Poll, kind: PollChangeKind, reason: str = "") -> None:
    """End a poll as cancelled, log it, and notify its proposer and voters.

    Visible votes are counted and stored at once, unless the poll is too large. Hidden votes stay hidden
    while the poll can be reopened, so that the proposer cannot cancel it to see them; a job then counts or
    destroys them.
    """
    tx = ctx.tx
    result = None
    member_facts: dict[str, AuditValue] = {}
    if poll.visibility == VoteVisibility.OPEN and ballots.has_ballots(tx, poll.id) and not needs_batched_count(poll):
        interim = compute_result(tx, poll, objections.summarize_objections(tx, poll.id))
        member_facts["tally"] = result_facts.make_full_result_facts(interim)
        result = interim
    seq = log_poll_event(
        ctx,
        poll,
        get_cancellation_kind(poll),
        ctx.membership.participant_number,
        member_facts=member_facts,
        reason=reason,
        change=kind,
    )
    proposer_ids = notifications.list_person_ids_for_participants(tx, poll.group_id, [poll.proposer_number])
    change_notices.add_change_notice(ctx, seq, poll.question, (*proposer_ids, *_get_voters_to_notify(ctx, poll)))
    OPEN_POLL_JOB.cancel(tx, poll)
    end_poll(ctx, poll, PollStatus.CANCELLED, result, PollEndReason.CANCELLED)
    if poll.visibility == VoteVisibility.SECRET or _is_counted_later(tx, poll):
        FINALIZE_CANCELLATION_JOB.schedule(tx, poll, ctx.now + UNDO_PERIOD)


def _is_counted_later(tx: UnitOfWork, poll: Poll) -> bool:
    """Return whether hidden votes are counted once the cancellation is final.

    Multipart polls are excluded, because the votes on one item would reveal those on the others.
    """
    is_single = not poll.item_count and poll.parent_id is None
    return poll.visibility == VoteVisibility.AFTER_CLOSE and is_single and ballots.has_ballots(tx, poll.id)


def _get_voters_to_notify(ctx: Context, poll: Poll) -> set[int]:
    """Return the person ids of those who hear of a cancellation: whoever has voted, unless that could expose them."""
    if poll.visibility == VoteVisibility.SECRET:
        voter_ids = set(participation.list_roll_person_ids(ctx.tx, poll.id))
    else:
        voter_ids = set(ballots.list_voter_person_ids(ctx.tx, poll.id))
    if not voter_ids:
        return voter_ids
    # Mentions are public, so they go to all or none of those who get them.
    mentioned_ids = set(participation.list_person_ids_to_mention(ctx.tx, poll.id))
    return voter_ids | mentioned_ids if poll.is_binding else voter_ids - mentioned_ids


def get_cancellation_kind(poll: Poll) -> str:
    """Return the kind of audit entry that records the cancellation of a poll or item."""
    return "poll.cancelled" if poll.parent_id is None else "poll.item_cancelled"
