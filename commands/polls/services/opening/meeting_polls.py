"""Opening the poll that finds a time for a meeting."""

from collections.abc import Sequence
from datetime import date

from bot.contracts.interactions import Reply
from bot.domain.polls.methods import VotingMethod
from commands.common.context import Context
from commands.polls.commands.opening import OpenPoll
from commands.polls.domain.changes import PollPosted
from commands.polls.domain.time_slots import format_time_slot_option
from commands.polls.selectors.delivery import estimate_opening_audience, list_chat_channels
from commands.polls.selectors.receipts import format_receipt_deadline
from commands.polls.services.opening.create import store_and_open_poll
from commands.polls.services.opening.duplicates import require_not_duplicate
from commands.polls.services.opening.quotas import require_poll_quota
from commands.polls.services.opening.validation import prepare_poll
from commands.polls.views.opening import render_poll_posted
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
    posted = PollPosted(
        poll=poll,
        audience=estimate_opening_audience(ctx, poll),
        deadline_text=format_receipt_deadline(ctx, poll),
        channels=list_chat_channels(ctx),
    )
    return poll, render_poll_posted(posted, ctx.group.language)
