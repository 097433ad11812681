"""Challenges and appeals. Members challenge an outcome, and the person who declared it answers. They can appeal against
that answer, and somebody neutral decides."""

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
    """The outcome stands until the challenge is answered."""
    decision, tx = command.decision, ctx.tx
    may_challenge(ctx, decision)
    due_at = deadline(ctx.now, answer_within(group_rules.terms_of(tx, get_poll(tx, decision)).ladder))
    seq = audit.log_event(ctx, "decision.challenged", decision, reason=command.reason)
    _add_contest(ctx, decision, seq, 0, AppealStage(""), due_at)
    update_appeal_status(ctx, decision, seq)
    delivery_log.wake_participants(tx, decision.group_id, answerers(tx, decision), ctx.now)
    return Reply.of(cards.challenged(decision, due_at))


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """The outcome stays, with reasons, or it is another one from now on."""
    decision, tx = command.decision, ctx.tx
    before = Declared(decision.outcome, decision.adopted, decision.won)
    may_answer(ctx, decision)
    word = command.designation.removeprefix(cards.AS_IT_IS) or decision.outcome
    now = before
    if word != decision.outcome or command.means:
        now = read_outcome(ctx, get_poll(tx, decision), word, command.means)
    changed, until = now != before, _appeal_until(ctx, decision)
    facts = {**outcome_facts(now), "appeal_until": audit_chain.format_timestamp(until) if until else ""}
    why = command.text if changed else ""
    seq = audit.log_event(ctx, "decision.answered", decision, facts, answer=command.text, rationale=why)
    challenges = filter_open_appeals(list_current_appeals(tx, decision))
    for each in challenges:
        step = AppealStatus.CHANGED if changed else AppealStatus.KEPT
        appeals.answer(tx, each.id, step, ctx.membership.number, seq)
    row = decisions.to_change(tx, decision, seq, ctx.now)
    row.appeal_until = until
    if changed:
        row.outcome, row.adopted, row.won = now.outcome, now.adopted, now.won
        row.rationale_seq, row.decided_at = seq, ctx.now
    update_appeal_status(ctx, decision, seq)
    if changed:
        results.announce_again(ctx, get_poll(tx, decision))
    delivery_log.wake_participants(tx, decision.group_id, [each.raised_by for each in challenges], ctx.now)
    outcome = results.get_outcome(tx, get_poll(tx, decision)).word
    return Reply.of(cards.answered(outcome, [each.name for each in challenges], changed=changed))


def accept(ctx: CommandContext[UnitOfWork], command: Accept) -> Reply:
    decision, tx = command.decision, ctx.tx
    may_accept(ctx, decision)
    seq = audit.log_event(ctx, "decision.accepted", decision)
    for each in filter(is_awaiting_acceptance, list_own_appeals(ctx, decision)):
        appeals.settle(tx, each.id)
    update_appeal_status(ctx, decision, seq)
    return Reply.of(Text("Accepted. Thank you."))


def appeal(ctx: CommandContext[UnitOfWork], command: Appeal) -> Reply:
    decision, tx = command.decision, ctx.tx
    may_appeal(ctx, decision)
    next_body = find_next_appeal_stage(tx, decision)
    assert next_body is not None, "else it would have been refused"
    step, body = next_body
    facts = {"to": body.body} if body.body else {}
    seq = audit.log_event(ctx, "decision.appealed", decision, facts, reason=command.reason)
    for each in list_own_appeals(ctx, decision):
        appeals.settle(tx, each.id)
    due_at = _due_at(ctx, body) if body.support == 1 else None
    _add_contest(ctx, decision, seq, step, body, due_at)
    update_appeal_status(ctx, decision, seq)
    if due_at is not None:
        return Reply.of(cards.appealed(body, due_at, _ask_to_decide(ctx, decision, due_at)))
    if until := _appeal_until(ctx, decision):
        outbox.schedule_job(tx, "decision lapse", decision.key, until)
    return Reply.of(cards.appealed(body, None))


def _ask_to_decide(ctx: CommandContext[UnitOfWork], decision: Decision, due_at: datetime) -> list[str]:
    """Neutral facilitators are asked. Where there is none, coordinators can appoint one: returns their names."""
    able = deciders(ctx.tx, decision)
    appoint = [] if able else memberships.list_coordinators(ctx.tx, decision.group_id)
    participants = able or [seat.number for seat in appoint]
    delivery_log.wake_participants(ctx.tx, decision.group_id, participants, ctx.now)
    return [seat.name for seat in appoint]


