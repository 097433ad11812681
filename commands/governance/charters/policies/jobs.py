"""Scheduled work for statements of interest."""

from __future__ import annotations

from bot.framework.context import CommandContext
from commands.governance.charters.policies.commands import ConfirmStatement
from storage.account import delivery_log
from storage.charters import policies
from storage.members.memberships import Member
from storage.session import UnitOfWork


def request_yearly_statement(ctx: CommandContext[UnitOfWork], member: tuple[int, Member]) -> None:
    """Ask a member to confirm a statement of interest that is a year old."""
    group_id, seat = member
    policies.ask_member(ctx.tx, group_id, seat.number, ctx.now)
    policies.ask_in_a_year(ctx.tx, group_id, seat.number, ctx.now)
    # It reads the same as last year, so it would not count as new.
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now, repeat=f"{ConfirmStatement.path} {group_id}")
