"""Reading the items of the poll that an email asks about."""

from __future__ import annotations

from collections.abc import Sequence

from commands.common.context import Context
from storage.polls import polls
from storage.polls.polls import Poll


def list_items(ctx: Context, poll: Poll) -> Sequence[Poll]:
    """List a poll's items, without a statement if it has none."""
    return polls.list_poll_items(ctx.tx, poll.id) if poll.item_count else ()
