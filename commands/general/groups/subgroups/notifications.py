"""Inbox items about links between groups."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta

from bot.blocks import make_button
from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.i18n import Text
from bot.rendering.phrases import with_group_name
from commands.general.groups.subgroups import views
from commands.general.groups.subgroups.commands import ListRelatedGroups
from storage.account import delivery_log
from storage.groups import groups, subgroups
from storage.groups.subgroups import ParentLinkStatus
from storage.members import memberships
from storage.session import UnitOfWork

MANDATE_WARNING = timedelta(days=30)
"""How long before the end of a mandate the parent group's coordinators are asked to act."""
NEWS_PERIOD = timedelta(days=4)
"""How long a change of a link, or the end of a mandate, stays in the inbox."""


def notify_coordinators(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    """Wake the notification planner of each coordinator of a group."""
    for coordinator in memberships.list_coordinators(ctx.tx, group_id):
        delivery_log.wake_planner(ctx.tx, coordinator.person_id, ctx.now)


def list_pending_links(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield a coordinator's inbox items: applications, ending mandates and recent changes by the other group."""
    tx, now = ctx.tx, ctx.now
    for group in groups.list_for_person(tx, ctx.person_id.id or 0):
        for link in subgroups.list_links(tx, group.id, now - NEWS_PERIOD) if group.is_coordinator else ():
            is_parent, until = (
                link.parent_id == group.id,
                link.ends_at if link.state == ParentLinkStatus.AGREED else None,
            )
            needs_decision = is_parent and (
                link.state == ParentLinkStatus.PROPOSED
                or (until is not None and until - MANDATE_WARNING <= now)
            )
            is_recent_change = link.changed_by != group.id and link.changed_at > now - NEWS_PERIOD
            if (
                needs_decision
                or is_recent_change
                or (until is not None and until <= now < until + NEWS_PERIOD)
            ):
                text = with_group_name(
                    groups.get_other_group_name(tx, ctx.group_or_none, group.id),
                    views.format_link_status(link, now),
                )
                details_button = make_button(Text("Details"), ListRelatedGroups.path, group.id)
                buttons = views.make_link_buttons(link, group.id) if needs_decision else (details_button,)
                yield InboxItem(
                    text,
                    buttons,
                    key=link.key if is_parent else f"{link.key} {group.id}",
                    page=details_button,
                )
