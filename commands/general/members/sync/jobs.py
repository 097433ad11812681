"""Scheduled work for member sync."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft
from commands.general.members.sync.handlers.presence import log_member_event, within
from storage.members import offices, people
from storage.members.memberships import Member
from storage.session import UnitOfWork


def end_lapsed_membership(ctx: CommandContext[UnitOfWork], seat: Member) -> None:
    """End the membership of somebody who has not returned to the workspace, so that others take over their work."""
    people.lock_group(ctx.tx, seat.group_id)
    group_ctx = within(ctx, seat.group_id)
    offices.end_membership(group_ctx, seat, log_member_event(group_ctx, "place.ended", seat))
    group_ctx.emit(MemberLeft(seat.number))
