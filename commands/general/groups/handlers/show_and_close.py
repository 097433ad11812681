"""Shows groups, and closes them."""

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
"""How many of the newest cards in a channel lose their buttons when the group is closed."""
ON_PAGE = 10
"""Public groups in one answer, and on one page of the web."""


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    tx, group = ctx.tx, ctx.group
    if ctx.is_page:
        return web_pages.show(ctx)
    about, members = (
        groups.get_row(tx, group.id).about,
        voter_rolls.count_eligible_voters(tx, group.id).total(),
    )
    rules = load_charter(charters.get_current(tx, group.id).rules)
    decides = and_who_facilitates(views.decides(members, rules), activity.facilitators(tx, group.id))
    open_polls, open_actions, open_requests = activity.of_group(tx, group.id)
    running = phrases.activity(open_polls, open_actions, 0 if ctx.is_outside else open_requests)
    return views.group(group, about, (decides, running), joins=ctx.membership_or_none is None)


def show_list(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    tx, where, skip = ctx.tx, ctx.request.channel, (command.page - 1) * ON_PAGE
    more = ButtonRow((Button(Text("Next page"), List.path, (("page", str(command.page + 1)),)),))
    if ctx.is_page:
        shown = groups.on_web(tx, ctx.now, ON_PAGE + 1, skip)
        entries = (
            ListItem(
                each.address,
                page_link(each.name, each.address),
                views.unchecked(each.about),
                each.public_from,
            )
            for each in shown[:ON_PAGE]
        )
        return Reply((*entries, more) if len(shown) > ON_PAGE else tuple(entries))
    mine = groups.list_for_person(tx, ctx.person.id) if ctx.person.id is not None else []
    here = groups.public_in(tx, str(ChannelRef(where.platform, where.space, "")), ON_PAGE + 1, skip)
    own = {each.id for each in mine}
    blocks = views.groups(mine, [each for each in here[:ON_PAGE] if each.id not in own])
    return Reply((*blocks, more) if len(here) > ON_PAGE else blocks)


def close(ctx: CommandContext[UnitOfWork], command: Close) -> Reply:
    """For good: the engine lets only commands that read pass afterwards. **Undo** after starting a group closes it,
    too, without a question: but only until somebody else has joined."""
    tx, group = ctx.tx, ctx.group
    if ctx.is_undo and memberships.count_members(tx, group.id) > 1:
        close_it = make_button(Text("Close group"), Close.path, group.id)
        raise undo_expired_error(Text("Others have joined."), close_it)
    may_close(ctx)
    ctx.emit(GroupClosing())
    groups.get_row(tx, group.id).stage = GroupStatus.CLOSED
    reason = {"reason": (ctx.generate_key(), command.reason)} if command.reason else {}
    entry = append_entry(tx, group.id, "group.closed", ctx.now, by=ctx.membership.number, personal=reason)
    for home in groups.list_channel_addresses(tx, group.id):
        outbox.refresh_newest(tx, home, CARDS)
        if not ctx.is_undo:
            outbox.enqueue_message(tx, CLOSED, f"{group.id}/{entry}", home, ctx.now)
    return Reply.of(views.format_closed_notice(group))
