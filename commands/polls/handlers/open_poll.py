"""The commands `/call` and `/poll open`, and their link to an earlier public comment period.

A call asks members for consensus, or the public for comments or signatures. A text that the public
commented on can go to its next call only when every comment has a response.
"""

from __future__ import annotations

from dataclasses import replace

from bot.framework.router import CommandRouter
from bot.models.interactions import Reply
from commands.context import Context
from commands.polls.commands import OpenConsensusOrPublicCall, OpenPoll
from commands.polls.forms.new_poll import customize_call_form, customize_poll_form
from commands.polls.permissions import can_repeat_poll
from commands.polls.services.opening import calls, create
from commands.polls.services.opening.comment_periods import validate_preceding_comment_period

router = CommandRouter()


@router.command(suggestion_filters={"like": can_repeat_poll}, customize_form=customize_poll_form)
def open_poll(ctx: Context, command: OpenPoll) -> Reply:
    """Open a poll for `/poll open`, linking it to the public comment period that it follows, if any.

    Raises:
        CommandError: The poll is invalid, that period is still open, or comments on the text have no response.
    """
    comment_period = validate_preceding_comment_period(ctx, command)
    if comment_period is None:
        return create.open_poll(ctx, command)
    return create.open_poll(
        ctx, replace(command, text=command.text or comment_period.text), previous_poll_id=comment_period.id
    )


@router.command(suggestion_filters={"like": can_repeat_poll}, customize_form=customize_call_form)
def open_call(ctx: Context, command: OpenConsensusOrPublicCall) -> Reply:
    """Open a call for consensus, comments or signatures."""
    return calls.open_consensus_or_public_call(ctx, command)
