"""Messages that cannot be posted in a group's channel: its coordinators are told, and can post them again."""

from __future__ import annotations

from collections.abc import Iterable

from bot.addresses import ChannelRef
from bot.blocks import make_button
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.delivery_status import can_be_posted_again, explain
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Plural, Text
from bot.models.interactions import Reply
from commands.general.groups.commands import Resend
from commands.general.groups.handlers.channels import remove_button
from storage.engine import dead_letters, outages
from storage.groups import groups
from storage.session import UnitOfWork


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
                *((remove_button(mine.id, channel),) if gone else ()),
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
