"""Handlers for challenges and appeals.

A member challenges an outcome, and the person who determined it responds. The member can then appeal, and
someone neutral decides.
"""

from __future__ import annotations

from datetime import datetime
from itertools import groupby

from bot.framework.context import CommandContext
from bot.framework.events import SuspensionEnded
from bot.i18n import Text
from bot.models import audit_chain
from bot.models.charter_values import AppealStage
from bot.models.interactions import Reply
from bot.rendering import phrases
from commands.governance.decisions.commands import Accept, Answer, Appeal, Challenge, Rule, Sign
from commands.governance.decisions.handlers.determination import Declared, outcome_facts, read_outcome
from commands.governance.decisions.handlers.suspension import suspend_actions
from commands.governance.decisions.lookup import (
    filter_open_appeals,
    find_next_appeal_stage,
    get_poll,
    is_awaiting_acceptance,
    list_current_appeals,
    list_own_appeals,
)
from commands.governance.decisions.permissions import (
    answerers,
    deciders,
    may_accept,
    may_answer,
    may_appeal,
    may_challenge,
    may_rule,
    may_support,
)
from commands.governance.decisions.rules import ANSWER_WITHIN, Ruling, answer_within, bodies, deadline
from commands.governance.decisions.views import cards
from commands.polls.api import results
from commands.polls.api.opening import group_rules
from storage import audit
from storage.account import delivery_log
from storage.decisions import appeals, decisions
from storage.decisions.appeals import AppealStatus, ContestRow
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.members import memberships
from storage.session import UnitOfWork


def challenge(ctx: CommandContext[UnitOfWork], command: Challenge) -> Reply:
    """Record a challenge and notify those who must respond. The outcome remains in force meanwhile."""
    decision, tx = command.decision, ctx.tx
    may_challenge(ctx, decision)
    due_at = deadline(ctx.now, answer_within(group_rules.terms_of(tx, get_poll(tx, decision)).ladder))
    seq = audit.log_event(ctx, "decision.challenged", decision, reason=command.reason)
    _add_contest(ctx, decision, seq, 0, AppealStage(""), due_at)
    update_appeal_status(ctx, decision, seq)
    delivery_log.wake_participants(tx, decision.group_id, answerers(tx, decision), ctx.now)
    return Reply.of(cards.challenged(decision, due_at))


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """Respond to all open challenges by maintaining or changing the outcome, and notify the challengers."""
    decision, tx = command.decision, ctx.tx
    before = Declared(decision.outcome, decision.adopted, decision.won)
    may_answer(ctx, decision)
    designation = command.designation.removeprefix(cards.AS_IT_IS) or decision.outcome
    after = before
    if designation != decision.outcome or command.means:
        after = read_outcome(ctx, get_poll(tx, decision), designation, command.means)
    changed, until = after != before, _appeal_until(ctx, decision)
    facts = {**outcome_facts(after), "appeal_until": audit_chain.format_timestamp(until) if until else ""}
    rationale = command.text if changed else ""
    seq = audit.log_event(ctx, "decision.answered", decision, facts, answer=command.text, rationale=rationale)
    challenges = filter_open_appeals(list_current_appeals(tx, decision))
    for case in challenges:
        status = AppealStatus.CHANGED if changed else AppealStatus.KEPT
        appeals.answer(tx, case.id, status, ctx.membership.number, seq)
    row = decisions.to_change(tx, decision, seq, ctx.now)
    row.appeal_until = until
    if changed:
        row.outcome, row.adopted, row.won = after.outcome, after.adopted, after.won
        row.rationale_seq, row.decided_at = seq, ctx.now
    update_appeal_status(ctx, decision, seq)
    if changed:
        results.announce_again(ctx, get_poll(tx, decision))
    delivery_log.wake_participants(tx, decision.group_id, [case.raised_by for case in challenges], ctx.now)
    outcome = results.get_outcome(tx, get_poll(tx, decision)).word
    return Reply.of(cards.answered(outcome, [case.name for case in challenges], changed=changed))


