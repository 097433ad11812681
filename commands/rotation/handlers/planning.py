"""Writes the turns ahead: their dates, who has them, and who is the backup. People are asked when it is time.

Each change of who can have a turn ends in `update_turns`. A turn that was given stays with those who have it, while
they can. One that is only planned follows the order.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from bot.dates.recurrence import Recurrence, find_first_occurrence, find_next_occurrence
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from commands.rotation.notifications import tell_coordinators
from commands.rotation.rules.confirmation import ASKED, DAY, backup_asked, without_answer
from commands.rotation.rules.order import Assignment, FutureTurn, PastTurn, Share, Terms, plan
from storage import audit
from storage.account import delivery_log
from storage.db import short_ids
from storage.engine import outbox
from storage.members import people
from storage.rotation import pools, rotations, turns
from storage.rotation.pools import Participant, PoolMember
from storage.rotation.rotations import Rotation
from storage.rotation.turns import AssigneeStatus, Turn, TurnRow, TurnStatus
from storage.session import UnitOfWork

# Job kinds are stored in the database, so changing one needs a migration.
OFFER_JOB = "rota ask"
START_JOB = "rota start"
FINISH_JOB = "rota finish"

WRITTEN_AHEAD = 6
MOST_AHEAD = 60


@frozen
class RotationState:
    """A rotation with all that its order depends on. `members` are all who could take part, by their number;
    `elsewhere` are the turns of other rotations."""

    rota: Rotation
    members: dict[int, PoolMember]
    turns: list[Turn]
    elsewhere: list[Turn]

    @property
    def taking_part(self) -> list[PoolMember]:
        return [
            member
            for member in self.members.values()
            if member.is_reachable and takes_part(self.rota, member)
        ]

    @property
    def ahead(self) -> list[Turn]:
        return [turn for turn in self.turns if turn.is_ahead]

    @property
    def served(self) -> list[PastTurn]:
        """The turns that somebody had, or has now."""
        begun = (
            turn
            for turn in self.turns
            if turn.state in (TurnStatus.RUNNING, TurnStatus.OVER) and turn.holders
        )
        return [PastTurn(turn.starts_at, _holders(turn)) for turn in begun]

    def plan(self) -> tuple[Assignment, ...]:
        """The people for each turn ahead."""
        return self.planned([self.known(turn) for turn in self.ahead])

    def planned(self, ahead: list[FutureTurn]) -> tuple[Assignment, ...]:
        rota = self.rota
        terms = Terms(
            share=Share(rota.share), holders=rota.holders, seed=rota.seed, drawn=rotations.numbers(rota.drawn)
        )
        return plan(self.taking_part, terms, self.served, ahead)

    def known(self, turn: Turn) -> FutureTurn:
        then = self.beside(turn.starts_at, turn.ends_at)
        return FutureTurn(
            starts=turn.starts_at,
            holders=_holders(turn),
            barred=frozenset(each.participant for each in turn.people if not each.has_it),
            busy=busy(then),
            backups=frozenset(each.deputy for each in then),
            settled=turn.state != TurnStatus.PLANNED,
            deputy=turn.deputy,
        )

    def beside(self, starts: datetime, ends: datetime) -> list[Turn]:
        """The turns of other rotations at that time."""
        return [turn for turn in self.elsewhere if turn.starts_at < ends and starts < turn.ends_at]


def busy(beside: list[Turn]) -> frozenset[int]:
    return frozenset(each.participant for turn in beside for each in turn.holders)


def _holders(turn: Turn) -> tuple[Participant, ...]:
    return tuple(Participant(each.participant, each.stakeholder_id, each.region) for each in turn.holders)


def takes_part(rota: Rotation, member: PoolMember) -> bool:
    if rota.people:
        return not member.out and member.number in rotations.numbers(rota.people)
    return not member.out and (not rota.pool or member.stakeholder in rotations.numbers(rota.pool))


def read_state(
    tx: UnitOfWork, rota: Rotation, at: datetime, members: dict[int, PoolMember] | None = None
) -> RotationState:
    """The rotation as it is now; one that is not stored yet has id 0."""
    elsewhere = [
        turn
        for turn in turns.ending_after(tx, rota.group_id, at)
        if turn.rota_id != rota.id and (turn.is_ahead or turn.state == TurnStatus.RUNNING)
    ]
    members = members or pools.members(tx, rota, at)
    return RotationState(rota, members, turns.of_rota(tx, rota.id), elsewhere)


def update_turns(
    ctx: CommandContext[UnitOfWork], rota_id: int, members: dict[int, PoolMember] | None = None
) -> None:
    """Brings the turns ahead up to date. Who does it twice gives the `members`: reading thousands takes long."""
    rota = rotations.get_by_id(ctx.tx, rota_id)
    if rota.ended:
        return
    _write_dates(ctx, rota)
    state = read_state(ctx.tx, rota, ctx.now, members)
    if _remove_absent(ctx, state):
        state = read_state(ctx.tx, rota, ctx.now, state.members)
    for turn, new in zip(state.ahead, state.plan(), strict=True):
        _assign(ctx, turn, new)
    for turn in state.turns:
        if turn.state == TurnStatus.RUNNING and without_answer(turn, ctx.now):
            _ask_backup(ctx, state, turn)
        elif turn.state == TurnStatus.RUNNING and turn.deputy and turn.deputy not in state.members:
            _choose_backup(ctx, state, turn)


# Dates


def _write_dates(ctx: CommandContext[UnitOfWork], rota: Rotation) -> None:
    """Writes the turns that are missing, each with its timers."""
    tx, zone, rhythm = ctx.tx, people.get_group(ctx.tx, rota.group_id).zone, Recurrence(rota.rule)
    written = turns.of_rota(tx, rota.id)
    ahead = sum(turn.is_ahead for turn in written)
    starts = written[-1].starts_at if written else None
    while ahead < MOST_AHEAD and (ahead < WRITTEN_AHEAD or starts is None or starts <= ctx.now + ASKED):
        starts = _next_time(rhythm, zone, rota.anchor, starts, ctx.now)
        if starts is None:
            return
        key, number = ctx.generate_key(), short_ids.next_number(tx, rota.group_id, "turn")
        ends_at = find_next_occurrence(rhythm, zone, starts, rota.anchor) or starts + DAY
        tx.add(
            TurnRow(
                key=key,
                group_id=rota.group_id,
                rota_id=rota.id,
                number=number,
                starts_at=starts,
                ends_at=ends_at,
                changed_at=ctx.now,
            )
        )
        outbox.schedule_job(tx, START_JOB, key, starts)
        if starts - ASKED > ctx.now:
            outbox.schedule_job(tx, OFFER_JOB, key, starts - ASKED)
        ahead += 1


def _next_time(
    rhythm: Recurrence, zone: str, anchor: datetime, last: datetime | None, at: datetime
) -> datetime | None:
    """When the turn after the `last` one begins. Those that would have begun while we were down are left out."""
    if last is None:
        return anchor if anchor > at else find_next_occurrence(rhythm, zone, at, anchor)
    return find_next_occurrence(rhythm, zone, max(last, at), anchor)


def first_time(rhythm: Recurrence, zone: str, starts: datetime, at: datetime) -> datetime | None:
    """When the first turn of a new rotation begins, after now; None where the rhythm never comes round."""
    anchor = find_first_occurrence(rhythm, zone, starts)
    return anchor and _next_time(rhythm, zone, anchor, None, at)


def cancel_timers(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Nothing happens before the turn any more: no timer, no question to swap. Its end stays."""
    for kind in (START_JOB, OFFER_JOB):
        outbox.cancel_jobs(ctx.tx, kind, turn.key)
    turns.no_swap(ctx.tx, turn.id)


