"""Passing a Discord role or Slack user group, such as `@facilitator`, to the holder of each turn."""

from __future__ import annotations

from datetime import timedelta
from typing import Final

from bot.addresses import ROLE, ChannelRef
from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.interactions import Reply
from commands.rotation.commands import Badge
from commands.rotation.notifications import BADGE
from storage.engine import dead_letters, outbox
from storage.rotation import rotations
from storage.session import UnitOfWork

CHECK_ROLE_JOB: Final = "rota tried"
"""The kind of the job that reports a failed sync. It is stored, so changing it needs a migration."""
TRIED = timedelta(minutes=1)
"""The time after which it is known whether the platform has accepted a role change."""


def chosen(ctx: CommandContext[UnitOfWork], typed: tuple[str, ...]) -> tuple[str, str]:
    """Return the address and name of the platform role in `names`, or two empty strings if there is none.

    Raises:
        CommandError: The workspace has no such role or user group.
    """
    if not typed:
        return "", ""
    role, channel = ctx.request.known.user_groups.get(typed[0]), ctx.request.channel
    if role is None or not role.mark:
        raise invalid_argument("badge", Text("There is no role or user group {name} here.", name=typed[0]))
    return str(ChannelRef(channel.platform, channel.space, ROLE + role.mark)), role.name


def hand_on(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    """Queue the updates that give each rotation's platform role to its current holders."""
    for rotation in rotations.list_rotations(ctx.tx, group_id):
        if not rotation.badge:
            continue
        if not rotation.ended:
            dead_letters.retry_dead_letters(ctx.tx, rotation.badge, ctx.now)
            outbox.enqueue_card(ctx.tx, BADGE, rotation.key, rotation.badge, ctx.now)
            outbox.schedule_job(ctx.tx, CHECK_ROLE_JOB, rotation.key, ctx.now + TRIED)
        outbox.refresh_cards(ctx.tx, BADGE, rotation.key)


def again(ctx: CommandContext[UnitOfWork], command: Badge) -> Reply:
    """Retry assigning the group's platform roles, typically after the bot has been given permission."""
    hand_on(ctx, ctx.group.id)
    return Reply.of(Text("I try to give {role} again.", role=command.rota.badge_name or command.rota.role))
