"""The effect of a new channel on polls."""

from bot.framework.events import ChannelAdded
from commands.common.context import Context
from commands.polls.selectors.finding import MAX_OPEN_POLLS
from storage.engine import outbox
from storage.polls import polls
from storage.polls.polls import POLL_CARD_KIND
from storage.polls.states import PollStatus


def post_cards_in_new_channel(ctx: Context, event: ChannelAdded) -> None:
    """Post the cards of the open polls in a channel that was added to the group."""
    for poll in polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, MAX_OPEN_POLLS):
        outbox.enqueue_card(ctx.tx, POLL_CARD_KIND, poll.key, event.channel_address, ctx.now)
