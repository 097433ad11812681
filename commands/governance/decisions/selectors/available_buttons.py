"""The buttons that the caller is offered on a decision."""

from collections.abc import Callable, Iterable
from functools import partial

from bot.blocks import Button
from bot.domain.members import Role
from bot.framework.calls import button_for
from bot.framework.commands import Command
from bot.framework.feature import passes_guard
from bot.framework.modules import get_listed_modules
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.action_items.commands import AddActionItem
from commands.common.context import Context
from commands.common.offices import procedures
from commands.governance.decisions import permissions
from commands.governance.decisions.commands import (
    AcceptChallengeResponse,
    AddMinorityView,
    AppealOutcome,
    ChallengeOutcome,
    DeleteMinorityView,
    DetermineOutcome,
    SupersedeDecision,
    SupportAppeal,
)
from commands.governance.decisions.views import cards
from storage.decisions import decisions
from storage.decisions.decisions import Decision
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def list_decision_buttons(
    ctx: Context, poll: Poll, decision: Decision | None
) -> tuple[tuple[Button, ...], tuple[Button, ...]]:
    """List the caller's buttons for a poll's decision, and separately those for managing it."""
    can_determine = (
        poll.state == PollStatus.CLOSED
        and ctx.has_role(Role.FACILITATOR)
        and passes_guard(permissions.require_can_determine_outcome, ctx, poll)
    )
    determine = (
        (button_for(Text("Determine outcome"), partial(DetermineOutcome, poll=poll), poll.group_id),)
        if can_determine
        else ()
    )
    if decision is None:
        return determine, ()
    return (*determine, *list_member_buttons(ctx, decision)), (*_list_facilitator_buttons(ctx, decision),)


def list_minority_view_buttons(
    ctx: Context, decision: Decision, author_numbers: Iterable[ParticipantNumber]
) -> tuple[Button, ...]:
    """List the button that deletes the caller's minority view, if they are among the authors."""
    if ctx.membership_or_none is None or ctx.membership.participant_number not in author_numbers:
        return ()
    call = partial(DeleteMinorityView, decision=decision)
    return (button_for(Text("Delete my minority view"), call, decision.group_id),)


def list_member_buttons(ctx: Context, decision: Decision) -> Iterable[Button]:
    """Yield the buttons with which the caller can dispute a decision, or take part in its dispute."""
    if not decision.is_in_force or not passes_guard(permissions.make_party_context, ctx, decision):
        return
    is_member = procedures.is_voting_member(ctx.membership_or_none)
    ctx = permissions.make_party_context(ctx, decision)

    def make_buttons(label: Text, command: Callable[..., Command]) -> tuple[Button, ...]:
        return (button_for(label, partial(command, decision=decision), decision.group_id),)

    offers = (
        (permissions.require_can_respond_to_challenge, cards.make_challenge_response_buttons(decision)),
        (permissions.require_can_accept_challenge_response, make_buttons(Text("Accept"), AcceptChallengeResponse)),
        (permissions.require_can_appeal, make_buttons(Text("Appeal"), AppealOutcome)),
        (permissions.require_can_support_appeal, make_buttons(Text("Support"), SupportAppeal)),
        (permissions.require_can_decide_appeal, cards.make_appeal_ruling_buttons(decision)),
        (permissions.require_can_challenge, make_buttons(Text("Challenge"), ChallengeOutcome)),
    )
    if decision.is_declared:
        for guard, buttons in offers:
            if passes_guard(guard, ctx, decision):
                yield from buttons
    if is_member and "decisions" in get_listed_modules(ctx):
        yield button_for(Text("Add minority view"), partial(AddMinorityView, decision=decision), decision.group_id)


def _list_facilitator_buttons(ctx: Context, decision: Decision) -> Iterable[Button]:
    if not ctx.has_role(Role.FACILITATOR) or not decision.is_in_force or "decisions" not in get_listed_modules(ctx):
        return
    if decisions.has_later_decision(ctx.tx, decision) and passes_guard(
        permissions.require_can_supersede, ctx, decision
    ):
        yield button_for(Text("Supersede decision"), partial(SupersedeDecision, decision=decision), decision.group_id)


def list_add_action_buttons(ctx: Context, decision: Decision) -> tuple[Button, ...]:
    """List the button with which a member adds an action item, if the decision is adopted and in force."""
    if not (ctx.has_role(Role.MEMBER) and decision.is_in_force and decision.is_adopted):
        return ()
    return (button_for(Text("Add action item"), partial(AddActionItem, poll=decision.poll), decision.group_id),)
