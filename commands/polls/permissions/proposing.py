"""Who may open a poll that can lead to a decision. Any member can open the others."""

from bot.domain.members import Role
from bot.domain.polls.methods import VotingMethod
from bot.errors import CommandError, ErrorCode, FieldError
from bot.framework.permissions import require_joined
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands.opening import OpenConsensusOrPublicCall, OpenPoll
from commands.polls.domain.details import is_informal
from storage.polls.polls import Poll


def can_propose(ctx: Context) -> bool:
    """Return whether the caller has the charter's `proposer_role`."""
    return ctx.has_role(Role.FACILITATOR) or ctx.registry.is_granted_by_group_rules(ctx, OpenConsensusOrPublicCall.path)


def require_can_post(ctx: Context, poll: Poll) -> None:
    """Check that a new poll decides nothing, or that the caller may propose.

    Raises:
        CommandError: The rules reserve proposals for facilitators. The error offers a quick poll.
    """
    if not (poll.is_proposal or poll.is_open_call) or can_propose(ctx):
        return
    counted_method = VotingMethod.CHOICE if poll.options else VotingMethod.VOTE
    name, value = ("binding", "no") if poll.rules.can_be_informal else ("method", counted_method.value)
    text = Text("Under your decision rules, only a facilitator can post a proposal.")
    error = FieldError(name, text, ((Text("Post as quick poll"), value),))
    raise CommandError(text, ErrorCode.NOT_ALLOWED, (error,))


def require_proposer_joined(ctx: Context, poll: Poll) -> None:
    """Have a non-voting member join before they propose a decision, so that they are on its roll.

    Raises:
        CommandError: The poll is not informal, and the caller has yet to join.
    """
    if not is_informal(poll):
        require_joined(ctx, OpenPoll)
