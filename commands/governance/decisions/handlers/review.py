"""Handlers for minority views, review dates and superseding decisions."""

from __future__ import annotations

from bot.errors import invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.i18n import ShortDay, Text
from bot.models import audit_chain
from bot.models.interactions import Reply
from commands.governance.decisions.commands import Minority, Review, Supersede
from commands.governance.decisions.handlers.suspension import suspend_actions
from commands.governance.decisions.lookup import get_poll
from commands.governance.decisions.permissions import may_be_replaced, require_can_supersede, require_in_force
from commands.polls.api import results
from storage import audit
from storage.account import delivery_log
from storage.decisions import appeals, decisions, implementation
from storage.decisions.decisions import DecisionStatus
from storage.engine import outbox
from storage.members import memberships
from storage.session import UnitOfWork


def minority(ctx: CommandContext[UnitOfWork], command: Minority) -> Reply:
    """Record the caller's minority view on a decision, replacing their previous one."""
    decision = command.decision
    require_in_force(ctx, decision)
    views = {view.participant: view.text for view in appeals.minority(ctx.tx, decision.id)}
    require_change(views.get(ctx.membership.number), command.text)
    seq = audit.log_event(ctx, "decision.dissented", decision, text=command.text)
    appeals.add_minority(ctx.tx, decision.id, decision.group_id, ctx.membership.number, seq)
    decisions.to_change(ctx.tx, decision, seq, ctx.now)
    return Reply.of(Text("Saved: “{text}”", text=command.text))


def review(ctx: CommandContext[UnitOfWork], command: Review) -> Reply:
    """Set a decision's review date, on which the facilitators are notified."""
    decision, when = command.decision, command.when
    require_in_force(ctx, decision)
    if when <= ctx.now:
        raise invalid_argument("when", Text("This day has passed. Choose a later one."))
    require_change(decision.review_at, when)
    seq = audit.log_event(ctx, "decision.scheduled", decision, {"review": audit_chain.format_timestamp(when)})
    decisions.to_change(ctx.tx, decision, seq, ctx.now).review_at = when
    for membership in memberships.list_facilitators(ctx.tx, decision.group_id):
        delivery_log.wake(ctx.tx, membership.person_id, when)
    return Reply.of(Text("Saved: review on {day}.", day=ShortDay(when)))


def supersede(ctx: CommandContext[UnitOfWork], command: Supersede) -> Reply:
    """Mark a decision as superseded by a later, adopted one, and suspend its open action items."""
    decision, later = command.decision, command.by
    require_can_supersede(ctx, decision)
    may_be_replaced(ctx, later)
    if later.number <= decision.number:
        raise invalid_argument("by", Text("Only a later decision can replace this one."))
    if not results.get_outcome(ctx.tx, get_poll(ctx.tx, later)).adopted:
        raise invalid_argument(
            "by", Text("{decision} was not adopted, so it replaces nothing.", decision=later.short)
        )
    seq = audit.log_event(ctx, "decision.superseded", decision, {"by": later.short})
    item_decisions = [
        affected for affected in decisions.of_parts(ctx.tx, decision.poll_id) if affected.is_in_force
    ]
    suspend_actions(ctx, decision, item_decisions)
    for affected in (decision, *item_decisions):  # Items are superseded together with their parent.
        row = decisions.to_change(ctx.tx, affected, seq, ctx.now)
        row.state, row.replaced_by_id = DecisionStatus.SUPERSEDED, later.id
    implementation.ask(ctx.tx, decision.id, None)
    results.announce_again(ctx, get_poll(ctx.tx, decision))
    outbox.refresh_cards(ctx.tx, "poll card", decision.poll_key)
    return Reply.of(
        Text("Saved: “{later}” replaces “{earlier}”.", later=later.question, earlier=decision.question)
    )
