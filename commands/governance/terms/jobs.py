"""Scheduled work for terms of office."""

from bot.domain.members import GroupStatus
from commands.common.context import Context
from commands.common.offices import terms_of_office
from storage.account import planner_jobs
from storage.digests import pinned_card
from storage.members import people


def notify_coordinators_of_terms(ctx: Context, group_id: str) -> None:
    """Notify the coordinators and refresh the pinned card if an open group has ending or expired terms of office."""
    tx = ctx.tx
    group = people.get_group(tx, int(group_id))
    if group.status is GroupStatus.CLOSED:
        return
    if expired := terms_of_office.list_expired(tx, group.id, ctx.now):
        pinned_card.refresh_pinned_card(tx, group.id)
    if expired or terms_of_office.list_ending(tx, group.id, ctx.now):
        planner_jobs.schedule_coordinator_notification_planning(tx, group.id, ctx.now)
