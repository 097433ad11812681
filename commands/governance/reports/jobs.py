"""Scheduled jobs for reports."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.models.members import GroupStatus
from commands.governance.reports.handlers.submission import AGAIN, schedule_report_job
from commands.governance.reports.lookup import get_current_period
from storage.account import delivery_log
from storage.digests.schedules import Digest
from storage.members import memberships, people
from storage.session import UnitOfWork


def request_report(ctx: CommandContext[UnitOfWork], settings: Digest) -> None:
    """Remind the facilitators when a reporting period has ended, and weekly while its report is late."""
    tx = ctx.tx
    group = people.get_group(tx, settings.group_id)
    if settings.due_at is None or group.stage is GroupStatus.CLOSED:
        return
    current_period = get_current_period(settings.rule, ctx.now, group.zone)
    until = current_period.begins(group.zone) if settings.due_at <= ctx.now else settings.told_at
    settings.told_at, settings.due_at = until, current_period.ends(group.zone)
    is_overdue = settings.told_from < until
    for membership in memberships.list_facilitators(tx, group.id) if is_overdue else ():
        delivery_log.wake(tx, membership.person_id, ctx.now)
    schedule_report_job(
        tx, settings.key, current_period.ends(group.zone), ctx.now + AGAIN if is_overdue else None
    )
