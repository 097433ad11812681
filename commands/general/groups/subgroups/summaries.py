"""Module."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Block, Heading, Paragraph
from bot.framework.buttons import page_link
from bot.framework.context import CommandContext
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from commands.general.groups.subgroups import views
from storage.groups import subgroups
from storage.groups.subgroups import ParentLinkStatus
from storage.members import people
from storage.session import UnitOfWork


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """The public learns nothing of a private group: neither its name nor its reasons."""
    tx, own, lines = ctx.tx, ctx.group.id, list[LazyText]()
    for link in subgroups.of_group(tx, own, ctx.now):
        other = people.get_group(tx, link.other(own))
        is_public = other.was_public(ctx.now)
        if link.state != ParentLinkStatus.AGREED or (ctx.is_outside and not is_public):
            continue
        leads = page_link(other.name, other.address)
        name = {"larger" if own == link.group_id else "part": leads} if is_public else {}
        since = people.get_group(tx, link.larger_id).public_from
        with_reason = not ctx.is_outside or (since is not None and since <= link.changed_at)
        lines.append(views.stands(link, ctx.now, with_reason=with_reason, **name))
    return (Heading(Text("Larger group and parts")), *map(Paragraph, lines)) if lines else ()


def on_card(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For the top of a part's pinned card."""
    if link := subgroups.find_parent_link(context.tx, context.group.id):
        yield SummaryItem(link.changed_at, views.stands(link, context.now, with_reason=False))
