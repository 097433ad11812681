"""The command `/poll reassign`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.polls.commands.managing import ReassignPoll
from commands.polls.forms.managing import customize_reassign_form
from commands.polls.permissions import require_can_reassign
from commands.polls.services.editing import reassigning
from commands.polls.views import managing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(guards={"poll": require_can_reassign}, customize_form=customize_reassign_form)
def reassign_poll(ctx: Context, command: ReassignPoll) -> Reply:
    """Hand a poll over to a neutral facilitator."""
    reassigned = reassigning.reassign_poll(ctx, command)
    return managing.render_poll_reassigned(reassigned)
