"""The command `/poll reschedule`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from commands.common.context import Context
from commands.polls.commands import ReschedulePoll
from commands.polls.domain.changes import ScheduleChange
from commands.polls.permissions import require_can_reschedule
from commands.polls.services.editing import rescheduling
from commands.polls.views import managing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


def undo_rescheduling(ctx: Context, saved: ScheduleChange) -> Reply:
    """Restore the dates of a scheduled poll."""
    poll = rescheduling.undo_rescheduling(ctx, saved)
    return managing.render_dates(poll)


@router.command(guards={"poll": require_can_reschedule}, undo=undo_rescheduling)
def reschedule_poll(ctx: Context, command: ReschedulePoll) -> Reply:
    """Move a poll that has not opened yet."""
    moved = rescheduling.reschedule_poll(ctx, command)
    undo = make_undo_buttons(ctx, ReschedulePoll, moved.undo_state)
    return managing.render_poll_rescheduled(moved, undo)
