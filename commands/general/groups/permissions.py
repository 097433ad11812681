"""Module."""

from __future__ import annotations

from bot.blocks import make_button
from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Code, Text, join_and
from bot.models.members import Role
from commands.general.groups import commands
from storage.members import memberships, offices
from storage.polls import polls
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

SHOWN = 5
"""Polls that are not over, by name."""


def check_channel(ctx: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError where the platform says that nothing can be posted in this channel, or we would not see who
    leaves it."""
    if permission := ctx.request.known.needs_to_see:
        raise CommandError(
            Text("I cannot see who is in this channel. Allow me: {permission}.", permission=permission)
        )
    if ctx.request.known.takes_no_messages and not ctx.request.channel.thread:
        raise CommandError(Text("A forum takes no messages of its own. Type this in a post of the forum."))


def may_close(ctx: CommandContext[UnitOfWork]) -> None:
    """Only once all polls are over, and not against the will of those whom the members elected."""
    group = ctx.group
    unfinished = [
        poll
        for state in (PollStatus.OPEN, PollStatus.SCHEDULED)
        for poll in polls.list_polls(ctx.tx, group.id, state, None, SHOWN)
    ]
    if unfinished:
        names = join_and(*(Code(poll.short) for poll in unfinished))
        raise CommandError(
            Text("These polls are not over: {polls}. Close or cancel them first.", polls=names),
            buttons=(make_button(Text("Show polls"), "poll list", group.id),),
        )
    offices.require_no_pending_vote(ctx)
    seat = memberships.find_member(ctx.tx, ctx.membership.id)
    if offices.has_elected_coordinator(ctx.tx, group.id) and not (
        seat and offices.has_mandate(seat, ctx.now) and seat.role is Role.COORDINATOR
    ):
        raise permission_denied(
            Text("The members have elected a coordinator. Only an elected coordinator can close the group.")
        )


def can_free_channel(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """An administrator of the server or workspace can free a channel."""
    return path == commands.Home.path and ctx.request.known.administrator
