"""The channels of a group: coordinators add and remove them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.addresses import ChannelRef
from bot.blocks import Paragraph
from bot.errors import CommandError, FormRequired, not_found, permission_denied
from bot.framework.buttons import make_inverse_buttons
from bot.framework.context import CommandContext
from bot.framework.delivery_status import can_be_posted_again, explain
from bot.framework.events import ChannelAdded
from bot.i18n import Bold, Plural, Text, join_and
from bot.models.interactions import Form, FormField, Reply, RequestSource
from bot.models.members import GroupStatus
from commands.general.groups import views
from commands.general.groups.commands import Change, Home, Resend
from commands.general.groups.handlers import mailing_lists
from commands.general.groups.lookup import list_channels
from commands.general.groups.notifications import FREED
from commands.general.groups.permissions import check_channel
from storage import audit
from storage.digests import pinned_card
from storage.engine import dead_letters, outbox
from storage.groups import groups
from storage.members import memberships, offices, sync_state
from storage.session import UnitOfWork


def home(ctx: CommandContext[UnitOfWork], command: Home) -> Reply:
    """The page, unless something is to change. Typed in a channel without a group, it adds that channel."""
    here = groups.find_by_channel(ctx.tx, str(ctx.request.channel.home))
    is_ours = here is not None and here.id == ctx.group.id
    if command.change is Change.REMOVE:
        return _remove(ctx, command.home or ctx.request.channel.home)
    if command.change is Change.ADD and command.home is not None and command.home.is_mailing_list:
        return mailing_lists.ask(ctx, command.home)
    on_web = not ctx.tx.capabilities.get(ctx.request.channel).has_channels
    if command.change is Change.ADD and on_web:  # A page is no channel.
        raise FormRequired(Home.path)
    if command.change is Change.ADD or (
        ctx.request.source is not RequestSource.PRESS and here is None and not on_web
    ):
        return _add(ctx)
    adds, mails = not (is_ours or on_web or ctx.request.channel.is_private), bool(ctx.web and ctx.web.mails)
    return views.channels(ctx.group, list_channels(ctx), adds=adds, mails=mails)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """To add a mailing list, it asks for its address alone."""
    if known.get("change") is not Change.ADD:
        return form
    fault = next((each.fault for each in form.fields if each.name == "home"), None)
    address = FormField(
        "home",
        Text("E-mail address"),
        required=True,
        value=ctx.request.given.get("home", ""),
        fault=fault,
        most=254,
        hint=Text("Of a mailing list, or of one person. We ask there first."),
    )
    title = Text("Add a mailing list")
    return replace(form, title=title, question=None, submit=Text("Ask this address"), fields=(address,))


def _remove(ctx: CommandContext[UnitOfWork], ref: ChannelRef) -> Reply:
    """The last one stays, since a group without a channel speaks nowhere. An administrator can free it all the
    same. A group with a page needs no mailing list."""
    tx, group, shown = ctx.tx, ctx.group, list_channels(ctx)
    channel = next((each for each in shown if each.ref == ref), None)
    if channel is None:
        names = join_and(*(each.words for each in shown))
        raise not_found(
            Text("{group} does not meet there. Its channels: {names}.", group=group.name, names=names)
        )
    if len(shown) == 1 and ctx.is_coordinator and not (ref.is_mailing_list and group.address):
        raise CommandError(
            Text("This is the only channel of {group}. Add another one first.", group=group.name)
        )
    if ctx.is_coordinator:
        offices.require_no_pending_vote(ctx)  # Its voters may see it nowhere else.
    for seat in memberships.list_current(tx, group.id) if ctx.is_coordinator else ():
        is_exposed = offices.is_protected(ctx, seat) and not seat.by_mail
        if is_exposed and sync_state.has_left(tx, seat.person_id, group.id, without=str(ref)):
            offices.require_can_remove(ctx, seat)  # They are in no other channel.
    groups.remove_home(tx, group.id, str(ref))
    if ctx.is_coordinator:
        _entry(ctx, "removed", str(ref))
        back = (
            make_inverse_buttons(Home.path, *group.mark, ("change", "add"))
            if ref == ctx.request.channel.home
            else ()
        )
        return Reply.of(
            Text("{removed} {channel}", removed=Bold(Text("Removed:")), channel=channel.words), *back
        )
    entry = audit.append_entry(
        tx,
        group.id,
        "group.freed",
        ctx.now,
        by=None,
        facts={"home": str(ref)},
        personal={"name": (ctx.generate_key(), ctx.request.known.name)},
    )
    outbox.enqueue_message(tx, FREED, f"{group.id}/{entry}", str(ref), ctx.now)
    return Reply.of(Text("{group} no longer meets in {channel}.", group=group.name, channel=channel.words))


def _add(ctx: CommandContext[UnitOfWork]) -> Reply:
    tx, group, where = ctx.tx, ctx.group, ctx.request.channel
    channel, known = str(where.home), ctx.request.known
    if not ctx.is_coordinator:
        raise permission_denied(Text("Only a coordinator of {group} can add a channel.", group=group.name))
    if where.is_private:
        raise CommandError(Text("A group meets in a channel. Type this in the channel that you want to add."))
    check_channel(ctx)
    here = groups.find_by_channel(tx, channel)
    if here is not None and here.id == group.id:
        raise CommandError(Text("{group} meets here already.", group=group.name))
    if here is not None and here.stage is not GroupStatus.CLOSED:
        raise CommandError(Text("{group} meets in this channel. Choose another one.", group=here.name))
    if here is not None:
        groups.remove_home(tx, here.id, channel)
    if not groups.add_channel(tx, group.id, channel, ctx.now, known.channel):
        raise CommandError(Text("Somebody gave this channel to another group just now."))
    _entry(ctx, "added", channel)
    dead_letters.retry_dead_letters(tx, channel, ctx.now)
    pinned_card.post(tx, group.id, channel, ctx.now)
    ctx.emit(ChannelAdded(channel))
    added = Text(
        "{added} this channel. Polls of {group} appear here, too.",
        added=Bold(Text("Added:")),
        group=group.name,
    )
    return Reply((Paragraph(added), *views.not_allowed_here(known)))


def _entry(ctx: CommandContext[UnitOfWork], change: str, channel: str) -> None:
    facts = {"change": change, "home": channel}
    audit.append_entry(ctx.tx, ctx.group.id, "group.home", ctx.now, by=ctx.membership.number, facts=facts)


def resend(ctx: CommandContext[UnitOfWork], command: Resend) -> Reply:
    """What becomes of them is added to the answer, as for all new messages."""
    found = dead_letters.in_homes(ctx.tx, ctx.group.id)
    if not found:
        raise CommandError(Text("Nothing of {group} waits to be posted again.", group=ctx.group.name))
    count = sum(
        dead_letters.retry_dead_letters(ctx.tx, address, ctx.now, trouble)
        for address, is_given_up, trouble in found
        if can_be_posted_again(trouble, is_given_up=is_given_up)
    )
    if not count:
        address, is_given_up, trouble = found[0]
        raise CommandError(
            explain(trouble, ChannelRef.parse(address), ctx.tx.capabilities, is_given_up=is_given_up)
        )
    return Reply.of(Plural("I try to post {n} message again.", "I try to post {n} messages again.", n=count))
