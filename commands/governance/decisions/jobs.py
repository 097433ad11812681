"""Scheduled jobs for decisions."""

from commands.common.context import Context
from commands.governance.decisions.selectors.disputes import list_current_cases
from commands.governance.decisions.services import appealing
from storage import audit
from storage.account import planner_jobs
from storage.audit_kinds import DecisionAudit
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision
from storage.polls.polls import Poll


def notify_facilitators(ctx: Context, poll: Poll) -> None:
    """Plan the facilitators' notifications when a poll's outcome is due.

    They are looked up only now, because roles may have changed since the date was set.
    """
    planner_jobs.schedule_facilitator_notification_planning(ctx.tx, poll.group_id, ctx.now)


def lapse_unsupported_appeals(ctx: Context, decision: Decision) -> None:
    """Close the appeals against a decision that did not gather enough support in time."""
    tx = ctx.tx
    for case in list_current_cases(tx, decision):
        if case.state == AppealStatus.GATHERING_SUPPORT:
            seq = audit.log_event(ctx, DecisionAudit.APPEAL_LAPSED, decision, actor=None)
            case.state = AppealStatus.LAPSED
            case.due_at = None
            appealing.recompute_decision_status(ctx, decision, seq)
