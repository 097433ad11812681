"""The command `/poll list`."""

from __future__ import annotations

from functools import partial

from bot.contracts.interactions import Reply
from bot.framework.calls import page_button_for, unparsed
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands import ListPolls
from commands.polls.selectors.outcome import get_outcomes_by_poll_id
from commands.polls.selectors.own_vote import get_own_voters
from commands.polls.views import lists
from storage.polls import polls
from storage.polls.states import PollStatus

router = CommandRouter()

POLLS_PER_MESSAGE = 10


@router.command()
def list_polls(ctx: Context, command: ListPolls) -> Reply:
    """Show a page of the group's polls, optionally filtered by status or by words of the question."""
    state = command.state.value if command.state else ""
    group = ctx.group
    limit = POLLS_PER_MESSAGE
    offset = (command.page - 1) * limit
    matches = polls.list_polls(
        ctx.tx,
        group.id,
        PollStatus[command.state.name] if command.state else None,
        limit + 1,
        offset,
        command.search,
        ctx.visible_since,
    )
    next_button = page_button_for(
        Text("Next", context="page"),
        partial(ListPolls, state=unparsed(state), search=command.search, page=command.page + 1),
        group.id,
    )
    more_button = next_button if len(matches) > limit else None
    listed_polls = matches[:limit]
    outcomes = get_outcomes_by_poll_id(ctx.tx, listed_polls, public=ctx.is_outsider)
    return Reply(lists.render_poll_list(listed_polls, get_own_voters(ctx, listed_polls), outcomes, group, more_button))
