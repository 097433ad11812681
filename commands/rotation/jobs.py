"""Scheduled work for turns: offering, starting and finishing them.

Jobs run late after downtime. Members are not notified of what has already passed by then.
"""

from commands.common.context import Context
from commands.rotation.domain.roster import make_roster
from commands.rotation.services import planning
from storage.account import planner_jobs
from storage.groups import group_locks
from storage.rotation import rotations, turns
from storage.rotation.rotations import Rotation


def replan_group(ctx: Context, rotation: Rotation) -> None:
    """Replan all rotations of a rotation's group, which offers, starts and finishes the turns that are due."""
    group_locks.lock_group_and_refresh(ctx.tx, rotation.group_id, rotation)
    planning.replan_turns(ctx, rotation.group_id, make_roster(turns.list_unfinished(ctx.tx, rotation.group_id)))


def report_failed_role_sync(ctx: Context, rotation: Rotation) -> None:
    """Notify the coordinators if the platform refused to assign a rotation's role."""
    group_id = rotation.group_id
    if any(failed is rotation for failed, _ in rotations.list_failed_role_syncs(ctx.tx, group_id)):
        planner_jobs.schedule_coordinator_notification_planning(ctx.tx, group_id, ctx.now)
