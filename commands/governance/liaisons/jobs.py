"""Scheduled work for liaison requests."""

from __future__ import annotations

from bot.framework.context import CommandContext
from commands.governance.liaisons.handlers import transitions
from commands.governance.liaisons.rules import Kind
from storage.liaisons import LiaisonRequest, RequestStatus
from storage.session import UnitOfWork


def follow_up_request(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Let an unclaimed offer lapse, or send a reminder of a request that still needs a response."""
    if request.state == RequestStatus.OFFERED and request.due_at <= ctx.now:
        transitions.take(ctx, request, Kind.LAPSED, state=RequestStatus.LAPSED)
    elif request.owes_answer:
        transitions.remind(ctx, request)
