"""Handlers that show and list liaison requests."""

from __future__ import annotations

from functools import partial

from bot.contracts.interactions import Reply
from bot.framework.calls import button_for, page_button_for
from bot.framework.permissions import can_use_command
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.liaisons import views
from commands.optional.liaisons.commands import (
    ListLiaisonRequests,
    OfferHelp,
    SendLiaisonRequest,
    ShowLiaisonRequest,
)
from commands.optional.liaisons.permissions import list_allowed_buttons
from commands.optional.liaisons.selectors import (
    MAX_REQUESTS_COUNTED_IN_TOTALS,
    list_visible_requests,
    make_liaison_view_for_caller,
)

router = CommandRouter()


CHAT_PAGE_SIZE = 10


@router.command()
def show_request(ctx: Context, command: ShowLiaisonRequest) -> Reply:
    """Show a request with its history and the buttons that the caller can use."""
    side = command.request
    view = make_liaison_view_for_caller(ctx, side, with_events=True)
    blocks = views.render_request(view, list_allowed_buttons(ctx, side))
    return Reply(blocks, list_item=views.render_list_item(view))


@router.command()
def show_request_list(ctx: Context, command: ListLiaisonRequests) -> Reply:
    """Show a page of the requests that the group has sent or received, overdue ones first.

    It shows open requests, or finished ones if `closed` is set, and only those that the caller may see.
    """
    group_id = ctx.group.id
    closed = command.closed
    page_size = CHAT_PAGE_SIZE
    requests = list_visible_requests(
        ctx, is_open=not closed, limit=page_size + 1, offset=(command.page - 1) * page_size
    )
    open_requests = [] if closed else list_visible_requests(ctx, is_open=True, limit=MAX_REQUESTS_COUNTED_IN_TOTALS)
    open_button = button_for(Text("View open requests"), ListLiaisonRequests, group_id)
    buttons = [
        open_button
        if closed
        else button_for(Text("View closed requests"), partial(ListLiaisonRequests, closed=True), group_id)
    ]
    if len(requests) > page_size:
        next_label = Text("Next", context="page")
        buttons.insert(
            0,
            page_button_for(
                next_label,
                partial(ListLiaisonRequests, closed=closed, page=command.page + 1),
                group_id,
            ),
        )
    if can_use_command(ctx, get_signature(SendLiaisonRequest)):
        buttons.append(button_for(Text("New liaison request"), SendLiaisonRequest, group_id))
    if can_use_command(ctx, get_signature(OfferHelp)):
        buttons.append(views.make_offer_help_button(group_id))
    request_views = [make_liaison_view_for_caller(ctx, side) for side in requests[:page_size]]
    return Reply(tuple(views.render_request_list(request_views, open_requests, ctx.now, buttons, closed=closed)))
