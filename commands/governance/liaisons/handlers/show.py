"""Handlers that show and list liaison requests."""

from __future__ import annotations

from bot.blocks import make_button
from bot.framework.buttons import make_next_page_button
from bot.framework.context import CommandContext
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.models.interactions import Reply
from commands.governance.liaisons import views
from commands.governance.liaisons.commands import Ask, List, Show
from commands.governance.liaisons.lookup import MOST_COUNTED, list_visible_requests, read
from commands.governance.liaisons.permissions import list_allowed_buttons
from storage.session import UnitOfWork

LISTED = 10
ON_PAGE = 50


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show a request with its history and the buttons that the caller can use."""
    request = command.request
    view = read(ctx, request, with_steps=True)
    blocks = views.shown(view, list_allowed_buttons(ctx, request), is_page=ctx.is_page)
    return Reply(blocks, entry=views.entry(view) if ctx.is_page else None)


def list_requests(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """Show a page of the requests that the group has sent or received, overdue ones first."""
    group_id, closed, page_size = ctx.group.id, command.closed, ON_PAGE if ctx.is_page else LISTED
    requests = list_visible_requests(
        ctx, is_open=not closed, most=page_size + 1, skip=(command.page - 1) * page_size
    )
    open_requests = [] if closed else list_visible_requests(ctx, is_open=True, most=MOST_COUNTED)
    open_button = make_button(Text("Open requests"), List.path, group_id)
    buttons = [
        open_button
        if closed
        else make_button(Text("Requests that are over"), List.path, group_id, closed="yes")
    ]
    if len(requests) > page_size:
        next_label = Text("Next", context="page")
        buttons.insert(
            0,
            make_next_page_button(
                next_label, List.path, group_id, command.page, closed="yes" if closed else ""
            ),
        )
    if can_use(ctx, get_signature(Ask)):
        buttons.append(make_button(Text("Ask another group"), Ask.path, group_id))
    request_views = [read(ctx, request) for request in requests[:page_size]]
    return Reply(
        tuple(
            views.listed(request_views, open_requests, ctx.now, buttons, closed=closed, is_page=ctx.is_page)
        )
    )


def alone(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """Show the list when the command is typed without arguments. Otherwise return None to open the form."""
    return list_requests(ctx, List()) if ctx.is_typed and ctx.group_or_none else None
