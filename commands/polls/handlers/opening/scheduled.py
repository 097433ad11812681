"""A planned poll opens by a timer. If it comes again, the next one is planned then."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import ButtonRow
from bot.framework.feature import CommandContext
from bot.models.interactions import Reply
from bot.rendering.reply_json import serialize_reply
from commands.polls.commands import Start
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.handlers.details import get_rules
from commands.polls.handlers.opening import charter_limits
from commands.polls.handlers.opening.create import open_now
from commands.polls.handlers.opening.validation import SHORTEST
from commands.polls.handlers.voting.eligibility import roll_now
from commands.polls.models import CARD
from commands.polls.permissions import log_poll_event
from commands.polls.rules.poll_rules import LEAST_SECRET, roll_total
from commands.polls.rules.results import PollResult
from commands.polls.views.labels import make_repeat_button
from storage.account import change_notices, notifications
from storage.charters import charters
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.polls import parts, poll_series, polls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus
from storage.session import UnitOfWork

UNANSWERED = 3


def start(ctx: CommandContext[UnitOfWork], command: Start) -> Reply:
    """A timer opens a planned poll. If nobody could vote in it, or its votes could not stay secret, it is cancelled."""
    poll = command.poll
    if poll.state != PollStatus.SCHEDULED:
        return Reply(())
    if poll.closes_at - ctx.now < SHORTEST:  # We were down: people get the time that they were promised.
        poll = poll.model_copy(update={"closes_at": ctx.now + (poll.closes_at - poll.opens_at)})
    tx, rules, bounds = ctx.tx, get_rules(poll), charter_limits.bounds_now(ctx.tx, poll)
    roll = roll_now(tx, poll.group_id, ctx.now, poll.closes_at)
    if not charter_limits.still_fits(bounds, poll, rules, poll.closes_at - ctx.now, roll):
        return _refuse_to_open(ctx, poll, ChangeKind.CHARTER)
    if not roll_total(roll).seats:
        return _refuse_to_open(ctx, poll, ChangeKind.NOBODY)
    if rules.secret and roll_total(roll).seats < LEAST_SECRET:
        return _refuse_to_open(ctx, poll, ChangeKind.UNSAFE)
    applies = rules.method in bounds.methods
    charters.open_under(tx, poll.id, bounds.kept.id, bounds.kind, applies=applies)
    open_now(ctx, poll, roll, None)
    return Reply(())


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
    assert dropped is not None, "it was just found"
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


def _refuse_to_open(ctx: CommandContext[UnitOfWork], poll: Poll, kind: ChangeKind) -> Reply:
    """Cancels a planned poll that cannot open. Its card says why."""
    _drop(ctx, poll, "poll.dropped", kind)
    for home in groups.list_channel_addresses(ctx.tx, poll.group_id):
        outbox.enqueue_card(ctx.tx, CARD, poll.key, home, ctx.now)
    return Reply(())
