"""Challenges and appeals. Members challenge an outcome, and the person who declared it answers. They can appeal against
that answer, and somebody neutral decides."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from itertools import groupby

from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.framework.events import SuspensionEnded
from bot.i18n import Code, ShortDateTime, Text
from bot.models import audit_chain
from bot.models.charter_values import AppealStage
from bot.models.interactions import Reply
from bot.rendering import phrases
from commands.governance.decisions.commands import Accept, Answer, Appeal, Challenge, Rule, Sign
from commands.governance.decisions.handlers.determination import (
    Declared,
    get_poll,
    outcome_facts,
    read_outcome,
    require_in_force,
)
from commands.governance.decisions.handlers.suspension import suspend_actions
from commands.governance.decisions.rules import ANSWER_WITHIN, Ruling, answer_within, bodies, deadline
from commands.governance.decisions.views import cards
from commands.polls.api import results
from commands.polls.api.opening import group_rules
from commands.polls.api.results import determination
from storage import audit
from storage.account import delivery_log
from storage.decisions import appeals, decisions
from storage.decisions.appeals import AppealCase, AppealStatus, ContestRow
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.members import memberships
from storage.session import UnitOfWork

# Guards: each raises Refusal for a step that is not possible. Such a step is not offered either.


def _must_be_declared(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    require_in_force(ctx, decision)
    if not decision.is_declared:
        raise CommandError(Text("The votes decided this. You can add a minority view."))
    if ctx.membership.number == decision.declared_by:
        raise permission_denied(Text("You declared this outcome yourself."))


def may_challenge(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Each member can challenge an outcome once."""
    _must_be_declared(ctx, decision)
    if not decision.outcome:
        first = decisions.of_parts(ctx.tx, decision.poll_id)[0]
        raise CommandError(Text("Challenge one part of it, such as {part}.", part=Code(first.short)))
    if _own(ctx, decision):
        raise CommandError(Text("You have challenged this outcome already."))
    if decision.state == DecisionStatus.APPEALED:
        raise CommandError(Text("There is an appeal against this outcome already."))
    _must_be_in_time(ctx, decision, decision.challenge_until)


def list_current_appeals(tx: UnitOfWork, decision: Decision) -> list[AppealCase]:
    return appeals.current(appeals.list_for_decision(tx, decision.id))


def _own(ctx: CommandContext[UnitOfWork], decision: Decision) -> list[AppealCase]:
    """What the caller has raised against it."""
    return [
        each for each in list_current_appeals(ctx.tx, decision) if each.raised_by == ctx.membership.number
    ]


def _must_be_in_time(ctx: CommandContext[UnitOfWork], decision: Decision, until: datetime | None) -> None:
    if until is None or ctx.now < until:
        return
    text = Text("Too late: this was possible until {until}.", until=ShortDateTime(until))
    if source := group_rules.source_of(ctx.tx, get_poll(ctx.tx, decision), "challenge"):
        text = Text(
            "Too late: this was possible until {until} ({source}).", until=ShortDateTime(until), source=source
        )
    raise CommandError(text)


