"""A role or user group of the platform moves with each turn: who facilitates has `@facilitator`."""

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
TRIED = timedelta(minutes=1)
"""After which we know whether we may give it."""


def chosen(ctx: CommandContext[UnitOfWork], typed: tuple[str, ...]) -> tuple[str, str]:
    """The address and the name of a role that was typed; both empty for none. Raises CommandError."""
    if not typed:
        return "", ""
    role, where = ctx.request.known.user_groups.get(typed[0]), ctx.request.channel
    if role is None or not role.mark:
        raise invalid_argument("badge", Text("There is no role or user group {name} here.", name=typed[0]))
    return str(ChannelRef(where.platform, where.space, ROLE + role.mark)), role.name


def hand_on(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    """Turns have changed: who has them now has the roles."""
    for rota in rotations.list_rotations(ctx.tx, group_id):
        if not rota.badge:
            continue
        if not rota.ended:
            dead_letters.retry_dead_letters(ctx.tx, rota.badge, ctx.now)
            outbox.enqueue_card(ctx.tx, BADGE, rota.key, rota.badge, ctx.now)
            outbox.schedule_job(ctx.tx, CHECK_ROLE_JOB, rota.key, ctx.now + TRIED)
        outbox.refresh_cards(ctx.tx, BADGE, rota.key)


def again(ctx: CommandContext[UnitOfWork], command: Badge) -> Reply:
    """Somebody has allowed it meanwhile."""
    hand_on(ctx, ctx.group.id)
    return Reply.of(Text("I try to give {role} again.", role=command.rota.badge_name or command.rota.role))
