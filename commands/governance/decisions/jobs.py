"""Scheduled jobs for decisions."""

from __future__ import annotations

from bot.domain.members import GroupStatus
from commands.common.context import Context
from commands.governance.decisions.domain.progress import IMPLEMENTATION_UPDATE_INTERVAL, needs_status_update
from commands.governance.decisions.selectors.disputes import list_current_cases
from commands.governance.decisions.selectors.implementation import load_implementation_history
from commands.governance.decisions.services import appealing, implementing
from commands.governance.decisions.services.implementing import IMPLEMENTATION_UPDATE_REQUEST_JOB
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import DecisionAudit
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision
from storage.members import people
from storage.polls.polls import Poll


def notify_facilitators(ctx: Context, poll: Poll) -> None:
    """Plan the facilitators' notifications when a poll's outcome, or the review of its decision, is due.

    They are looked up only now, because roles may have changed since the date was set.
    """
    delivery_log.schedule_facilitator_notification_planning(ctx.tx, poll.group_id, ctx.now)


def request_quarterly_status_update(ctx: Context, decision: Decision) -> None:
    """Ask the facilitators for an implementation update after a quarter without one.

    The job repeats until the decision needs no more follow-up or the group is closed.
    """
    is_closed = people.get_group(ctx.tx, decision.group_id).status is GroupStatus.CLOSED
    history = load_implementation_history(ctx.tx, decision)
    if is_closed or not needs_status_update(decision, history, history.compute_progress(ctx.now)):
        decision.status_requested_at = None
    else:
        implementing.request_status_update(ctx, decision, repeat=True)
        IMPLEMENTATION_UPDATE_REQUEST_JOB.schedule(ctx.tx, decision, ctx.now + IMPLEMENTATION_UPDATE_INTERVAL)


def lapse_unsupported_appeals(ctx: Context, decision: Decision) -> None:
    """Close the appeals against a decision that did not gather enough support in time."""
    tx = ctx.tx
    for case in list_current_cases(tx, decision):
        if case.state == AppealStatus.GATHERING_SUPPORT:
            seq = audit.log_event(ctx, DecisionAudit.APPEAL_LAPSED, decision, actor=None)
            case.state = AppealStatus.LAPSED
            case.due_at = None
            appealing.recompute_decision_status(ctx, decision, seq)
