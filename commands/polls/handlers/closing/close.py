"""How a poll ends: it closes in time, or early when all have voted."""

from __future__ import annotations

from dataclasses import replace

from bot.framework.context import CommandContext
from bot.framework.events import PollEnded, PollEnding
from bot.i18n import Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from commands.polls.commands import Close
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing import binding_polls, result_json
from commands.polls.handlers.closing.announcing import announce_result
from commands.polls.handlers.closing.ties import keep_tie
from commands.polls.handlers.details import build_details, count
from commands.polls.handlers.opening import multipart
from commands.polls.handlers.opening.create import cancel_closing_timers
from commands.polls.handlers.opening.scheduled import round_closed
from commands.polls.models import CLOSE_JOB
from commands.polls.permissions import may_close
from commands.polls.views import confirmations
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.objections import objections
from storage.objections.objections import PollObjections
from storage.polls import parts, polls, secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus, Visibility
from storage.session import UnitOfWork


def close(ctx: CommandContext[UnitOfWork], command: Close) -> Reply:
    poll, tx = command.poll, ctx.tx
    may_close(ctx, poll)
    if multipart.is_large(poll):
        return _stop(ctx, poll)
    close_poll(ctx, poll, ctx.membership.number)
    now = polls.find_by_key(tx, poll.group_id, poll.key)
    assert now is not None, "a poll is never deleted"
    return Reply(confirmations.ended(build_details(tx, now, ctx.group)))


def _stop(ctx: CommandContext[UnitOfWork], whole: Poll) -> Reply:
    """Voting ends now, and timers count the parts."""
    if ctx.now < whole.closes_at:
        polls.get_row(ctx.tx, whole.id).closes_at = ctx.now
        multipart.follow(ctx.tx, whole.id)
        facts = {
            "from": audit_chain.format_timestamp(whole.closes_at),
            "closes": audit_chain.format_timestamp(ctx.now),
        }
        log_poll_event(ctx, whole, "poll.stopped", ctx.membership.number, facts)
        outbox.schedule_job(ctx.tx, CLOSE_JOB, whole.key, ctx.now)
    return Reply.of(Text("Voting has ended. The result comes in a moment."))


def why_not_now(ctx: CommandContext[UnitOfWork]) -> None:
    """`/poll close` alone. Raises CommandError where only one poll is open, and has to stay open."""
    if ctx.group_or_none is None or ctx.membership_or_none is None:
        return
    running = polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, ctx.person.id, 2)
    if len(running) == 1:
        may_close(ctx, running[0])


def close_poll(ctx: CommandContext[UnitOfWork], poll: Poll, by: int | None) -> None:
    """Counts, and writes down what came out. `by` is None when time closes it."""
    if poll.asks_everybody:
        log_poll_event(ctx, poll, "poll.closed", by)
        if poll.purpose:  # A vote follows, in which newcomers are no founders.
            _end_forming(ctx.tx, poll)
        end(ctx, poll, PollStatus.CLOSED, "", PollEnding.HEARD)
        return
    tx, raised = ctx.tx, objections.summarize_objections(ctx.tx, poll.id)
    if poll.parts and not multipart.is_large(poll):
        count_next_items(tx, poll)
    poll = binding_polls.without_withdrawn(ctx, poll)
    result = result_json.load_result(poll.result) if poll.result else count(tx, poll, raised)
    if any(change.kind == ChangeKind.RENEWED for change in polls.list_changes(tx, poll.id)):
        result = replace(result, renewed=True)
    facts: dict[str, AuditValue] = {"outcome": result_json.outcome(result)}
    if raised.standing or raised.settled:
        facts["objections"] = {"standing": list(raised.standing), "settled": list(raised.settled)}
    members: dict[str, AuditValue] = {"result": result_json.to_audit_facts(result)}
    if poll.parts:
        members["parts"] = [
            {"part": part, **result_json.to_audit_facts(result_json.load_result(stored))}
            for part, stored in parts.results(tx, poll.id)
        ]
    log_poll_event(ctx, poll, "poll.closed", by, facts, members=members)
    _end_forming(tx, poll)
    if poll.is_check_in:
        round_closed(ctx, poll, result)
    else:
        keep_tie(tx, poll, result)
        announce_result(tx, poll, ctx.now)
    ending = PollEnding.PASSED if result.passed else PollEnding.FAILED
    end(ctx, poll, PollStatus.CLOSED, result_json.dump_result(result), ending)


def _end_forming(tx: UnitOfWork, poll: Poll) -> None:
    if people.get_group(tx, poll.group_id).stage is GroupStatus.FORMING:
        groups.get_row(tx, poll.group_id).stage = GroupStatus.ACTIVE


def count_next_items(tx: UnitOfWork, whole: Poll) -> bool:
    """Counts the next ones, each by itself. They stay open until the whole closes. False: none was left."""
    tx.write_deferred()  # Parts follow their whole at the end of a transaction, and this one may have changed it.
    left = parts.uncounted(tx, whole.id, multipart.parts_at_once(whole))
    raised = objections.summarize_objections(tx, whole.id) if left else PollObjections()
    for part in left:
        part.result = result_json.dump_result(count(tx, part, raised.of(part.id)))
    return bool(left)


def count_whole_poll(tx: UnitOfWork, whole: Poll) -> bool:
    """The last step before a large one closes. False: it is counted already."""
    if not whole.result:
        polls.get_row(tx, whole.id).result = result_json.dump_result(
            count(tx, whole, objections.summarize_objections(tx, whole.id))
        )
    return not whole.result


def end(
    ctx: CommandContext[UnitOfWork], poll: Poll, state: PollStatus, result: str, ending: PollEnding
) -> None:
    """Whatever the end: timers are cancelled, and other features told. Secrets are destroyed, of a cancelled poll a
    little later (`cancelling`)."""
    tx = ctx.tx
    row = polls.get_row(tx, poll.id)
    row.state, row.ended_at, row.result = state, ctx.now, result
    if poll.parts:
        parts.end(tx, poll.id, state, ctx.now)
    if poll.visibility == Visibility.SECRET and state is not PollStatus.WITHDRAWN:
        secret_ballots.destroy(tx, poll.id)
    cancel_closing_timers(tx, poll)
    ctx.emit(PollEnded(key=poll.key, short=poll.short, group_id=poll.group_id, ending=ending))
    if poll.purpose:
        binding_polls.carry_out(ctx, poll.key, ending)
