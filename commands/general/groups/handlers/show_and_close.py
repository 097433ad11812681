"""Shows groups, and closes them."""

from __future__ import annotations

from bot.addresses import ChannelRef
from bot.blocks import Button, Buttons, Entry, Paragraph, button
from bot.errors import Refusal, not_allowed
from bot.framework.buttons import page_link, too_late
from bot.framework.feature import Call, GroupCloses, MessageContext
from bot.i18n import Bold, Code, Text, listing, verbatim
from bot.models.charters import read_charter
from bot.models.interactions import Reply, View
from bot.models.members import Group, Role, Stage
from bot.rendering import phrases
from bot.rendering.phrases import and_who_facilitates
from commands.general.groups import views
from commands.general.groups.commands import Close, List, Show
from commands.general.groups.handlers import web_pages
from storage.audit import append, opening
from storage.charters import charters
from storage.engine import outbox
from storage.groups import activity, groups
from storage.members import memberships, offices, people
from storage.polls import polls, voter_rolls
from storage.polls.states import State
from storage.session import Session

SHOWN = 5
"""Polls that are not over, by name."""
CLOSED = "group closed"
CARDS = 50
"""How many of the newest cards in a channel lose their buttons when the group is closed."""
ON_PAGE = 10
"""Public groups in one answer, and on one page of the web."""


def show(call: Call[Session], command: Show) -> Reply:
    tx, group = call.tx, call.group
    if call.is_page:
        return web_pages.show(call)
    about, members = groups.get_row(tx, group.id).about, voter_rolls.voters(tx, group.id).total()
    rules = read_charter(charters.in_force(tx, group.id).rules)
    decides = and_who_facilitates(views.decides(members, rules), activity.facilitators(tx, group.id))
    open_polls, open_actions, open_requests = activity.of_group(tx, group.id)
    running = phrases.activity(open_polls, open_actions, 0 if call.is_outside else open_requests)
    return views.group(group, about, (decides, running), joins=call.seat_or_none is None)


def show_list(call: Call[Session], command: List) -> Reply:
    tx, where, skip = call.tx, call.request.where, (command.page - 1) * ON_PAGE
    more = Buttons((Button(Text("Next page"), List.path, (("page", str(command.page + 1)),)),))
    if call.is_page:
        shown = groups.on_web(tx, call.at, ON_PAGE + 1, skip)
        entries = (
            Entry(
                each.address,
                page_link(each.name, each.address),
                views.unchecked(each.about),
                each.public_from,
            )
            for each in shown[:ON_PAGE]
        )
        return Reply((*entries, more) if len(shown) > ON_PAGE else tuple(entries))
    mine = groups.groups_of(tx, call.person.id) if call.person.id is not None else []
    here = groups.public_in(tx, str(ChannelRef(where.platform, where.space, "")), ON_PAGE + 1, skip)
    own = {each.id for each in mine}
    blocks = views.groups(mine, [each for each in here[:ON_PAGE] if each.id not in own])
    return Reply((*blocks, more) if len(here) > ON_PAGE else blocks)


def close(call: Call[Session], command: Close) -> Reply:
    """For good: the engine lets only commands that read pass afterwards. **Undo** after starting a group closes it,
    too, without a question: but only until somebody else has joined."""
    tx, group = call.tx, call.group
    if call.is_undo and memberships.count(tx, group.id) > 1:
        close_it = button(Text("Close group"), Close.path, group.id)
        raise too_late(Text("Others have joined."), close_it)
    may_close(call)
    call.emit(GroupCloses())
    groups.get_row(tx, group.id).stage = Stage.CLOSED
    reason = {"reason": (call.key(), command.reason)} if command.reason else {}
    entry = append(tx, group.id, "group.closed", call.at, by=call.seat.number, personal=reason)
    for home in groups.homes(tx, group.id):
        outbox.refresh_newest(tx, home, CARDS)
        if not call.is_undo:
            outbox.post(tx, CLOSED, f"{group.id}/{entry}", home, call.at)
    return Reply.of(_is_closed(group))


def may_close(call: Call[Session]) -> None:
    """Only once all polls are over, and not against the will of those whom the members elected."""
    group = call.group
    unfinished = [
        poll
        for state in (State.OPEN, State.SCHEDULED)
        for poll in polls.listed(call.tx, group.id, state, None, SHOWN)
    ]
    if unfinished:
        names = listing(*(Code(poll.short) for poll in unfinished))
        raise Refusal(
            Text("These polls are not over: {polls}. Close or cancel them first.", polls=names),
            buttons=(button(Text("Show polls"), "poll list", group.id),),
        )
    offices.require_no_pending_vote(call)
    seat = memberships.seat(call.tx, call.seat.id)
    if offices.has_elected_coordinator(call.tx, group.id) and not (
        seat and offices.has_mandate(seat, call.at) and seat.role is Role.COORDINATOR
    ):
        raise not_allowed(
            Text("The members have elected a coordinator. Only an elected coordinator can close the group.")
        )


def _is_closed(group: Group) -> Text:
    closed = Bold(Text("{group} is closed.", group=group.name))
    return Text("{closed} Its record can still be read.", closed=closed)


def closing_post(context: MessageContext[Session]) -> View:
    """The last post in the channels of a group."""
    group_id, entry = map(int, context.subject.split("/"))
    group, reason = people.group_of(context.tx, group_id), opening(context.tx, group_id, entry, "reason")
    why = (Paragraph(verbatim(reason)),) if reason else ()
    return View((Paragraph(_is_closed(group)), *why), group.reader)
