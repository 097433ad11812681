"""Liaison requests on the pinned card, on the group's page and in reports."""

from collections.abc import Iterable

from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.framework.summaries import BEGINNING_OF_TIME, SummaryContext, SummaryItem
from bot.i18n import Text, verbatim_text
from bot.rendering.phrases import with_label
from commands.common.context import Context
from commands.optional.liaisons import selectors, views
from storage import history
from storage.history import LoggedEvent
from storage.optional import liaisons
from storage.optional.audit_kinds import LiaisonAudit
from storage.optional.liaisons import LiaisonSide, LiaisonStatus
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


def _list_reported_requests(context: SummaryContext[UnitOfWork]) -> list[tuple[LiaisonSide, LoggedEvent]]:
    """List the period's requests that the reader may see, each with its last audit entry in the period.

    An open offer counts for the group that made it, and for the one that claimed it.
    """

    def read() -> list[tuple[LiaisonSide, LoggedEvent]]:
        sides = [
            side
            for side in liaisons.list_received_between(context.tx, context.group.id, context.since, context.until)
            if context.visible_since <= max(selectors.get_time_for_public_visibility_check(side), BEGINNING_OF_TIME)
        ]
        events: dict[str, list[LoggedEvent]] = {side.short_id: [] for side in sides}
        for event in history.list_events_about(context.tx, context.group.id, list(events), list(LiaisonAudit)):
            if event.kind == LiaisonAudit.UNDONE:
                events[event.subject].pop()
            else:
                events[event.subject].append(event)
        reported = []
        for side in sides:
            known = [event for event in events[side.short_id] if event.occurred_at <= context.until]
            has_acted = any(event.actor_number for event in known)
            if known and (has_acted or not side.request.is_offer):
                reported.append((side, known[-1]))
        return reported

    return context.tx.read_once((_list_reported_requests, context), read)


def list_report_figures(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the report line that counts the period's requests, if there are any."""
    if requests := _list_reported_requests(context):
        sent = sum(side.request.sender_group_id == side.group_id for side, _ in requests)
        counts = Text("{sent} sent, {received} received.", sent=sent, received=len(requests) - sent)
        yield SummaryItem(context.since, with_label(Text("Liaison requests:"), counts))


def list_report_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a report line for each of the period's requests, with its status at the period's end."""
    for side, last in _list_reported_requests(context):
        status, _ = views.STATUS_LABELS[LiaisonStatus(last.facts["state"])]
        if side.request.sender_group_id == side.group_id:
            text = Text("Sent. {status}.", status=status)
        elif last.kind == LiaisonAudit.REFERRED and last.actor_number:
            text = Text("Received, and referred to another group.")
        else:
            text = Text("Received. {status}.", status=status)
        title = views.make_excerpt(side.request.text)
        yield SummaryItem(side.received_at, text, title=title, agenda_short_ids=(side.short_id,))
