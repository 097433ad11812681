"""Functions that the scheduler runs for polls. `close_due_poll` closes a poll at its deadline."""

from __future__ import annotations

from hashlib import sha256

from bot.framework.context import CommandContext
from bot.i18n.catalog import translate
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing import result_json
from commands.polls.handlers.closing.close import close_poll, count_next_items, count_whole_poll
from commands.polls.handlers.closing.ties import AUTOMATIC_DRAW, break_tie, post_draw_card
from commands.polls.handlers.details import count, get_rules
from commands.polls.handlers.opening import charter_limits, multipart
from commands.polls.handlers.opening.create import open_now
from commands.polls.handlers.opening.multipart import check_who_finished
from commands.polls.handlers.opening.scheduled import refuse_to_open
from commands.polls.handlers.opening.validation import SHORTEST
from commands.polls.handlers.voting.eligibility import roll_now
from commands.polls.handlers.voting.revote import renew
from commands.polls.models import CARD, CLOSE_JOB, is_late
from commands.polls.rules.poll_rules import LEAST_SECRET, roll_total
from storage.account import delivery_log
from storage.charters import charters
from storage.engine import outbox
from storage.members import people
from storage.objections import objections
from storage.polls import participation, polls, secret_ballots, ties
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus, Visibility
from storage.session import UnitOfWork


def open_scheduled_poll(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Open a scheduled poll, or cancel it if it can no longer be held.

    It is cancelled if the current charter forbids it, nobody could vote, or its votes could not stay secret.
    """
    if poll.state != PollStatus.SCHEDULED:
        return
    if poll.closes_at - ctx.now < SHORTEST:
        # After downtime, voters still get the period that was announced.
        poll = poll.model_copy(update={"closes_at": ctx.now + (poll.closes_at - poll.opens_at)})
    tx, rules, limits = ctx.tx, get_rules(poll), charter_limits.bounds_now(ctx.tx, poll)
    roll = roll_now(tx, poll.group_id, ctx.now, poll.closes_at)
    if not charter_limits.still_fits(limits, poll, rules, poll.closes_at - ctx.now, roll):
        refuse_to_open(ctx, poll, ChangeKind.CHARTER)
        return
    if not roll_total(roll).seats:
        refuse_to_open(ctx, poll, ChangeKind.NOBODY)
        return
    if rules.secret and roll_total(roll).seats < LEAST_SECRET:
        refuse_to_open(ctx, poll, ChangeKind.UNSAFE)
        return
    applies = rules.method in limits.methods
    charters.open_under(tx, poll.id, limits.kept.id, limits.kind, applies=applies)
    open_now(ctx, poll, roll, None)


def close_due_poll(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Close a poll at its deadline.

    The job is scheduled by `schedule_closing_jobs` when the poll opens or its deadline moves, and
    `close_poll` counts the votes. A large multipart poll is counted in batches, one for each run. Running
    late is harmless, because no vote is accepted after the deadline.
    """
    if poll.state != PollStatus.OPEN or poll.closes_at > ctx.now:
        return
    if multipart.is_large(poll) and (count_next_items(ctx.tx, poll) or count_whole_poll(ctx.tx, poll)):
        # The running job may have the same due time as its successor.
        outbox.cancel_jobs(ctx.tx, CLOSE_JOB, poll.key)
        outbox.schedule_job(ctx.tx, CLOSE_JOB, poll.key, ctx.now)
    else:
        close_poll(ctx, poll, None)


def break_overdue_tie(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Draw lots for an election whose tie nobody has broken, so that inaction keeps nobody in office."""
    tie = ties.of(ctx.tx, poll.id)
    if tie is not None and not tie.taken:
        seed = int(sha256(ctx.generate_seed().encode()).hexdigest()[:12], 16)
        sources = (translate(AUTOMATIC_DRAW.source, people.get_group(ctx.tx, poll.group_id).language),)
        if not tie.sources:
            post_draw_card(ctx, poll)
        tie.sources, tie.before = sources, (*tie.sources, *tie.before)
        break_tie(ctx, poll, tie, (str(seed),), None)


def check_finished_voters(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Continue checking who has voted on every item of a large multipart poll."""
    if poll.state == PollStatus.OPEN:
        check_who_finished(ctx, poll, poll.checked_seat)


def renew_unreadable_poll(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Restart a secret poll whose votes cannot be read because its key is lost."""
    if poll.state == PollStatus.OPEN and secret_ballots.secret_of(ctx.tx, poll.id) is None:
        renew(ctx, poll)


def plan_reminders(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Wake the notification planner of every voter who has not voted.

    Absent voters are included, so that the delivery log records why they were not reminded.
    """
    if poll.state == PollStatus.OPEN:
        delivery_log.wake_all(ctx.tx, participation.list_missing(ctx.tx, poll.id), ctx.now)


def report_late_card(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Tell the proposer that a poll's card was posted late, unless another channel had it in time."""
    tx = ctx.tx
    if (
        not is_late(poll, ctx.now)
        or poll.extended
        or poll.late
        or outbox.how_many_posted(tx, CARD, poll.key) > 1
    ):
        return
    polls.get_row(tx, poll.id).late = True
    proposer = polls.opener_id(tx, poll)
    if proposer is not None:
        delivery_log.wake(tx, proposer, ctx.now, urgent=True)


def finalize_cancellation(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Delete the secret votes of a cancelled poll that nobody reopened.

    Other votes are counted, so that nobody can hide a defeat by cancelling.
    """
    tx = ctx.tx
    if poll.state != PollStatus.WITHDRAWN:
        return
    if poll.visibility == Visibility.SECRET:
        secret_ballots.destroy(tx, poll.id)
    else:
        result = count(tx, poll, objections.summarize_objections(tx, poll.id))
        polls.get_row(tx, poll.id).result = result_json.dump_result(result)
        log_poll_event(ctx, poll, "poll.counted", None, members={"tally": result_json.to_audit_facts(result)})
