"""Scheduled work for subgroups."""

from __future__ import annotations

from commands.common.context import Context
from commands.optional.subgroups import notifications
from storage.digests import pinned_card
from storage.optional.subgroups import ParentLink


def announce_mandate_end(ctx: Context, link: ParentLink) -> None:
    """Tell both groups that a subgroup's mandate ends in a month, or has ended."""
    for group_id in (link.parent_id, link.group_id):
        notifications.notify_coordinators(ctx, group_id)
    pinned_card.refresh_pinned_card(ctx.tx, link.group_id)
