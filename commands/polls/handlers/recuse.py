"""The command `/poll recuse`."""

from bot.contracts.interactions import Reply, RequestSource
from bot.errors import invalid_argument_error
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands.managing import RecuseFromPoll
from commands.polls.permissions import can_vote, list_recusal_buttons, require_can_recuse, require_can_withdraw_recusal
from commands.polls.services.voting import recusal
from commands.polls.views import managing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(suggestion_filters={"poll": can_vote})
def recuse_from_poll(ctx: Context, command: RecuseFromPoll) -> Reply:
    """Give up the caller's vote in a poll, once they have confirmed it, or withdraw their recusal.

    Raises:
        CommandError: The caller has yet to confirm, or has no vote to give up or recusal that they can withdraw.
    """
    poll = command.poll
    if command.withdraw:
        recusal.withdraw_recusal(ctx, require_can_withdraw_recusal(ctx, poll))
        return managing.render_recusal_withdrawn(poll)
    require_can_recuse(ctx, poll)
    if not command.confirmed and ctx.request.source is not RequestSource.FORM:
        question = Text("You give up your vote in this poll. Do you want to recuse yourself?")
        raise invalid_argument_error("confirmed", question, (Text("Recuse myself"), "yes"))
    objection_notice = recusal.recuse_from_poll(ctx, poll, command.reason)
    return managing.render_recusal(objection_notice, *list_recusal_buttons(ctx, poll))
