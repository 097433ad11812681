"""The queries that serve liaison requests to pages and to the API."""

from dataclasses import replace

from bot.blocks import ButtonStyle
from bot.domain.schemas import PAGE_SIZE
from bot.framework.calls import button_for
from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Mutation, Query, list_after_cursor, make_action
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.optional.liaisons import commands, permissions, schemas, selectors, views
from commands.optional.liaisons.views import LiaisonRequestView

_NO_LIMIT = 2**31 - 1


def list_requests(
    ctx: Context,
    command: commands.ListLiaisonRequests,
    filters: schemas.LiaisonRequestFilters,
) -> schemas.LiaisonRequestPage:
    """List the open requests in the order of their due dates, or the closed ones, latest first."""
    limit = _NO_LIMIT if filters.cursor else PAGE_SIZE + 1
    listed = selectors.list_visible_requests(ctx, is_open=not filters.closed, limit=limit)
    rows = list_after_cursor(listed, filters.cursor, lambda side: side.number)
    open_rows = selectors.list_visible_requests(ctx, is_open=True, limit=selectors.MAX_REQUESTS_COUNTED_IN_TOTALS)
    new = button_for(Text("New liaison request"), commands.SendLiaisonRequest, ctx.group.id)
    return schemas.LiaisonRequestPage(
        items=[_make_list_item(ctx, view) for view in selectors.list_liaison_views_for_caller(ctx, rows[:PAGE_SIZE])],
        next_cursor=str(rows[PAGE_SIZE - 1].number) if rows[PAGE_SIZE:] else None,
        open_count=len(open_rows),
        overdue_count=sum(row.is_overdue(ctx.now) for row in open_rows),
        actions=list_allowed_actions(
            ctx, [replace(new, style=ButtonStyle.PRIMARY), views.make_offer_help_button(ctx.group.id)]
        ),
    )


def get_request(ctx: Context, command: commands.ShowLiaisonRequest) -> schemas.LiaisonRequest:
    """Get a liaison request with its history."""
    view = selectors.make_liaison_view_for_caller(ctx, command.request, with_events=True)
    return schemas.LiaisonRequest(
        **dict(_make_list_item(ctx, view)),
        events=[
            schemas.LiaisonEvent(
                kind=entry.event.kind,
                created_at=entry.event.created_at,
                description=ctx.localize(views.format_event(view, entry)),
            )
            for entry in view.events
        ],
        actions=[
            make_action(button, ctx.localize) for button in permissions.list_allowed_buttons(ctx, command.request)
        ],
    )


def _make_list_item(ctx: Context, view: LiaisonRequestView) -> schemas.LiaisonRequestListItem:
    side = view.side
    request = side.request
    # A group that passed a request on learns nothing of what happened afterwards.
    state = None if side.last_visible_event_id else request.state
    assignee = view.get_group_name(request.assigned_group_id) if state and request.assigned_group_id else None
    return schemas.LiaisonRequestListItem(
        id=side.short_id,
        text=ctx.localize(verbatim_text(view.request_text)),
        is_offer_of_help=bool(request.helper_number),
        state=state,
        state_label=ctx.localize(views.get_status_label(side)[0] if state else Text("No longer assigned")),
        summary=ctx.localize(views.format_status(view)),
        sender_name=ctx.localize(view.get_group_name(request.sender_group_id)),
        assignee_name=ctx.localize(assignee) if assignee else None,
        is_overdue=state is not None and side.is_overdue(ctx.now),
        due_at=request.due_at if state else None,
        created_at=side.received_at,
        ended_at=None if side.is_open else side.changed_at,
    )


RESOURCES = (
    Query("requests", commands.ListLiaisonRequests, list_requests, schemas.LiaisonRequestFilters),
    Query("requests/{request}", commands.ShowLiaisonRequest, get_request),
    Mutation("requests", commands.SendLiaisonRequest, returns="requests/{request}"),
    Mutation("offers", commands.OfferHelp, returns="requests/{request}"),
    Mutation("requests/{request}/respond", commands.RespondToLiaisonRequest, returns="requests/{request}"),
    Mutation("requests/{request}/accept", commands.AcceptResponse, returns="requests/{request}"),
    Mutation("requests/{request}/claim", commands.ClaimLiaisonRequest, returns="requests/{request}"),
    Mutation("requests/{request}/decline", commands.DeclineLiaisonRequest, returns="requests/{request}"),
    Mutation("requests/{request}/dispute", commands.DisputeResponse, returns="requests/{request}"),
    Mutation("requests/{request}/refer", commands.ReferLiaisonRequest, returns="requests/{request}"),
    Mutation("requests/{request}/withdraw", commands.WithdrawLiaisonRequest, returns="requests/{request}"),
)
