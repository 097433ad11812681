"""Module."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta

from bot.blocks import make_button
from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.i18n import Text
from bot.rendering.phrases import with_group_name
from commands.general.groups.subgroups import views
from commands.general.groups.subgroups.commands import Show
from storage.account import delivery_log
from storage.groups import groups, subgroups
from storage.groups.subgroups import ParentLinkStatus
from storage.members import memberships
from storage.session import UnitOfWork

MANDATE_WARNING = timedelta(days=30)
"""How long before the end of a mandate the parent group's coordinators are asked to act."""
NEWS_PERIOD = timedelta(days=4)
"""How long a change of a link, or the end of a mandate, stays in the inbox."""


def notify_group(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    for seat in memberships.list_coordinators(ctx.tx, group_id):
        delivery_log.wake(ctx.tx, seat.person_id, ctx.now)


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """For coordinators: what to agree to, mandates that end, and what the other group changed lately."""
    tx, at = ctx.tx, ctx.now
    for group in groups.list_for_person(tx, ctx.person.id or 0):
        for link in subgroups.of_group(tx, group.id, at - NEWS_PERIOD) if group.coordinates else ():
            is_larger, until = (
                link.larger_id == group.id,
                link.until if link.state == ParentLinkStatus.AGREED else None,
            )
            decides = is_larger and (
                link.state == ParentLinkStatus.PROPOSED
                or (until is not None and until - MANDATE_WARNING <= at)
            )
            is_news = link.changed_by != group.id and link.changed_at > at - NEWS_PERIOD
            if decides or is_news or (until is not None and until <= at < until + NEWS_PERIOD):
                text = with_group_name(
                    groups.get_other_group_name(tx, ctx.group_or_none, group.id), views.stands(link, at)
                )
                show = make_button(Text("Details"), Show.path, group.id)
                buttons = views.buttons(link, group.id) if decides else (show,)
                yield InboxItem(
                    text, buttons, key=link.key if is_larger else f"{link.key} {group.id}", page=show
                )
