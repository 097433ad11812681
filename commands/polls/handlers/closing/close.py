"""Closing a poll, at its deadline (see `jobs.close_due_poll`) or early with `/poll close`."""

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
    """Close a poll at a manager's request, if it is allowed to close."""
    poll, tx = command.poll, ctx.tx
    may_close(ctx, poll)
    if multipart.is_large(poll):
        return _stop(ctx, poll)
    close_poll(ctx, poll, ctx.membership.number)
    closed_poll = polls.find_by_key(tx, poll.group_id, poll.key)
    assert closed_poll is not None, "a poll is never deleted"
    return Reply(confirmations.ended(build_details(tx, closed_poll, ctx.group)))


def _stop(ctx: CommandContext[UnitOfWork], whole: Poll) -> Reply:
    """End voting in a large multipart poll now, and leave the count to the closing job."""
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
    """Explain, for `/poll close` without arguments, why the only open poll cannot be closed.

    Raises:
        CommandError: Exactly one poll is open, and the caller cannot close it now.
    """
    if ctx.group_or_none is None or ctx.membership_or_none is None:
        return
    open_polls = polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, ctx.person.id, 2)
    if len(open_polls) == 1:
        may_close(ctx, open_polls[0])


def close_poll(ctx: CommandContext[UnitOfWork], poll: Poll, by: int | None) -> None:
    """Count a poll, record and announce its result, and end it.

    Args:
        ctx: The context of the command or job.
        poll: An open poll.
        actor: The participant who closes it, or None at its deadline.
    """
    if poll.asks_everybody:
        log_poll_event(ctx, poll, "poll.closed", by)
        if poll.purpose:  # An election follows, in which later members must not vote as founders.
            _end_forming(ctx.tx, poll)
        end(ctx, poll, PollStatus.CLOSED, "", PollEnding.HEARD)
        return
    tx, objection_summary = ctx.tx, objections.summarize_objections(ctx.tx, poll.id)
    if poll.parts and not multipart.is_large(poll):
        count_next_items(tx, poll)
    poll = binding_polls.without_withdrawn(ctx, poll)
    result = result_json.load_result(poll.result) if poll.result else count(tx, poll, objection_summary)
    if any(change.kind == ChangeKind.RENEWED for change in polls.list_changes(tx, poll.id)):
        result = replace(result, renewed=True)
    facts: dict[str, AuditValue] = {"outcome": result_json.outcome(result)}
    if objection_summary.standing or objection_summary.settled:
        facts["objections"] = {
            "standing": list(objection_summary.standing),
            "settled": list(objection_summary.settled),
        }
    member_facts: dict[str, AuditValue] = {"result": result_json.to_audit_facts(result)}
    if poll.parts:
        member_facts["parts"] = [
            {"part": item, **result_json.to_audit_facts(result_json.load_result(stored))}
            for item, stored in parts.results(tx, poll.id)
        ]
    log_poll_event(ctx, poll, "poll.closed", by, facts, members=member_facts)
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
    """Count and store the next batch of items, and return whether there were any.

    The items stay open until their parent closes.
    """
    # Items are synchronised at the end of a transaction, which may have changed their parent.
    tx.write_deferred()
    uncounted = parts.uncounted(tx, whole.id, multipart.parts_at_once(whole))
    objection_summary = objections.summarize_objections(tx, whole.id) if uncounted else PollObjections()
    for item in uncounted:
        item.result = result_json.dump_result(count(tx, item, objection_summary.of(item.id)))
    return bool(uncounted)


def count_whole_poll(tx: UnitOfWork, whole: Poll) -> bool:
    """Store the overall result of a large multipart poll. Return False if it already had one."""
    if not whole.result:
        polls.get_row(tx, whole.id).result = result_json.dump_result(
            count(tx, whole, objections.summarize_objections(tx, whole.id))
        )
    return not whole.result


def end(
    ctx: CommandContext[UnitOfWork], poll: Poll, state: PollStatus, result: str, ending: PollEnding
) -> None:
    """Mark a poll as closed or cancelled, cancel its jobs, and tell other features.

    Secret ballots are destroyed. Those of a cancelled poll are kept until it can no longer be reopened (see
    `jobs.finalize_cancellation`).
    """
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
