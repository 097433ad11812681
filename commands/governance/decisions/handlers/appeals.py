"""Handlers for challenges and appeals."""

from datetime import datetime

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.i18n import ShortDateTime, Text
from bot.ids import PersonId
from bot.rendering import phrases
from commands.common.context import Context
from commands.common.delivery import estimates, policies
from commands.governance.decisions import forms, permissions
from commands.governance.decisions.commands import (
    AcceptChallengeResponse,
    AppealOutcome,
    ChallengeOutcome,
    DecideAppeal,
    RespondToChallenge,
    SupportAppeal,
)
from commands.governance.decisions.selectors.disputes import list_gathering_appeals
from commands.governance.decisions.services import appealing
from commands.governance.decisions.views import cards
from commands.polls.selectors.outcome import get_outcome
from storage.decisions import appeals
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision

router = CommandRouter(Decision)


@router.command(guards={"decision": permissions.require_can_challenge})
def challenge_outcome(ctx: Context, command: ChallengeOutcome) -> Reply:
    """Record a challenge and notify those who must respond. The outcome remains in force meanwhile."""
    ctx = permissions.make_party_context(ctx, command.decision)
    responders, due_at = appealing.add_challenge(ctx, command.decision, command.reason)
    estimate = estimates.estimate_delivery_to_participants(ctx, responders, policies.DISPUTE, deadline=due_at)
    return Reply(estimate.confirm(Text("Challenge submitted. Response due by {due}.", due=ShortDateTime(due_at))))


@router.command(
    guards={"decision": permissions.require_can_respond_to_challenge},
    customize_form=forms.customize_challenge_response_form,
)
def respond_to_challenge(ctx: Context, command: RespondToChallenge) -> Reply:
    """Respond to all open challenges by maintaining or changing the outcome, and notify the challengers."""
    decision = command.decision
    ctx = permissions.make_party_context(ctx, decision)
    challenges, person_ids = appealing.answer_challenges(ctx, command)
    outcome = get_outcome(ctx.tx, decision.poll).label
    confirmation = Text("Outcome unchanged: {outcome}.", outcome=outcome)
    if challenges[0].state == AppealStatus.OUTCOME_CHANGED:
        confirmation = Text("Outcome changed: {outcome}.", outcome=outcome)
    return Reply(_estimate_dispute_delivery(ctx, person_ids, decision.appeal_until).confirm(confirmation))


@router.command(guards={"decision": permissions.require_can_accept_challenge_response})
def accept_challenge_response(ctx: Context, command: AcceptChallengeResponse) -> Reply:
    """Settle the caller's challenge by accepting the response to it."""
    appealing.accept_response(permissions.make_party_context(ctx, command.decision), command.decision)
    return Reply.from_text(Text("You have accepted the response to your challenge."))


@router.command(guards={"decision": permissions.require_can_appeal})
def appeal_outcome(ctx: Context, command: AppealOutcome) -> Reply:
    """Open an appeal at the next stage, and say who will rule on it."""
    ctx = permissions.make_party_context(ctx, command.decision)
    stage, request = appealing.add_appeal(ctx, command.decision, command.reason)
    if request is None:
        backers = appeals.list_backers(ctx.tx, list_gathering_appeals(ctx.tx, command.decision))
        return Reply.from_text(cards.format_support_needed(stage.min_supporters - len(backers)))
    names = request.coordinator_names
    return Reply.from_parts(
        cards.format_appeal_confirmation(stage, request.due_at),
        None if names is None else cards.render_no_neutral_warning(names),
        _estimate_dispute_delivery(ctx, request.person_ids, request.due_at).render_warnings(),
    )


@router.command(guards={"decision": permissions.require_can_support_appeal})
def support_appeal(ctx: Context, command: SupportAppeal) -> Reply:
    """Add the caller's support to an appeal, and request a ruling once it has enough supporters."""
    decision = command.decision
    ctx = permissions.make_party_context(ctx, decision)
    gathering = list_gathering_appeals(ctx.tx, decision)
    request = appealing.add_support(ctx, decision, gathering[0])
    count = len(appeals.list_backers(ctx.tx, gathering))
    text = phrases.format_supporter_count(count, gathering[0].required_supporter_count)
    return Reply.from_parts(
        _estimate_dispute_delivery(ctx, request.person_ids, request.due_at).confirm(text) if request else text
    )


@router.command(
    guards={"decision": permissions.require_can_decide_appeal}, customize_form=forms.customize_appeal_ruling_form
)
def decide_appeal(ctx: Context, command: DecideAppeal) -> Reply:
    """Rule on all open appeals, by confirming the outcome or setting it aside."""
    person_ids = appealing.record_ruling(ctx, command.decision, command.disposition, command.text)
    text = cards.format_ruling(command.disposition)
    return Reply(estimates.estimate_delivery(ctx, person_ids, policies.URGENT_CHANGE).confirm(text))


def _estimate_dispute_delivery(
    ctx: Context, person_ids: list[PersonId], deadline: datetime | None
) -> estimates.DeliveryEstimate:
    """Work out when people hear that a dispute needs them."""
    return estimates.estimate_delivery(ctx, person_ids, policies.DISPUTE, deadline=deadline, has_sender=False)
