"""The commands `/poll cancel` and `/poll reopen`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.polls.commands import CancelPoll, ReopenPoll
from commands.polls.permissions import require_can_cancel, require_can_reopen
from commands.polls.services.closing import cancelling, reopening
from commands.polls.views import closing
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

router = CommandRouter(Poll)


@router.command(guards={"poll": require_can_cancel})
def cancel_poll(ctx: Context, command: CancelPoll) -> Reply:
    """Cancel a poll or one of its items. This is also the undo of posting it."""
    cancellation = cancelling.cancel_poll(ctx, command.poll, command.reason)
    return closing.render_cancellation(cancellation, command.reason)


@router.command(guards={"poll": require_can_reopen})
def reopen_poll(ctx: Context, command: ReopenPoll) -> Reply:
    """Reopen a closed informal poll, or undo the cancellation of a poll or item."""
    if command.poll.state == PollStatus.CLOSED:
        reopening.reopen_closed_poll(ctx, command.poll)
        return closing.render_voting_resumed(command.poll)
    cancelling.reopen_poll(ctx, command.poll)
    return closing.render_poll_reopened(command.poll)
