"""Turning a closed poll into a decision, either automatically or by a person's determination.

The poll's rules name the possible designations.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Final

from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.domain.charter_values import DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT
from bot.errors import invalid_argument_error
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.decisions.commands import DetermineOutcome
from commands.governance.decisions.domain import outcomes
from commands.governance.decisions.domain.outcomes import DeterminedOutcome
from commands.governance.decisions.selectors.designations import (
    list_consensus_designations,
    parse_item_outcomes,
    parse_outcome,
)
from commands.governance.decisions.services.reviewing import mark_superseded
from commands.polls.domain.consensus_levels import is_adopting_designation
from commands.polls.selectors import determination
from commands.polls.selectors.charter_limits import get_poll_policy
from commands.polls.selectors.outcome import get_outcome
from commands.polls.selectors.records import needs_determination
from commands.polls.services.closing.announcing import announce_changed_outcome
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import DecisionAudit
from storage.db import short_ids
from storage.db.base import format_short_id
from storage.decisions import decisions
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.engine.outbox import JobType
from storage.members import memberships
from storage.polls import closed, pending_outcomes, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

NOTIFY_FACILITATORS_JOB: Final = JobType[Poll]("decision notify_facilitators", "poll")


def record_vote_result(ctx: Context, poll: Poll, *, has_passed: bool) -> None:
    """Add the decision that a poll's votes have made, and one for each of its adopted items."""
    tx = ctx.tx
    number = short_ids.allocate_number(tx, poll.group_id, "decision")
    facts: dict[str, AuditValue] = {"poll": poll.short_id}
    if winners := determination.list_winning_options(poll):
        facts["options"] = list(winners)
    adopted = [
        row.poll for row in closed.list_poll_items_with_decisions(tx, poll.id) if get_outcome(tx, row).is_adopted
    ]
    if adopted:
        facts["items"] = [item.item_number for item in adopted]
    entity = audit.AuditSubject(poll.group_id, f"D-{number}")
    kind = DecisionAudit.ADOPTED if has_passed else DecisionAudit.REJECTED
    seq = audit.log_event(ctx, kind, entity, facts, actor=None)
    _add_decisions(ctx, (poll, *adopted), number, seq, is_adopted=has_passed)


def request_determination(ctx: Context, poll: Poll) -> None:
    """Ask those who should determine a poll's outcome now, and everybody who may at the deadline."""
    period = get_poll_policy(ctx.tx, poll).determination_period
    due_at = outcomes.compute_deadline(ctx.now, period or DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT)
    pending_outcomes.mark_pending(ctx.tx, poll.id, poll.group_id, ctx.now, due_at)
    pending_outcomes.mark_items_pending(ctx.tx, poll.id)
    for membership in determination.list_outcome_determiners(ctx.tx, poll):
        delivery_log.schedule_notification_planning(ctx.tx, membership.person_id, ctx.now)
    NOTIFY_FACILITATORS_JOB.schedule(ctx.tx, poll, due_at)


def determine_single_outcome(ctx: Context, command: DetermineOutcome) -> datetime | None:
    """Determine the outcome of one poll or item, which may replace an outcome that was set aside.

    It logs and stores the decision, and announces it. The first outcome of an item is announced only once
    all items have one. Return the deadline for challenges, if there is one.
    """
    poll = command.poll
    tx = ctx.tx
    rationale = command.rationale
    if not rationale:
        raise invalid_argument_error("rationale", Text("Explain how you took the objections into account."))
    outcome = parse_outcome(ctx, poll, command.designation, command.effect)
    before = decisions.find_for_poll(tx, poll.id)
    challenge_until = _find_challenge_deadline(ctx, poll)
    number = before.number if before else _get_or_allocate_decision_number(tx, poll)
    facts: dict[str, AuditValue] = {"poll": poll.short_id, **outcomes.make_outcome_audit_facts(outcome)}
    if challenge_until:
        facts["challenge_until"] = audit_chain.format_timestamp(challenge_until)
    entity = audit.AuditSubject(poll.group_id, format_short_id("D", number, poll.item_number))
    seq = audit.log_event(ctx, DecisionAudit.DETERMINED, entity, facts, rationale=rationale)
    _store_determination(ctx, [poll], number, seq, outcome, challenge_until, before)
    pending_outcomes.clear_pending(tx, poll.id)
    _supersede_replaced_record(ctx, poll)
    if poll.parent_id is None or before is not None:
        announce_changed_outcome(ctx, poll)
    else:
        _add_multipart_decision_if_complete(ctx, polls.get_parent_poll(tx, poll), seq, None, has_rationale=False)
    outbox.refresh_cards(tx, "poll card", poll.key)
    return challenge_until


def determine_item_outcomes(ctx: Context, command: DetermineOutcome) -> datetime | None:
    """Record the outcomes of the items of a multipart poll, and return any deadline for challenges."""
    parent = command.poll
    tx = ctx.tx
    assignments = parse_item_outcomes(ctx, parent, command.designation, command.effect)
    until = _find_challenge_deadline(ctx, parent)
    number = _get_or_allocate_decision_number(tx, parent)
    facts: dict[str, AuditValue] = {
        "poll": parent.short_id,
        "outcomes": [
            {**outcomes.make_outcome_audit_facts(outcome), "items": [item.item_number for item in items]}
            for outcome, items in assignments
        ],
    }
    if until:
        facts["challenge_until"] = audit_chain.format_timestamp(until)
    entity = audit.AuditSubject(parent.group_id, f"D-{number}")
    seq = audit.log_event(ctx, DecisionAudit.DETERMINED, entity, facts, rationale=command.rationale)
    for outcome, items in assignments:
        _store_determination(ctx, items, number, seq, outcome, until)
    _add_multipart_decision_if_complete(ctx, parent, seq, until, has_rationale=True)
    outbox.refresh_cards(tx, "poll card", parent.key)
    return until


