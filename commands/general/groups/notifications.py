"""Announcements in a group's channels, and inbox items about failed deliveries."""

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
"""The notice that an administrator freed a channel. Its subject is "group id/audit entry number"."""

ASKS: Final = "mailing list asked"
"""The email that asks a mailing list for consent. Its subject is the list's address."""

PUBLIC = "group public"
"""The notice that a group becomes public or private. Its subject is the group's key."""

CLOSED = "group closed"
"""The notice that a group was closed. Its subject is "group id/audit entry number"."""


def freed_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice that an administrator removed this channel from its group."""
    group_id, _, entry_number = context.subject.partition("/")
    group = people.get_group(context.tx, int(group_id))
    name = audit.find_personal_value(context.tx, group.id, int(entry_number), "name") or ""
    text = Text(
        "{group} no longer meets here. {name}, an administrator, freed this channel.",
        group=group.name,
        name=Bold(name),
    )
    return MessageContent((Paragraph(text),), group.reader)


def question(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the email that asks a mailing list whether a group may post there.

    Returns:
        None if the request no longer exists or the web adapter is not running.
    """
    request, web = mailing_lists.at_address(context.tx, context.subject), context.registry.web
    if request is None or web is None:
        return None
    group, requester = (
        people.get_group(context.tx, request.group_id),
        memberships.find_by_number(context.tx, request.group_id, request.by),
    )
    # The subject is fixed. Untrusted text appears only in the body, in quotes.
    subject = Text("May a group post here?")
    purpose = Text(
        "The group “{group}” would send its questions, their results and a weekly post.", group=group.name
    )
    requested_by = Text("{who} asks for it.", who=requester.name if requester else "")
    web_instruction = Text(
        "Its coordinators agree here: {link}", link=f"{web.url}/ask/group.allow?code={request.code}"
    )
    chat_instruction = Text(
        "Or they type this in the group's chat: {line}", line=Code(f"/group allow {request.code}")
    )
    expiry = Text("If nobody agrees within 7 days, nothing more comes.")
    return MessageContent(
        (
            Paragraph(join_lines(purpose, requested_by)),
            Paragraph(web_instruction),
            Paragraph(chat_instruction),
            Paragraph(expiry),
        ),
        group.reader,
        push=subject,
    )


def public_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice that the group will have a public page, or no longer has one."""
    group = groups.by_key(context.tx, context.subject)
    if group is None:
        return None
    since = group.public_from
    text = Text("This group has no public page now.") if since is None else views.format_public_notice(since)
    return MessageContent((Paragraph(text),), group.reader)


def closing_post(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the last message in the channels of a closed group, with the reason if one was given."""
    group_id, entry_number = map(int, context.subject.split("/"))
    group, reason = (
        people.get_group(context.tx, group_id),
        find_personal_value(context.tx, group_id, entry_number, "reason"),
    )
    reason_blocks = (Paragraph(verbatim(reason)),) if reason else ()
    return MessageContent((Paragraph(views.format_closed_notice(group)), *reason_blocks), group.reader)


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each channel with undelivered messages, in the groups that the caller coordinates."""
    if ctx.person.id is None:
        return
    for group in groups.list_for_person(ctx.tx, ctx.person.id):
        if not group.coordinates:
            continue
        resend_button = make_button(Text("Post again"), "group resend", group.id)
        for address, is_dead_letter, failure in dead_letters.in_homes(ctx.tx, group.id):
            channel = ChannelRef.parse(address)
            is_removable = (
                failure in dead_letters.LOST and len(groups.list_channel_addresses(ctx.tx, group.id)) > 1
            )
            buttons = (
                *((_make_remove_button(group.id, channel),) if is_removable else ()),
                *((resend_button,) if can_be_posted_again(failure, is_given_up=is_dead_letter) else ()),
            )
            text = explain(failure, channel, ctx.tx.capabilities, is_given_up=is_dead_letter)
            yield InboxItem(
                text, buttons, trouble=True, page=make_button(Text("Manage group"), "manage", group.id)
            )


def away(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each platform that is down and is used by a group that the caller coordinates."""
    if ctx.person.id is None:
        return
    for outage in outages.of_coordinator(ctx.tx, ctx.person.id):
        problem = Bold(Text("{platform} does not answer.", platform=outage.platform))
        text = Text("{problem} What I post there comes later.", problem=problem)
        yield InboxItem(text, trouble=True, at_once=False, page=None)


def _make_remove_button(group_id: int, channel: ChannelRef) -> Button:
    return make_button(
        Text("Remove this channel"), "group home", group_id, change="remove", home=make_channel_key(channel)
    )
