"""Showing, listing and closing groups."""

from __future__ import annotations

from bot.addresses import ChannelRef
from bot.blocks import Button, ButtonRow, ListItem, make_button
from bot.framework.buttons import page_link, undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.events import GroupClosing
from bot.i18n import Text
from bot.models.charters import load_charter
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from bot.rendering import phrases
from bot.rendering.phrases import and_who_facilitates
from commands.general.groups import views
from commands.general.groups.commands import Close, List, Show
from commands.general.groups.handlers import web_pages
from commands.general.groups.notifications import CLOSED
from commands.general.groups.permissions import may_close
from storage.audit import append_entry
from storage.charters import charters
from storage.engine import outbox
from storage.groups import activity, groups
from storage.members import memberships
from storage.polls import voter_rolls
from storage.session import UnitOfWork

CARDS = 50
"""The number of recent cards per channel that lose their buttons when the group is closed."""
ON_PAGE = 10
"""Public groups per reply or web page."""


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show a group's description, how it decides and what is open. In the browser, show its home page."""
    tx, group = ctx.tx, ctx.group
    if ctx.is_page:
        return web_pages.show(ctx)
    description, voter_count = (
        groups.get_row(tx, group.id).about,
        voter_rolls.count_eligible_voters(tx, group.id).total(),
    )
    charter = load_charter(charters.get_current(tx, group.id).rules)
    method_line = and_who_facilitates(
        views.decides(voter_count, charter), activity.facilitators(tx, group.id)
    )
    open_polls, open_actions, open_requests = activity.of_group(tx, group.id)
    activity_line = phrases.activity(open_polls, open_actions, 0 if ctx.is_outside else open_requests)
    return views.group(group, description, (method_line, activity_line), joins=ctx.membership_or_none is None)


def show_list(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """List the caller's groups and the workspace's public groups. In the browser, list public groups only."""
    tx, origin, offset = ctx.tx, ctx.request.channel, (command.page - 1) * ON_PAGE
    next_page = ButtonRow((Button(Text("Next page"), List.path, (("page", str(command.page + 1)),)),))
    if ctx.is_page:
        listed = groups.on_web(tx, ctx.now, ON_PAGE + 1, offset)
        items = (
            ListItem(
                group.address,
                page_link(group.name, group.address),
                views.unchecked(group.about),
                group.public_from,
            )
            for group in listed[:ON_PAGE]
        )
        return Reply((*items, next_page) if len(listed) > ON_PAGE else tuple(items))
    own_groups = groups.list_for_person(tx, ctx.person.id) if ctx.person.id is not None else []
    public_groups = groups.public_in(
        tx, str(ChannelRef(origin.platform, origin.space, "")), ON_PAGE + 1, offset
    )
    own_ids = {group.id for group in own_groups}
    blocks = views.groups(own_groups, [group for group in public_groups[:ON_PAGE] if group.id not in own_ids])
    return Reply((*blocks, next_page) if len(public_groups) > ON_PAGE else blocks)


def close(ctx: CommandContext[UnitOfWork], command: Close) -> Reply:
    """Close a group permanently. Afterwards the engine allows only read-only commands in it.

    Undoing the creation of a group also closes it, without confirmation, as long as nobody else has joined.
    """
    tx, group = ctx.tx, ctx.group
    if ctx.is_undo and memberships.count_members(tx, group.id) > 1:
        close_button = make_button(Text("Close group"), Close.path, group.id)
        raise undo_expired_error(Text("Others have joined."), close_button)
    may_close(ctx)
    ctx.emit(GroupClosing())
    groups.get_row(tx, group.id).stage = GroupStatus.CLOSED
    reason = {"reason": (ctx.generate_key(), command.reason)} if command.reason else {}
    entry_number = append_entry(
        tx, group.id, "group.closed", ctx.now, by=ctx.membership.number, personal=reason
    )
    for channel in groups.list_channel_addresses(tx, group.id):
        outbox.refresh_newest(tx, channel, CARDS)
        if not ctx.is_undo:
            outbox.enqueue_message(tx, CLOSED, f"{group.id}/{entry_number}", channel, ctx.now)
    return Reply.of(views.format_closed_notice(group))
