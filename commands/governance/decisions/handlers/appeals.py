"""Challenges and appeals. Members challenge an outcome, and the person who declared it answers. They can appeal against
that answer, and somebody neutral decides."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from itertools import groupby

from bot.errors import Refusal, not_allowed
from bot.framework.feature import Call, SuspensionEnded
from bot.i18n import At, Code, Text
from bot.models import audit_chain
from bot.models.charter_values import LadderStep
from bot.models.interactions import Reply
from bot.rendering import phrases
from commands.governance.decisions.commands import Accept, Answer, Appeal, Challenge, Lapse, Rule, Sign
from commands.governance.decisions.handlers.determination import (
    Declared,
    must_be_in_force,
    outcome_facts,
    poll_of,
    read_outcome,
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
from storage.decisions.appeals import Contest, ContestRow, Step
from storage.decisions.decisions import Decision, DecisionState
from storage.engine import outbox
from storage.members import memberships
from storage.session import Session

# Guards: each raises Refusal for a step that is not possible. Such a step is not offered either.


def _must_be_declared(call: Call[Session], decision: Decision) -> None:
    must_be_in_force(call, decision)
    if not decision.is_declared:
        raise Refusal(Text("The votes decided this. You can add a minority view."))
    if call.seat.number == decision.declared_by:
        raise not_allowed(Text("You declared this outcome yourself."))


def may_challenge(call: Call[Session], decision: Decision) -> None:
    """Each member can challenge an outcome once."""
    _must_be_declared(call, decision)
    if not decision.outcome:
        first = decisions.of_parts(call.tx, decision.poll_id)[0]
        raise Refusal(Text("Challenge one part of it, such as {part}.", part=Code(first.short)))
    if _own(call, decision):
        raise Refusal(Text("You have challenged this outcome already."))
    if decision.state == DecisionState.APPEALED:
        raise Refusal(Text("There is an appeal against this outcome already."))
    _must_be_in_time(call, decision, decision.challenge_until)


def _current(tx: Session, decision: Decision) -> list[Contest]:
    return appeals.current(appeals.of(tx, decision.id))


def _own(call: Call[Session], decision: Decision) -> list[Contest]:
    """What the caller has raised against it."""
    return [each for each in _current(call.tx, decision) if each.raised_by == call.seat.number]


def _must_be_in_time(call: Call[Session], decision: Decision, until: datetime | None) -> None:
    if until is None or call.at < until:
        return
    text = Text("Too late: this was possible until {until}.", until=At(until))
    if source := group_rules.source_of(call.tx, poll_of(call.tx, decision), "challenge"):
        text = Text("Too late: this was possible until {until} ({source}).", until=At(until), source=source)
    raise Refusal(text)


def may_answer(call: Call[Session], decision: Decision) -> None:
    """The person who declared it answers. If they have left or are late, another neutral facilitator can."""
    challenges = _open(_current(call.tx, decision))
    if decision.state != DecisionState.CHALLENGED or not challenges:
        raise Refusal(Text("Nobody waits for an answer here."))
    if call.seat.number in answerers(call.tx, decision):
        return
    late = any(each.due_at is not None and call.at >= each.due_at for each in challenges)
    has_left = memberships.by_number(call.tx, decision.group_id, decision.declared_by) is None
    if not (late or has_left) or call.seat.number not in deciders(call.tx, decision, appeal=False):
        raise not_allowed(Text("{name} answers this challenge.", name=results.declarer_name(decision)))


def answerers(tx: Session, decision: Decision) -> list[int]:
    """Who answers a challenge: who declared the outcome, or could have where it was declared by itself."""
    if decision.declared_by:
        return [decision.declared_by]
    challengers = {each.raised_by for each in _current(tx, decision)}
    able = (seat.number for seat in determination.declarers(tx, poll_of(tx, decision)))
    return [number for number in able if number not in challengers] or deciders(tx, decision, appeal=False)


def may_accept(call: Call[Session], decision: Decision) -> None:
    must_be_in_force(call, decision)
    if not any(map(_waits, _own(call, decision))):
        raise Refusal(Text("No answer waits for you here."))


def _waits(contest: Contest) -> bool:
    """Whether a challenge was answered, and the person who challenged has not said what they think of it."""
    return contest.state in (Step.KEPT, Step.CHANGED) and not contest.settled


def may_appeal(call: Call[Session], decision: Decision) -> None:
    """The person who challenged can appeal: against the answer, against the decision on their last appeal, or because
    nobody decided in time."""
    _must_be_declared(call, decision)
    own = [each for each in _own(call, decision) if not each.settled]
    if not own and decision.state != DecisionState.APPEALED:
        raise Refusal(Text("An appeal goes against the answer to a challenge. Challenge the outcome first."))
    if not own or own[-1].state == Step.GATHERING:
        raise Refusal(Text("There is an appeal against this outcome already."))
    last = own[-1]
    if last.state == Step.OPEN and last.due_at is not None and call.at < last.due_at:
        name = phrases.appeal_body(last.body) if last.step else results.declarer_name(decision)
        raise Refusal(Text("{name} has until {due} to answer.", name=name, due=At(last.due_at)))
    if _next_body(call.tx, decision) is None:
        raise Refusal(Text("There is no further appeal. You can add a minority view."))
    if last.state != Step.OPEN:
        _must_be_in_time(call, decision, decision.appeal_until)


def may_support(call: Call[Session], decision: Decision) -> None:
    gathering = [each for each in _current(call.tx, decision) if each.state == Step.GATHERING]
    if not gathering:
        raise Refusal(Text("No appeal needs support here."))
    appeal, number = gathering[-1], call.seat.number
    if number == decision.declared_by:
        raise not_allowed(Text("You declared this outcome yourself."))
    if number in (appeal.raised_by, *(each.participant for each in appeals.supporters(call.tx, appeal.id))):
        raise Refusal(Text("You support this appeal already."))


def may_rule(call: Call[Session], decision: Decision) -> None:
    """Only neutral facilitators. They write down what the body decided."""
    if decision.state != DecisionState.APPEALED or not _open(_current(call.tx, decision)):
        raise Refusal(Text("No appeal waits for a decision here."))
    if call.seat.number not in deciders(call.tx, decision):
        raise not_allowed(Text("Only a neutral facilitator can decide an appeal."))


def deciders(tx: Session, decision: Decision, *, appeal: bool = True) -> list[int]:
    """Facilitators who did not declare or contest it, ask the question, object or declare an interest. Nobody decides
    an `appeal` against their own answer."""
    involved = {decision.declared_by}
    for contest in appeals.of(tx, decision.id):
        involved |= {contest.raised_by, *(each.participant for each in appeals.supporters(tx, contest.id))}
        if appeal and not contest.step:
            involved.add(contest.answered_by)
    poll = poll_of(tx, decision)
    numbers = (seat.number for seat in memberships.facilitators(tx, decision.group_id))
    return [
        each
        for each in numbers
        if each not in involved and determination.why_not_neutral(tx, poll, each) is None
    ]


def _open(rows: Iterable[Contest]) -> list[Contest]:
    return [each for each in rows if each.state == Step.OPEN and not each.settled]


def _next_body(tx: Session, decision: Decision) -> tuple[int, LadderStep] | None:
    """Who would decide the next appeal, with the number of that step. None where the rules have nobody else. Nobody is
    asked twice."""
    ladder = bodies(group_rules.terms_of(tx, poll_of(tx, decision)).ladder)
    steps = [each.step for each in _current(tx, decision) if each.state in (Step.CONFIRMED, Step.OPEN)]
    step = max(steps, default=0)
    return (step + 1, ladder[step]) if step < len(ladder) else None


def can_appeal_further(tx: Session, decision: Decision) -> bool:
    """Whether the rules have another body to appeal to."""
    return _next_body(tx, decision) is not None


# What happens


def challenge(call: Call[Session], command: Challenge) -> Reply:
    """The outcome stands until the challenge is answered."""
    decision, tx = command.decision, call.tx
    may_challenge(call, decision)
    due_at = deadline(call.at, answer_within(group_rules.terms_of(tx, poll_of(tx, decision)).ladder))
    seq = audit.note(call, "decision.challenged", decision, reason=command.reason)
    _add_contest(call, decision, seq, 0, LadderStep(""), due_at)
    _change(call, decision, seq)
    delivery_log.wake_participants(tx, decision.group_id, answerers(tx, decision), call.at)
    return Reply.of(cards.challenged(decision, due_at))


def answer(call: Call[Session], command: Answer) -> Reply:
    """The outcome stays, with reasons, or it is another one from now on."""
    decision, tx = command.decision, call.tx
    before = Declared(decision.outcome, decision.adopted, decision.won)
    may_answer(call, decision)
    word = command.designation.removeprefix(cards.AS_IT_IS) or decision.outcome
    now = before
    if word != decision.outcome or command.means:
        now = read_outcome(call, poll_of(tx, decision), word, command.means)
    changed, until = now != before, _appeal_until(call, decision)
    facts = {**outcome_facts(now), "appeal_until": audit_chain.stamp(until) if until else ""}
    why = command.text if changed else ""
    seq = audit.note(call, "decision.answered", decision, facts, answer=command.text, rationale=why)
    challenges = _open(_current(tx, decision))
    for each in challenges:
        step = Step.CHANGED if changed else Step.KEPT
        appeals.answer(tx, each.id, step, call.seat.number, seq)
    row = decisions.to_change(tx, decision, seq, call.at)
    row.appeal_until = until
    if changed:
        row.outcome, row.adopted, row.won = now.outcome, now.adopted, now.won
        row.rationale_seq, row.decided_at = seq, call.at
    _change(call, decision, seq)
    if changed:
        results.announce_again(call, poll_of(tx, decision))
    delivery_log.wake_participants(tx, decision.group_id, [each.raised_by for each in challenges], call.at)
    outcome = results.outcome_of(tx, poll_of(tx, decision)).word
    return Reply.of(cards.answered(outcome, [each.name for each in challenges], changed=changed))


def accept(call: Call[Session], command: Accept) -> Reply:
    decision, tx = command.decision, call.tx
    may_accept(call, decision)
    seq = audit.note(call, "decision.accepted", decision)
    for each in filter(_waits, _own(call, decision)):
        appeals.settle(tx, each.id)
    _change(call, decision, seq)
    return Reply.of(Text("Accepted. Thank you."))


def appeal(call: Call[Session], command: Appeal) -> Reply:
    decision, tx = command.decision, call.tx
    may_appeal(call, decision)
    next_body = _next_body(tx, decision)
    assert next_body is not None, "else it would have been refused"
    step, body = next_body
    facts = {"to": body.body} if body.body else {}
    seq = audit.note(call, "decision.appealed", decision, facts, reason=command.reason)
    for each in _own(call, decision):
        appeals.settle(tx, each.id)
    due_at = _due_at(call, body) if body.support == 1 else None
    _add_contest(call, decision, seq, step, body, due_at)
    _change(call, decision, seq)
    if due_at is not None:
        return Reply.of(cards.appealed(body, due_at, _ask_to_decide(call, decision, due_at)))
    if until := _appeal_until(call, decision):
        outbox.add_timer(tx, "decision lapse", decision.key, until)
    return Reply.of(cards.appealed(body, None))


def _ask_to_decide(call: Call[Session], decision: Decision, due_at: datetime) -> list[str]:
    """Neutral facilitators are asked. Where there is none, coordinators can appoint one: returns their names."""
    able = deciders(call.tx, decision)
    appoint = [] if able else memberships.coordinators(call.tx, decision.group_id)
    participants = able or [seat.number for seat in appoint]
    delivery_log.wake_participants(call.tx, decision.group_id, participants, call.at)
    return [seat.name for seat in appoint]


def sign(call: Call[Session], command: Sign) -> Reply:
    """Once enough people support an appeal, somebody has to decide it."""
    decision, tx = command.decision, call.tx
    may_support(call, decision)
    appealed = next(each for each in _current(tx, decision) if each.state == Step.GATHERING)
    seq = audit.note(call, "decision.signed", decision)
    appeals.support(tx, appealed.id, call.seat.number)
    count = 1 + len(appeals.supporters(tx, appealed.id))
    if count >= appealed.needs:
        ladder = bodies(group_rules.terms_of(tx, poll_of(tx, decision)).ladder)
        due_at = _due_at(call, ladder[appealed.step - 1])
        appeals.move(tx, appealed.id, Step.OPEN, due_at)
        outbox.cancel_timers(tx, "decision lapse", decision.key)
        _ask_to_decide(call, decision, due_at)
    _change(call, decision, seq)
    return Reply.of(phrases.supporters(count, appealed.needs))


def rule(call: Call[Session], command: Rule) -> Reply:
    decision, tx, ruling = command.decision, call.tx, command.disposition
    may_rule(call, decision)
    appealed, until = _open(_current(tx, decision))[-1], _appeal_until(call, decision)
    facts = {"disposition": ruling.value, "appeal_until": audit_chain.stamp(until) if until else ""}
    seq = audit.note(call, "decision.ruled", decision, facts, answer=command.text)
    confirmed = ruling is Ruling.CONFIRMED
    appeals.answer(tx, appealed.id, Step(ruling), call.seat.number, seq)
    decisions.to_change(tx, decision, seq, call.at).appeal_until = until
    _change(call, decision, seq)
    if not confirmed:
        results.announce_again(call, poll_of(tx, decision))
    return Reply.of(cards.ruled(appealed.name, confirmed=confirmed))


def lapse(call: Call[Session], command: Lapse) -> Reply:
    """A timer ends an appeal that too few people supported."""
    decision, tx = command.decision, call.tx
    for each in _current(tx, decision):
        if each.state == Step.GATHERING:
            seq = audit.note(call, "decision.lapsed", decision, by=None)
            appeals.move(tx, each.id, Step.LAPSED, None)
            _change(call, decision, seq)
    return Reply(())


# Shared


def _appeal_until(call: Call[Session], decision: Decision) -> datetime | None:
    """The end of the time in which members can appeal against what is answered or decided now."""
    length = group_rules.terms_of(call.tx, poll_of(call.tx, decision)).challenge
    return deadline(call.at, length) if length else None


def _due_at(call: Call[Session], body: LadderStep) -> datetime:
    return deadline(call.at, body.within or ANSWER_WITHIN)


def _add_contest(
    call: Call[Session], decision: Decision, seq: int, step: int, body: LadderStep, due_at: datetime | None
) -> None:
    """A challenge (`step` 0), or an appeal to the `body` of that step. If nobody has answered by `due_at`, the caller
    hears that they can go on."""
    row = ContestRow(
        group_id=decision.group_id,
        decision_id=decision.id,
        step=step,
        body=body.body,
        state=Step.OPEN if body.support == 1 else Step.GATHERING,
        raised_by=call.seat.number,
        reason_seq=seq,
        needs=body.support,
        due_at=due_at,
    )
    call.tx.add(row)
    if due_at is not None and call.person.id is not None:
        delivery_log.wake(call.tx, call.person.id, due_at)


def _change(call: Call[Session], decision: Decision, seq: int) -> None:
    """Its state follows from all that was raised against it: several people may be at different steps."""
    raised = _current(call.tx, decision)
    pending = [each for each in raised if each.state in (Step.OPEN, Step.GATHERING) and not each.settled]
    if not raised:  # The last step has ended them all.
        state = DecisionState.SET_ASIDE
    elif pending:
        state = DecisionState.APPEALED if any(each.step for each in pending) else DecisionState.CHALLENGED
    else:
        state = DecisionState.ANSWERED if any(map(_waits, raised)) else DecisionState.STANDS
    decisions.to_change(call.tx, decision, seq, call.at).state = state
    if state is DecisionState.SET_ASIDE:
        suspend_actions(call, decision)
    outbox.refresh_cards(call.tx, "poll card", decision.poll_key)
    _restore_replaced(call, decision)


def _restore_replaced(call: Call[Session], changed: Decision) -> None:
    """Only what the group has adopted replaces a decision. When that falls, the earlier one holds again."""
    tx = call.tx
    for later in filter(None, (changed, decisions.by_number(tx, changed.group_id, changed.number))):
        earlier = decisions.replaced_by(tx, later.id)
        if not earlier or results.outcome_of(tx, poll_of(tx, later)).adopted:
            continue
        for _, (first, *parts) in groupby(earlier, lambda each: each.changed_seq):
            seq = audit.note(call, "decision.restored", first, {"was": later.short}, by=None)
            for each in (first, *parts):
                state = (
                    DecisionState.ANSWERED if any(map(_waits, _current(tx, each))) else DecisionState.STANDS
                )
                row = decisions.to_change(tx, each, seq, call.at)
                row.state, row.replaced_by_id = state, None
            call.emit(SuspensionEnded(first.key))
            results.announce_again(call, poll_of(tx, first))
            outbox.refresh_cards(tx, "poll card", first.poll_key)
