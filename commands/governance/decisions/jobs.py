"""Scheduled jobs for decisions."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.models.members import GroupStatus
from commands.governance.decisions.commands import REQUEST_PROGRESS_JOB
from commands.governance.decisions.handlers.appeals import update_appeal_status
from commands.governance.decisions.handlers.implementation import ask_for_progress, needs_follow_up
from commands.governance.decisions.lookup import history_of, list_current_appeals
from commands.governance.decisions.rules import FOLLOW_UP_EVERY
from storage import audit
from storage.decisions import appeals, implementation
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision
from storage.engine import outbox
from storage.members import people
from storage.session import UnitOfWork


def request_progress_report(ctx: CommandContext[UnitOfWork], whole: Decision) -> None:
    """Ask the facilitators for an implementation update after a quarter without one.

    The job repeats until the decision needs no more follow-up or the group is closed.
    """
    is_closed = people.get_group(ctx.tx, whole.group_id).stage is GroupStatus.CLOSED
    history = history_of(ctx.tx, whole)
    if is_closed or not needs_follow_up(whole, history, history.progress(ctx.now)):
        implementation.ask(ctx.tx, whole.id, None)
    else:
        ask_for_progress(ctx, whole, again=True)
        outbox.schedule_job(ctx.tx, REQUEST_PROGRESS_JOB, whole.key, ctx.now + FOLLOW_UP_EVERY)


def lapse_appeals(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Close the appeals against a decision that did not gather enough support in time."""
    tx = ctx.tx
    for case in list_current_appeals(tx, decision):
        if case.state == AppealStatus.GATHERING:
            seq = audit.log_event(ctx, "decision.lapsed", decision, by=None)
            appeals.move(tx, case.id, AppealStatus.LAPSED, None)
            update_appeal_status(ctx, decision, seq)
