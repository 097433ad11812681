"""What comes after a decision: minority views, a review, and a later decision in its place."""

from __future__ import annotations

from bot.errors import Refusal, malformed, must_differ
from bot.framework.feature import Call
from bot.i18n import Day, Text
from bot.models import audit_chain
from bot.models.interactions import Reply
from commands.governance.decisions.commands import Minority, Review, Supersede
from commands.governance.decisions.handlers.determination import must_be_in_force, poll_of
from commands.governance.decisions.handlers.suspension import suspend_actions
from commands.polls.api import results
from storage import audit
from storage.account import delivery_log
from storage.decisions import appeals, decisions, implementation
from storage.decisions.decisions import Decision, DecisionState
from storage.engine import outbox
from storage.members import memberships
from storage.session import Session


def minority(call: Call[Session], command: Minority) -> Reply:
    """What somebody holds instead. A new one takes the place of their last."""
    decision = command.decision
    must_be_in_force(call, decision)
    views = {each.participant: each.text for each in appeals.minority(call.tx, decision.id)}
    must_differ(views.get(call.seat.number), command.text)
    seq = audit.note(call, "decision.dissented", decision, text=command.text)
    appeals.add_minority(call.tx, decision.id, decision.group_id, call.seat.number, seq)
    decisions.to_change(call.tx, decision, seq, call.at)
    return Reply.of(Text("Saved: “{text}”", text=command.text))


def review(call: Call[Session], command: Review) -> Reply:
    """Facilitators are asked on that day."""
    decision, when = command.decision, command.when
    must_be_in_force(call, decision)
    if when <= call.at:
        raise malformed("when", Text("This day has passed. Choose a later one."))
    must_differ(decision.review_at, when)
    seq = audit.note(call, "decision.scheduled", decision, {"review": audit_chain.stamp(when)})
    decisions.to_change(call.tx, decision, seq, call.at).review_at = when
    for seat in memberships.facilitators(call.tx, decision.group_id):
        delivery_log.wake(call.tx, seat.person_id, when)
    return Reply.of(Text("Saved: review on {day}.", day=Day(when)))


def may_be_replaced(call: Call[Session], decision: Decision) -> None:
    must_be_in_force(call, decision)
    contested = (DecisionState.CHALLENGED, DecisionState.APPEALED)
    if any(each.state in contested for each in (decision, *decisions.of_parts(call.tx, decision.poll_id))):
        raise Refusal(Text("This outcome is challenged. That has to be answered first."))


def require_can_supersede(call: Call[Session], decision: Decision) -> None:
    """Check that a facilitator can mark a decision as replaced. Only another vote replaces one about an office."""
    may_be_replaced(call, decision)
    if poll_of(call.tx, decision).people:
        raise Refusal(
            Text("The members decided this about an office. Only an election or a recall changes it.")
        )


def supersede(call: Call[Session], command: Supersede) -> Reply:
    decision, later = command.decision, command.by
    require_can_supersede(call, decision)
    may_be_replaced(call, later)
    if later.number <= decision.number:
        raise malformed("by", Text("Only a later decision can replace this one."))
    if not results.outcome_of(call.tx, poll_of(call.tx, later)).adopted:
        raise malformed(
            "by", Text("{decision} was not adopted, so it replaces nothing.", decision=later.short)
        )
    seq = audit.note(call, "decision.superseded", decision, {"by": later.short})
    parts = [each for each in decisions.of_parts(call.tx, decision.poll_id) if each.is_in_force]
    suspend_actions(call, decision, parts)
    for each in (decision, *parts):  # Parts go with their whole.
        row = decisions.to_change(call.tx, each, seq, call.at)
        row.state, row.replaced_by_id = DecisionState.SUPERSEDED, later.id
    implementation.ask(call.tx, decision.id, None)
    results.announce_again(call, poll_of(call.tx, decision))
    outbox.refresh_cards(call.tx, "poll card", decision.poll_key)
    return Reply.of(
        Text("Saved: “{later}” replaces “{earlier}”.", later=later.question, earlier=decision.question)
    )
