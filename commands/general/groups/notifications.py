"""Module."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Button, Paragraph, make_button
from bot.framework.context import CommandContext, MessageContext
from bot.framework.delivery_status import can_be_posted_again, explain
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, Text, verbatim
from bot.models.interactions import MessageContent
from bot.rendering.phrases import join_lines
from commands.general.groups import views
from commands.general.groups.lookup import make_channel_key
from storage import audit
from storage.audit import find_personal_value
from storage.engine import dead_letters, outages
from storage.groups import groups, mailing_lists
from storage.members import memberships, people
from storage.session import UnitOfWork

FREED = "group freed"
"""Tells a channel that an administrator freed it. Its subject is the group and the entry."""

ASKS: Final = "mailing list asked"

PUBLIC = "group public"
"""Tells the channels of it. Its subject is the key of the group."""

CLOSED = "group closed"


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


def question(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """The e-mail to the list."""
    asked, web = mailing_lists.at_address(context.tx, context.subject), context.registry.web
    if asked is None or web is None:
        return None
    group, by = (
        people.get_group(context.tx, asked.group_id),
        memberships.find_by_number(context.tx, asked.group_id, asked.by),
    )
    asks = Text("May a group post here?")  # What strangers typed stands inside, quoted.
    what = Text(
        "The group “{group}” would send its questions, their results and a weekly post.", group=group.name
    )
    who = Text("{who} asks for it.", who=by.name if by else "")
    page = Text("Its coordinators agree here: {link}", link=f"{web.url}/ask/group.allow?code={asked.code}")
    line = Text("Or they type this in the group's chat: {line}", line=Code(f"/group allow {asked.code}"))
    nobody = Text("If nobody agrees within 7 days, nothing more comes.")
    return MessageContent(
        (Paragraph(join_lines(what, who)), Paragraph(page), Paragraph(line), Paragraph(nobody)),
        group.reader,
        push=asks,
    )


def public_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    group = groups.by_key(context.tx, context.subject)
    if group is None:
        return None
    since = group.public_from
    text = Text("This group has no public page now.") if since is None else views.format_public_notice(since)
    return MessageContent((Paragraph(text),), group.reader)


def closing_post(context: MessageContext[UnitOfWork]) -> MessageContent:
    """The last post in the channels of a group."""
    group_id, entry = map(int, context.subject.split("/"))
    group, reason = (
        people.get_group(context.tx, group_id),
        find_personal_value(context.tx, group_id, entry, "reason"),
    )
    why = (Paragraph(verbatim(reason)),) if reason else ()
    return MessageContent((Paragraph(views.format_closed_notice(group)), *why), group.reader)


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """One for each channel of a group that the person coordinates, where messages were given up."""
    if ctx.person.id is None:
        return
    for mine in groups.list_for_person(ctx.tx, ctx.person.id):
        if not mine.coordinates:
            continue
        again = make_button(Text("Post again"), "group resend", mine.id)
        for address, is_given_up, trouble in dead_letters.in_homes(ctx.tx, mine.id):
            channel = ChannelRef.parse(address)
            gone = trouble in dead_letters.LOST and len(groups.list_channel_addresses(ctx.tx, mine.id)) > 1
            buttons = (
                *((_make_remove_button(mine.id, channel),) if gone else ()),
                *((again,) if can_be_posted_again(trouble, is_given_up=is_given_up) else ()),
            )
            text = explain(trouble, channel, ctx.tx.capabilities, is_given_up=is_given_up)
            yield InboxItem(
                text, buttons, trouble=True, page=make_button(Text("Manage group"), "manage", mine.id)
            )


def away(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Platforms that take no messages now, each once."""
    if ctx.person.id is None:
        return
    for outage in outages.of_coordinator(ctx.tx, ctx.person.id):
        silent = Bold(Text("{platform} does not answer.", platform=outage.platform))
        text = Text("{problem} What I post there comes later.", problem=silent)
        yield InboxItem(text, trouble=True, at_once=False, page=None)


def _make_remove_button(group_id: int, channel: ChannelRef) -> Button:
    return make_button(
        Text("Remove this channel"), "group home", group_id, change="remove", home=make_channel_key(channel)
    )
