"""The command `/poll choose`."""

from __future__ import annotations

from bot.blocks import ButtonRow
from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from commands.common.context import Context
from commands.polls.commands import ChoosePollTime
from commands.polls.domain.changes import ChosenTime
from commands.polls.forms.managing import customize_time_form
from commands.polls.permissions import require_can_choose_time
from commands.polls.services.closing import time_choice
from commands.polls.views import closing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


def undo_time_choice(ctx: Context, saved: ChosenTime) -> Reply:
    """Reopen a scheduling poll."""
    poll = time_choice.undo_time_choice(ctx, saved)
    return closing.render_time_withdrawn(poll)


@router.command(guards={"poll": require_can_choose_time}, undo=undo_time_choice, customize_form=customize_time_form)
def choose_time(ctx: Context, command: ChoosePollTime) -> Reply:
    """Close a scheduling poll with one of its times as the result."""
    chosen = time_choice.choose_time(ctx, command)
    reply = closing.render_time_chosen(chosen)
    if chosen.undo_state is None:
        return reply
    return reply.followed_by(ButtonRow(make_undo_buttons(ctx, ChoosePollTime, chosen.undo_state)))
