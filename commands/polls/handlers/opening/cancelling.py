"""A poll is cancelled, and for an hour that can be taken back. Until then its votes are kept, secret ones too."""

from __future__ import annotations

from bot.errors import CommandError
from bot.framework.buttons import undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.events import PollEnding
from bot.framework.undo import UNDO_PERIOD
from bot.i18n import Text
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from commands.polls.commands import Reopen, Withdraw
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing import result_json
from commands.polls.handlers.closing.close import end
from commands.polls.handlers.details import count
from commands.polls.handlers.opening import multipart, vote_invalidation
from commands.polls.handlers.opening.create import add_closing_timers
from commands.polls.handlers.opening.recurring import still_comes
from commands.polls.models import FINALIZE_CANCELLATION_JOB, OPEN_JOB, PollReopened
from commands.polls.permissions import (
    may_reopen,
    require_can_cancel,
)
from commands.polls.views import confirmations
from commands.polls.views.labels import make_poll_button, make_repeat_button
from storage import audit
from storage.account import change_notices, notifications
from storage.engine import outbox
from storage.objections import objections
from storage.polls import (
    ballots,
    office_votes,
    parts,
    poll_series,
    polls,
    text_versions,
)
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus, Visibility
from storage.session import UnitOfWork


def withdraw(ctx: CommandContext[UnitOfWork], command: Withdraw) -> Reply:
    poll, undone = command.poll, ctx.is_undo
    require_can_cancel(ctx, poll)
    if undone:
        window = make_poll_button(poll, Text("Cancel poll"), Withdraw.path, window="yes")
        if ballots.any_cast(ctx.tx, poll.id):
            raise undo_expired_error(Text("Somebody has voted."), window)
        if poll.visibility == Visibility.SECRET and poll.edited_at:  # The edit may have deleted votes.
            raise undo_expired_error(Text("It has changed since."), window)
    if poll.part_of is not None:
        return _cancel_part(ctx, poll, command.reason)
    cancel(ctx, poll, ChangeKind.UNDONE if undone else ChangeKind.WITHDRAWN, command.reason)
    if undone and (planned := poll_series.next_planned(ctx.tx, poll.id)) is not None:
        following = polls.find_by_key(ctx.tx, planned.group_id, planned.key)
        assert following is not None, "a poll is never deleted"
        cancel(ctx, following, ChangeKind.UNDONE)  # It would not have come either.
    again = still_comes(ctx.tx, poll, was_edited=False)
    can_reopen = not office_votes.is_about_office(poll)
    cancelled = confirmations.withdrawn(poll, command.reason, undone=undone, can_reopen=can_reopen)
    return Reply((*cancelled, *again), otherwise=make_repeat_button(poll))


def _cancel_part(ctx: CommandContext[UnitOfWork], part: Poll, reason: str) -> Reply:
    """The whole goes on. Votes on the part and objections to it are kept, and hold nothing up."""
    tx, whole = ctx.tx, polls.get_parent_poll(ctx.tx, part)
    if all(each.id == part.id or each.state == PollStatus.WITHDRAWN for each in parts.texts(tx, whole.id)):
        window = make_poll_button(whole, Text("Cancel poll"), Withdraw.path, window="yes")
        raise CommandError(Text("This is the last part. Cancel the whole poll instead."), buttons=(window,))
    cancel(ctx, part, ChangeKind.WITHDRAWN, reason)
    if whole.state == PollStatus.OPEN:
        _show_parts(ctx, part.model_copy(update={"state": PollStatus.WITHDRAWN}), None)
        multipart.check_who_finished(ctx, whole)
    standing = len(objections.summarize_objections(tx, part.id).standing)
    return Reply(confirmations.withdrawn(part, reason, undone=False, objections=standing))


def _show_parts(ctx: CommandContext[UnitOfWork], part: Poll, changed: str | None) -> None:
    """The buttons of its whole are for the parts that are not cancelled. `changed`: see `Readings.after`."""
    assert part.part_of is not None, "the poll is an item"
    listed = vote_invalidation.readings_of(ctx.tx, part, ctx.group.language, changed)
    polls.get_row(ctx.tx, part.part_of).readings = listed[part.part_of]


