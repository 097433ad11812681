"""What happens to decisions when a poll ends, or when a mediation changes."""

from __future__ import annotations

from bot.framework.events import PollEnded, PollEndReason
from commands.action_items.domain import ActionItemAssigning, ActionItemEnding, ActionItemReopening
from commands.common.context import Context
from commands.governance.decisions import permissions
from commands.governance.decisions.domain.outcomes import MAX_SUSPENSION
from commands.governance.decisions.services import appealing, determining
from commands.polls.selectors import determination
from commands.polls.selectors.outcome import get_outcome
from storage.action_items import ActionItem
from storage.audit_kinds import DecisionAudit
from storage.decisions.decisions import Decision
from storage.polls import binding_polls, polls


def record_decision_or_request_determination(ctx: Context, event: PollEnded) -> None:
    """Record the decision of a closed poll, or ask for its outcome to be determined.

    If the rules leave the outcome to a person, those who are eligible are notified.
    Otherwise a binding poll that passed or was rejected becomes a decision.
    Cancelled polls are ignored, and so is a vote on an amendment, which is only a step of its proposal.
    """
    poll = polls.get_by_key(ctx.tx, event.poll_key)
    if event.end_reason is PollEndReason.CANCELLED:
        return
    if poll.is_record:
        if determination.is_determined_by_person(poll) or get_outcome(ctx.tx, poll).is_adopted:
            determining.finalize_record(ctx, poll)
    elif determination.is_determined_by_person(poll):
        determining.request_determination(ctx, poll)
    elif poll.is_binding and poll.purpose != binding_polls.AMENDMENT_BINDING_POLL_KIND:
        has_passed = event.end_reason is PollEndReason.PASSED
        if has_passed or get_outcome(ctx.tx, poll).is_adopted is False:  # A tie or a missed quorum decides nothing.
            determining.record_vote_result(ctx, poll, has_passed=has_passed)


def require_neutral_new_mediators(ctx: Context, event: ActionItemAssigning) -> None:
    """Check that a mediation is not reassigned to a party."""
    if decision := _find_mediated_decision(ctx, event.item):
        permissions.require_neutral_mediators(ctx, decision, event.assignees)


def resume_appeal_period(ctx: Context, event: ActionItemEnding) -> None:
    """Resume the appeal period that an action item has suspended, if there is one."""
    decision = _find_mediated_decision(ctx, event.item)
    if decision and decision.appeal_suspended_until and decision.appeal_suspended_until > ctx.now:
        appealing.move_appeal_deadline(
            ctx, decision, DecisionAudit.APPEAL_PERIOD_RESUMED, ctx.now - decision.appeal_suspended_until
        )


def restore_suspension(ctx: Context, event: ActionItemReopening) -> None:
    """Restore the suspension that ended with an action item, with its original limit, if that end is undone."""
    if not ctx.is_undo:
        return
    ended_item = event.item
    decision = _find_mediated_decision(ctx, ended_item)
    if decision and ended_item.ended_at and decision.appeal_suspended_until == ended_item.ended_at:
        unused = ended_item.created_at + MAX_SUSPENSION - ended_item.ended_at
        appealing.move_appeal_deadline(ctx, decision, DecisionAudit.APPEAL_PERIOD_SUSPENDED, unused)


def _find_mediated_decision(ctx: Context, item: ActionItem) -> Decision | None:
    if item.mediated_decision_id is None:
        return None
    return ctx.tx.get_one(Decision, item.mediated_decision_id)
