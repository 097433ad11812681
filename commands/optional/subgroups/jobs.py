"""Scheduled work for subgroups."""

from commands.common.context import Context
from storage.account import planner_jobs
from storage.digests import pinned_card
from storage.optional.subgroups import ParentLink


def announce_mandate_end(ctx: Context, link: ParentLink) -> None:
    """Tell both groups that a subgroup's mandate ends in a month, or has ended."""
    for group_id in (link.parent_id, link.group_id):
        planner_jobs.schedule_coordinator_notification_planning(ctx.tx, group_id, ctx.now)
    pinned_card.refresh_pinned_card(ctx.tx, link.group_id)
