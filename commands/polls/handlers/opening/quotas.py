"""Quotas that stop anyone from flooding a group with polls."""

from __future__ import annotations

from bot.blocks import make_button
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.quotas import DailyQuota, require_quota
from bot.i18n import Plural, Text
from commands.polls.handlers.details import MOST_OPEN, list_open_polls
from storage.polls import polls
from storage.session import UnitOfWork

OPEN = DailyQuota(
    member=3,
    new=1,
    facilitator=25,
    text=lambda n: Plural(
        "You have {n} open poll. Wait until it closes, or ask a facilitator.",
        "You have {n} open polls. Wait until one closes, or ask a facilitator.",
        n=n,
    ),
)
"""The polls that one person can have open or scheduled at once."""
POSTED = DailyQuota(
    member=5,
    new=1,
    facilitator=25,
    kinds=("poll.opened", "poll.scheduled"),
    text=lambda n: Plural(
        "You posted {n} poll today. You can post more tomorrow.",
        "You posted {n} polls today. You can post more tomorrow.",
        n=n,
    ),
)


def require_daily_quota(ctx: CommandContext[UnitOfWork]) -> None:
    """Check that the caller may post another poll today.

    This is the only quota for a vote about an office, because other polls must not be able to block one.

    Args:
        ctx: The proposer's context, in the group.

    Raises:
        CommandError: The quota is used up.
    """
    require_quota(ctx, POSTED, make_button(Text("Show polls"), "poll list", ctx.group.id))


def must_have_poll_left(ctx: CommandContext[UnitOfWork]) -> None:
    """Check all quotas for a new poll.

    Args:
        ctx: The proposer's context, in the group.

    Raises:
        CommandError: The group or the caller has too many open polls, or the caller has posted too many today.
    """
    tx, group_id = ctx.tx, ctx.group.id
    show = make_button(Text("Show polls"), "poll list", group_id)
    if len(list_open_polls(tx, group_id)) >= MOST_OPEN:
        text = Text(
            "{n} polls are open in {group}. Wait until one closes.", n=MOST_OPEN, group=ctx.group.name
        )
        raise CommandError(text, buttons=(show,))
    require_quota(ctx, OPEN, show, spent=len(polls.not_over(tx, group_id, ctx.membership.number)))
    require_daily_quota(ctx)
