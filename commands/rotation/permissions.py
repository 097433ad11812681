"""Guards for rotations and turns, shared by handlers, buttons and autocomplete."""

from __future__ import annotations

from bot.errors import CommandError
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.rotation.domain.confirmation import find_turn_offer_kind
from commands.rotation.views import labels
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Turn


def require_active_rotation(ctx: Context, rotation: Rotation) -> None:
    """Check that the rotation has not ended."""
    if rotation.has_ended:
        raise CommandError(Text("This rotation has ended."))


def require_unfinished_turn(ctx: Context, turn: Turn) -> None:
    """Check that the turn is upcoming or still running, so that its holders can be replaced."""
    if not turn.is_unfinished or ctx.now >= turn.ends_at:
        raise CommandError(Text("This turn has already ended or been cancelled. Choose another turn."))


def require_can_serve(ctx: Context, turn: Turn, member: PoolMember) -> None:
    """Check that a member is neither away nor a waiting newcomer when they would begin to serve in a turn.

    A turn with a platform role must also stay in the pool, because only those who may assign the role can change that.
    """
    platform_role = turn.rotation.platform_role
    if platform_role and not member.is_in_pool:
        raise CommandError(
            Text(
                "Only the rotation’s participants can receive {role}. {name} must be added to the rotation first.",
                role=platform_role.name,
                name=member.name,
            )
        )
    starts_at = max(turn.starts_at, ctx.now)
    if until := member.find_absence_end(starts_at):
        raise CommandError(Text("{name} is away until {day}.", name=member.name, day=ShortDay(until)))
    if member.waits_until and starts_at < member.waits_until:
        raise CommandError(labels.format_newcomer_wait(member.name, member.waits_until))


def require_not_assigned(turn: Turn, member: PoolMember) -> None:
    """Check that a member does not hold a turn already."""
    if turn.find_holder(member.participant_number):
        raise CommandError(Text("{name} is already assigned to this turn.", name=member.name))


def require_can_accept_or_decline(ctx: Context, turn: Turn) -> None:
    """Check that the caller can currently accept or decline the turn."""
    if find_turn_offer_kind(turn, ctx.membership.participant_number, ctx.now) is None:
        require_unfinished_turn(ctx, turn)
        if ctx.is_undo:
            raise CommandError(
                Text("This cannot be undone, because someone else has already accepted or declined this turn.")
            )
        raise CommandError(Text("You have not been asked to accept or decline this turn."))


def require_can_swap(ctx: Context, turn: Turn) -> None:
    """Check that the turn is the caller's own and has not ended."""
    require_unfinished_turn(ctx, turn)
    if turn.find_holder(ctx.membership.participant_number) is None:
        raise CommandError(Text("This turn is not assigned to you."))


def require_can_receive_turn_in_swap(ctx: Context, turn: Turn) -> None:
    """Check that the turn is another member's and has not started, so that it can be had in exchange."""
    if not turn.is_upcoming or ctx.now >= turn.starts_at:
        raise CommandError(Text("This turn has already started or been cancelled."))
    if turn.find_holder(ctx.membership.participant_number) or not turn.holders:
        raise CommandError(
            Text(
                "You can only swap with a turn that is assigned to another member. The turn you chose is"
                " either yours or unassigned."
            )
        )
