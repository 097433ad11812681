"""The effect of a restored backup on polls."""

from bot.framework.events import DatabaseRestored
from commands.common.context import Context
from commands.polls.services.editing.lost_votes import resume_poll
from storage.polls import polls
from storage.polls.states import PollStatus


def resume_open_polls(ctx: Context, event: DatabaseRestored) -> None:
    """Resume every open poll, comment period and call for nominations after a restore from a backup.

    That includes polls whose deadline has since passed, because their results were lost too.
    """
    for poll in polls.list_unfinished(ctx.tx, ctx.group.id):
        if poll.state == PollStatus.OPEN:
            resume_poll(ctx, poll, event.backup_made_at)
