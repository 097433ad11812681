"""A poll opens with its card. Where the card could only be posted late, who asked can give more time."""

from __future__ import annotations

from datetime import datetime

from bot.framework.feature import CommandContext
from bot.models.interactions import Reply
from commands.polls.commands import CameLate
from commands.polls.models import CARD
from storage.account import delivery_log
from storage.engine import outbox
from storage.polls import polls
from storage.polls.polls import PollBase
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


def is_late(poll: PollBase, at: datetime) -> bool:
    """Whether less than half of its time is left."""
    return poll.state == PollStatus.OPEN and at - poll.opens_at > poll.closes_at - at


def came_late(ctx: CommandContext[UnitOfWork], command: CameLate) -> Reply:
    """The card is there now. In another channel it may have been there in time."""
    poll, tx = command.poll, ctx.tx
    if (
        not is_late(poll, ctx.now)
        or poll.extended
        or poll.late
        or outbox.how_many_posted(tx, CARD, poll.key) > 1
    ):
        return Reply(())
    polls.get_row(tx, poll.id).late = True
    asker = polls.opener_id(tx, poll)
    if asker is not None:
        delivery_log.wake(tx, asker, ctx.now, urgent=True)
    return Reply(())
