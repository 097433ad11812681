"""TODO."""

from __future__ import annotations

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Text
from commands.polls.permissions import not_yet, require_open
from commands.polls.rules.methods import VotingMethod
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def may_sign(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for what is no letter, or is not open."""
    if poll.method == VotingMethod.NAMES:
        raise not_yet(poll)
    if poll.method != VotingMethod.SIGNATURES:
        raise CommandError(Text("This is no letter. Nobody signs it."))
    require_open(poll, ctx.now)


def may_strike(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    if poll.method != VotingMethod.SIGNATURES:
        raise CommandError(Text("This is no letter. Nobody signs it."))
