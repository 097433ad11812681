"""Cancelling and reopening polls. For an hour a cancelled poll can be reopened, and even secret votes are kept."""

from __future__ import annotations

from functools import partial

from bot.errors import CommandError
from bot.framework.buttons import undo_expired_error
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.models.interactions import Reply
from commands.context import Context
from commands.delivery import forecast
from commands.polls.commands import CancelPoll, ReopenPoll
from commands.polls.models import FINALIZE_CANCELLATION_JOB, OPEN_POLL_JOB
from commands.polls.permissions import require_can_cancel, require_can_reopen
from commands.polls.services import multipart, vote_invalidation
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.closing.cancelling import end_as_canceled, get_cancellation_kind
from commands.polls.services.closing_jobs import schedule_closing_jobs
from commands.polls.services.opening.recurring import render_next_round_notice
from commands.polls.views import confirmations
from commands.polls.views.labels import make_repeat_poll_button
from storage import audit
from storage.account import change_notices, notifications
from storage.objections import objections
from storage.polls import ballots, office_votes, poll_items, poll_series, polls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, PollStatus, VoteVisibility

router = CommandRouter()


@router.command(guards={"poll": require_can_cancel})
def cancel_poll(ctx: Context, command: CancelPoll) -> Reply:
    """Cancel a poll or one of its items.

    As an undo of posting, it is refused once anyone has voted, and it also cancels the next round of a series.
    """
    poll = command.poll
    is_undo = ctx.is_undo
    if is_undo:
        form_button = button_for(Text("Cancel poll"), partial(CancelPoll, poll=poll), poll.group_id, open_form=True)
        if ballots.has_ballots(ctx.tx, poll.id):
            raise undo_expired_error(
                Text("This cannot be undone, because someone has already voted in the poll."), form_button
            )
        if poll.visibility == VoteVisibility.SECRET and poll.edited_at:  # The edit may have deleted votes.
            raise undo_expired_error(
                Text("Undoing this action would overwrite a change that was made afterwards."), form_button
            )
    # Voters are notified too, but a warning about one would show that they have voted.
    proposers = notifications.list_person_ids_for_participants(ctx.tx, poll.group_id, [poll.proposer_number])
    warnings = forecast.render_warnings(ctx, proposers)
    if poll.parent_id is not None:
        return _cancel_item(ctx, poll, command.reason).followed_by(*warnings)
    end_as_canceled(ctx, poll, PollChangeKind.UNDONE if is_undo else PollChangeKind.CANCELLED, command.reason)
    if is_undo and (scheduled := poll_series.find_scheduled_poll(ctx.tx, poll.id)) is not None:
        next_poll = polls.get_by_key(ctx.tx, scheduled.key)
        # Undoing the first poll of a series undoes the series.
        end_as_canceled(ctx, next_poll, PollChangeKind.UNDONE)
    next_round_notice = render_next_round_notice(ctx.tx, poll, was_edited=False)
    can_reopen = not office_votes.is_about_office(poll)
    confirmation = confirmations.render_poll_canceled(poll, command.reason, is_undone=is_undo, can_reopen=can_reopen)
    return Reply.from_parts(*confirmation, *next_round_notice, *warnings, undo_button=make_repeat_poll_button(poll))


def _cancel_item(ctx: Context, item: Poll, reason: str) -> Reply:
    """Cancel one item. Its votes and objections are kept, but no longer hold up the poll."""
    tx = ctx.tx
    parent = polls.get_parent_poll(tx, item)
    if all(
        sibling.id == item.id or sibling.state == PollStatus.CANCELLED
        for sibling in poll_items.list_item_rows(tx, parent.id)
    ):
        form_button = button_for(Text("Cancel poll"), partial(CancelPoll, poll=parent), parent.group_id, open_form=True)
        raise CommandError(
            Text("This is the only item left in the poll. Cancel the whole poll instead."),
            buttons=(form_button,),
        )
    end_as_canceled(ctx, item, PollChangeKind.CANCELLED, reason)
    if parent.state == PollStatus.OPEN:
        _update_parent_versions(ctx, item.model_copy(update={"state": PollStatus.CANCELLED}), keeps_buttons=True)
        multipart.mark_voters_with_all_items_voted(ctx, parent)
    open_objections = len(objections.summarize_objections(tx, item.id).open_short_ids)
    return Reply(confirmations.render_poll_canceled(item, reason, is_undone=False, open_objections=open_objections))


def _update_parent_versions(ctx: Context, item: Poll, *, keeps_buttons: bool) -> None:
    """Update the parent's text versions, because its buttons apply only to items that are not cancelled."""
    assert item.parent_id is not None, "the poll is an item"
    versions = vote_invalidation.compute_text_versions(ctx.tx, item, keeps_votes=keeps_buttons)
    polls.get_poll_row(ctx.tx, item.parent_id).text_versions = versions[item.parent_id]


@router.command(guards={"poll": require_can_reopen})
def reopen_poll(ctx: Context, command: ReopenPoll) -> Reply:
    """Reopen a cancelled poll or item with all of its votes, reschedule its jobs, and retract the notice.

    A poll that was cancelled before it opened becomes scheduled again.
    """
    poll = command.poll
    tx = ctx.tx
    if cancellation := audit.find_latest_of_kind(tx, poll.group_id, poll.short_id, get_cancellation_kind(poll)):
        change_notices.retract_change_notice(tx, poll.group_id, cancellation.seq, ctx.now)
    if poll.parent_id is not None:
        return _reopen_item(ctx, poll)
    assert poll.ended_at is not None
    had_begun = poll.opens_at <= poll.ended_at
    state = PollStatus.OPEN if had_begun else PollStatus.SCHEDULED
    row = polls.get_poll_row(tx, poll.id)
    row.state = state
    row.ended_at = None
    row.result = None
    if poll.item_count:
        poll_items.reopen_items(tx, poll.id, state)
    FINALIZE_CANCELLATION_JOB.cancel(tx, poll)
    if had_begun:
        schedule_closing_jobs(ctx, poll, poll.closes_at)
    else:
        OPEN_POLL_JOB.schedule(tx, poll, max(poll.opens_at, ctx.now))
    log_poll_event(ctx, poll, "poll.reopened", ctx.membership.participant_number, change=PollChangeKind.REOPENED)
    return Reply(confirmations.render_poll_reopened(poll))


def _reopen_item(ctx: Context, item: Poll) -> Reply:
    """Reopen an item, and ask those who voted only on the other items to vote on it."""
    tx = ctx.tx
    parent = polls.get_parent_poll(tx, item)
    row = polls.get_poll_row(tx, item.id)
    row.state = parent.state
    row.ended_at = None
    row.result = None
    log_poll_event(ctx, item, "poll.reopened", ctx.membership.participant_number, change=PollChangeKind.REOPENED)
    if parent.state == PollStatus.OPEN:
        _update_parent_versions(ctx, item.model_copy(update={"state": parent.state}), keeps_buttons=False)
        poll_items.mark_voters_unfinished(tx, parent.id, item.id)
    return Reply(confirmations.render_poll_reopened(item))
