"""`/poll handover`: another facilitator takes over a poll, because the first one has an interest in it."""

from __future__ import annotations

from bot.errors import CommandError, invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.polls.commands import Handover
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing.determination import why_not_neutral
from commands.polls.permissions import require_can_hand_over
from commands.polls.views import conflicts
from storage.account import delivery_log
from storage.members import interests, memberships
from storage.members.memberships import Member
from storage.session import UnitOfWork


def hand_over(ctx: CommandContext[UnitOfWork], command: Handover) -> Reply:
    poll, tx = command.poll, ctx.tx
    require_can_hand_over(ctx, poll)
    taker, number = _taker(ctx, command), ctx.membership.number
    handovers = interests.handovers(tx, poll.id)
    if handovers and (handovers[-1][0], handovers[-1][2]) == (number, taker.number):
        raise CommandError(Text("{name} looks after it already.", name=taker.name))
    seq = log_poll_event(ctx, poll, "poll.handed", number, {"to": taker.number})
    interests.hand_over(tx, poll.id, seq, number, taker.number)
    delivery_log.wake(tx, taker.person_id, ctx.now)
    return Reply(conflicts.handed_over(poll.question, taker.name))


def _taker(ctx: CommandContext[UnitOfWork], command: Handover) -> Member:
    """The facilitator who takes over. Raises CommandError for somebody who is not neutral either."""
    who = command.who
    seat = None if who.seat_id is None else memberships.find_member(ctx.tx, who.seat_id)
    if seat is None:
        raise not_found(Text("{name} is not a member of {group}.", name=who.name, group=ctx.group.name))
    if seat.number == ctx.membership.number:
        raise invalid_argument("who", Text("That is you. Name another facilitator."))
    if not seat.is_present or seat.role.rank < Role.FACILITATOR.rank:
        raise invalid_argument("who", Text("{name} is not a facilitator here.", name=seat.name))
    if why_not_neutral(ctx.tx, command.poll, seat.number) is not None:
        text = Text("{name} is not neutral in this poll. Name another facilitator.", name=seat.name)
        raise invalid_argument("who", text)
    return seat