def accept(ctx: CommandContext[UnitOfWork], command: Accept) -> Reply:
    """Settle the caller's challenge by accepting the response to it."""
    decision, tx = command.decision, ctx.tx
    may_accept(ctx, decision)
    seq = audit.log_event(ctx, "decision.accepted", decision)
    for case in filter(is_awaiting_acceptance, list_own_appeals(ctx, decision)):
        appeals.settle(tx, case.id)
    update_appeal_status(ctx, decision, seq)
    return Reply.of(Text("Accepted. Thank you."))


def appeal(ctx: CommandContext[UnitOfWork], command: Appeal) -> Reply:
    """Open an appeal at the next stage.

    If the stage requires supporters, the appeal gathers them first and lapses when the appeal period ends.
    """
    decision, tx = command.decision, ctx.tx
    may_appeal(ctx, decision)
    next_stage = find_next_appeal_stage(tx, decision)
    assert next_stage is not None, "else it would have been refused"
    level, stage = next_stage
    facts = {"to": stage.body} if stage.body else {}
    seq = audit.log_event(ctx, "decision.appealed", decision, facts, reason=command.reason)
    for case in list_own_appeals(ctx, decision):
        appeals.settle(tx, case.id)
    due_at = _due_at(ctx, stage) if stage.support == 1 else None
    _add_contest(ctx, decision, seq, level, stage, due_at)
    update_appeal_status(ctx, decision, seq)
    if due_at is not None:
        return Reply.of(cards.appealed(stage, due_at, _ask_to_decide(ctx, decision, due_at)))
    if until := _appeal_until(ctx, decision):
        outbox.schedule_job(tx, "decision lapse", decision.key, until)
    return Reply.of(cards.appealed(stage, None))


def _ask_to_decide(ctx: CommandContext[UnitOfWork], decision: Decision, due_at: datetime) -> list[str]:
    """Notify the neutral facilitators. If there are none, notify the coordinators and return their names."""
    neutral = deciders(ctx.tx, decision)
    coordinators = [] if neutral else memberships.list_coordinators(ctx.tx, decision.group_id)
    participants = neutral or [membership.number for membership in coordinators]
    delivery_log.wake_participants(ctx.tx, decision.group_id, participants, ctx.now)
    return [membership.name for membership in coordinators]


def sign(ctx: CommandContext[UnitOfWork], command: Sign) -> Reply:
    """Add the caller's support to an appeal, and request a ruling once it has enough supporters."""
    decision, tx = command.decision, ctx.tx
    may_support(ctx, decision)
    appeal = next(case for case in list_current_appeals(tx, decision) if case.state == AppealStatus.GATHERING)
    seq = audit.log_event(ctx, "decision.signed", decision)
    appeals.support(tx, appeal.id, ctx.membership.number)
    count = 1 + len(appeals.supporters(tx, appeal.id))
    if count >= appeal.needs:
        stages = bodies(group_rules.terms_of(tx, get_poll(tx, decision)).ladder)
        due_at = _due_at(ctx, stages[appeal.step - 1])
        appeals.move(tx, appeal.id, AppealStatus.OPEN, due_at)
        outbox.cancel_jobs(tx, "decision lapse", decision.key)
        _ask_to_decide(ctx, decision, due_at)
    update_appeal_status(ctx, decision, seq)
    return Reply.of(phrases.supporters(count, appeal.needs))


def rule(ctx: CommandContext[UnitOfWork], command: Rule) -> Reply:
    """Record the ruling on the open appeal, which confirms the outcome or sets it aside."""
    decision, tx, ruling = command.decision, ctx.tx, command.disposition
    may_rule(ctx, decision)
    appeal, until = (
        filter_open_appeals(list_current_appeals(tx, decision))[-1],
        _appeal_until(ctx, decision),
    )
    facts = {
        "disposition": ruling.value,
        "appeal_until": audit_chain.format_timestamp(until) if until else "",
    }
    seq = audit.log_event(ctx, "decision.ruled", decision, facts, answer=command.text)
    confirmed = ruling is Ruling.CONFIRMED
    appeals.answer(tx, appeal.id, AppealStatus(ruling), ctx.membership.number, seq)
    decisions.to_change(tx, decision, seq, ctx.now).appeal_until = until
    update_appeal_status(ctx, decision, seq)
    if not confirmed:
        results.announce_again(ctx, get_poll(tx, decision))
    return Reply.of(cards.ruled(appeal.name, confirmed=confirmed))