def may_answer(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """The person who declared it answers. If they have left or are late, another neutral facilitator can."""
    challenges = _open(list_current_appeals(ctx.tx, decision))
    if decision.state != DecisionStatus.CHALLENGED or not challenges:
        raise CommandError(Text("Nobody waits for an answer here."))
    if ctx.membership.number in answerers(ctx.tx, decision):
        return
    late = any(each.due_at is not None and ctx.now >= each.due_at for each in challenges)
    has_left = memberships.find_by_number(ctx.tx, decision.group_id, decision.declared_by) is None
    if not (late or has_left) or ctx.membership.number not in deciders(ctx.tx, decision, appeal=False):
        raise permission_denied(Text("{name} answers this challenge.", name=results.declarer_name(decision)))


def answerers(tx: UnitOfWork, decision: Decision) -> list[int]:
    """Who answers a challenge: who declared the outcome, or could have where it was declared by itself."""
    if decision.declared_by:
        return [decision.declared_by]
    challengers = {each.raised_by for each in list_current_appeals(tx, decision)}
    able = (seat.number for seat in determination.declarers(tx, get_poll(tx, decision)))
    return [number for number in able if number not in challengers] or deciders(tx, decision, appeal=False)


def may_accept(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    require_in_force(ctx, decision)
    if not any(map(_waits, _own(ctx, decision))):
        raise CommandError(Text("No answer waits for you here."))


def _waits(contest: AppealCase) -> bool:
    """Whether a challenge was answered, and the person who challenged has not said what they think of it."""
    return contest.state in (AppealStatus.KEPT, AppealStatus.CHANGED) and not contest.settled


def may_appeal(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """The person who challenged can appeal: against the answer, against the decision on their last appeal, or because
    nobody decided in time."""
    _must_be_declared(ctx, decision)
    own = [each for each in _own(ctx, decision) if not each.settled]
    if not own and decision.state != DecisionStatus.APPEALED:
        raise CommandError(
            Text("An appeal goes against the answer to a challenge. Challenge the outcome first.")
        )
    if not own or own[-1].state == AppealStatus.GATHERING:
        raise CommandError(Text("There is an appeal against this outcome already."))
    last = own[-1]
    if last.state == AppealStatus.OPEN and last.due_at is not None and ctx.now < last.due_at:
        name = phrases.appeal_body(last.body) if last.step else results.declarer_name(decision)
        raise CommandError(
            Text("{name} has until {due} to answer.", name=name, due=ShortDateTime(last.due_at))
        )
    if _next_body(ctx.tx, decision) is None:
        raise CommandError(Text("There is no further appeal. You can add a minority view."))
    if last.state != AppealStatus.OPEN:
        _must_be_in_time(ctx, decision, decision.appeal_until)


def may_support(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    gathering = [
        each for each in list_current_appeals(ctx.tx, decision) if each.state == AppealStatus.GATHERING
    ]
    if not gathering:
        raise CommandError(Text("No appeal needs support here."))
    appeal, number = gathering[-1], ctx.membership.number
    if number == decision.declared_by:
        raise permission_denied(Text("You declared this outcome yourself."))
    if number in (appeal.raised_by, *(each.participant for each in appeals.supporters(ctx.tx, appeal.id))):
        raise CommandError(Text("You support this appeal already."))


def may_rule(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Only neutral facilitators. They write down what the body decided."""
    if decision.state != DecisionStatus.APPEALED or not _open(list_current_appeals(ctx.tx, decision)):
        raise CommandError(Text("No appeal waits for a decision here."))
    if ctx.membership.number not in deciders(ctx.tx, decision):
        raise permission_denied(Text("Only a neutral facilitator can decide an appeal."))


def deciders(tx: UnitOfWork, decision: Decision, *, appeal: bool = True) -> list[int]:
    """Facilitators who did not declare or contest it, ask the question, object or declare an interest. Nobody decides
    an `appeal` against their own answer."""
    involved = {decision.declared_by}
    for contest in appeals.list_for_decision(tx, decision.id):
        involved |= {contest.raised_by, *(each.participant for each in appeals.supporters(tx, contest.id))}
        if appeal and not contest.step:
            involved.add(contest.answered_by)
    poll = get_poll(tx, decision)
    numbers = (seat.number for seat in memberships.list_facilitators(tx, decision.group_id))
    return [
        each
        for each in numbers
        if each not in involved and determination.why_not_neutral(tx, poll, each) is None
    ]


def _open(rows: Iterable[AppealCase]) -> list[AppealCase]:
    return [each for each in rows if each.state == AppealStatus.OPEN and not each.settled]


def _next_body(tx: UnitOfWork, decision: Decision) -> tuple[int, AppealStage] | None:
    """Who would decide the next appeal, with the number of that step. None where the rules have nobody else. Nobody is
    asked twice."""
    ladder = bodies(group_rules.terms_of(tx, get_poll(tx, decision)).ladder)
    steps = [
        each.step
        for each in list_current_appeals(tx, decision)
        if each.state in (AppealStatus.CONFIRMED, AppealStatus.OPEN)
    ]
    step = max(steps, default=0)
    return (step + 1, ladder[step]) if step < len(ladder) else None


def can_appeal_further(tx: UnitOfWork, decision: Decision) -> bool:
    """Whether the rules have another body to appeal to."""
    return _next_body(tx, decision) is not None


# What happens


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
    challenges = _open(list_current_appeals(tx, decision))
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
    for each in filter(_waits, _own(ctx, decision)):
        appeals.settle(tx, each.id)
    update_appeal_status(ctx, decision, seq)
    return Reply.of(Text("Accepted. Thank you."))


def appeal(ctx: CommandContext[UnitOfWork], command: Appeal) -> Reply:
    decision, tx = command.decision, ctx.tx
    may_appeal(ctx, decision)
    next_body = _next_body(tx, decision)
    assert next_body is not None, "else it would have been refused"
    step, body = next_body
    facts = {"to": body.body} if body.body else {}
    seq = audit.log_event(ctx, "decision.appealed", decision, facts, reason=command.reason)
    for each in _own(ctx, decision):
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
    appealed, until = _open(list_current_appeals(tx, decision))[-1], _appeal_until(ctx, decision)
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
        state = DecisionStatus.ANSWERED if any(map(_waits, raised)) else DecisionStatus.STANDS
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
                    if any(map(_waits, list_current_appeals(tx, each)))
                    else DecisionStatus.STANDS
                )
                row = decisions.to_change(tx, each, seq, ctx.now)
                row.state, row.replaced_by_id = state, None
            ctx.emit(SuspensionEnded(first.key))
            results.announce_again(ctx, get_poll(tx, first))
            outbox.refresh_cards(tx, "poll card", first.poll_key)
