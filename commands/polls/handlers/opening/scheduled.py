"""Cancelling scheduled polls that cannot open, or whose series nobody responds to."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import ButtonRow
from bot.framework.context import CommandContext
from bot.models.interactions import Reply
from bot.rendering.reply_json import serialize_reply
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.models import CARD
from commands.polls.rules.results import PollResult
from commands.polls.views.labels import make_repeat_button
from storage.account import change_notices, notifications
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.polls import parts, poll_series, polls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus
from storage.session import UnitOfWork

UNANSWERED = 3


def round_closed(ctx: CommandContext[UnitOfWork], poll: Poll, result: PollResult) -> None:
    """Refresh the next round's card, and stop the series after three rounds without a vote.

    The proposer is then notified, and can restart it.
    """
    tx = ctx.tx
    if next_key := poll_series.successor(tx, poll.id):  # The next round's card shows this round's outcome.
        outbox.refresh_cards(tx, CARD, next_key)
    earlier_rounds = [
        earlier
        for earlier in poll_series.earlier(tx, poll.id, UNANSWERED - 1)
        if earlier.state == PollStatus.CLOSED
    ]
    results = [result, *(get_outcome(tx, earlier).result for earlier in earlier_rounds)]
    if len(results) < UNANSWERED or any(
        round_result and round_result.overall.voted for round_result in results
    ):
        return
    if (scheduled := poll_series.next_planned(tx, poll.id)) is None:
        return
    dropped = polls.find_by_key(tx, scheduled.group_id, scheduled.key)
    assert dropped is not None, "a poll is never deleted"
    seq = _drop(ctx, dropped, "poll.unanswered", ChangeKind.UNANSWERED)
    group_ctx = replace(ctx, group_or_none=people.get_group(tx, poll.group_id))
    proposer_ids = notifications.list_person_ids(tx, poll.group_id, [dropped.opener])
    change_notices.add_change_notice(
        group_ctx,
        seq,
        poll.question,
        proposer_ids,
        serialize_reply(Reply((ButtonRow((make_repeat_button(dropped),)),))),
    )


def _drop(ctx: CommandContext[UnitOfWork], poll: Poll, entry: str, kind: ChangeKind) -> int:
    """Cancel a scheduled poll, and return the sequence number of the audit entry."""
    row = polls.get_row(ctx.tx, poll.id)
    row.state, row.ended_at = PollStatus.WITHDRAWN, ctx.now
    parts.end(ctx.tx, poll.id, PollStatus.WITHDRAWN, ctx.now)
    return log_poll_event(ctx, poll, entry, None, {"cause": kind.value}, change=kind)


def refuse_to_open(ctx: CommandContext[UnitOfWork], poll: Poll, kind: ChangeKind) -> None:
    """Cancel a scheduled poll that cannot open, and post a card that says why."""
    _drop(ctx, poll, "poll.dropped", kind)
    for channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        outbox.enqueue_card(ctx.tx, CARD, poll.key, channel, ctx.now)
