"""Turning a closed poll into a decision, either automatically or by a person's determination.

The poll's rules name the possible designations.
"""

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
    parse_outcome,
)
from commands.governance.decisions.services.superseding import mark_superseded
from commands.polls.domain.consensus_levels import is_adopting_designation
from commands.polls.selectors import determination
from commands.polls.selectors.charter_limits import get_poll_policy
from commands.polls.selectors.records import needs_determination
from commands.polls.services.closing.announcing import announce_changed_outcome
from storage import audit
from storage.account import planner_jobs
from storage.audit_kinds import DecisionAudit
from storage.db import short_ids
from storage.db.base import format_short_id
from storage.decisions import decisions
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.engine.scheduled_jobs import JobType
from storage.members import memberships
from storage.polls import pending_outcomes, polls
from storage.polls.polls import POLL_CARD_KIND, Poll
from storage.session import UnitOfWork

NOTIFY_FACILITATORS_JOB: Final = JobType[Poll]("decision notify_facilitators", "poll")


def record_vote_result(ctx: Context, poll: Poll, *, has_passed: bool) -> None:
    """Add the decision that a poll's votes have made."""
    tx = ctx.tx
    number = short_ids.allocate_number(tx, poll.group_id, "decision")
    facts: dict[str, AuditValue] = {"poll": poll.short_id}
    if winners := determination.list_winning_options(poll):
        facts["options"] = list(winners)
    entity = audit.AuditSubject(poll.group_id, f"D-{number}")
    kind = DecisionAudit.ADOPTED if has_passed else DecisionAudit.REJECTED
    seq = audit.log_event(ctx, kind, entity, facts, actor=None)
    _add_decision(ctx, poll, number, seq, is_adopted=has_passed)


def request_determination(ctx: Context, poll: Poll) -> None:
    """Ask those who should determine a poll's outcome now, and everybody who may at the deadline."""
    due_at = outcomes.compute_deadline(ctx.now, DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT)
    pending_outcomes.mark_pending(ctx.tx, poll.id, poll.group_id, ctx.now, due_at)
    planner_jobs.schedule_facilitator_notification_planning(ctx.tx, poll.group_id, ctx.now)
    NOTIFY_FACILITATORS_JOB.schedule(ctx.tx, poll, due_at)


def determine_outcome(ctx: Context, command: DetermineOutcome) -> datetime | None:
    """Determine and announce the outcome of a poll, which may replace one that was set aside.

    Return the deadline for challenges, if there is one.

    Raises:
        CommandError: The rationale is missing, or the outcome is not valid for the poll.
    """
    poll = command.poll
    tx = ctx.tx
    rationale = command.rationale
    if not rationale:
        raise invalid_argument_error("rationale", Text("Explain how you took the objections into account."))
    outcome = parse_outcome(ctx, poll, command.designation, command.effect)
    before = decisions.find_for_poll(tx, poll.id)
    challenge_until = _find_challenge_deadline(ctx, poll)
    number = before.number if before else short_ids.allocate_number(tx, poll.group_id, "decision")
    facts: dict[str, AuditValue] = {"poll": poll.short_id, **outcomes.make_outcome_audit_facts(outcome)}
    if challenge_until:
        facts["challenge_until"] = audit_chain.format_timestamp(challenge_until)
    entity = audit.AuditSubject(poll.group_id, format_short_id("D", number))
    seq = audit.log_event(ctx, DecisionAudit.DETERMINED, entity, facts, rationale=rationale)
    _store_determination(ctx, before or _add_decision(ctx, poll, number, seq), seq, outcome, challenge_until)
    pending_outcomes.clear_pending(tx, poll.id)
    supersede_replaced_record(ctx, poll)
    announce_changed_outcome(ctx, poll)
    outbox.refresh_cards(tx, POLL_CARD_KIND, poll.key)
    return challenge_until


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
    row = _add_decision(ctx, poll, number, seq)
    row.outcome = designation
    row.declarer = poll.proposer
    row.challenge_until = challenge_until
    supersede_replaced_record(ctx, poll)


def _find_record_designation(tx: UnitOfWork, poll: Poll) -> str | None:
    """Return the first designation that adopts and fits an undisputed record, or None if a chair has to choose."""
    if not determination.is_determined_by_person(poll):
        return outcomes.DEFAULT_DESIGNATIONS[0]
    if needs_determination(tx, poll):
        return None
    evidence = determination.collect_evidence(tx, poll)
    if evidence.uncounted_reply_count:  # It may have been a dispute, so "full consensus" cannot go without saying.
        return None
    designations = list_consensus_designations(tx, poll)
    adopting = filter(is_adopting_designation, designations)
    return next(
        (name for name in adopting if not outcomes.find_designation_exclusion_reason(name, designations, evidence)),
        None,
    )


def supersede_replaced_record(ctx: Context, poll: Poll) -> None:
    """Supersede the final record that a poll corrects, if there is one and the correction has been adopted."""
    if poll.agreement is None or poll.agreement.replaced_poll_id is None:
        return
    replaced_id = poll.agreement.replaced_poll_id
    later = decisions.find_for_poll(ctx.tx, poll.id)
    # A withdrawn correction can be restored beside a newer one. Only the last to be adopted stays in force.
    for poll_id in (replaced_id, *(other.id for other in polls.list_corrections(ctx.tx, poll.group_id, replaced_id))):
        earlier = decisions.find_for_poll(ctx.tx, poll_id)
        if earlier and earlier.is_in_force and later and later.is_adopted and earlier.number < later.number:
            mark_superseded(ctx, earlier, later)


def _add_decision(ctx: Context, poll: Poll, number: int, seq: int, *, is_adopted: bool = True) -> Decision:
    """Add the decision on a poll, with the winners of its vote."""
    decision = Decision(
        key=ctx.generate_key(),
        group_id=poll.group_id,
        poll_id=poll.id,
        number=number,
        is_adopted=is_adopted,
        winning_options=determination.list_winning_options(poll),
        decided_at=ctx.now,
        changed_seq=seq,
        changed_at=ctx.now,
    )
    ctx.tx.add(decision)
    return decision


def _store_determination(
    ctx: Context, decision: Decision, seq: int, outcome: DeterminedOutcome, challenge_until: datetime | None
) -> None:
    """Give a decision the outcome that the caller determined. `seq` is the audit entry with the rationale."""
    decision.mark_changed(seq, ctx.now)
    decision.outcome = outcome.designation
    decision.is_adopted = outcome.is_adopted
    decision.winning_options = outcome.winning_options
    decision.declarer = memberships.get_participant(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    decision.rationale_seq = seq
    decision.challenge_until = challenge_until
    decision.state = DecisionStatus.IN_FORCE
    decision.decided_at = ctx.now
    decision.appeal_until = None


def _find_challenge_deadline(ctx: Context, poll: Poll) -> datetime | None:
    period = get_poll_policy(ctx.tx, poll).challenge_period
    return outcomes.compute_deadline(ctx.now, period) if period else None
