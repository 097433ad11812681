"""What an election adds to the details and the pages of its two polls."""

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
    """The public reads names and terms. Members also read what the candidates said."""
    if poll.purpose not in (elections.CALL, elections.VOTE):
        return RelatedDetails()
    tx, election = ctx.tx, elections.get_by_key(ctx.tx, poll.subject)
    everybody, last = elections.list_candidates(tx, election.id), lookup.last_poll(tx, election.key)
    is_member, buttons = ctx.membership_or_none is not None, list[Button]()
    going = lookup.list_at_stake(tx, election) if poll.ended_at is None else []
    if is_member and passes_guard(permissions.may_stand, ctx, poll):
        mine = lookup.own(ctx, everybody)
        buttons.append(views.stand_button(poll, has_stood=mine is not None and mine.stands))
        buttons.append(views.nominate_button(poll))
    if is_member and lookup.find_offer(ctx, poll):
        buttons += views.make_answer_buttons(poll)
    elif is_member and passes_guard(permissions.may_withdraw, ctx, poll):
        is_nominated = permissions.may_withdraw(ctx, poll).is_nominated
        buttons.append(views.decline_button(last) if is_nominated else views.withdraw_button(last))
    if last.id != poll.id:
        buttons.append(views.vote_button(last))
    if can_use(ctx, get_signature(Again)) and passes_guard(permissions.may_ask_again, ctx, poll):
        buttons.append(views.again_button(poll))
    listed = views.candidates(everybody, with_statements=is_member, is_over=last.ended_at is not None)
    return RelatedDetails((views.about(election, going), *listed), tuple(buttons))
