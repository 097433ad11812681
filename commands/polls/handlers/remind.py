"""The command `/poll remind`."""

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.polls.commands.managing import RemindVoters
from commands.polls.permissions import require_can_remind
from commands.polls.services import notices
from commands.polls.views import managing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(guards={"poll": require_can_remind})
def remind_voters(ctx: Context, command: RemindVoters) -> Reply:
    """Remind those who have not voted."""
    estimate = notices.remind_voters(ctx, command.poll)
    return managing.render_reminder_times(command.poll, estimate)
