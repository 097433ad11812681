"""A planned poll opens by a timer. If it comes again, the next one is planned then."""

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
    """A check-in stops after three rounds without an answer. Who asked reads that, and can start it again."""
    tx = ctx.tx
    if following := poll_series.successor(tx, poll.id):  # Its card says what came out last time.
        outbox.refresh_cards(tx, CARD, following)
    before = [
        each for each in poll_series.earlier(tx, poll.id, UNANSWERED - 1) if each.state == PollStatus.CLOSED
    ]
    results = [result, *(get_outcome(tx, each).result for each in before)]
    if len(results) < UNANSWERED or any(each and each.overall.voted for each in results):
        return
    if (planned := poll_series.next_planned(tx, poll.id)) is None:
        return
    dropped = polls.find_by_key(tx, planned.group_id, planned.key)
    assert dropped is not None, "a poll is never deleted"
    seq = _drop(ctx, dropped, "poll.unanswered", ChangeKind.UNANSWERED)
    there = replace(ctx, group_or_none=people.get_group(tx, poll.group_id))
    asker = notifications.list_person_ids(tx, poll.group_id, [dropped.opener])
    change_notices.add_change_notice(
        there, seq, poll.question, asker, serialize_reply(Reply((ButtonRow((make_repeat_button(dropped),)),)))
    )


def _drop(ctx: CommandContext[UnitOfWork], poll: Poll, entry: str, kind: ChangeKind) -> int:
    """Cancels a planned poll. Returns the number of the entry that says so."""
    row = polls.get_row(ctx.tx, poll.id)
    row.state, row.ended_at = PollStatus.WITHDRAWN, ctx.now
    parts.end(ctx.tx, poll.id, PollStatus.WITHDRAWN, ctx.now)
    return log_poll_event(ctx, poll, entry, None, {"cause": kind.value}, change=kind)


def refuse_to_open(ctx: CommandContext[UnitOfWork], poll: Poll, kind: ChangeKind) -> None:
    """Cancels a planned poll that cannot open. Its card says why."""
    _drop(ctx, poll, "poll.dropped", kind)
    for home in groups.list_channel_addresses(ctx.tx, poll.group_id):
        outbox.enqueue_card(ctx.tx, CARD, poll.key, home, ctx.now)
