"""The timers of a turn: people are asked, the turn begins, and ends.

A timer may be late, if the bot was down. What is past by then is not told."""

from __future__ import annotations

from bot.framework.feature import Call
from bot.models.interactions import Reply
from bot.models.members import Stage
from commands.rotation.commands import Ask, Finish, Start
from commands.rotation.handlers.participants import note_absences, update_roles
from commands.rotation.handlers.planning import cancel_timers, update_turns
from storage import audit
from storage.account import delivery_log
from storage.engine import outbox
from storage.members import people
from storage.rotation import pools, rotations, turns
from storage.rotation.turns import State
from storage.session import Session


def ask(call: Call[Session], command: Ask) -> Reply:
    """A timer asks who has the turn, or the backup. It also runs when somebody who has the turn goes away or comes
    back."""
    turn = command.turn
    note_absences(call, turn)
    if people.group_of(call.tx, turn.group_id).stage is not Stage.CLOSED:
        update_turns(call, turn.rota_id)
    return Reply(())


def start(call: Call[Session], command: Start) -> Reply:
    turn, tx, at = command.turn, call.tx, call.at
    if not turn.is_ahead:
        return Reply(())
    group = people.group_of(tx, turn.group_id)
    if group.stage is Stage.CLOSED:
        cancel_timers(call, turn)
        turns.to_change(tx, turn.id, at).state = State.CANCELLED
        return Reply(())
    holders: list[int] = []
    members = pools.members(tx, rotations.by_id(tx, turn.rota_id), at)
    if turn.state != State.PLANNED or at < turn.ends_at:  # Else nobody was ever asked about it.
        update_turns(call, turn.rota_id, members)
        holders = [each.participant for each in turns.by_id(tx, turn.id).holders]
    cancel_timers(call, turn)
    turns.to_change(tx, turn.id, at).state = State.RUNNING if holders else State.SKIPPED
    audit.note(call, "turn.began" if holders else "turn.skipped", turn, {"holders": list(holders)}, by=None)
    if holders:
        outbox.add_timer(tx, "rota finish", turn.key, turn.ends_at)
        update_roles(call, group.id)
        delivery_log.wake_participants(tx, group.id, holders, at)
    update_turns(call, turn.rota_id, members)
    return Reply(())


def finish(call: Call[Session], command: Finish) -> Reply:
    turn = command.turn
    if turn.state == State.RUNNING:
        turns.to_change(call.tx, turn.id, call.at).state = State.OVER
        audit.note(call, "turn.ended", turn, by=None)
        update_roles(call, turn.group_id)
    return Reply(())
