"""Turning a closed poll into a decision, either automatically or by a person's determination.

The poll's rules name the possible designations.
"""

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
"""Number of recent outcomes that `/outcome` shows."""


def poll_ended(ctx: CommandContext[UnitOfWork], event: PollEnded) -> None:
    """Record the decision of a closed poll, or ask for its outcome to be determined.

    If the rules leave the outcome to a person, those who are eligible are notified. Otherwise a binding
    poll that passed becomes a decision.
    """
    tx, now, poll = ctx.tx, ctx.now, polls.find_in_any_group(ctx.tx, event.key)
    assert poll is not None, "a poll that was just closed"
    if event.ending is PollEnding.WITHDRAWN:
        return
    if determination.leaves_outcome(poll):
        if _declare_unopposed(ctx, poll):
            return
        due_at = deadline(now, group_rules.terms_of(tx, poll).determination or ANSWER_WITHIN)
        pending_outcomes.keep(tx, poll.id, poll.group_id, now, due_at)
        pending_outcomes.keep_parts(tx, poll.id)
        for membership in determination.declarers(tx, poll):
            delivery_log.wake(tx, membership.person_id, now)
            delivery_log.wake(tx, membership.person_id, due_at)
    elif event.ending is PollEnding.PASSED and poll.binding:
        number = short_ids.next_number(tx, poll.group_id, "decision")
        facts: dict[str, AuditValue] = {"poll": poll.short}
        if winners := determination.winning_answers(poll):
            facts["answers"] = list(winners)
        adopted = [row.poll for row in closed.parts(tx, poll.id) if results.get_outcome(tx, row).adopted]
        if adopted:
            facts["parts"] = [item.part for item in adopted]
        entity = audit.NewEntity(poll.group_id, f"D-{number}")
        seq = audit.log_event(ctx, "decision.adopted", entity, facts, by=None)
        _add(ctx, (poll, *adopted), number, seq)


