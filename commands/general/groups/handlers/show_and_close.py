"""Shows groups, and closes them."""

from __future__ import annotations

from bot.addresses import ChannelRef
from bot.blocks import Button, ButtonRow, ListItem, Paragraph, make_button
from bot.errors import CommandError, permission_denied
from bot.framework.buttons import page_link, undo_expired_error
from bot.framework.context import CommandContext, MessageContext
from bot.framework.events import GroupClosing
from bot.i18n import Bold, Code, Text, join_and, verbatim
from bot.models.charters import load_charter
from bot.models.interactions import MessageContent, Reply
from bot.models.members import Group, GroupStatus, Role
from bot.rendering import phrases
from bot.rendering.phrases import and_who_facilitates
from commands.general.groups import views
from commands.general.groups.commands import Close, List, Show
from commands.general.groups.handlers import web_pages
from storage.audit import append_entry, find_personal_value
from storage.charters import charters
from storage.engine import outbox
from storage.groups import activity, groups
from storage.members import memberships, offices, people
from storage.polls import polls, voter_rolls
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

SHOWN = 5
"""Polls that are not over, by name."""
CLOSED = "group closed"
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
    return Reply.of(_is_closed(group))


def may_close(ctx: CommandContext[UnitOfWork]) -> None:
    """Only once all polls are over, and not against the will of those whom the members elected."""
    group = ctx.group
    unfinished = [
        poll
        for state in (PollStatus.OPEN, PollStatus.SCHEDULED)
        for poll in polls.list_polls(ctx.tx, group.id, state, None, SHOWN)
    ]
    if unfinished:
        names = join_and(*(Code(poll.short) for poll in unfinished))
        raise CommandError(
            Text("These polls are not over: {polls}. Close or cancel them first.", polls=names),
            buttons=(make_button(Text("Show polls"), "poll list", group.id),),
        )
    offices.require_no_pending_vote(ctx)
    seat = memberships.find_member(ctx.tx, ctx.membership.id)
    if offices.has_elected_coordinator(ctx.tx, group.id) and not (
        seat and offices.has_mandate(seat, ctx.now) and seat.role is Role.COORDINATOR
    ):
        raise permission_denied(
            Text("The members have elected a coordinator. Only an elected coordinator can close the group.")
        )


def _is_closed(group: Group) -> Text:
    closed = Bold(Text("{group} is closed.", group=group.name))
    return Text("{closed} Its record can still be read.", closed=closed)


def closing_post(context: MessageContext[UnitOfWork]) -> MessageContent:
    """The last post in the channels of a group."""
    group_id, entry = map(int, context.subject.split("/"))
    group, reason = (
        people.get_group(context.tx, group_id),
        find_personal_value(context.tx, group_id, entry, "reason"),
    )
    why = (Paragraph(verbatim(reason)),) if reason else ()
    return MessageContent((Paragraph(_is_closed(group)), *why), group.reader)
