"""What a closed poll leads to: a decision at once, or an outcome that a person declares. The rules of the poll name the
possible outcomes."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from itertools import islice

from bot.errors import CommandError, invalid_argument
from bot.framework.context import CommandContext
from bot.framework.events import PollEnded, PollEnding, SuspensionEnded
from bot.framework.feature import passes_guard
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.frozen import frozen
from bot.i18n import Text, join_and
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from commands.governance.decisions.commands import REQUEST_PROGRESS_JOB, Determine
from commands.governance.decisions.lookup import NOT_ADOPTED, known_outcomes
from commands.governance.decisions.permissions import require_can_determine
from commands.governance.decisions.rules import (
    ANSWER_WITHIN,
    FOLLOW_UP_EVERY,
    Cause,
    deadline,
    find_outcome,
    why_excluded,
)
from commands.governance.decisions.views import cards
from commands.polls.api import results
from commands.polls.api.opening import group_rules
from commands.polls.api.results import determination, meaning
from storage import audit
from storage.account import delivery_log
from storage.db import short_ids
from storage.db.base import short_id
from storage.db.normalize import normalize_name
from storage.decisions import decisions, implementation
from storage.decisions.decisions import Decision, DecisionRow, DecisionStatus
from storage.engine import outbox
from storage.polls import closed, pending_outcomes, polls
from storage.polls.polls import Poll, PollBase
from storage.session import UnitOfWork

LATEST = 5
"""Outcomes that `/outcome` shows."""


def poll_ended(ctx: CommandContext[UnitOfWork], event: PollEnded) -> None:
    """Where the rules leave the outcome to a person, that person is asked. Otherwise what passes is a decision, if
    it binds the group."""
    tx, at, poll = ctx.tx, ctx.now, polls.find_in_any_group(ctx.tx, event.key)
    assert poll is not None, "a poll that was just closed"
    if event.ending is PollEnding.WITHDRAWN:
        return
    if determination.leaves_outcome(poll):
        if _declare_unopposed(ctx, poll):
            return
        due_at = deadline(at, group_rules.terms_of(tx, poll).determination or ANSWER_WITHIN)
        pending_outcomes.keep(tx, poll.id, poll.group_id, at, due_at)
        pending_outcomes.keep_parts(tx, poll.id)
        for seat in determination.declarers(tx, poll):
            delivery_log.wake(tx, seat.person_id, at)
            delivery_log.wake(tx, seat.person_id, due_at)
    elif event.ending is PollEnding.PASSED and poll.binding:
        number = short_ids.next_number(tx, poll.group_id, "decision")
        facts: dict[str, AuditValue] = {"poll": poll.short}
        if won := determination.winning_answers(poll):
            facts["answers"] = list(won)
        adopted = [row.poll for row in closed.parts(tx, poll.id) if results.get_outcome(tx, row).adopted]
        if adopted:
            facts["parts"] = [part.part for part in adopted]
        about = audit.NewEntity(poll.group_id, f"D-{number}")
        seq = audit.log_event(ctx, "decision.adopted", about, facts, by=None)
        _add(ctx, (poll, *adopted), number, seq)


def _declare_unopposed(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """What a meeting agreed on and nobody opposed is declared by itself, in the first word of the rules that adopts it.
    False: a person has to do it."""
    tx, evidence = ctx.tx, results.unopposed(ctx.tx, poll, ctx.now)
    if evidence is None:
        return False
    known = known_outcomes(tx, poll)
    word = next((each for each in known if meaning(each) and not why_excluded(each, known, evidence)), None)
    if word is None:
        return False
    number, length = (
        short_ids.next_number(tx, poll.group_id, "decision"),
        group_rules.terms_of(tx, poll).challenge,
    )
    until = deadline(ctx.now, length) if length else None
    facts = {"poll": poll.short, "meeting": poll.agreed_in, **outcome_facts(Declared(word, adopted=True))}
    if until:
        facts["challenge_until"] = audit_chain.format_timestamp(until)
    seq = audit.log_event(
        ctx, "decision.unopposed", audit.NewEntity(poll.group_id, f"D-{number}"), facts, by=None
    )
    (row,) = _add(ctx, [poll], number, seq)
    row.outcome, row.challenge_until = word, until
    return True


def _add(
    ctx: CommandContext[UnitOfWork], asked: Sequence[PollBase], number: int, seq: int
) -> list[DecisionRow]:
    """Add a decision for each poll or item, as its votes decided, and return the rows."""
    rows = [
        DecisionRow(
            key=ctx.generate_key(),
            group_id=poll.group_id,
            poll_id=poll.id,
            number=number,
            part=poll.part,
            won=determination.winning_answers(poll),
            decided_at=ctx.now,
            changed_seq=seq,
            changed_at=ctx.now,
        )
        for poll in asked
    ]
    ctx.tx.add_all(rows)
    for row, poll in zip(rows, asked, strict=True):
        if poll.parts or (not poll.part and implementation.actions(ctx.tx, poll.group_id, poll.id)):
            outbox.schedule_job(ctx.tx, REQUEST_PROGRESS_JOB, row.key, ctx.now + FOLLOW_UP_EVERY)
    return rows


@frozen
class Declared:
    """An outcome in its word, and what it means: adopted or not, or the answers that won."""

    outcome: str
    adopted: bool
    won: tuple[str, ...] = ()


def read_outcome(ctx: CommandContext[UnitOfWork], poll: Poll, typed: str, means: str) -> Declared:
    """The outcome that was typed. Raises CommandError where its word does not say what comes of the proposal, and `means`
    does not either."""
    outcome = _read_word(ctx, poll, typed)
    choices = determination.meanings(poll, outcome)
    if not choices:
        has_casting_vote = outcome in determination.tied_answers(poll)
        won = (outcome,) if has_casting_vote else ()
        return Declared(outcome, adopted=has_casting_vote or meaning(outcome) is True, won=won)
    named = {
        normalize_name(label): choice for choice in choices for label in (choice, *results.called(choice))
    }
    chosen = named.get(normalize_name(means))
    if chosen is None:
        offered = ((results.outcome_name(choice), choice) for choice in choices)
        raise invalid_argument("means", Text("What does it mean?"), *offered)
    won = (chosen,) if chosen in poll.options else ()
    return Declared(outcome, adopted=chosen != NOT_ADOPTED, won=won)


def _read_word(ctx: CommandContext[UnitOfWork], poll: Poll, typed: str) -> str:
    """The word of the outcome. Raises CommandError where there is none such, or where votes contradict it."""
    known, word = known_outcomes(ctx.tx, poll), normalize_name(typed)
    chosen = find_outcome(typed, known) or next(
        (each for each in known if word in results.called(each)), None
    )
    if chosen is None:
        names = join_and(*map(results.outcome_name, known))
        text = Text("“{typed}” is not an outcome here. Choose one of {there}.", typed=typed, there=names)
        raise invalid_argument("designation", text)
    if why := why_excluded(chosen, known, determination.evidence(ctx.tx, poll)):
        outcome = results.outcome_name(chosen)
        text = Text("“{outcome}” does not fit. {why}", outcome=outcome, why=why)
        if why is Cause.UNHEARD:
            raise CommandError(text, buttons=results.answer_buttons(ctx.tx, poll.group_id, poll.id))
        raise invalid_argument("designation", text)
    return chosen


def outcome_facts(declared: Declared) -> dict[str, AuditValue]:
    """For the record."""
    facts: dict[str, AuditValue] = {
        "outcome": declared.outcome,
        "adopted": "yes" if declared.adopted else "no",
    }
    return {**facts, "answers": list(declared.won)} if declared.won else facts


# It is declared


def declare(ctx: CommandContext[UnitOfWork], command: Determine) -> Reply:
    poll, tx = command.poll, ctx.tx
    require_can_determine(ctx, poll)
    typed, reasons = command.designation, command.rationale
    if not reasons:
        raise invalid_argument("rationale", Text("Say how you weighed the objections."))
    declared = read_outcome(ctx, poll, typed, command.means)
    before, length = decisions.of_poll(tx, poll.id), group_rules.terms_of(tx, poll).challenge
    until = deadline(ctx.now, length) if length else None
    number = before.number if before else number_of(tx, poll)
    facts: dict[str, AuditValue] = {"poll": poll.short, **outcome_facts(declared)}
    if until:
        facts["challenge_until"] = audit_chain.format_timestamp(until)
    about = audit.NewEntity(poll.group_id, short_id("D", number, poll.part))
    seq = audit.log_event(ctx, "decision.determined", about, facts, rationale=reasons)
    store(ctx, [poll], number, seq, declared, until, before)
    pending_outcomes.forget(tx, poll.id)
    if poll.part_of is None or before is not None:
        results.announce_again(ctx, poll)
    else:
        settle_whole(ctx, polls.get_parent_poll(tx, poll), seq, None, has_reasons=False)
    outbox.refresh_cards(tx, "poll card", poll.key)
    return Reply.of(cards.declared(poll, results.get_outcome(tx, poll).word, until))


def number_of(tx: UnitOfWork, poll: Poll) -> int:
    """The number of a new decision. The parts of a whole share one."""
    others = decisions.of_parts(tx, poll.part_of or poll.id)
    return others[0].number if others else short_ids.next_number(tx, poll.group_id, "decision")


def store(
    ctx: CommandContext[UnitOfWork],
    asked: Sequence[Poll],
    number: int,
    seq: int,
    declared: Declared,
    until: datetime | None,
    before: Decision | None = None,
) -> None:
    """The entry `seq` of the record declares this outcome of a poll, or of parts. `before` was set aside."""
    rows = [decisions.to_change(ctx.tx, before, seq, ctx.now)] if before else _add(ctx, asked, number, seq)
    for row in rows:
        row.outcome, row.adopted, row.won = declared.outcome, declared.adopted, declared.won
        row.declared_by, row.rationale_seq, row.challenge_until = ctx.membership.number, seq, until
        row.state, row.decided_at, row.appeal_until = DecisionStatus.STANDS, ctx.now, None
    if before is not None:
        ctx.emit(SuspensionEnded(before.key))


def settle_whole(
    ctx: CommandContext[UnitOfWork], whole: Poll, seq: int, until: datetime | None, *, has_reasons: bool
) -> None:
    """Once no part waits, the decision on the whole is written and announced. It has no outcome of its own, so it never
    has to follow its parts. `has_reasons`: those in the entry `seq` are for the whole, not for its last part."""
    known = decisions.of_parts(ctx.tx, whole.id)
    if len(known) < sum(part.state == "closed" for part in polls.list_items(ctx.tx, whole.id)):
        return
    (row,) = _add(ctx, [whole], known[0].number, seq)
    row.declared_by, row.rationale_seq, row.challenge_until = (
        ctx.membership.number,
        seq if has_reasons else 0,
        until,
    )
    pending_outcomes.forget(ctx.tx, whole.id)
    results.announce_again(ctx, whole)


def waiting_outcomes(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """`/outcome` shows what waits to be declared, then the latest outcomes."""
    if ctx.group_or_none is None:
        return None
    waiting = [
        cards.to_declare(poll, determination.evidence(ctx.tx, poll), None)
        if can_use(ctx, get_signature(Determine)) and passes_guard(require_can_determine, ctx, poll)
        else cards.awaited(poll, [seat.name for seat in determination.declarers(ctx.tx, poll)])
        for each in pending_outcomes.within(ctx.tx, ctx.group.id)
        if (poll := polls.find_in_any_group(ctx.tx, each.poll_key)) is not None
    ]
    latest = closed.decided(ctx.tx, ctx.group.id, "", LATEST * 4)
    declared = ((row.decision, row) for row in latest if row.decision and row.decision.is_declared)
    told = [(decision, results.get_outcome(ctx.tx, row)) for decision, row in islice(declared, LATEST)]
    return Reply(cards.outcomes(waiting, told))
