"""Reviewing and superseding a decision, suspending its action items, and recording minority views."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import Final

from bot.domain import audit_chain
from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.events import DecisionSuspensionEnded
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.decisions.selectors.entities import get_decision
from commands.polls.domain.records import is_vote
from commands.polls.selectors.outcome import get_outcome
from commands.polls.services.closing.announcing import announce_changed_outcome
from storage import action_items, audit
from storage.account import delivery_log
from storage.audit_kinds import DecisionAudit
from storage.decisions import appeals, decisions
from storage.decisions.decisions import Decision, DecisionStatus
from storage.digests import pinned_card
from storage.engine import outbox
from storage.engine.outbox import JobType
from storage.polls.polls import Poll

NOTIFY_FACILITATORS_JOB: Final = JobType[Poll]("decision notify_facilitators", "poll")


def schedule_review(ctx: Context, decision: Decision, when: datetime) -> None:
    """Set a review date, or raise `CommandError` if it has passed or is unchanged."""
    if when <= ctx.now:
        raise invalid_argument_error("when", Text("That date is in the past. Choose a future date."))
    require_change(decision.review_at, when)
    seq = audit.log_event(ctx, DecisionAudit.REVIEW_SCHEDULED, decision, {"review": audit_chain.format_timestamp(when)})
    decision.mark_changed(seq, ctx.now)
    decision.review_at = when
    NOTIFY_FACILITATORS_JOB.schedule(ctx.tx, decision.poll, when)


def mark_superseded(ctx: Context, decision: Decision, later: Decision) -> None:
    """Mark a decision and its items as superseded by a later, adopted decision.

    Its open action items are suspended, and the change is announced.
    """
    if later.number <= decision.number:
        raise invalid_argument_error("by", Text("A decision can only be superseded by a later one."))
    if not get_outcome(ctx.tx, later.poll).is_adopted:
        raise invalid_argument_error(
            "by",
            Text(
                "{decision} was not adopted, so it cannot supersede another decision.",
                decision=later.short_id,
            ),
        )
    if is_vote(decision.poll) and not is_vote(later.poll):
        text = Text(
            "{decision} was decided by vote, so only another vote can supersede it.", decision=decision.short_id
        )
        raise invalid_argument_error("by", text)
    seq = audit.log_event(ctx, DecisionAudit.SUPERSEDED, decision, {"by": later.short_id})
    item_decisions = [
        affected for affected in decisions.list_for_poll_items(ctx.tx, decision.poll_id) if affected.is_in_force
    ]
    suspend_action_items(ctx, decision, item_decisions)
    for affected in (decision, *item_decisions):  # Items are superseded together with their parent.
        affected.mark_changed(seq, ctx.now)
        affected.state = DecisionStatus.SUPERSEDED
        affected.replaced_by_id = later.id
    announce_changed_outcome(ctx, decision.poll)
    outbox.refresh_cards(ctx.tx, "poll card", decision.poll.key)


def suspend_action_items(ctx: Context, decision: Decision, item_decisions: Iterable[Decision] = ()) -> None:
    """Suspend the open action items of a decision and the given items, and notify the facilitators.

    If there are any, the pinned card is refreshed too. Otherwise nobody is notified.
    """
    tx = ctx.tx
    group_id = decision.group_id
    if sum(
        action_items.suspend_for_poll(tx, group_id, affected.poll_id, decision.id)
        for affected in (decision, *item_decisions)
    ):
        pinned_card.refresh_pinned_card(tx, group_id)
        delivery_log.schedule_facilitator_notification_planning(tx, group_id, ctx.now)


def end_suspension(ctx: Context, decision: Decision, *, cancel: bool) -> int:
    """Cancel or resume a decision's suspended action items, and return their number."""
    count = len(action_items.list_suspended(ctx.tx, decision.group_id, decision.id))
    ctx.emit_event(DecisionSuspensionEnded(decision.id, cancel))
    if not cancel:
        audit.log_event(ctx, DecisionAudit.ACTION_ITEMS_KEPT, decision)
    return count


def set_minority_view(ctx: Context, decision: Decision, text: str) -> None:
    """Add or replace the caller's minority view."""
    views = {view.author_number: view.text for view in appeals.list_minority_views(ctx.tx, decision.id)}
    require_change(views.get(ctx.membership.participant_number), text)
    seq = audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_ADDED, decision, text=text)
    appeals.set_minority_view(ctx.tx, decision.id, decision.group_id, ctx.membership.participant_number, seq)
    decision.mark_changed(seq, ctx.now)


@frozen
class DeletedMinorityView:
    """The minority view that Undo restores."""

    decision_key: str
    text_seq: int


def restore_minority_view(ctx: Context, saved: DeletedMinorityView) -> None:
    """Restore the caller's deleted minority view, or raise `CommandError` if they have another."""
    decision = get_decision(ctx, saved.decision_key, is_key=True)
    author = ctx.membership.participant_number
    if appeals.find_minority_view(ctx.tx, decision.id, author) is not None:
        raise undo_conflict_error()
    seq = audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_ADDED, decision, {"restores": saved.text_seq})
    appeals.set_minority_view(ctx.tx, decision.id, decision.group_id, author, saved.text_seq)
    decision.mark_changed(seq, ctx.now)


def remove_minority_view(ctx: Context, decision: Decision) -> DeletedMinorityView:
    """Delete the caller's minority view, or raise `CommandError` if they have none."""
    view = appeals.find_minority_view(ctx.tx, decision.id, ctx.membership.participant_number)
    if view is None:
        raise CommandError(Text("You have no minority view on this decision. Only its author can delete one."))
    ctx.tx.delete(view)
    seq = audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_DELETED, decision)
    decision.mark_changed(seq, ctx.now)
    return DeletedMinorityView(decision.key, view.seq)
