"""Handlers for challenges and appeals.

A member challenges an outcome, and the person who determined it responds. The member can then appeal, and
someone neutral decides.
"""

from __future__ import annotations

from datetime import datetime
from itertools import groupby

from bot.blocks import Block
from bot.contracts.interactions import Reply
from bot.domain import audit_chain
from bot.domain.charter_values import DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT, AppealStage
from bot.domain.delivery_log import Speed
from bot.framework.events import DecisionSuspensionEnded
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.ids import PersonId
from bot.rendering import phrases
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.governance.decisions.commands import (
    LAPSE_APPEALS_JOB,
    AcceptChallengeResponse,
    AppealOutcome,
    ChallengeOutcome,
    DecideAppeal,
    RespondToChallenge,
    SupportAppeal,
)
from commands.governance.decisions.domain import (
    AppealRuling,
    compute_deadline,
    get_challenge_response_period,
    list_appeal_stages,
)
from commands.governance.decisions.handlers.determination import (
    DeterminedOutcome,
    make_outcome_audit_facts,
    parse_outcome,
)
from commands.governance.decisions.handlers.forms import customize_appeal_ruling_form, customize_challenge_response_form
from commands.governance.decisions.handlers.suspension import suspend_action_items
from commands.governance.decisions.permissions import (
    DisputeFacilitators,
    list_challenge_responder_numbers,
    make_party_context,
    require_can_accept_challenge_response,
    require_can_appeal,
    require_can_challenge,
    require_can_decide_appeal,
    require_can_respond_to_challenge,
    require_can_support_appeal,
)
from commands.governance.decisions.selectors import (
    can_appeal_further,
    filter_open_challenges_and_appeals,
    find_next_appeal_stage,
    is_challenge_response_awaiting_acceptance,
    list_current_challenges_and_appeals,
    list_own_challenges_and_appeals,
)
from commands.governance.decisions.views import cards
from commands.polls.selectors import group_rules
from commands.polls.selectors.outcome import get_outcome
from commands.polls.services.closing.announcing import announce_changed_outcome
from storage import audit
from storage.account import change_notices, delivery_log, notifications
from storage.audit_kinds import DecisionAudit
from storage.decisions import appeals, decisions
from storage.decisions.appeals import AppealCase, AppealStatus, AppealSupporter
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.members import memberships

router = CommandRouter(Decision)


@router.command(guards={"decision": require_can_challenge})
def challenge_outcome(ctx: Context, command: ChallengeOutcome) -> Reply:
    """Record a challenge and notify those who must respond. The outcome remains in force meanwhile."""
    decision = command.decision
    tx = ctx.tx
    ctx = make_party_context(ctx, decision)
    due_at = compute_deadline(
        ctx.now,
        get_challenge_response_period(group_rules.get_poll_policy(tx, decision.poll).appeal_stages),
    )
    seq = audit.log_event(ctx, DecisionAudit.CHALLENGED, decision, reason=command.reason)
    _add_appeal_case(ctx, decision, seq, 0, AppealStage(""), due_at)
    recompute_decision_status(ctx, decision, seq)
    responders = list_challenge_responder_numbers(tx, decision)
    delivery_log.schedule_participant_notification_planning(tx, decision.group_id, responders, ctx.now)
    planned = forecast.make_participant_forecast(ctx, responders, deadline=due_at, ignores_holiday=True)
    return Reply.from_parts(cards.format_challenge_confirmation(decision, due_at), *planned.render())


