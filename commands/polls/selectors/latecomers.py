"""What somebody who is not on a proposal's roll is offered instead of a ballot."""

from functools import partial

from bot.blocks import Button
from bot.framework.calls import button_for
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.objections.commands import WithdrawObjection
from commands.polls.selectors.own_vote import find_own_voter, is_objection_a_vote
from commands.polls.selectors.seats import is_kept_from_seat
from commands.polls.views.labels import LATE_OBJECTION_NOTICE
from commands.polls.views.vote_controls import make_object_button
from storage.objections import objections
from storage.objections.objections import ObjectionKind
from storage.polls import participation
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def describe_late_objection(ctx: Context, poll: Poll) -> tuple[Text, Button]:
    """Return the notice and the button for a latecomer: **Object**, or **Withdraw** while their objection is open."""
    member = ctx.membership_or_none
    own = member and objections.find_by_author(ctx.tx, poll.id, member.participant_number, ObjectionKind.OBJECTION)
    if not (own and own.is_open):
        return LATE_OBJECTION_NOTICE, make_object_button(poll)
    notice = Text("Your objection is open. You had no vote when this proposal opened, so you cannot agree to it.")
    return notice, button_for(Text("Withdraw objection"), partial(WithdrawObjection, objection=own), poll.group_id)


def find_object_button_without_seat(ctx: Context, poll: Poll) -> Button | None:
    """Return **Object** for a delegate without a ballot or an open objection. An objection would be their own."""
    voter = find_own_voter(ctx, poll)
    is_open = poll.state == PollStatus.OPEN and ctx.now < poll.closes_at
    if not (is_open and is_objection_a_vote(poll) and is_kept_from_seat(ctx.tx, poll, voter)):
        return None
    return None if poll.id in participation.list_objected_poll_ids(ctx.tx, ctx.person_id) else make_object_button(poll)
