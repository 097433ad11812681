"""The command `/poll extend`."""

from __future__ import annotations

from datetime import datetime

from bot.blocks import ButtonRow
from bot.errors import invalid_argument_error
from bot.framework.buttons import undo_expired_error
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import RelativeTime, Text
from bot.models.interactions import Reply
from commands.context import Context
from commands.delivery import forecast
from commands.polls.commands import ExtendPoll
from commands.polls.models import BindingPollExtending
from commands.polls.permissions import require_can_extend
from commands.polls.selectors.quorum import apply_decision_quorum, get_question_opened_or_edited_at
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.editing.deadlines import LATE_OBJECTION_PERIOD, move_deadline
from commands.polls.services.opening.validation import MAX_POLL_DURATION
from commands.polls.views import confirmations
from storage import audit
from storage.account import change_notices, notifications
from storage.objections import objections
from storage.polls import poll_changes, polls
from storage.polls.states import PollChangeKind, PollStatus

router = CommandRouter()


@frozen
class Extension:
    """What Undo needs to restore a deadline."""

    poll_key: str
    old_closes_at: datetime
    new_closes_at: datetime
    seq: int
    text_digest: str


def undo_extension(ctx: Context, saved: Extension) -> Reply:
    """Undo an extension while the original deadline has not passed. The poll can then be extended again.

    Nothing that only the later deadline allowed may remain. A reduced quorum is raised again, and a later
    edit, cancellation or late objection prevents the undo.
    """
    tx = ctx.tx
    closes_at = saved.old_closes_at
    poll = polls.find_in_any_group(tx, saved.poll_key)
    if poll is None or poll.state != PollStatus.OPEN or poll.closes_at != saved.new_closes_at:
        raise undo_conflict_error()
    affected = (poll, *polls.list_poll_items(tx, poll.id))
    if poll.current_text_digest != saved.text_digest or any(
        change.seq > saved.seq
        for affected_poll in affected
        for change in poll_changes.list_changes(tx, affected_poll.id)
    ):
        raise undo_conflict_error()
    recounted = audit.find_latest_of_kind(tx, poll.group_id, poll.short_id, "poll.recounted")
    # After a recount, the remaining voters need time to reconsider.
    if recounted is not None and recounted.seq > saved.seq:
        raise undo_conflict_error()
    if closes_at <= ctx.now:
        raise undo_expired_error(Text("The extension cannot be undone, because the original deadline has passed."))
    if any(
        objection.raised_at > closes_at - LATE_OBJECTION_PERIOD for objection in objections.list_for_poll(tx, poll.id)
    ):
        raise undo_expired_error(
            Text(
                "The extension cannot be undone, because the original deadline would leave too little"
                " time to respond to a recent objection."
            )
        )
    facts = move_deadline(ctx, poll.model_copy(update={"is_extended": False}), closes_at)
    for affected_poll in affected:
        if affected_poll.ended_at is None and (affected_poll is poll or affected_poll.edited_at is not None):
            rules = apply_decision_quorum(
                tx,
                affected_poll,
                affected_poll.opens_at,
                closes_at,
                get_question_opened_or_edited_at(affected_poll),
            )
            if rules.decision_quorum > affected_poll.rules.decision_quorum:
                polls.get_poll_row(tx, affected_poll.id).rules = rules
                facts = {**facts, "rules": rules.to_json()} if affected_poll is poll else facts
    poll_changes.delete_change(tx, poll.id, saved.seq)
    log_poll_event(ctx, poll, "poll.deadline_restored", ctx.membership.participant_number, facts)
    change_notices.retract_change_notice(tx, poll.group_id, saved.seq, ctx.now)
    return Reply.from_text(Text("This poll now closes {closes}.", closes=RelativeTime(closes_at)))


@router.command(guards={"poll": require_can_extend}, undo=undo_extension)
def extend_poll(ctx: Context, command: ExtendPoll) -> Reply:
    """Move a poll's deadline to a later time, which is possible once, log it, and notify the proposer.

    Raises:
        CommandError: `require_can_extend` refuses, or the time is not later or exceeds `MAX_POLL_DURATION`.
    """
    poll = command.poll
    until = command.until
    if until <= poll.closes_at:
        deadline = RelativeTime(poll.closes_at)
        raise invalid_argument_error(
            "until", Text("This poll currently closes {closes}. Choose a later time.", closes=deadline)
        )
    if until - poll.opens_at > MAX_POLL_DURATION:
        raise invalid_argument_error(
            "until", Text("A poll can stay open for at most {maximum} days.", maximum=MAX_POLL_DURATION.days)
        )
    ctx.emit_event(BindingPollExtending(poll, until))
    facts = move_deadline(ctx, poll, until, extended=True)
    seq = log_poll_event(
        ctx,
        poll,
        "poll.extended",
        ctx.membership.participant_number,
        facts,
        reason=command.reason,
        change=PollChangeKind.EXTENDED,
    )
    proposers = notifications.list_person_ids_for_participants(ctx.tx, poll.group_id, [poll.proposer_number])
    change_notices.add_change_notice(ctx, seq, poll.question, proposers)
    undo = make_undo_buttons(
        ctx,
        ExtendPoll,
        Extension(
            poll_key=poll.key,
            old_closes_at=poll.closes_at,
            new_closes_at=until,
            seq=seq,
            text_digest=poll.current_text_digest,
        ),
    )
    confirmation = confirmations.render_poll_extended(poll, until, command.reason)
    return Reply.from_parts(*confirmation, *forecast.render_warnings(ctx, proposers), ButtonRow(undo))