def finalize_record(ctx: Context, poll: Poll) -> None:
    """Adopt a record that was upheld, with its recorder as the declarer, or ask a chair to determine it."""
    designation = _find_record_designation(ctx.tx, poll)
    if designation is None:
        request_determination(ctx, poll)
        return
    number = short_ids.allocate_number(ctx.tx, poll.group_id, "decision")
    challenge_until = _find_challenge_deadline(ctx, poll)
    facts = {
        "poll": poll.short_id,
        **outcomes.make_outcome_audit_facts(DeterminedOutcome(designation, is_adopted=True)),
    }
    if challenge_until:
        facts["challenge_until"] = audit_chain.format_timestamp(challenge_until)
    seq = audit.log_event(
        ctx, DecisionAudit.UNOPPOSED, audit.AuditSubject(poll.group_id, f"D-{number}"), facts, actor=None
    )
    (row,) = _add_decisions(ctx, [poll], number, seq)
    row.outcome = designation
    row.declarer = poll.proposer
    row.challenge_until = challenge_until
    _supersede_replaced_record(ctx, poll)


def _find_record_designation(tx: UnitOfWork, poll: Poll) -> str | None:
    """Return the first designation that adopts and fits an undisputed record, or None if a chair has to choose."""
    if not determination.is_determined_by_person(poll):
        return outcomes.DEFAULT_DESIGNATIONS[0]
    if needs_determination(tx, poll):
        return None
    evidence = determination.collect_evidence(tx, poll)
    designations = list_consensus_designations(tx, poll)
    adopting = filter(is_adopting_designation, designations)
    return next(
        (name for name in adopting if not outcomes.find_designation_exclusion_reason(name, designations, evidence)),
        None,
    )


def _supersede_replaced_record(ctx: Context, poll: Poll) -> None:
    """Supersede the final record that a poll corrects, if there is one and the correction has been adopted."""
    if poll.agreement is None or poll.agreement.replaced_poll_id is None:
        return
    earlier = decisions.find_for_poll(ctx.tx, poll.agreement.replaced_poll_id)
    later = decisions.find_for_poll(ctx.tx, poll.id)
    if earlier and earlier.is_in_force and later and later.is_adopted:
        mark_superseded(ctx, earlier, later)


def _add_decisions(
    ctx: Context,
    decided_polls: Sequence[Poll],
    number: int,
    seq: int,
    *,
    is_adopted: bool = True,
) -> list[Decision]:
    """Add a decision for each poll or item, with the winners of its vote, and return the rows."""
    rows = [
        Decision(
            key=ctx.generate_key(),
            group_id=poll.group_id,
            poll_id=poll.id,
            number=number,
            item_number=poll.item_number,
            is_adopted=is_adopted,
            winning_options=determination.list_winning_options(poll),
            decided_at=ctx.now,
            changed_seq=seq,
            changed_at=ctx.now,
        )
        for poll in decided_polls
    ]
    ctx.tx.add_all(rows)
    return rows


def _get_or_allocate_decision_number(tx: UnitOfWork, poll: Poll) -> int:
    """Return the number for a poll's new decision. All items of a multipart poll share one number."""
    item_decisions = decisions.list_for_poll_items(tx, poll.parent_id or poll.id)
    return item_decisions[0].number if item_decisions else short_ids.allocate_number(tx, poll.group_id, "decision")


def _store_determination(
    ctx: Context,
    decided_polls: Sequence[Poll],
    number: int,
    seq: int,
    outcome: DeterminedOutcome,
    challenge_until: datetime | None,
    set_aside: Decision | None = None,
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
    rows = [set_aside] if set_aside else _add_decisions(ctx, decided_polls, number, seq)
    declarer = memberships.get_participant(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    for row in rows:
        row.mark_changed(seq, ctx.now)
        row.outcome = outcome.designation
        row.is_adopted = outcome.is_adopted
        row.winning_options = outcome.winning_options
        row.declarer = declarer
        row.rationale_seq = seq
        row.challenge_until = challenge_until
        row.state = DecisionStatus.IN_FORCE
        row.decided_at = ctx.now
        row.appeal_until = None


def _add_multipart_decision_if_complete(
    ctx: Context,
    parent: Poll,
    seq: int,
    challenge_until: datetime | None,
    *,
    has_rationale: bool,
) -> None:
    """Add and announce the decision on a multipart poll once every item has an outcome.

    That decision has no outcome of its own, so it never has to be kept in step with its items.
    `has_rationale` says that the rationale in audit entry `seq` covers the entire poll, not only its last
    item.
    """
    item_decisions = decisions.list_for_poll_items(ctx.tx, parent.id)
    if len(item_decisions) < sum(item.state == PollStatus.CLOSED for item in polls.list_poll_items(ctx.tx, parent.id)):
        return
    (row,) = _add_decisions(ctx, [parent], item_decisions[0].number, seq)
    row.declarer = memberships.get_participant(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    row.rationale_seq = seq if has_rationale else None
    row.challenge_until = challenge_until
    pending_outcomes.clear_pending(ctx.tx, parent.id)
    announce_changed_outcome(ctx, parent)


def _find_challenge_deadline(ctx: Context, poll: Poll) -> datetime | None:
    period = get_poll_policy(ctx.tx, poll).challenge_period
    return outcomes.compute_deadline(ctx.now, period) if period else None
