"""The timers of a turn: people are asked, the turn begins, and ends.

A timer may be late, if the bot was down. What is past by then is not told."""

from __future__ import annotations

from bot.framework.feature import CommandContext
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from commands.rotation.commands import Ask, Finish, Start
from commands.rotation.handlers.participants import note_absences, update_roles
from commands.rotation.handlers.planning import cancel_timers, update_turns
from storage import audit
from storage.account import delivery_log
from storage.engine import outbox
from storage.members import people
from storage.rotation import pools, rotations, turns
from storage.rotation.turns import TurnStatus
from storage.session import UnitOfWork


def ask(ctx: CommandContext[UnitOfWork], command: Ask) -> Reply:
    """A timer asks who has the turn, or the backup. It also runs when somebody who has the turn goes away or comes
    back."""
    turn = command.turn
    note_absences(ctx, turn)
    if people.get_group(ctx.tx, turn.group_id).stage is not GroupStatus.CLOSED:
        update_turns(ctx, turn.rota_id)
    return Reply(())


def start(ctx: CommandContext[UnitOfWork], command: Start) -> Reply:
    turn, tx, at = command.turn, ctx.tx, ctx.now
    if not turn.is_ahead:
        return Reply(())
    group = people.get_group(tx, turn.group_id)
    if group.stage is GroupStatus.CLOSED:
        cancel_timers(ctx, turn)
        turns.to_change(tx, turn.id, at).state = TurnStatus.CANCELLED
        return Reply(())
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
        outbox.schedule_job(tx, "rota finish", turn.key, turn.ends_at)
        update_roles(ctx, group.id)
        delivery_log.wake_participants(tx, group.id, holders, at)
    update_turns(ctx, turn.rota_id, members)
    return Reply(())


def finish(ctx: CommandContext[UnitOfWork], command: Finish) -> Reply:
    turn = command.turn
    if turn.state == TurnStatus.RUNNING:
        turns.to_change(ctx.tx, turn.id, ctx.now).state = TurnStatus.OVER
        audit.log_event(ctx, "turn.ended", turn, by=None)
        update_roles(ctx, turn.group_id)
    return Reply(())
