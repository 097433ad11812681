"""The reaction to the departure of a recipient's owner."""

from bot.framework.events import Event
from commands.common.context import Context
from storage.account import planner_jobs
from storage.integrations import recipients


def notify_coordinators_if_paused(ctx: Context, event: Event) -> None:
    """Notify the coordinators if a departure has left a recipient paused."""
    if recipients.list_paused(ctx.tx, ctx.group, ctx.now):
        planner_jobs.schedule_coordinator_notification_planning(ctx.tx, ctx.group.id, ctx.now)