def cancel(ctx: CommandContext[UnitOfWork], poll: Poll, kind: ChangeKind, reason: str = "") -> None:
    """Ends a poll without a result. Hidden votes stay hidden while it can open again: else who asked could look."""
    tx, result = ctx.tx, ""
    members: dict[str, AuditValue] = {}
    if poll.visibility == Visibility.OPEN and ballots.any_cast(tx, poll.id) and not multipart.is_large(poll):
        tally = count(tx, poll, objections.summarize_objections(tx, poll.id))
        members["tally"], result = result_json.to_audit_facts(tally), result_json.dump_result(tally)
    seq = log_poll_event(
        ctx, poll, _entry(poll), ctx.membership.number, members=members, reason=reason, change=kind
    )
    asker = notifications.list_person_ids(tx, poll.group_id, [poll.opener])
    change_notices.add_change_notice(
        ctx, seq, poll.question, (*asker, *ballots.persons_who_voted(tx, poll.id))
    )
    outbox.cancel_jobs(tx, OPEN_JOB, poll.key)
    end(ctx, poll, PollStatus.WITHDRAWN, result, PollEnding.WITHDRAWN)
    if poll.visibility == Visibility.SECRET or _is_counted_later(tx, poll):
        outbox.schedule_job(tx, FINALIZE_CANCELLATION_JOB, poll.key, ctx.now + UNDO_PERIOD)


def _is_counted_later(tx: UnitOfWork, poll: Poll) -> bool:
    """Not parts: the votes on one would tell those on the others."""
    is_single = not poll.parts and poll.part_of is None
    return poll.visibility == Visibility.AFTER and is_single and ballots.any_cast(tx, poll.id)


def _entry(poll: Poll) -> str:
    """The kind of entry that says it was cancelled."""
    return "poll.withdrawn" if poll.part_of is None else "poll.part-withdrawn"


def reopen(ctx: CommandContext[UnitOfWork], command: Reopen) -> Reply:
    """As if it had not been cancelled: all votes count."""
    poll, tx = command.poll, ctx.tx
    may_reopen(ctx, poll)
    ctx.emit(PollReopened(poll))
    if cancelled := audit.latest_of_kind(tx, poll.group_id, poll.short, _entry(poll)):
        change_notices.retract_change_notice(tx, poll.group_id, cancelled.seq, ctx.now)
    if poll.part_of is not None:
        return _reopen_part(ctx, poll)
    assert poll.ended_at is not None
    had_begun = poll.opens_at <= poll.ended_at
    state = PollStatus.OPEN if had_begun else PollStatus.SCHEDULED
    row = polls.get_row(tx, poll.id)
    row.state, row.ended_at, row.result = state, None, ""
    if poll.parts:
        parts.reopen(tx, poll.id, state)
    outbox.cancel_jobs(tx, FINALIZE_CANCELLATION_JOB, poll.key)
    if had_begun:
        add_closing_timers(ctx, poll, poll.closes_at)
    else:
        outbox.schedule_job(tx, OPEN_JOB, poll.key, max(poll.opens_at, ctx.now))
    log_poll_event(ctx, poll, "poll.reopened", ctx.membership.number, change=ChangeKind.REOPENED)
    return Reply(confirmations.reopened(poll))


def _reopen_part(ctx: CommandContext[UnitOfWork], part: Poll) -> Reply:
    """Who has voted on the other parts only is asked for this one."""
    tx, whole = ctx.tx, polls.get_parent_poll(ctx.tx, part)
    row = polls.get_row(tx, part.id)
    row.state, row.ended_at, row.result = whole.state, None, ""
    log_poll_event(ctx, part, "poll.reopened", ctx.membership.number, change=ChangeKind.REOPENED)
    if whole.state == PollStatus.OPEN:
        _show_parts(ctx, part.model_copy(update={"state": whole.state}), text_versions.EVERYBODY)
        parts.wait_for(tx, whole.id, part.id)
    return Reply(confirmations.reopened(part))
