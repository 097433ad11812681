"""Handlers that accept an amendment, or put several to a vote."""

from __future__ import annotations

from functools import partial

from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter, guard_for
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.objections.commands import AcceptAmendment, ShowObjection, VoteOnAmendments
from commands.governance.objections.permissions import (
    is_unresolved_amendment,
    require_can_accept_amendment,
    require_can_open_amendment_vote,
)
from commands.governance.objections.services import amendments
from commands.governance.objections.views import confirmations
from commands.polls.selectors.forecasts import render_opening_forecast
from storage.objections.objections import Objection
from storage.polls.polls import Poll

router = CommandRouter(Objection)


@router.command(guards={"objection": require_can_accept_amendment})
def accept_amendment(ctx: Context, command: AcceptAmendment) -> Reply:
    """Replace an item's text with an objection's wording, and record that as the response.

    Raises:
        CommandError: The wording has changed since the caller read it, or the item cannot be edited now.
    """
    objection = command.objection
    if command.version not in ("", str(objection.text_seq)):
        text = Text("This amendment has been edited since you viewed it.")
        raise CommandError(
            text,
            buttons=(button_for(Text("Details"), partial(ShowObjection, objection=objection), objection.group_id),),
        )
    return amendments.accept_amendment(ctx, objection)


@router.command(
    guards={"item": guard_for(Poll, require_can_open_amendment_vote)},
    suggestion_filters={"only": is_unresolved_amendment},
)
def open_amendment_vote(ctx: Context, command: VoteOnAmendments) -> Reply:
    """Open a ranked vote between an item's amendments and its current text."""
    vote = amendments.open_vote(ctx, command)
    reply = confirmations.render_amendment_vote_opened(vote)
    return reply.followed_by(render_opening_forecast(ctx, vote.ranking))
