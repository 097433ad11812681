"""The command `/poll extend`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from commands.common.context import Context
from commands.polls.commands import ExtendPoll
from commands.polls.domain.changes import Extension
from commands.polls.permissions import require_can_extend
from commands.polls.services.editing import extending
from commands.polls.views import managing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


def undo_extension(ctx: Context, saved: Extension) -> Reply:
    """Restore a poll's original deadline."""
    extending.undo_extension(ctx, saved)
    return Reply.from_text(managing.format_new_deadline(saved.old_closes_at))


@router.command(guards={"poll": require_can_extend}, undo=undo_extension)
def extend_poll(ctx: Context, command: ExtendPoll) -> Reply:
    """Move a poll's deadline to a later time."""
    extended = extending.extend_poll(ctx, command)
    undo = make_undo_buttons(ctx, ExtendPoll, extended.undo_state)
    return managing.render_poll_extended(extended, command, undo)
