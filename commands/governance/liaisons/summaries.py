"""Liaison requests on the pinned card and the group's page."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Block
from bot.framework.context import CommandContext
from bot.framework.summaries import SummaryContext, SummaryItem
from commands.governance.liaisons import views
from commands.governance.liaisons.lookup import MOST_COUNTED, list_visible_requests, read, reading
from storage import liaisons
from storage.session import UnitOfWork

ON_CARD = 50
"""Open requests that are considered for the pinned card."""


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Render the first open requests for the group's page, if the group has any requests."""
    open_requests = list_visible_requests(ctx, is_open=True, most=MOST_COUNTED)
    if not open_requests and not list_visible_requests(ctx, is_open=False, most=1):
        return ()
    return views.on_group_page(
        [read(ctx, request) for request in open_requests[: views.FIRST]], open_requests, ctx.now
    )


def work(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a pinned-card line for each request that needs a response.

    Unsolicited requests are left out, and an open offer has a card of its own.
    """
    for request in liaisons.list_requests(context.tx, context.group.id, True, ON_CARD):
        if request.owes_answer and not request.is_unknown:
            text = views.on_card(reading(context.tx, request, context.now))
            yield SummaryItem(request.due_at, text, urgent=request.is_late(context.now), about=request.short)
