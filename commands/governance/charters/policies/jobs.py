"""Scheduled jobs for statements of interest."""

from __future__ import annotations

from bot.framework.context import CommandContext
from commands.governance.charters.policies.commands import ConfirmInterestStatement
from storage.account import delivery_log
from storage.charters import policies
from storage.members.memberships import Member
from storage.session import UnitOfWork


def request_yearly_statement_confirmation(
    ctx: CommandContext[UnitOfWork], member: tuple[int, Member]
) -> None:
    """Ask a member to confirm a year-old statement of interest, and schedule next year's request."""
    group_id, membership = member
    policies.request_interest_statement(ctx.tx, group_id, membership.participant_number, ctx.now)
    policies.schedule_yearly_statement_request(ctx.tx, group_id, membership.participant_number, ctx.now)
    # The request has the same text as last year's, so it has to be marked as a repeat.
    delivery_log.schedule_notification_planning(
        ctx.tx, membership.person_id, ctx.now, repeat=f"{ConfirmInterestStatement.path} {group_id}"
    )