def sign(ctx: CommandContext[UnitOfWork], command: Sign) -> Reply:
    """Once enough people support an appeal, somebody has to decide it."""
    decision, tx = command.decision, ctx.tx
    may_support(ctx, decision)
    appealed = next(
        each for each in list_current_appeals(tx, decision) if each.state == AppealStatus.GATHERING
    )
    seq = audit.log_event(ctx, "decision.signed", decision)
    appeals.support(tx, appealed.id, ctx.membership.number)
    count = 1 + len(appeals.supporters(tx, appealed.id))
    if count >= appealed.needs:
        ladder = bodies(group_rules.terms_of(tx, get_poll(tx, decision)).ladder)
        due_at = _due_at(ctx, ladder[appealed.step - 1])
        appeals.move(tx, appealed.id, AppealStatus.OPEN, due_at)
        outbox.cancel_jobs(tx, "decision lapse", decision.key)
        _ask_to_decide(ctx, decision, due_at)
    update_appeal_status(ctx, decision, seq)
    return Reply.of(phrases.supporters(count, appealed.needs))


def rule(ctx: CommandContext[UnitOfWork], command: Rule) -> Reply:
    decision, tx, ruling = command.decision, ctx.tx, command.disposition
    may_rule(ctx, decision)
    appealed, until = (
        filter_open_appeals(list_current_appeals(tx, decision))[-1],
        _appeal_until(ctx, decision),
    )
    facts = {
        "disposition": ruling.value,
        "appeal_until": audit_chain.format_timestamp(until) if until else "",
    }
    seq = audit.log_event(ctx, "decision.ruled", decision, facts, answer=command.text)
    confirmed = ruling is Ruling.CONFIRMED
    appeals.answer(tx, appealed.id, AppealStatus(ruling), ctx.membership.number, seq)
    decisions.to_change(tx, decision, seq, ctx.now).appeal_until = until
    update_appeal_status(ctx, decision, seq)
    if not confirmed:
        results.announce_again(ctx, get_poll(tx, decision))
    return Reply.of(cards.ruled(appealed.name, confirmed=confirmed))


# Shared


def _appeal_until(ctx: CommandContext[UnitOfWork], decision: Decision) -> datetime | None:
    """The end of the time in which members can appeal against what is answered or decided now."""
    length = group_rules.terms_of(ctx.tx, get_poll(ctx.tx, decision)).challenge
    return deadline(ctx.now, length) if length else None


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
    """A challenge (`step` 0), or an appeal to the `body` of that step. If nobody has answered by `due_at`, the caller
    hears that they can go on."""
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
    """Its state follows from all that was raised against it: several people may be at different steps."""
    raised = list_current_appeals(ctx.tx, decision)
    pending = [
        each
        for each in raised
        if each.state in (AppealStatus.OPEN, AppealStatus.GATHERING) and not each.settled
    ]
    if not raised:  # The last step has ended them all.
        state = DecisionStatus.SET_ASIDE
    elif pending:
        state = DecisionStatus.APPEALED if any(each.step for each in pending) else DecisionStatus.CHALLENGED
    else:
        state = DecisionStatus.ANSWERED if any(map(is_awaiting_acceptance, raised)) else DecisionStatus.STANDS
    decisions.to_change(ctx.tx, decision, seq, ctx.now).state = state
    if state is DecisionStatus.SET_ASIDE:
        suspend_actions(ctx, decision)
    outbox.refresh_cards(ctx.tx, "poll card", decision.poll_key)
    _restore_replaced(ctx, decision)


def _restore_replaced(ctx: CommandContext[UnitOfWork], changed: Decision) -> None:
    """Only what the group has adopted replaces a decision. When that falls, the earlier one holds again."""
    tx = ctx.tx
    for later in filter(None, (changed, decisions.find_by_number(tx, changed.group_id, changed.number))):
        earlier = decisions.replaced_by(tx, later.id)
        if not earlier or results.get_outcome(tx, get_poll(tx, later)).adopted:
            continue
        for _, (first, *parts) in groupby(earlier, lambda each: each.changed_seq):
            seq = audit.log_event(ctx, "decision.restored", first, {"was": later.short}, by=None)
            for each in (first, *parts):
                state = (
                    DecisionStatus.ANSWERED
                    if any(map(is_awaiting_acceptance, list_current_appeals(tx, each)))
                    else DecisionStatus.STANDS
                )
                row = decisions.to_change(tx, each, seq, ctx.now)
                row.state, row.replaced_by_id = state, None
            ctx.emit(SuspensionEnded(first.key))
            results.announce_again(ctx, get_poll(tx, first))
            outbox.refresh_cards(tx, "poll card", first.poll_key)