@router.command(guards={"decision": require_can_respond_to_challenge}, customize_form=customize_challenge_response_form)
def respond_to_challenge(ctx: Context, command: RespondToChallenge) -> Reply:
    """Respond to all open challenges by maintaining or changing the outcome, and notify the challengers."""
    decision = command.decision
    tx = ctx.tx
    assert decision.outcome is not None, "only a declared outcome can be challenged"
    before = DeterminedOutcome(decision.outcome, decision.is_adopted, decision.winning_options)
    ctx = make_party_context(ctx, decision)
    designation = command.designation.removeprefix(cards.UNCHANGED_DESIGNATION_MARKER) or decision.outcome
    after = before
    if designation != decision.outcome or command.effect:
        after = parse_outcome(ctx, decision.poll, designation, command.effect)
    changed = after != before
    until = _find_appeal_deadline(ctx, decision)
    facts = {
        **make_outcome_audit_facts(after),
        "appeal_until": audit_chain.format_timestamp(until) if until else "",
    }
    rationale = command.text if changed else ""
    seq = audit.log_event(
        ctx, DecisionAudit.CHALLENGE_ANSWERED, decision, facts, answer=command.text, rationale=rationale
    )
    challenges = filter_open_challenges_and_appeals(list_current_challenges_and_appeals(tx, decision))
    responder = memberships.get_participant(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    for case in challenges:
        status = AppealStatus.OUTCOME_CHANGED if changed else AppealStatus.MAINTAINED
        case.record_response(status, responder, seq)
    decision.mark_changed(seq, ctx.now)
    decision.appeal_until = until
    if changed:
        decision.outcome = after.designation
        decision.is_adopted = after.is_adopted
        decision.winning_options = after.winning_options
        decision.rationale_seq = seq
        decision.decided_at = ctx.now
    recompute_decision_status(ctx, decision, seq)
    if changed:
        announce_changed_outcome(ctx, decision.poll)
    person_ids = []
    for case in challenges:  # A challenger who has been removed is told too.
        challenger = memberships.find_latest_by_number(tx, decision.group_id, case.appellant_number)
        if challenger is not None and challenger.keeps_standing:
            person_ids.append(challenger.person_id)
    delivery_log.schedule_bulk_notification_planning(tx, person_ids, ctx.now)
    outcome = get_outcome(tx, decision.poll).label
    return Reply.from_text(
        cards.format_challenge_response_confirmation(
            outcome, [case.appellant.name for case in challenges], changed=changed
        )
    ).followed_by(*_render_forecast(ctx, person_ids, until))


def _render_forecast(ctx: Context, person_ids: list[PersonId], deadline: datetime | None) -> tuple[Block, ...]:
    """Say when people hear that a dispute needs them."""
    return forecast.make_forecast(
        ctx, person_ids, Speed.AT_ONCE, deadline=deadline, ignores_holiday=True, has_sender=False
    ).render()


@router.command(guards={"decision": require_can_accept_challenge_response})
def accept_challenge_response(ctx: Context, command: AcceptChallengeResponse) -> Reply:
    """Settle the caller's challenge by accepting the response to it."""
    decision = command.decision
    ctx = make_party_context(ctx, decision)
    seq = audit.log_event(ctx, DecisionAudit.RESPONSE_ACCEPTED, decision)
    for case in filter(is_challenge_response_awaiting_acceptance, list_own_challenges_and_appeals(ctx, decision)):
        case.is_settled = True
    recompute_decision_status(ctx, decision, seq)
    return Reply.from_text(Text("You have accepted the response to your challenge."))


@router.command(guards={"decision": require_can_appeal})
def appeal_outcome(ctx: Context, command: AppealOutcome) -> Reply:
    """Open an appeal at the next stage.

    If the stage requires supporters, the appeal gathers them first and lapses when the appeal period ends.
    Otherwise the neutral facilitators, or else the coordinators, are notified at once. The caller's earlier
    challenges and appeals are settled.
    """
    decision = command.decision
    tx = ctx.tx
    ctx = make_party_context(ctx, decision)
    next_stage = find_next_appeal_stage(tx, decision)
    assert next_stage is not None, "require_can_appeal ensures that a stage is left"
    level, stage = next_stage
    facts = {"to": stage.deciding_body} if stage.deciding_body else {}
    seq = audit.log_event(ctx, DecisionAudit.APPEALED, decision, facts, reason=command.reason)
    for case in list_own_challenges_and_appeals(ctx, decision):
        case.is_settled = True
    due_at = _compute_ruling_deadline(ctx, stage) if stage.min_supporters == 1 else None
    _add_appeal_case(ctx, decision, seq, level, stage, due_at)
    recompute_decision_status(ctx, decision, seq)
    if due_at is not None:
        person_ids, coordinators = _request_ruling(ctx, decision)
        confirmation = cards.format_appeal_confirmation(stage, due_at, coordinators)
        return Reply.from_parts(confirmation, *_render_forecast(ctx, person_ids, due_at))
    if until := _find_appeal_deadline(ctx, decision):
        LAPSE_APPEALS_JOB.schedule(tx, decision, until)
    return Reply.from_text(cards.format_appeal_confirmation(stage, None))


def _request_ruling(ctx: Context, decision: Decision) -> tuple[list[PersonId], list[str] | None]:
    """Notify the neutral facilitators or, if there are none, the coordinators.

    Returns:
        The person ids of those who can act, and the names of the coordinators who can appoint a neutral
        facilitator, or None if there is one.
    """
    facilitators = DisputeFacilitators(ctx.tx, [decision])
    if neutral := facilitators.list_neutral(decision):
        person_ids = notifications.list_person_ids_for_participants(ctx.tx, decision.group_id, neutral)
        delivery_log.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
        return person_ids, None
    delivery_log.schedule_coordinator_notification_planning(ctx.tx, decision.group_id, ctx.now)
    coordinators = facilitators.list_uninvolved_coordinators(decision)
    return [member.person_id for member in coordinators], [member.name for member in coordinators]


@router.command(guards={"decision": require_can_support_appeal})
def support_appeal(ctx: Context, command: SupportAppeal) -> Reply:
    """Add the caller's support to an appeal, and request a ruling once it has enough supporters."""
    decision = command.decision
    tx = ctx.tx
    ctx = make_party_context(ctx, decision)
    appeal = next(
        case
        for case in list_current_challenges_and_appeals(tx, decision)
        if case.state == AppealStatus.GATHERING_SUPPORT
    )
    seq = audit.log_event(ctx, DecisionAudit.APPEAL_SUPPORTED, decision)
    tx.add(
        AppealSupporter(
            case_id=appeal.id, group_id=appeal.group_id, participant_number=ctx.membership.participant_number
        )
    )
    count = 1 + len(appeals.list_case_supporters(tx, appeal.id))
    reply = Reply.from_text(phrases.format_supporter_count(count, appeal.required_supporter_count))
    if count >= appeal.required_supporter_count:
        stages = list_appeal_stages(group_rules.get_poll_policy(tx, decision.poll).appeal_stages)
        due_at = _compute_ruling_deadline(ctx, stages[appeal.level - 1])
        appeal.state = AppealStatus.OPEN
        appeal.due_at = due_at
        LAPSE_APPEALS_JOB.cancel(tx, decision)
        person_ids, _ = _request_ruling(ctx, decision)
        reply = reply.followed_by(*_render_forecast(ctx, person_ids, due_at))
    recompute_decision_status(ctx, decision, seq)
    return reply


@router.command(guards={"decision": require_can_decide_appeal}, customize_form=customize_appeal_ruling_form)
def decide_appeal(ctx: Context, command: DecideAppeal) -> Reply:
    """Record the ruling on the open appeal, which confirms the outcome or sets it aside.

    The appellant is notified. Setting it aside suspends the decision's action items and is announced to the group.
    """
    decision = command.decision
    tx = ctx.tx
    ruling = command.disposition
    appeal = filter_open_challenges_and_appeals(list_current_challenges_and_appeals(tx, decision))[-1]
    until = _find_appeal_deadline(ctx, decision)
    facts = {
        "disposition": ruling.value,
        "appeal_until": audit_chain.format_timestamp(until) if until else "",
    }
    seq = audit.log_event(ctx, DecisionAudit.APPEAL_DECIDED, decision, facts, answer=command.text)
    confirmed = ruling is AppealRuling.CONFIRMED
    responder = memberships.get_participant(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    appeal.record_response(AppealStatus(ruling), responder, seq)
    if confirmed and not can_appeal_further(tx, decision):
        appeal.is_settled = True
    decision.mark_changed(seq, ctx.now)
    decision.appeal_until = until
    recompute_decision_status(ctx, decision, seq)
    appellant = memberships.find_latest_by_number(tx, decision.group_id, appeal.appellant_number)
    person_ids = [appellant.person_id] if appellant is not None and appellant.keeps_standing else []
    change_notices.add_change_notice(ctx, seq, decision.poll.question, person_ids, speed=Speed.AT_ONCE)
    if not confirmed:
        announce_changed_outcome(ctx, decision.poll)
    return Reply.from_parts(
        cards.format_appeal_ruling_confirmation(appeal.appellant.name, confirmed=confirmed),
        *forecast.make_forecast(ctx, person_ids, Speed.AT_ONCE, ignores_holiday=True).render(),
    )


# Helpers


def _find_appeal_deadline(ctx: Context, decision: Decision) -> datetime | None:
    """Return the deadline for appealing against a response or ruling made now, or None if there is none.

    During a mediation, the period starts when the suspension ends.
    """
    period = group_rules.get_poll_policy(ctx.tx, decision.poll).challenge_period
    return compute_deadline(max(ctx.now, decision.appeal_suspended_until or ctx.now), period) if period else None


def _compute_ruling_deadline(ctx: Context, stage: AppealStage) -> datetime:
    return compute_deadline(ctx.now, stage.time_limit or DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT)


def _add_appeal_case(
    ctx: Context,
    decision: Decision,
    seq: int,
    level: int,
    stage: AppealStage,
    due_at: datetime | None,
) -> None:
    """Add a challenge (level 0) or an appeal, and schedule a notice to the caller for its deadline."""
    row = AppealCase(
        group_id=decision.group_id,
        decision_id=decision.id,
        level=level,
        appeal_body=stage.deciding_body,
        state=AppealStatus.OPEN if stage.min_supporters == 1 else AppealStatus.GATHERING_SUPPORT,
        appellant_number=ctx.membership.participant_number,
        reason_seq=seq,
        required_supporter_count=stage.min_supporters,
        due_at=due_at,
    )
    ctx.tx.add(row)
    if due_at is not None and ctx.person.id is not None:
        delivery_log.schedule_notification_planning(ctx.tx, ctx.person.id, due_at)


def recompute_decision_status(ctx: Context, decision: Decision, seq: int) -> None:
    """Derive a decision's status from all of its challenges and appeals, store it, and refresh its card.

    Different members may be at different stages. Setting a decision aside suspends its action items.
    Decisions that it superseded are restored if it is no longer adopted. `seq` is the audit entry that
    caused the change.
    """
    cases = list_current_challenges_and_appeals(ctx.tx, decision)
    pending = [
        case
        for case in cases
        if case.state in (AppealStatus.OPEN, AppealStatus.GATHERING_SUPPORT) and not case.is_settled
    ]
    if not cases:  # A ruling that sets the outcome aside ends all cases.
        status = DecisionStatus.SET_ASIDE
    elif pending:
        status = DecisionStatus.APPEALED if any(case.level for case in pending) else DecisionStatus.CHALLENGED
    else:
        status = (
            DecisionStatus.ANSWERED
            if any(map(is_challenge_response_awaiting_acceptance, cases))
            else DecisionStatus.IN_FORCE
        )
    decision.mark_changed(seq, ctx.now)
    decision.state = status
    if status is DecisionStatus.SET_ASIDE:
        suspend_action_items(ctx, decision)
    outbox.refresh_cards(ctx.tx, "poll card", decision.poll.key)
    _restore_superseded(ctx, decision)


def _restore_superseded(ctx: Context, changed: Decision) -> None:
    """Put earlier decisions back in force if the decision that superseded them is no longer adopted."""
    tx = ctx.tx
    for later in filter(None, (changed, decisions.find_by_number(tx, changed.group_id, changed.number))):
        earlier = decisions.list_superseded_by(tx, later.id)
        if not earlier or get_outcome(tx, later.poll).is_adopted:
            continue
        for _, (first, *item_decisions) in groupby(earlier, lambda decision: decision.changed_seq):
            seq = audit.log_event(ctx, DecisionAudit.RESTORED, first, {"previous": later.short_id}, actor=None)
            for decision in (first, *item_decisions):
                status = (
                    DecisionStatus.ANSWERED
                    if any(
                        map(
                            is_challenge_response_awaiting_acceptance,
                            list_current_challenges_and_appeals(tx, decision),
                        )
                    )
                    else DecisionStatus.IN_FORCE
                )
                decision.mark_changed(seq, ctx.now)
                decision.state = status
                decision.replaced_by_id = None
            ctx.emit_event(DecisionSuspensionEnded(first.id))
            announce_changed_outcome(ctx, first.poll)
            outbox.refresh_cards(tx, "poll card", first.poll.key)
