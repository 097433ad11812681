"""Scheduled work for liaison requests."""

from commands.common.context import Context
from commands.optional.liaisons.services import transitions
from storage.optional.liaisons import LiaisonEventKind, LiaisonSide, LiaisonStatus


def lapse_offer_or_send_reminder(ctx: Context, side: LiaisonSide) -> None:
    """Let an unclaimed offer lapse, or send a reminder of a request that still needs a response."""
    request = side.request
    if request.state == LiaisonStatus.OFFERED and request.due_at <= ctx.now:
        transitions.apply_request_event(ctx, side, LiaisonEventKind.LAPSED, state=LiaisonStatus.LAPSED)
    elif request.needs_response:
        transitions.send_request_reminder(ctx, side)
