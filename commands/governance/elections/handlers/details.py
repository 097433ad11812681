"""The section that an election adds to the details and pages of its two polls."""

from __future__ import annotations

from bot.blocks import Button
from bot.framework.context import CommandContext
from bot.framework.feature import RelatedDetails, passes_guard
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from commands.governance.elections import lookup, permissions, views
from commands.governance.elections.commands import Again
from storage import elections
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Render the seats, candidates and available buttons of a poll's election.

    The public sees names and terms. Only members see the candidates' statements.
    """
    if poll.purpose not in (elections.CALL, elections.VOTE):
        return RelatedDetails()
    tx, election = ctx.tx, elections.get_by_key(ctx.tx, poll.subject)
    candidates, latest = elections.list_candidates(tx, election.id), lookup.last_poll(tx, election.key)
    is_member, buttons = ctx.membership_or_none is not None, list[Button]()
    outgoing = lookup.list_at_stake(tx, election) if poll.ended_at is None else []
    if is_member and passes_guard(permissions.may_stand, ctx, poll):
        own_candidate = lookup.own(ctx, candidates)
        buttons.append(views.stand_button(poll, has_stood=own_candidate is not None and own_candidate.stands))
        buttons.append(views.nominate_button(poll))
    if is_member and lookup.find_offer(ctx, poll):
        buttons += views.make_answer_buttons(poll)
    elif is_member and passes_guard(permissions.may_withdraw, ctx, poll):
        is_nominated = permissions.may_withdraw(ctx, poll).is_nominated
        buttons.append(views.decline_button(latest) if is_nominated else views.withdraw_button(latest))
    if latest.id != poll.id:
        buttons.append(views.vote_button(latest))
    if can_use(ctx, get_signature(Again)) and passes_guard(permissions.may_ask_again, ctx, poll):
        buttons.append(views.again_button(poll))
    candidate_blocks = views.candidates(
        candidates, with_statements=is_member, is_over=latest.ended_at is not None
    )
    return RelatedDetails((views.about(election, outgoing), *candidate_blocks), tuple(buttons))
