"""Handlers for minority views, review dates and superseding decisions."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.domain import audit_chain
from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.governance.decisions.commands import (
    AddMinorityView,
    DeleteMinorityView,
    ScheduleDecisionReview,
    SupersedeDecision,
)
from commands.governance.decisions.handlers.forms import customize_supersede_form
from commands.governance.decisions.handlers.suspension import suspend_action_items
from commands.governance.decisions.permissions import (
    require_can_supersede,
    require_in_force,
    require_undisputed,
)
from commands.governance.decisions.selectors import get_decision
from commands.polls.selectors.outcome import get_outcome
from commands.polls.services.closing.announcing import announce_changed_outcome
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import DecisionAudit
from storage.decisions import appeals, decisions
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.members import memberships

router = CommandRouter(Decision)


@router.command(guards={"decision": require_in_force})
def add_minority_view(ctx: Context, command: AddMinorityView) -> Reply:
    """Record the caller's minority view on a decision, replacing their previous one."""
    decision = command.decision
    views = {view.author_number: view.text for view in appeals.list_minority_views(ctx.tx, decision.id)}
    require_change(views.get(ctx.membership.participant_number), command.text)
    seq = audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_ADDED, decision, text=command.text)
    appeals.set_minority_view(ctx.tx, decision.id, decision.group_id, ctx.membership.participant_number, seq)
    decision.mark_changed(seq, ctx.now)
    return Reply.from_text(Text("Your minority view has been recorded: “{text}”", text=command.text))


@frozen
class DeletedMinorityView:
    """The minority view that Undo restores."""

    decision_key: str
    text_seq: int


def undo_delete_minority_view(ctx: Context, saved: DeletedMinorityView) -> Reply:
    """Restore the caller's minority view, unless they have added another since."""
    decision = get_decision(ctx, saved.decision_key, is_key=True)
    author = ctx.membership.participant_number
    if appeals.find_minority_view(ctx.tx, decision.id, author) is not None:
        raise undo_conflict_error()
    seq = audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_ADDED, decision, {"restores": saved.text_seq})
    appeals.set_minority_view(ctx.tx, decision.id, decision.group_id, author, saved.text_seq)
    decision.mark_changed(seq, ctx.now)
    return Reply.from_text(Text("Your minority view is visible again."))


def has_own_minority_view(ctx: Context, decision: Decision) -> bool:
    """Return whether the caller has added a minority view to a decision."""
    return appeals.find_minority_view(ctx.tx, decision.id, ctx.membership.participant_number) is not None


@router.command(suggestion_filters={"decision": has_own_minority_view}, undo=undo_delete_minority_view)
def delete_minority_view(ctx: Context, command: DeleteMinorityView) -> Reply:
    """Delete the caller's minority view. It records dissent, so nobody else can remove it."""
    decision = command.decision
    view = appeals.find_minority_view(ctx.tx, decision.id, ctx.membership.participant_number)
    if view is None:
        raise CommandError(Text("You have no minority view on this decision. Only its author can delete one."))
    undo = make_undo_buttons(ctx, DeleteMinorityView, DeletedMinorityView(decision.key, view.seq))
    ctx.tx.delete(view)
    seq = audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_DELETED, decision)
    decision.mark_changed(seq, ctx.now)
    subject = Text("Your minority view on “{question}”", question=decision.poll.question)
    return Reply(render_undoable_change(Text("Deleted:"), subject, buttons=undo))


@router.command(guards={"decision": require_in_force})
def schedule_decision_review(ctx: Context, command: ScheduleDecisionReview) -> Reply:
    """Set a decision's review date, on which the facilitators are notified."""
    decision = command.decision
    when = command.when
    if when <= ctx.now:
        raise invalid_argument_error("when", Text("That date is in the past. Choose a future date."))
    require_change(decision.review_at, when)
    seq = audit.log_event(ctx, DecisionAudit.REVIEW_SCHEDULED, decision, {"review": audit_chain.format_timestamp(when)})
    decision.mark_changed(seq, ctx.now)
    decision.review_at = when
    for membership in memberships.list_facilitators(ctx.tx, decision.group_id):
        delivery_log.schedule_notification_planning(ctx.tx, membership.person_id, when)
    return Reply.from_text(Text("This decision is scheduled for review on {day}.", day=ShortDay(when)))


@router.command(
    guards={"decision": require_can_supersede, "by": require_undisputed}, customize_form=customize_supersede_form
)
def supersede_decision(ctx: Context, command: SupersedeDecision) -> Reply:
    """Mark a decision and its items as superseded by a later, adopted decision.

    Its open action items are suspended, and the change is announced.
    """
    decision = command.decision
    later = command.by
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
    seq = audit.log_event(ctx, DecisionAudit.SUPERSEDED, decision, {"by": later.short_id})
    item_decisions = [
        affected for affected in decisions.list_for_poll_items(ctx.tx, decision.poll_id) if affected.is_in_force
    ]
    suspend_action_items(ctx, decision, item_decisions)
    for affected in (decision, *item_decisions):  # Items are superseded together with their parent.
        affected.mark_changed(seq, ctx.now)
        affected.state = DecisionStatus.SUPERSEDED
        affected.replaced_by_id = later.id
    decision.status_requested_at = None
    announce_changed_outcome(ctx, decision.poll)
    outbox.refresh_cards(ctx.tx, "poll card", decision.poll.key)
    return Reply.from_text(
        Text("“{earlier}” has been superseded by “{later}”.", later=later.poll.question, earlier=decision.poll.question)
    )