def fix_holders(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """The turn stays with those who have it, though they would be asked later."""
    if turn.state == TurnStatus.PLANNED:
        turns.to_change(ctx.tx, turn.id, ctx.now).state = TurnStatus.GIVEN


# People


def _remove_absent(ctx: CommandContext[UnitOfWork], state: RotationState) -> bool:
    """Takes turns from those who cannot any more: out of the group, or away or unreachable and unconfirmed."""
    absent = [
        holder
        for turn in state.ahead
        if turn.state == TurnStatus.GIVEN
        for holder in turn.holders
        if (member := state.members.get(holder.participant)) is None
        or (
            holder.state == AssigneeStatus.ASKED
            and (member.away_until(turn.starts_at) or not member.is_reachable)
        )
    ]
    for holder in absent:
        turns.release_assignee(ctx.tx, holder, AssigneeStatus.GONE, ctx.now)
    return bool(absent)


def _assign(ctx: CommandContext[UnitOfWork], turn: Turn, new: Assignment) -> None:
    """Writes who has the turn and who is the backup. They are asked when it is time, and keep it from then on."""
    tx, at, is_planned = ctx.tx, ctx.now, turn.state == TurnStatus.PLANNED
    is_asked = not is_planned or turn.starts_at - ASKED <= at < turn.ends_at
    before, now = [each.participant for each in turn.holders], [holder.number for holder in new.holders]
    if is_planned and before != now:
        turns.no_swap(tx, turn.id)
    if is_planned and (is_asked or before != now):
        turns.unplan(tx, turn.id)
        before = []
    added = [holder for holder in new.holders if holder.number not in before]
    for holder in added:
        turns.assign(tx, turn, holder, AssigneeStatus.ASKED, at)
    if turn.deputy != new.deputy:
        turns.to_change(tx, turn.id, at).deputy = new.deputy
    if not is_asked:
        return
    to_tell = [holder.number for holder in added]
    if is_planned:
        turns.to_change(tx, turn.id, at).state = TurnStatus.GIVEN
    if is_planned or to_tell:
        facts: dict[str, AuditValue] = {
            "starts": audit_chain.format_timestamp(turn.starts_at),
            "holders": list(now),
        }
        audit.log_event(ctx, "turn.given", turn, {**facts, "deputy": new.deputy}, by=None)
        outbox.schedule_job(tx, OFFER_JOB, turn.key, backup_asked(turn.starts_at, at, turn.zone))
    elif new.deputy and without_answer(turn, at):
        to_tell = [new.deputy]
    delivery_log.wake_participants(tx, turn.group_id, (*to_tell, *now), at)
    if not now:
        tell_coordinators(ctx, turn)


def _ask_backup(ctx: CommandContext[UnitOfWork], state: RotationState, turn: Turn) -> None:
    """The person with the running turn is away. If the backup is, too, or said no, the next in the order is asked."""
    deputy = _choose_backup(ctx, state, turn)
    delivery_log.wake_participants(ctx.tx, turn.group_id, [deputy], ctx.now, urgent=True)
    if not deputy:
        tell_coordinators(ctx, turn)


def _choose_backup(ctx: CommandContext[UnitOfWork], state: RotationState, turn: Turn) -> int:
    """The backup of a running turn, another one where the first cannot; 0 for nobody."""
    (new,) = state.planned([replace(state.known(turn), starts=ctx.now)])
    if new.deputy != turn.deputy:
        turns.to_change(ctx.tx, turn.id, ctx.now).deputy = new.deputy
    return new.deputy
