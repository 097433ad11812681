"""Liaison requests on the pinned card, on the group's page and in reports."""

from collections.abc import Iterable

from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.framework.summaries import BEGINNING_OF_TIME, SummaryContext, SummaryItem
from bot.frozen import frozen
from bot.i18n import Plural, ShortDay, Text, verbatim_text
from bot.rendering.phrases import join_sentences, with_label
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


@frozen
class _ReportedRequest:
    """A request about which something happened in a report's period."""

    side: LiaisonSide
    entries: list[LoggedEvent]
    """Its audit entries in the period, of which there is at least one."""
    later: LoggedEvent | None
    """Its latest entry, if that came after the period."""

    @property
    def is_sent(self) -> bool:
        return self.side.request.sender_group_id == self.side.group_id


def _list_reported_requests(context: SummaryContext[UnitOfWork]) -> list[_ReportedRequest]:
    """List the requests that the reader may see, and that were sent, answered or otherwise changed in the period.

    An open offer counts for the group that made it, and for the one that claimed it.
    """

    def read() -> list[_ReportedRequest]:
        sides = [
            side
            for side in liaisons.list_alive_between(context.tx, context.group.id, context.since, context.until)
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
            entries = events[side.short_id]
            known = [event for event in entries if event.occurred_at <= context.until]
            during = [event for event in known if event.occurred_at > context.since]
            if during and (any(event.actor_number for event in known) or not side.request.is_offer):
                reported.append(_ReportedRequest(side, during, entries[-1] if entries != known else None))
        return reported

    return context.tx.read_once((_list_reported_requests, context), read)


def list_report_figures(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the report lines that count the period's requests, responses and offers of help, if there are any."""
    reported = _list_reported_requests(context)
    if requests := [each for each in reported if not each.side.request.helper_number]:
        new = [each for each in requests if each.side.received_at > context.since]
        sent = sum(each.is_sent for each in new)
        answered = sum(any(entry.kind == LiaisonAudit.RESPONDED for entry in each.entries) for each in requests)
        counts = join_sentences(
            Text("{sent} sent, {received} received.", sent=sent, received=len(new) - sent),
            Plural("{n} was answered.", "{n} were answered.", n=answered) if answered else None,
        )
        yield SummaryItem(context.since, with_label(Text("Liaison requests:"), counts))
    if offers := sum(each.is_sent and each.entries[0].kind == LiaisonAudit.HELP_OFFERED for each in reported):
        yield SummaryItem(context.since, Text("Offers of help: {n}.", n=offers))


def list_report_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a line for each of the period's requests, with the other group and the status at the period's end."""
    reported = _list_reported_requests(context)
    request_ids = [each.side.request_id for each in reported]
    parties = liaisons.list_request_sides(context.tx, *request_ids) if reported else []
    events = liaisons.list_events(context.tx, *request_ids) if reported else []
    holders = {event.request_id: event.to_group_id for event in events if event.created_at <= context.until}
    for each in reported:
        side, last, later = each.side, each.entries[-1], each.later
        view = selectors.make_liaison_view(
            context.tx, side, context.now, public=context.is_for_outsider, loaded_sides=parties
        )
        note = None
        if later and later.facts["state"] != last.facts["state"]:
            day = ShortDay(later.occurred_at, context.group.timezone)
            note = Text("Status since {day}: {status}.", day=day, status=_format_logged_status(side, later))
        text = _format_report_line(view, last, holders.get(side.request_id))
        yield SummaryItem(
            side.received_at,
            text,
            title=views.make_excerpt(side.request.text),
            agenda_short_ids=(side.short_id,),
            later_note=note,
        )


def _format_report_line(view: views.LiaisonRequestView, last: LoggedEvent, holder_id: int | None) -> Text:
    request = view.side.request
    status = _format_logged_status(view.side, last)
    if request.sender_group_id != view.side.group_id:
        sender = view.get_group_name(request.sender_group_id)
        if last.kind == LiaisonAudit.REFERRED and last.actor_number:
            return Text("Received from {group}, and referred to another group.", group=sender)
        return Text("Received from {group}. {status}.", group=sender, status=status)
    if request.helper_number:
        return Text("A member offered help to related groups. {status}.", status=status)
    if holder_id is None and request.is_offer:
        return Text("Sent to all related groups. {status}.", status=status)
    return Text("Sent to {group}. {status}.", group=view.get_group_name(holder_id), status=status)


def _format_logged_status(side: LiaisonSide, entry: LoggedEvent) -> Text:
    return views.get_status_label(side, LiaisonStatus(entry.facts["state"]))[0]
