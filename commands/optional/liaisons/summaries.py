"""Liaison requests on the pinned card and the group's page."""

from __future__ import annotations

from collections.abc import Iterable

from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.optional.liaisons import selectors, views
from storage.optional import liaisons
from storage.session import UnitOfWork

MAX_REQUESTS_ON_PINNED_CARD = 50
"""Open requests that are considered for the pinned card."""


def list_overview_sections(ctx: Context) -> Iterable[OverviewSection]:
    """Yield the first open requests for the group's page, if the group has any requests."""
    if ctx.tx.count_open_items(ctx.group.id, liaisons.OPEN_REQUEST_COUNT_QUERY).liaison_request_count is None:
        return
    open_requests = selectors.list_visible_requests(ctx, is_open=True, limit=selectors.MAX_REQUESTS_COUNTED_IN_TOTALS)
    if not open_requests and not selectors.list_visible_requests(ctx, is_open=False, limit=1):
        return
    yield OverviewSection(
        title=ctx.localize(Text("Liaison requests")),
        entries=[
            OverviewEntry(
                text=ctx.localize(verbatim_text(view.excerpt)),
                note=ctx.localize(views.format_status(view)),
                page=view.side.short_id,
            )
            for view in selectors.list_liaison_views_for_caller(
                ctx, open_requests[: views.MAX_REQUESTS_OR_EVENTS_IN_PREVIEW]
            )
        ],
        summary=ctx.localize(views.format_totals(open_requests, ctx.now)),
        page="requests",
    )


def summarize_pending_requests(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a pinned-card line for each request that needs a response.

    Unsolicited requests are left out, and an open offer has a card of its own.
    """
    for side in liaisons.list_requests(context.tx, context.group.id, MAX_REQUESTS_ON_PINNED_CARD, is_open=True):
        if side.request.needs_response and not side.is_unsolicited:
            text = views.format_pinned_card_line(selectors.make_liaison_view(context.tx, side, context.now))
            yield SummaryItem(
                side.request.due_at,
                text,
                is_urgent=side.is_overdue(context.now),
                agenda_short_ids=(side.short_id,),
            )
