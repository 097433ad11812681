"""Turning a closed poll into a decision, either automatically or by a person's determination.

The poll's rules name the possible designations.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from bot.contracts.interactions import Reply
from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.domain.charter_values import DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT
from bot.errors import CommandError, invalid_argument_error
from bot.framework.events import DecisionSuspensionEnded, PollEnded, PollEndReason
from bot.framework.inbox import InboxItem
from bot.framework.permissions import can_use_command
from bot.framework.signature import get_signature
from bot.frozen import frozen
from bot.i18n import Text, join_and
from commands.common.context import Context
from commands.governance.decisions.commands import IMPLEMENTATION_UPDATE_REQUEST_JOB, DetermineOutcome
from commands.governance.decisions.domain import (
    IMPLEMENTATION_UPDATE_INTERVAL,
    DesignationRuledOutMessages,
    compute_deadline,
    find_designation_by_name,
    find_designation_exclusion_reason,
)
from commands.governance.decisions.selectors import NOT_ADOPTED_MEANING, list_consensus_designations
from commands.governance.decisions.views import cards
from commands.polls.domain.consensus_levels import is_adopting_designation
from commands.polls.selectors import determination, group_rules
from commands.polls.selectors.meeting_agreements import find_evidence_if_unopposed
from commands.polls.selectors.outcome import get_outcome, list_outcomes
from commands.polls.selectors.public_calls import make_respond_buttons
from commands.polls.services.closing.announcing import announce_changed_outcome
from commands.polls.views.determinations import format_consensus_level, get_lowercase_level_translations
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import DecisionAudit
from storage.db import short_ids
from storage.db.base import format_short_id
from storage.db.normalize import normalize_name
from storage.decisions import decisions, implementation
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.members import memberships
from storage.polls import binding_polls, closed, pending_outcomes, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

MAX_RECENT_OUTCOMES = 5
"""Number of recent outcomes that `/outcome` shows."""


def record_decision_or_request_determination(ctx: Context, event: PollEnded) -> None:
    """Record the decision of a closed poll, or ask for its outcome to be determined.

    If the rules leave the outcome to a person, those who are eligible are notified, unless a meeting agreed
    the proposal and nobody opposed it. Otherwise a binding poll that passed or was rejected becomes a decision.
    Cancelled polls are ignored, and so is a vote on an amendment, which is only a step of its proposal.
    """
    tx = ctx.tx
    now = ctx.now
    poll = polls.get_by_key(tx, event.poll_key)
    if event.end_reason is PollEndReason.CANCELLED:
        return
    if determination.is_determined_by_person(poll):
        if _determine_if_unopposed(ctx, poll):
            return
        due_at = compute_deadline(
            now,
            group_rules.get_poll_policy(tx, poll).determination_period or DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT,
        )
        pending_outcomes.mark_pending(tx, poll.id, poll.group_id, now, due_at)
        pending_outcomes.mark_items_pending(tx, poll.id)
        for membership in determination.list_outcome_determiners(tx, poll):
            delivery_log.schedule_notification_planning(tx, membership.person_id, now)
            delivery_log.schedule_notification_planning(tx, membership.person_id, due_at)
    elif poll.is_binding and poll.purpose != binding_polls.AMENDMENT_BINDING_POLL_KIND:
        has_passed = event.end_reason is PollEndReason.PASSED
        if not has_passed and get_outcome(tx, poll).is_adopted is not False:
            return  # A tie or a missed quorum decides nothing.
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


def _determine_if_unopposed(ctx: Context, poll: Poll) -> bool:
    """Adopt what a meeting agreed and nobody opposed, using the first fitting designation that adopts.

    Returns:
        False if a person has to determine the outcome.
    """
    tx = ctx.tx
    evidence = find_evidence_if_unopposed(ctx, poll)
    if evidence is None:
        return False
    designations = list_consensus_designations(tx, poll)
    designation = next(
        (
            candidate
            for candidate in designations
            if is_adopting_designation(candidate)
            and not find_designation_exclusion_reason(candidate, designations, evidence)
        ),
        None,
    )
    if designation is None or poll.meeting_short_id is None:
        return False
    number = short_ids.allocate_number(tx, poll.group_id, "decision")
    challenge_period = group_rules.get_poll_policy(tx, poll).challenge_period
    challenge_until = compute_deadline(ctx.now, challenge_period) if challenge_period else None
    facts = {
        "poll": poll.short_id,
        "meeting": poll.meeting_short_id,
        **make_outcome_audit_facts(DeterminedOutcome(designation, is_adopted=True)),
    }
    if challenge_until:
        facts["challenge_until"] = audit_chain.format_timestamp(challenge_until)
    seq = audit.log_event(
        ctx, DecisionAudit.UNOPPOSED, audit.AuditSubject(poll.group_id, f"D-{number}"), facts, actor=None
    )
    (row,) = _add_decisions(ctx, [poll], number, seq)
    row.outcome = designation
    row.challenge_until = challenge_until
    return True


def _add_decisions(
    ctx: Context,
    decided_polls: Sequence[Poll],
    number: int,
    seq: int,
    *,
    is_adopted: bool = True,
) -> list[Decision]:
    """Add a decision for each poll or item, with the winners of its vote, and return the rows.

    If adopted, a multipart poll gets a status request, and so does a single poll that has action items.
    """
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
    if not is_adopted:
        return rows
    for row, poll in zip(rows, decided_polls, strict=True):
        if poll.item_count or (
            not poll.item_number and implementation.list_follow_up_action_items(ctx.tx, poll.group_id, [poll.id])
        ):
            IMPLEMENTATION_UPDATE_REQUEST_JOB.schedule(ctx.tx, row, ctx.now + IMPLEMENTATION_UPDATE_INTERVAL)
    return rows


@frozen
class DeterminedOutcome:
    """A designation together with its meaning: whether the proposal is adopted, and which options won."""

    designation: str
    is_adopted: bool
    winning_options: tuple[str, ...] = ()


def parse_outcome(ctx: Context, poll: Poll, raw: str, raw_meaning: str) -> DeterminedOutcome:
    """Parse a designation and, if it does not imply one, its meaning.

    Raises:
        CommandError: The designation is unknown or contradicted by the votes, or a required meaning is missing.
    """
    designation = _parse_designation(ctx, poll, raw)
    choices = determination.list_possible_designation_outcomes(poll, designation)
    if not choices:
        has_casting_vote = designation in determination.list_casting_vote_options(poll)
        winners = (designation,) if has_casting_vote else ()
        return DeterminedOutcome(
            designation,
            is_adopted=has_casting_vote or is_adopting_designation(designation) is True,
            winning_options=winners,
        )
    by_label = {
        normalize_name(label): choice
        for choice in choices
        for label in (choice, *get_lowercase_level_translations(choice))
    }
    chosen = by_label.get(normalize_name(raw_meaning))
    if chosen is None:
        offered = ((format_consensus_level(choice), choice) for choice in choices)
        raise invalid_argument_error("effect", Text("Effect of the outcome"), *offered)
    winners = (chosen,) if chosen in poll.options else ()
    return DeterminedOutcome(designation, is_adopted=chosen != NOT_ADOPTED_MEANING, winning_options=winners)


def _parse_designation(ctx: Context, poll: Poll, raw: str) -> str:
    designations = list_consensus_designations(ctx.tx, poll)
    normalized = normalize_name(raw)
    chosen = find_designation_by_name(raw, designations) or next(
        (designation for designation in designations if normalized in get_lowercase_level_translations(designation)),
        None,
    )
    if chosen is None:
        names = join_and(*map(format_consensus_level, designations))
        text = Text(
            "“{input}” is not a valid outcome for this poll. The possible outcomes are {outcomes}.",
            input=raw,
            outcomes=names,
        )
        raise invalid_argument_error("designation", text)
    if reason := find_designation_exclusion_reason(chosen, designations, determination.collect_evidence(ctx.tx, poll)):
        outcome = format_consensus_level(chosen)
        text = Text("The outcome cannot be recorded as “{outcome}”. {reason}", outcome=outcome, reason=reason)
        if reason is DesignationRuledOutMessages.UNANSWERED_COMMENT:
            raise CommandError(text, buttons=make_respond_buttons(ctx.tx, poll.group_id, poll.id))
        raise invalid_argument_error("designation", text)
    return chosen


def make_outcome_audit_facts(outcome: DeterminedOutcome) -> dict[str, AuditValue]:
    """Return the audit entry facts that describe an outcome."""
    facts: dict[str, AuditValue] = {
        "outcome": outcome.designation,
        "adopted": "yes" if outcome.is_adopted else "no",
    }
    return {**facts, "options": list(outcome.winning_options)} if outcome.winning_options else facts


# Determination by a person


def determine_single_outcome(ctx: Context, command: DetermineOutcome) -> Reply:
    """Determine the outcome of one poll or item, which may replace an outcome that was set aside.

    It logs and stores the decision, and announces it. The first outcome of an item is announced only once
    all items have one.
    """
    poll = command.poll
    tx = ctx.tx
    raw = command.designation
    rationale = command.rationale
    if not rationale:
        raise invalid_argument_error("rationale", Text("Explain how you took the objections into account."))
    outcome = parse_outcome(ctx, poll, raw, command.effect)
    before = decisions.find_for_poll(tx, poll.id)
    challenge_period = group_rules.get_poll_policy(tx, poll).challenge_period
    challenge_until = compute_deadline(ctx.now, challenge_period) if challenge_period else None
    number = before.number if before else get_or_allocate_decision_number(tx, poll)
    facts: dict[str, AuditValue] = {"poll": poll.short_id, **make_outcome_audit_facts(outcome)}
    if challenge_until:
        facts["challenge_until"] = audit_chain.format_timestamp(challenge_until)
    entity = audit.AuditSubject(poll.group_id, format_short_id("D", number, poll.item_number))
    seq = audit.log_event(ctx, DecisionAudit.DETERMINED, entity, facts, rationale=rationale)
    store_determination(ctx, [poll], number, seq, outcome, challenge_until, before)
    pending_outcomes.clear_pending(tx, poll.id)
    if poll.parent_id is None or before is not None:
        announce_changed_outcome(ctx, poll)
    else:
        add_multipart_decision_if_complete(ctx, polls.get_parent_poll(tx, poll), seq, None, has_rationale=False)
    outbox.refresh_cards(tx, "poll card", poll.key)
    return Reply.from_text(cards.format_determination_confirmation(poll, get_outcome(tx, poll).label, challenge_until))


def get_or_allocate_decision_number(tx: UnitOfWork, poll: Poll) -> int:
    """Return the number for a poll's new decision. All items of a multipart poll share one number."""
    item_decisions = decisions.list_for_poll_items(tx, poll.parent_id or poll.id)
    return item_decisions[0].number if item_decisions else short_ids.allocate_number(tx, poll.group_id, "decision")


