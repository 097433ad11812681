"""Opening the polls of a meeting: one that finds its time, and a call on what it agreed."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from bot.contracts.interactions import Reply
from bot.domain.polls.methods import VotingMethod
from commands.common.context import Context
from commands.polls.commands.opening import OpenConsensusOrPublicCall, OpenPoll
from commands.polls.domain.changes import PollPosted
from commands.polls.domain.time_slots import format_time_slot_option
from commands.polls.selectors.forecasts import forecast_opening, list_chat_channels
from commands.polls.services.opening.create import post_call, store_and_open_poll
from commands.polls.services.opening.earlier_polls import require_not_duplicate
from commands.polls.services.opening.quotas import require_poll_quota
from commands.polls.services.opening.validation import prepare_poll
from commands.polls.views.opening import render_call_posted, render_poll_posted
from storage.polls.polls import Poll


def open_availability_poll(
    ctx: Context, question: str, times: Sequence[tuple[date, date | None]]
) -> tuple[Poll, Reply]:
    """Open a poll that finds a time for a meeting.

    Args:
        ctx: The proposer's context, in the group.
        question: The title of the poll.
        times: The start and any end of each option: timezone-aware datetimes, or dates for whole days.

    Returns:
        The poll, and the confirmation for the proposer.

    Raises:
        CommandError: The proposer's quota is used up, the times are invalid, or the same poll is already open.
    """
    require_poll_quota(ctx)
    options = tuple(format_time_slot_option(start, end) for start, end in times)
    prepared = prepare_poll(ctx, OpenPoll(question=question, options=options, method=VotingMethod.AVAILABILITY))
    require_not_duplicate(ctx.tx, prepared.poll, can_override=False)
    poll = store_and_open_poll(ctx, prepared)
    posted = PollPosted(poll=poll, audience=forecast_opening(ctx, poll), channels=list_chat_channels(ctx))
    return poll, render_poll_posted(posted, ctx.group.language)


def open_call_on_meeting_agreement(ctx: Context, proposal: str, meeting_number: int, *, allow_duplicate: bool) -> Reply:
    """Open a call for consensus on what a meeting agreed, so that absent members can object.

    Args:
        ctx: The proposer's context, in the group.
        proposal: The wording that the meeting agreed on.
        meeting_number: The number of the meeting.
        allow_duplicate: Whether to post it even if the same question is already open.

    Returns:
        The confirmation for the proposer.

    Raises:
        CommandError: The call cannot be opened, for example because it is a duplicate or the quota is used up.
    """
    command = OpenConsensusOrPublicCall(question=proposal, allow_duplicate=allow_duplicate)
    return render_call_posted(post_call(ctx, command, meeting_number=meeting_number), ctx.group.language)
