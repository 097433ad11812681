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
from bot.framework.feature import ChannelAdded, CommandContext, MessageContext, SuggestionFilter
from bot.i18n import Bold, Text, join_and
from bot.models.interactions import Form, FormField, MessageContent, Reply, RequestSource, Suggestion
from bot.models.members import GroupStatus
from bot.models.notifications import EMAIL_PLATFORM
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


def home(call: CommandContext[UnitOfWork], command: Home) -> Reply:
    """The page, unless something is to change. Typed in a channel without a group, it adds that channel."""
    here = groups.find_by_channel(call.tx, str(call.request.where.home))
    is_ours = here is not None and here.id == call.group.id
    if command.change is Change.REMOVE:
        return _remove(call, command.home or call.request.where.home)
    if command.change is Change.ADD and command.home is not None and command.home.is_mailing_list:
        return mailing_lists.ask(call, command.home)
    on_web = call.request.where.platform == EMAIL_PLATFORM
    if command.change is Change.ADD and on_web:  # A page is no channel.
        raise FormRequired(Home.path)
    if command.change is Change.ADD or (
        call.request.door is not RequestSource.PRESS and here is None and not on_web
    ):
        return _add(call)
    adds, mails = not (is_ours or on_web or call.request.where.is_private), bool(call.web and call.web.mails)
    return views.channels(call.group, _channels(call), adds=adds, mails=mails)


def window(call: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """To add a mailing list, it asks for its address alone."""
    if known.get("change") is not Change.ADD:
        return form
    fault = next((each.fault for each in form.fields if each.name == "home"), None)
    address = FormField(
        "home",
        Text("E-mail address"),
        required=True,
        value=call.request.given.get("home", ""),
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


def _channels(call: CommandContext[UnitOfWork]) -> list[Channel]:
    refs = ((ChannelRef.parse(each), name) for each, name in groups.channels(call.tx, call.group.id))
    return [Channel(ref, name, _key(ref)) for ref, name in refs]


def _remove(call: CommandContext[UnitOfWork], ref: ChannelRef) -> Reply:
    """The last one stays, since a group without a channel speaks nowhere. An administrator can free it all the
    same. A group with a page needs no mailing list."""
    tx, group, shown = call.tx, call.group, _channels(call)
    channel = next((each for each in shown if each.ref == ref), None)
    if channel is None:
        names = join_and(*(each.words for each in shown))
        raise not_found(
            Text("{group} does not meet there. Its channels: {names}.", group=group.name, names=names)
        )
    if len(shown) == 1 and call.coordinates and not (ref.is_mailing_list and group.address):
        raise CommandError(
            Text("This is the only channel of {group}. Add another one first.", group=group.name)
        )
    if call.coordinates:
        offices.require_no_pending_vote(call)  # Its voters may see it nowhere else.
    for seat in memberships.list_current(tx, group.id) if call.coordinates else ():
        is_exposed = offices.is_protected(call, seat) and not seat.by_mail
        if is_exposed and sync_state.has_left(tx, seat.person_id, group.id, without=str(ref)):
            offices.require_can_remove(call, seat)  # They are in no other channel.
    groups.remove_home(tx, group.id, str(ref))
    if call.coordinates:
        _entry(call, "removed", str(ref))
        back = (
            make_inverse_buttons(Home.path, *group.mark, ("change", "add"))
            if ref == call.request.where.home
            else ()
        )
        return Reply.of(
            Text("{removed} {channel}", removed=Bold(Text("Removed:")), channel=channel.words), *back
        )
    entry = audit.append_entry(
        tx,
        group.id,
        "group.freed",
        call.at,
        by=None,
        facts={"home": str(ref)},
        personal={"name": (call.key(), call.request.known.name)},
    )
    outbox.enqueue_message(tx, FREED, f"{group.id}/{entry}", str(ref), call.at)
    return Reply.of(Text("{group} no longer meets in {channel}.", group=group.name, channel=channel.words))


def _add(call: CommandContext[UnitOfWork]) -> Reply:
    tx, group, where = call.tx, call.group, call.request.where
    channel, known = str(where.home), call.request.known
    if not call.coordinates:
        raise permission_denied(Text("Only a coordinator of {group} can add a channel.", group=group.name))
    if where.is_private:
        raise CommandError(Text("A group meets in a channel. Type this in the channel that you want to add."))
    check_channel(call)
    here = groups.find_by_channel(tx, channel)
    if here is not None and here.id == group.id:
        raise CommandError(Text("{group} meets here already.", group=group.name))
    if here is not None and here.stage is not GroupStatus.CLOSED:
        raise CommandError(Text("{group} meets in this channel. Choose another one.", group=here.name))
    if here is not None:
        groups.remove_home(tx, here.id, channel)
    if not groups.add_channel(tx, group.id, channel, call.at, known.channel):
        raise CommandError(Text("Somebody gave this channel to another group just now."))
    _entry(call, "added", channel)
    dead_letters.retry_dead_letters(tx, channel, call.at)
    pinned_card.post(tx, group.id, channel, call.at)
    call.emit(ChannelAdded(channel))
    added = Text(
        "{added} this channel. Polls of {group} appear here, too.",
        added=Bold(Text("Added:")),
        group=group.name,
    )
    return Reply((Paragraph(added), *views.not_allowed_here(known)))


def check_channel(call: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError where the platform says that nothing can be posted in this channel, or we would not see who
    leaves it."""
    if permission := call.request.known.needs_to_see:
        raise CommandError(
            Text("I cannot see who is in this channel. Allow me: {permission}.", permission=permission)
        )
    if call.request.known.takes_no_messages and not call.request.where.thread:
        raise CommandError(Text("A forum takes no messages of its own. Type this in a post of the forum."))


def _entry(call: CommandContext[UnitOfWork], change: str, channel: str) -> None:
    facts = {"change": change, "home": channel}
    audit.append_entry(call.tx, call.group.id, "group.home", call.at, by=call.seat.number, facts=facts)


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


def find(call: CommandContext[UnitOfWork], typed: str, is_key: bool) -> ChannelRef:
    """By a mention, its name, the id that the platform gives it, or its address."""
    channels = _channels(call)
    if is_key:
        matches = [each.ref for each in channels if each.key == typed]
        if not matches:
            raise not_found(Text("{group} no longer meets there.", group=call.group.name))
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
        return ChannelRef("web", "", mail_address(typed).casefold())
    if not channels or "@" in typed or call.request.given.get("change", "").endswith(Change.ADD):
        raise not_found(Text("This is no e-mail address. Please check it."))
    names = join_and(*(each.words for each in channels))
    raise not_found(Text("Which channel is “{typed}”? There are: {names}.", typed=typed, names=names))


def suggest(call: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    if call.group_or_none is None:
        return ()
    wanted = typed.strip().removeprefix("#").casefold()
    return [
        Suggestion(typed_name(each.ref), each.words)
        for each in _channels(call)
        if wanted in (each.name or each.ref.channel).casefold() and suits(each.ref)
    ]


def typed_name(channel: ChannelRef) -> str:
    """What one types to mean it."""
    return channel.channel


def _key(channel: ChannelRef) -> str:
    return sha256(str(channel).encode()).hexdigest()[:_KEY]
