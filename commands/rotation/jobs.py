"""The timers of a turn: people are asked, the turn begins, and ends.

A timer may be late, if the bot was down. What is past by then is not told."""

from __future__ import annotations

from bot.framework.context import CommandContext
from bot.models.members import GroupStatus
from commands.rotation.handlers.participants import note_absences, update_roles
from commands.rotation.handlers.planning import FINISH_JOB, cancel_timers, update_turns
from storage import audit
from storage.account import delivery_log
from storage.engine import outbox
from storage.members import memberships, people
from storage.rotation import pools, rotations, turns
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Turn, TurnStatus
from storage.session import UnitOfWork


def offer_turn(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Ask the holder of a turn, or the backup, to confirm it. It also runs when a holder's absences change."""
    note_absences(ctx, turn)
    if people.get_group(ctx.tx, turn.group_id).stage is not GroupStatus.CLOSED:
        update_turns(ctx, turn.rota_id)


def start_turn(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Begin a turn, or skip it if nobody holds it."""
    tx, at = ctx.tx, ctx.now
    if not turn.is_ahead:
        return
    group = people.get_group(tx, turn.group_id)
    if group.stage is GroupStatus.CLOSED:
        cancel_timers(ctx, turn)
        turns.to_change(tx, turn.id, at).state = TurnStatus.CANCELLED
        return
    holders: list[int] = []
    members = pools.members(tx, rotations.get_by_id(tx, turn.rota_id), at)
    if turn.state != TurnStatus.PLANNED or at < turn.ends_at:  # Else nobody was ever asked about it.
        update_turns(ctx, turn.rota_id, members)
        holders = [each.participant for each in turns.get_by_id(tx, turn.id).holders]
    cancel_timers(ctx, turn)
    turns.to_change(tx, turn.id, at).state = TurnStatus.RUNNING if holders else TurnStatus.SKIPPED
    audit.log_event(
        ctx, "turn.began" if holders else "turn.skipped", turn, {"holders": list(holders)}, by=None
    )
    if holders:
        outbox.schedule_job(tx, FINISH_JOB, turn.key, turn.ends_at)
        update_roles(ctx, group.id)
        delivery_log.wake_participants(tx, group.id, holders, at)
    update_turns(ctx, turn.rota_id, members)


def finish_turn(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """End a running turn, and take back its platform role."""
    if turn.state == TurnStatus.RUNNING:
        turns.to_change(ctx.tx, turn.id, ctx.now).state = TurnStatus.OVER
        audit.log_event(ctx, "turn.ended", turn, by=None)
        update_roles(ctx, turn.group_id)


def report_refused_role(ctx: CommandContext[UnitOfWork], rota: Rotation) -> None:
    """Tell the coordinators once if the platform refused to assign a rotation's role."""
    group_id = rota.group_id
    if any(each.key == rota.key for each in rotations.refused_badges(ctx.tx, group_id)):
        for seat in memberships.list_coordinators(ctx.tx, group_id):
            delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
