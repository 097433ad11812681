"""Cancelling and reopening polls. For an hour a cancelled poll can be reopened, and even secret votes are kept."""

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
    """Cancel a poll or one of its items. As an undo of posting, it is refused once anyone has voted."""
    poll, is_undo = command.poll, ctx.is_undo
    require_can_cancel(ctx, poll)
    if is_undo:
        form_button = make_poll_button(poll, Text("Cancel poll"), Withdraw.path, window="yes")
        if ballots.any_cast(ctx.tx, poll.id):
            raise undo_expired_error(Text("Somebody has voted."), form_button)
        if poll.visibility == Visibility.SECRET and poll.edited_at:  # The edit may have deleted votes.
            raise undo_expired_error(Text("It has changed since."), form_button)
    if poll.part_of is not None:
        return _cancel_part(ctx, poll, command.reason)
    cancel(ctx, poll, ChangeKind.UNDONE if is_undo else ChangeKind.WITHDRAWN, command.reason)
    if is_undo and (scheduled := poll_series.next_planned(ctx.tx, poll.id)) is not None:
        next_poll = polls.find_by_key(ctx.tx, scheduled.group_id, scheduled.key)
        assert next_poll is not None, "a poll is never deleted"
        cancel(ctx, next_poll, ChangeKind.UNDONE)  # Undoing the first poll of a series undoes the series.
    next_round_notice = still_comes(ctx.tx, poll, was_edited=False)
    can_reopen = not office_votes.is_about_office(poll)
    confirmation = confirmations.withdrawn(poll, command.reason, undone=is_undo, can_reopen=can_reopen)
    return Reply((*confirmation, *next_round_notice), otherwise=make_repeat_button(poll))


def _cancel_part(ctx: CommandContext[UnitOfWork], part: Poll, reason: str) -> Reply:
    """Cancel one item. Its votes and objections are kept, but no longer hold up the poll."""
    tx, parent = ctx.tx, polls.get_parent_poll(ctx.tx, part)
    if all(
        sibling.id == part.id or sibling.state == PollStatus.WITHDRAWN
        for sibling in parts.texts(tx, parent.id)
    ):
        form_button = make_poll_button(parent, Text("Cancel poll"), Withdraw.path, window="yes")
        raise CommandError(
            Text("This is the last part. Cancel the whole poll instead."), buttons=(form_button,)
        )
    cancel(ctx, part, ChangeKind.WITHDRAWN, reason)
    if parent.state == PollStatus.OPEN:
        _show_parts(ctx, part.model_copy(update={"state": PollStatus.WITHDRAWN}), None)
        multipart.check_who_finished(ctx, parent)
    open_objections = len(objections.summarize_objections(tx, part.id).standing)
    return Reply(confirmations.withdrawn(part, reason, undone=False, objections=open_objections))


def _show_parts(ctx: CommandContext[UnitOfWork], part: Poll, changed: str | None) -> None:
    """Update the parent's text versions, because its buttons apply only to items that are not cancelled.

    See `TextVersions.after_edit` for `changed_language`.
    """
    assert part.part_of is not None, "the poll is an item"
    versions = vote_invalidation.readings_of(ctx.tx, part, ctx.group.language, changed)
    polls.get_row(ctx.tx, part.part_of).readings = versions[part.part_of]


def cancel(ctx: CommandContext[UnitOfWork], poll: Poll, kind: ChangeKind, reason: str = "") -> None:
    """End a poll without an outcome, and notify its proposer and voters.

    Hidden votes stay hidden while the poll can be reopened. Otherwise the proposer could cancel it to see them.
    """
    tx, result = ctx.tx, ""
    member_facts: dict[str, AuditValue] = {}
    if poll.visibility == Visibility.OPEN and ballots.any_cast(tx, poll.id) and not multipart.is_large(poll):
        interim = count(tx, poll, objections.summarize_objections(tx, poll.id))
        member_facts["tally"], result = result_json.to_audit_facts(interim), result_json.dump_result(interim)
    seq = log_poll_event(
        ctx, poll, _entry(poll), ctx.membership.number, members=member_facts, reason=reason, change=kind
    )
    proposer_ids = notifications.list_person_ids(tx, poll.group_id, [poll.opener])
    change_notices.add_change_notice(
        ctx, seq, poll.question, (*proposer_ids, *ballots.persons_who_voted(tx, poll.id))
    )
    outbox.cancel_jobs(tx, OPEN_JOB, poll.key)
    end(ctx, poll, PollStatus.WITHDRAWN, result, PollEnding.WITHDRAWN)
    if poll.visibility == Visibility.SECRET or _is_counted_later(tx, poll):
        outbox.schedule_job(tx, FINALIZE_CANCELLATION_JOB, poll.key, ctx.now + UNDO_PERIOD)


def _is_counted_later(tx: UnitOfWork, poll: Poll) -> bool:
    """Return whether hidden votes are counted once the cancellation is final.

    Multipart polls are excluded, because the votes on one item would reveal those on the others.
    """
    is_single = not poll.parts and poll.part_of is None
    return poll.visibility == Visibility.AFTER and is_single and ballots.any_cast(tx, poll.id)


def _entry(poll: Poll) -> str:
    """Return the kind of audit entry that records the cancellation of a poll or item."""
    return "poll.withdrawn" if poll.part_of is None else "poll.part-withdrawn"


def reopen(ctx: CommandContext[UnitOfWork], command: Reopen) -> Reply:
    """Reopen a cancelled poll or item with all of its votes."""
    poll, tx = command.poll, ctx.tx
    may_reopen(ctx, poll)
    ctx.emit(PollReopened(poll))
    if cancellation := audit.latest_of_kind(tx, poll.group_id, poll.short, _entry(poll)):
        change_notices.retract_change_notice(tx, poll.group_id, cancellation.seq, ctx.now)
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
    """Reopen an item, and ask those who voted only on the other items to vote on it."""
    tx, parent = ctx.tx, polls.get_parent_poll(ctx.tx, part)
    row = polls.get_row(tx, part.id)
    row.state, row.ended_at, row.result = parent.state, None, ""
    log_poll_event(ctx, part, "poll.reopened", ctx.membership.number, change=ChangeKind.REOPENED)
    if parent.state == PollStatus.OPEN:
        _show_parts(ctx, part.model_copy(update={"state": parent.state}), text_versions.EVERYBODY)
        parts.wait_for(tx, parent.id, part.id)
    return Reply(confirmations.reopened(part))
