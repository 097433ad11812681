"""New."""

from __future__ import annotations

from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.members import Role
from storage.charters import policies
from storage.charters.policies import ProposalAnswer
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def may_answer(ctx: CommandContext[UnitOfWork], poll: Poll) -> ProposalAnswer:
    """Raises CommandError for others. Once the poll is over, an answer stays as people have read it."""
    asked, seat = policies.of_poll(ctx.tx, poll.id), ctx.membership_or_none
    if asked is None:
        raise CommandError(Text("The group has no question about this poll."))
    if seat is None or (seat.number != poll.opener and seat.acts_as.rank < Role.FACILITATOR.rank):
        raise permission_denied(Text("Only who asked or a facilitator can answer this."))
    if poll.ended_at is not None:
        raise CommandError(Text("This poll is over, so the answer stays as it is."))
    return asked
