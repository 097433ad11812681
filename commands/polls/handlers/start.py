"""The command `/poll start`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.polls.commands import StartPoll
from commands.polls.forms.managing import customize_start_form
from commands.polls.permissions import require_can_start
from commands.polls.services.opening import drafts
from commands.polls.views import opening
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(guards={"poll": require_can_start}, customize_form=customize_start_form)
def start_poll(ctx: Context, command: StartPoll) -> Reply:
    """Start the vote on a draft."""
    return opening.render_voting_started(drafts.start_draft(ctx, command))
