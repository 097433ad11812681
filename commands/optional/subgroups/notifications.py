"""Inbox items about links between groups."""

from collections.abc import Iterable
from datetime import timedelta

from bot.framework.calls import button_for
from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.common.delivery import policies
from commands.optional.subgroups import views
from commands.optional.subgroups.commands import ListRelatedGroups
from storage.groups import groups
from storage.optional import subgroups
from storage.optional.subgroups import ParentLink, ParentLinkStatus

MANDATE_END_WARNING_PERIOD = timedelta(days=30)
"""How long before the end of a mandate the parent group's coordinators are asked to act."""
LINK_CHANGE_INBOX_PERIOD = timedelta(days=4)
"""How long a change of a link, or the end of a mandate, stays in the inbox."""


def get_item_key(link: ParentLink, group_id: int) -> str:
    """Return the key of a link's inbox item in one of its two groups."""
    return link.key if link.parent_id == group_id else f"{link.key} {group_id}"


def list_link_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield a coordinator's inbox items: applications, ending mandates and recent changes by the other group."""
    tx = ctx.tx
    now = ctx.now
    for group in groups.list_joined_groups(tx, ctx.person_id):
        if not group.is_coordinator:
            continue
        for link in subgroups.list_parent_and_subgroup_links(tx, group.group_id, now - LINK_CHANGE_INBOX_PERIOD):
            is_parent = link.parent_id == group.group_id
            until = link.ends_at if link.state == ParentLinkStatus.AGREED else None
            needs_decision = is_parent and (
                link.state == ParentLinkStatus.PROPOSED
                or (until is not None and until - MANDATE_END_WARNING_PERIOD <= now)
            )
            is_recent_change = (
                link.changed_by_group_id != group.group_id and link.changed_at > now - LINK_CHANGE_INBOX_PERIOD
            )
            if (
                needs_decision
                or is_recent_change
                or (until is not None and until <= now < until + LINK_CHANGE_INBOX_PERIOD)
            ):
                details_button = button_for(Text("Details"), ListRelatedGroups, group.group_id)
                buttons = views.make_link_buttons(link, group.group_id) if needs_decision else (details_button,)
                yield InboxItem(
                    verbatim_text(link.subgroup.name if is_parent else link.parent.name),
                    buttons,
                    lead=Text("Decide on this subgroup") if needs_decision else None,
                    news=views.format_link_status(link, now),
                    policy=policies.REQUEST if needs_decision else policies.NOTICE,
                    key=get_item_key(link, group.group_id),
                    group_id=group.group_id,
                    version=make_version(link.state, link.ends_at, link.has_ended(now), link.reason),
                    open_button=details_button,
                )