def store_determination(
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
    if set_aside is not None:
        ctx.emit_event(DecisionSuspensionEnded(set_aside.id))


def add_multipart_decision_if_complete(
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


def show_outcome_overview(ctx: Context) -> Reply | None:
    """Reply to a bare `/outcome` with pending and recent outcomes, or return None outside a group."""
    if ctx.group_or_none is None:
        return None
    latest = closed.list_decided_polls(ctx.tx, ctx.group.id, "", MAX_RECENT_OUTCOMES * 4)
    determined = [row for row in latest if row.decision and row.decision.is_declared][:MAX_RECENT_OUTCOMES]
    outcomes = list_outcomes(ctx.tx, determined, public=False)
    recent = [(row.decision, outcomes[row.poll.id]) for row in determined if row.decision]
    return Reply(cards.render_outcome_overview([*_render_pending_outcomes(ctx)], recent))


def _render_pending_outcomes(ctx: Context) -> Iterator[InboxItem]:
    """Yield a request for each outcome that the caller may determine. For any other, say who will."""
    pending_polls = [pending.poll for pending in pending_outcomes.list_for_group(ctx.tx, ctx.group.id)]
    neutrality = determination.Neutrality(ctx.tx, pending_polls)
    can_determine = can_use_command(ctx, get_signature(DetermineOutcome))
    requested = [
        poll
        for poll in pending_polls
        if can_determine and neutrality.find_determiner_conflict(poll, ctx.membership) is None
    ]
    evidence = determination.collect_evidence_by_poll(ctx.tx, requested)
    for poll in pending_polls:
        if poll.id in evidence:
            yield cards.render_determination_request(poll, evidence[poll.id], None)
        else:
            names = [member.name for member in neutrality.list_determiners(poll)]
            yield cards.render_pending_determination(poll, names)
