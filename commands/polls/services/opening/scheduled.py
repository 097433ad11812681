"""Cancelling scheduled polls that cannot open, or whose series nobody responds to."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import ButtonRow
from bot.models.interactions import Reply
from bot.models.polls.results import PollResult
from bot.rendering.reply_json import serialize_reply
from commands.context import Context
from commands.polls.models import POLL_CARD_KIND
from commands.polls.selectors.outcome import get_outcome
from commands.polls.services.audit_log import log_poll_event
from commands.polls.views.labels import make_repeat_poll_button
from storage.account import change_notices, notifications
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.polls import poll_items, poll_series, polls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, PollStatus

MAX_UNANSWERED_ROUNDS = 3


def finish_check_in_round(ctx: Context, poll: Poll, result: PollResult) -> None:
    """Refresh the next round's card, and stop the series after three rounds without a vote.

    The proposer is then notified, and can restart it.
    """
    tx = ctx.tx
    if next_key := poll_series.find_next_poll_key(tx, poll.id):
        # The next round's card shows this round's outcome.
        outbox.refresh_cards(tx, POLL_CARD_KIND, next_key)
    earlier_rounds = [
        earlier
        for earlier in poll_series.list_earlier_polls(tx, poll.id, MAX_UNANSWERED_ROUNDS - 1)
        if earlier.state == PollStatus.CLOSED
    ]
    results = [result, *(get_outcome(tx, earlier).result for earlier in earlier_rounds)]
    if len(results) < MAX_UNANSWERED_ROUNDS or any(
        round_result and round_result.overall_row.voted_count for round_result in results
    ):
        return
    if (scheduled := poll_series.find_scheduled_poll(tx, poll.id)) is None:
        return
    dropped = polls.get_by_key(tx, scheduled.key)
    seq = _cancel_scheduled(ctx, dropped, "poll.series_stopped", PollChangeKind.UNANSWERED)
    group_ctx = replace(ctx, group_or_none=people.get_group(tx, poll.group_id))
    proposer_ids = notifications.list_person_ids_for_participants(tx, poll.group_id, [dropped.proposer_number])
    change_notices.add_change_notice(
        group_ctx,
        seq,
        poll.question,
        proposer_ids,
        serialize_reply(Reply((ButtonRow((make_repeat_poll_button(dropped),)),))),
    )


def _cancel_scheduled(ctx: Context, poll: Poll, audit_kind: str, kind: PollChangeKind) -> int:
    """Cancel a scheduled poll, and return the sequence number of the audit entry."""
    row = polls.get_poll_row(ctx.tx, poll.id)
    row.state = PollStatus.CANCELLED
    row.ended_at = ctx.now
    poll_items.end_items(ctx.tx, poll.id, PollStatus.CANCELLED, ctx.now)
    return log_poll_event(ctx, poll, audit_kind, None, {"cause": kind.value}, change=kind)


def cancel_unopenable_poll(ctx: Context, poll: Poll, kind: PollChangeKind) -> None:
    """Cancel a scheduled poll that cannot open, log the cause, and post a card that says why."""
    _cancel_scheduled(ctx, poll, "poll.opening_failed", kind)
    for channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        outbox.enqueue_card(ctx.tx, POLL_CARD_KIND, poll.key, channel, ctx.now)
