"""Shows requests: one by one, in lists, in the inbox, and in channels."""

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
    request = command.request
    seen = read(ctx, request, with_steps=True)
    blocks = views.shown(seen, list_allowed_buttons(ctx, request), is_page=ctx.is_page)
    return Reply(blocks, entry=views.entry(seen) if ctx.is_page else None)


def list_requests(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """One list for what the group asks and what it is asked. What is late stands first."""
    group_id, closed, most = ctx.group.id, command.closed, ON_PAGE if ctx.is_page else LISTED
    found = list_visible_requests(ctx, is_open=not closed, most=most + 1, skip=(command.page - 1) * most)
    every = [] if closed else list_visible_requests(ctx, is_open=True, most=MOST_COUNTED)
    other = make_button(Text("Open requests"), List.path, group_id)
    buttons = [
        other if closed else make_button(Text("Requests that are over"), List.path, group_id, closed="yes")
    ]
    if len(found) > most:
        following = Text("Next", context="page")
        buttons.insert(
            0,
            make_next_page_button(
                following, List.path, group_id, command.page, closed="yes" if closed else ""
            ),
        )
    if can_use(ctx, get_signature(Ask)):
        buttons.append(make_button(Text("Ask another group"), Ask.path, group_id))
    readings = [read(ctx, each) for each in found[:most]]
    return Reply(tuple(views.listed(readings, every, ctx.now, buttons, closed=closed, is_page=ctx.is_page)))


def alone(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """`/request` shows the list. Its button opens the window."""
    return list_requests(ctx, List()) if ctx.is_typed and ctx.group_or_none else None
