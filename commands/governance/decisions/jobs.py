"""Scheduled jobs for decisions."""

from dataclasses import replace

from bot.domain.delivery_log import Speed
from commands.common.context import Context
from commands.governance.decisions.selectors.disputes import list_current_cases
from commands.governance.decisions.services import appealing
from storage import audit
from storage.account import change_notices, notifications, planner_jobs
from storage.audit_kinds import DecisionAudit
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision
from storage.members import people
from storage.polls.polls import Poll


def notify_facilitators(ctx: Context, poll: Poll) -> None:
    """Plan the facilitators' notifications when a poll's outcome is due.

    They are looked up only now, because roles may have changed since the date was set.
    """
    planner_jobs.schedule_facilitator_notification_planning(ctx.tx, poll.group_id, ctx.now)


def lapse_unsupported_appeals(ctx: Context, decision: Decision) -> None:
    """Close the appeals against a decision that did not gather enough support in time, and tell the appellants."""
    tx = ctx.tx
    ctx = replace(ctx, group_or_none=people.get_group(tx, decision.group_id))
    for case in list_current_cases(tx, decision):
        if case.state == AppealStatus.GATHERING_SUPPORT:
            seq = audit.log_event(ctx, DecisionAudit.APPEAL_LAPSED, decision, actor=None)
            case.state = AppealStatus.LAPSED
            case.due_at = None
            appealing.recompute_decision_status(ctx, decision, seq)
            person_ids = notifications.list_person_ids_for_participants(tx, decision.group_id, [case.appellant_number])
            change_notices.add_change_notice(ctx, seq, decision.poll.question, person_ids, speed=Speed.AT_ONCE)
