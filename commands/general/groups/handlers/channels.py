"""The channels of a group: coordinators add and remove them."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from hashlib import sha256
from typing import Any

from bot.addresses import ChannelRef, mail_address
from bot.blocks import Button, Paragraph, make_button
from bot.errors import CommandError, FormRequired, not_found, permission_denied
from bot.framework.buttons import make_inverse_buttons
from bot.framework.context import CommandContext, MessageContext
from bot.framework.events import ChannelAdded
from bot.framework.feature import SuggestionFilter
from bot.i18n import Bold, Text, join_and
from bot.models.interactions import Form, FormField, MessageContent, Reply, RequestSource, Suggestion
from bot.models.members import GroupStatus
from commands.general.groups import views
from commands.general.groups.commands import Change, Home
from commands.general.groups.handlers import mailing_lists
from commands.general.groups.views import Channel
from storage import audit
from storage.digests import pinned_card
from storage.engine import dead_letters, outbox
from storage.groups import groups
from storage.members import memberships, offices, people, sync_state
from storage.session import UnitOfWork

_LINKED = r"<#([A-Za-z0-9]+)(?:\|[^<>]*)?>"
"""How platforms write a channel that was mentioned."""
_KEY = 24
"""Hexadecimal digits of a channel's key: enough among those of one group."""
FREED = "group freed"
"""Tells a channel that an administrator freed it. Its subject is the group and the entry."""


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
    return views.channels(ctx.group, _channels(ctx), adds=adds, mails=mails)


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


def remove_button(group_id: int, channel: ChannelRef) -> Button:
    return make_button(
        Text("Remove this channel"), "group home", group_id, change="remove", home=_key(channel)
    )


def _channels(ctx: CommandContext[UnitOfWork]) -> list[Channel]:
    refs = ((ChannelRef.parse(each), name) for each, name in groups.channels(ctx.tx, ctx.group.id))
    return [Channel(ref, name, _key(ref)) for ref, name in refs]


def _remove(ctx: CommandContext[UnitOfWork], ref: ChannelRef) -> Reply:
    """The last one stays, since a group without a channel speaks nowhere. An administrator can free it all the
    same. A group with a page needs no mailing list."""
    tx, group, shown = ctx.tx, ctx.group, _channels(ctx)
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


def check_channel(ctx: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError where the platform says that nothing can be posted in this channel, or we would not see who
    leaves it."""
    if permission := ctx.request.known.needs_to_see:
        raise CommandError(
            Text("I cannot see who is in this channel. Allow me: {permission}.", permission=permission)
        )
    if ctx.request.known.takes_no_messages and not ctx.request.channel.thread:
        raise CommandError(Text("A forum takes no messages of its own. Type this in a post of the forum."))


def _entry(ctx: CommandContext[UnitOfWork], change: str, channel: str) -> None:
    facts = {"change": change, "home": channel}
    audit.append_entry(ctx.tx, ctx.group.id, "group.home", ctx.now, by=ctx.membership.number, facts=facts)


def freed_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    group_id, _, entry = context.subject.partition("/")
    group = people.get_group(context.tx, int(group_id))
    name = audit.find_personal_value(context.tx, group.id, int(entry), "name") or ""
    text = Text(
        "{group} no longer meets here. {name}, an administrator, freed this channel.",
        group=group.name,
        name=Bold(name),
    )
    return MessageContent((Paragraph(text),), group.reader)


# How a channel is named


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> ChannelRef:
    """By a mention, its name, the id that the platform gives it, or its address."""
    channels = _channels(ctx)
    if is_key:
        matches = [each.ref for each in channels if each.key == typed]
        if not matches:
            raise not_found(Text("{group} no longer meets there.", group=ctx.group.name))
        return matches[0]
    linked = re.fullmatch(_LINKED, typed.strip())
    wanted = (linked[1] if linked else typed.strip().removeprefix("#")).casefold()
    matches = [
        each.ref
        for each in channels
        if wanted in (each.ref.channel.casefold(), each.name.casefold(), str(each.ref).casefold())
    ]
    if len(matches) == 1:
        return matches[0]
    with suppress(ValueError):
        return ChannelRef.for_email(mail_address(typed).casefold())
    if not channels or "@" in typed or ctx.request.given.get("change", "").endswith(Change.ADD):
        raise not_found(Text("This is no e-mail address. Please check it."))
    names = join_and(*(each.words for each in channels))
    raise not_found(Text("Which channel is “{typed}”? There are: {names}.", typed=typed, names=names))


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    if ctx.group_or_none is None:
        return ()
    wanted = typed.strip().removeprefix("#").casefold()
    return [
        Suggestion(typed_name(each.ref), each.words)
        for each in _channels(ctx)
        if wanted in (each.name or each.ref.channel).casefold() and suits(each.ref)
    ]


def typed_name(channel: ChannelRef) -> str:
    """What one types to mean it."""
    return channel.channel


def _key(channel: ChannelRef) -> str:
    return sha256(str(channel).encode()).hexdigest()[:_KEY]