def _declare_unopposed(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Adopt what a meeting agreed and nobody opposed, using the first fitting designation that adopts.

    Returns:
        False if a person has to determine the outcome.
    """
    tx, evidence = ctx.tx, results.unopposed(ctx.tx, poll, ctx.now)
    if evidence is None:
        return False
    designations = known_outcomes(tx, poll)
    designation = next(
        (
            candidate
            for candidate in designations
            if meaning(candidate) and not why_excluded(candidate, designations, evidence)
        ),
        None,
    )
    if designation is None:
        return False
    number, challenge_period = (
        short_ids.next_number(tx, poll.group_id, "decision"),
        group_rules.terms_of(tx, poll).challenge,
    )
    challenge_until = deadline(ctx.now, challenge_period) if challenge_period else None
    facts = {
        "poll": poll.short,
        "meeting": poll.agreed_in,
        **outcome_facts(Declared(designation, adopted=True)),
    }
    if challenge_until:
        facts["challenge_until"] = audit_chain.format_timestamp(challenge_until)
    seq = audit.log_event(
        ctx, "decision.unopposed", audit.NewEntity(poll.group_id, f"D-{number}"), facts, by=None
    )
    (row,) = _add(ctx, [poll], number, seq)
    row.outcome, row.challenge_until = designation, challenge_until
    return True


def _add(
    ctx: CommandContext[UnitOfWork], asked: Sequence[PollBase], number: int, seq: int
) -> list[DecisionRow]:
    """Add a decision for each poll or item, with the winners of its vote, and return the rows."""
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
    """A designation together with its meaning: whether the proposal is adopted, and which options won."""

    outcome: str
    adopted: bool
    won: tuple[str, ...] = ()


def read_outcome(ctx: CommandContext[UnitOfWork], poll: Poll, typed: str, means: str) -> Declared:
    """Parse a designation and, if it does not imply one, its meaning.

    Raises:
        CommandError: The designation is unknown or contradicted by the votes, or a required meaning is missing.
    """
    designation = _read_word(ctx, poll, typed)
    choices = determination.meanings(poll, designation)
    if not choices:
        has_casting_vote = designation in determination.tied_answers(poll)
        winners = (designation,) if has_casting_vote else ()
        return Declared(designation, adopted=has_casting_vote or meaning(designation) is True, won=winners)
    by_label = {
        normalize_name(label): choice for choice in choices for label in (choice, *results.called(choice))
    }
    chosen = by_label.get(normalize_name(means))
    if chosen is None:
        offered = ((results.outcome_name(choice), choice) for choice in choices)
        raise invalid_argument("means", Text("What does it mean?"), *offered)
    winners = (chosen,) if chosen in poll.options else ()
    return Declared(designation, adopted=chosen != NOT_ADOPTED, won=winners)


def _read_word(ctx: CommandContext[UnitOfWork], poll: Poll, typed: str) -> str:
    designations, normalized = known_outcomes(ctx.tx, poll), normalize_name(typed)
    chosen = find_outcome(typed, designations) or next(
        (designation for designation in designations if normalized in results.called(designation)), None
    )
    if chosen is None:
        names = join_and(*map(results.outcome_name, designations))
        text = Text("“{typed}” is not an outcome here. Choose one of {there}.", typed=typed, there=names)
        raise invalid_argument("designation", text)
    if reason := why_excluded(chosen, designations, determination.evidence(ctx.tx, poll)):
        outcome = results.outcome_name(chosen)
        text = Text("“{outcome}” does not fit. {why}", outcome=outcome, why=reason)
        if reason is Cause.UNHEARD:
            raise CommandError(text, buttons=results.answer_buttons(ctx.tx, poll.group_id, poll.id))
        raise invalid_argument("designation", text)
    return chosen


def outcome_facts(declared: Declared) -> dict[str, AuditValue]:
    """Return the audit entry facts that describe an outcome."""
    facts: dict[str, AuditValue] = {
        "outcome": declared.outcome,
        "adopted": "yes" if declared.adopted else "no",
    }
    return {**facts, "answers": list(declared.won)} if declared.won else facts


# Determination by a person


def declare(ctx: CommandContext[UnitOfWork], command: Determine) -> Reply:
    """Determine the outcome of one poll or item, which may replace an outcome that was set aside."""
    poll, tx = command.poll, ctx.tx
    require_can_determine(ctx, poll)
    raw, rationale = command.designation, command.rationale
    if not rationale:
        raise invalid_argument("rationale", Text("Say how you weighed the objections."))
    outcome = read_outcome(ctx, poll, raw, command.means)
    before, challenge_period = decisions.of_poll(tx, poll.id), group_rules.terms_of(tx, poll).challenge
    challenge_until = deadline(ctx.now, challenge_period) if challenge_period else None
    number = before.number if before else number_of(tx, poll)
    facts: dict[str, AuditValue] = {"poll": poll.short, **outcome_facts(outcome)}
    if challenge_until:
        facts["challenge_until"] = audit_chain.format_timestamp(challenge_until)
    entity = audit.NewEntity(poll.group_id, short_id("D", number, poll.part))
    seq = audit.log_event(ctx, "decision.determined", entity, facts, rationale=rationale)
    store(ctx, [poll], number, seq, outcome, challenge_until, before)
    pending_outcomes.forget(tx, poll.id)
    if poll.part_of is None or before is not None:
        results.announce_again(ctx, poll)
    else:
        settle_whole(ctx, polls.get_parent_poll(tx, poll), seq, None, has_reasons=False)
    outbox.refresh_cards(tx, "poll card", poll.key)
    return Reply.of(cards.declared(poll, results.get_outcome(tx, poll).word, challenge_until))


def number_of(tx: UnitOfWork, poll: Poll) -> int:
    """Return the number for a poll's new decision. All items of a multipart poll share one number."""
    item_decisions = decisions.of_parts(tx, poll.part_of or poll.id)
    return (
        item_decisions[0].number if item_decisions else short_ids.next_number(tx, poll.group_id, "decision")
    )


def store(
    ctx: CommandContext[UnitOfWork],
    asked: Sequence[Poll],
    number: int,
    seq: int,
    declared: Declared,
    until: datetime | None,
    before: Decision | None = None,
) -> None:
    """Store the same determined outcome for a poll or for several items.

    Args:
        ctx: The context of the person who determined it.
        decided_polls: The poll, or the items, that have this outcome.
        number: The number of the decision.
        seq: The audit entry that holds the rationale.
        outcome: The designation and its meaning.
        challenge_until: The deadline for challenges, or None if there is none.
        set_aside: A decision that was set aside, which is updated instead of adding a new one.
    """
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
    """Add and announce the decision on a multipart poll once every item has an outcome.

    That decision has no outcome of its own, so it never has to be kept in step with its items.
    `has_rationale` says that the rationale in audit entry `seq` covers the entire poll, not only its last
    item.
    """
    item_decisions = decisions.of_parts(ctx.tx, whole.id)
    if len(item_decisions) < sum(item.state == "closed" for item in polls.list_items(ctx.tx, whole.id)):
        return
    (row,) = _add(ctx, [whole], item_decisions[0].number, seq)
    row.declared_by, row.rationale_seq, row.challenge_until = (
        ctx.membership.number,
        seq if has_reasons else 0,
        until,
    )
    pending_outcomes.forget(ctx.tx, whole.id)
    results.announce_again(ctx, whole)


def waiting_outcomes(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """Reply to a bare `/outcome` with pending and recent outcomes, or return None outside a group."""
    if ctx.group_or_none is None:
        return None
    pending = [
        cards.to_declare(poll, determination.evidence(ctx.tx, poll), None)
        if can_use(ctx, get_signature(Determine)) and passes_guard(require_can_determine, ctx, poll)
        else cards.awaited(poll, [membership.name for membership in determination.declarers(ctx.tx, poll)])
        for pending_outcome in pending_outcomes.within(ctx.tx, ctx.group.id)
        if (poll := polls.find_in_any_group(ctx.tx, pending_outcome.poll_key)) is not None
    ]
    latest = closed.decided(ctx.tx, ctx.group.id, "", LATEST * 4)
    determined = ((row.decision, row) for row in latest if row.decision and row.decision.is_declared)
    recent = [(decision, results.get_outcome(ctx.tx, row)) for decision, row in islice(determined, LATEST)]
    return Reply(cards.outcomes(pending, recent))
