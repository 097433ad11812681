"""The reaction to a channel getting a group."""

from bot.framework.events import ChannelAdded, GroupCreated
from commands.common.context import Context
from commands.community.groups import notifications
from storage.engine import outbox


def refresh_greeting(ctx: Context, event: GroupCreated | ChannelAdded) -> None:
    """Remove **Create a group** from the greeting of a channel that now has one."""
    outbox.refresh_cards(ctx.tx, notifications.GREETING_CARD, str(ctx.request.channel.without_thread))