# Helpers


def _appeal_until(ctx: CommandContext[UnitOfWork], decision: Decision) -> datetime | None:
    """Return the deadline for appealing against a response or ruling made now, or None if there is none."""
    period = group_rules.terms_of(ctx.tx, get_poll(ctx.tx, decision)).challenge
    return deadline(ctx.now, period) if period else None


def _due_at(ctx: CommandContext[UnitOfWork], body: AppealStage) -> datetime:
    return deadline(ctx.now, body.within or ANSWER_WITHIN)


def _add_contest(
    ctx: CommandContext[UnitOfWork],
    decision: Decision,
    seq: int,
    step: int,
    body: AppealStage,
    due_at: datetime | None,
) -> None:
    """Add a challenge (level 0) or an appeal, and schedule a notice to the caller for its deadline."""
    row = ContestRow(
        group_id=decision.group_id,
        decision_id=decision.id,
        step=step,
        body=body.body,
        state=AppealStatus.OPEN if body.support == 1 else AppealStatus.GATHERING,
        raised_by=ctx.membership.number,
        reason_seq=seq,
        needs=body.support,
        due_at=due_at,
    )
    ctx.tx.add(row)
    if due_at is not None and ctx.person.id is not None:
        delivery_log.wake(ctx.tx, ctx.person.id, due_at)


def update_appeal_status(ctx: CommandContext[UnitOfWork], decision: Decision, seq: int) -> None:
    """Derive a decision's status from all of its challenges and appeals, and store it.

    Different members may be at different stages. Setting a decision aside suspends its action items and
    restores any decisions that it superseded.
    """
    cases = list_current_appeals(ctx.tx, decision)
    pending = [
        case
        for case in cases
        if case.state in (AppealStatus.OPEN, AppealStatus.GATHERING) and not case.settled
    ]
    if not cases:  # A ruling that sets the outcome aside ends all cases.
        status = DecisionStatus.SET_ASIDE
    elif pending:
        status = DecisionStatus.APPEALED if any(case.step for case in pending) else DecisionStatus.CHALLENGED
    else:
        status = DecisionStatus.ANSWERED if any(map(is_awaiting_acceptance, cases)) else DecisionStatus.STANDS
    decisions.to_change(ctx.tx, decision, seq, ctx.now).state = status
    if status is DecisionStatus.SET_ASIDE:
        suspend_actions(ctx, decision)
    outbox.refresh_cards(ctx.tx, "poll card", decision.poll_key)
    _restore_replaced(ctx, decision)


def _restore_replaced(ctx: CommandContext[UnitOfWork], changed: Decision) -> None:
    """Put earlier decisions back in force if the decision that superseded them is no longer adopted."""
    tx = ctx.tx
    for later in filter(None, (changed, decisions.find_by_number(tx, changed.group_id, changed.number))):
        earlier = decisions.replaced_by(tx, later.id)
        if not earlier or results.get_outcome(tx, get_poll(tx, later)).adopted:
            continue
        for _, (first, *item_decisions) in groupby(earlier, lambda decision: decision.changed_seq):
            seq = audit.log_event(ctx, "decision.restored", first, {"was": later.short}, by=None)
            for decision in (first, *item_decisions):
                status = (
                    DecisionStatus.ANSWERED
                    if any(map(is_awaiting_acceptance, list_current_appeals(tx, decision)))
                    else DecisionStatus.STANDS
                )
                row = decisions.to_change(tx, decision, seq, ctx.now)
                row.state, row.replaced_by_id = status, None
            ctx.emit(SuspensionEnded(first.key))
            results.announce_again(ctx, get_poll(tx, first))
            outbox.refresh_cards(tx, "poll card", first.poll_key)
