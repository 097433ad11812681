"""The handler of `decision determine`, for single and multipart polls."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.governance.decisions import permissions
from commands.governance.decisions.commands import DetermineOutcome
from commands.governance.decisions.handlers import determination
from commands.governance.decisions.handlers.forms import customize_determination_form
from commands.governance.decisions.handlers.item_determination import determine_item_outcomes
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(
    guards={"poll": permissions.require_can_determine_outcome},
    customize_form=customize_determination_form,
    render_overview_without_arguments=determination.show_outcome_overview,
)
def determine_outcome(ctx: Context, command: DetermineOutcome) -> Reply:
    """Determine the outcome of a poll, or of all pending items if it is a multipart poll."""
    if command.poll.item_count:
        return determine_item_outcomes(ctx, command)
    return determination.determine_single_outcome(ctx, command)
