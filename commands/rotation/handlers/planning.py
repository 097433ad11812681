"""Planning of upcoming turns: their dates, holders and backups.

Every change in who can take a turn ends in `update_turns`. A turn that is only planned follows the order.
Once it is assigned, it stays with its holders for as long as they can serve.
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
"""The number of upcoming turns that are always stored. More are added to cover the notice period."""
MOST_AHEAD = 60


@frozen
class RotationState:
    """A rotation with everything that its order depends on."""

    rota: Rotation
    members: dict[int, PoolMember]
    """Everyone who could take turns, by participant number."""
    turns: list[Turn]
    elsewhere: list[Turn]
    """The running and upcoming turns of the group's other rotations."""

    @property
    def taking_part(self) -> list[PoolMember]:
        """The members who take part in the rotation and can be reached."""
        return [
            member
            for member in self.members.values()
            if member.is_reachable and takes_part(self.rota, member)
        ]

    @property
    def ahead(self) -> list[Turn]:
        """The turns that have not started."""
        return [turn for turn in self.turns if turn.is_ahead]

    @property
    def served(self) -> list[PastTurn]:
        """The running and finished turns that have a holder."""
        begun = (
            turn
            for turn in self.turns
            if turn.state in (TurnStatus.RUNNING, TurnStatus.OVER) and turn.holders
        )
        return [PastTurn(turn.starts_at, _holders(turn)) for turn in begun]

    def plan(self) -> tuple[Assignment, ...]:
        """Return the holders and backup for each of `upcoming_turns`."""
        return self.planned([self.known(turn) for turn in self.ahead])

    def planned(self, ahead: list[FutureTurn]) -> tuple[Assignment, ...]:
        """Return the holders and backup for each of the given turns, which need not be stored."""
        rotation = self.rota
        options = Terms(
            share=Share(rotation.share),
            holders=rotation.holders,
            seed=rotation.seed,
            drawn=rotations.numbers(rotation.drawn),
        )
        return plan(self.taking_part, options, self.served, ahead)

    def known(self, turn: Turn) -> FutureTurn:
        """Describe a stored turn, and its conflicts with other rotations, for the ordering rules."""
        overlapping = self.beside(turn.starts_at, turn.ends_at)
        return FutureTurn(
            starts=turn.starts_at,
            holders=_holders(turn),
            barred=frozenset(assignee.participant for assignee in turn.people if not assignee.has_it),
            busy=busy(overlapping),
            backups=frozenset(other.deputy for other in overlapping),
            settled=turn.state != TurnStatus.PLANNED,
            deputy=turn.deputy,
        )

    def beside(self, starts: datetime, ends: datetime) -> list[Turn]:
        """List the turns of other rotations that overlap a time range."""
        return [turn for turn in self.elsewhere if turn.starts_at < ends and starts < turn.ends_at]


def busy(beside: list[Turn]) -> frozenset[int]:
    """Return the participant numbers of everyone who holds one of the given turns."""
    return frozenset(holder.participant for turn in beside for holder in turn.holders)


def _holders(turn: Turn) -> tuple[Participant, ...]:
    return tuple(
        Participant(holder.participant, holder.stakeholder_id, holder.region) for holder in turn.holders
    )


def takes_part(rota: Rotation, member: PoolMember) -> bool:
    """Return whether a member is in the rotation's pool and has not opted out."""
    if rota.people:
        return not member.out and member.number in rotations.numbers(rota.people)
    return not member.out and (not rota.pool or member.stakeholder in rotations.numbers(rota.pool))


def read_state(
    tx: UnitOfWork, rota: Rotation, at: datetime, members: dict[int, PoolMember] | None = None
) -> RotationState:
    """Load a rotation's turns and members. Pass `members` if they are already loaded.

    A rotation that is not stored yet must have the id 0.
    """
    other_turns = [
        turn
        for turn in turns.ending_after(tx, rota.group_id, at)
        if turn.rota_id != rota.id and (turn.is_ahead or turn.state == TurnStatus.RUNNING)
    ]
    members = members or pools.members(tx, rota, at)
    return RotationState(rota, members, turns.of_rota(tx, rota.id), other_turns)


def update_turns(
    ctx: CommandContext[UnitOfWork], rota_id: int, members: dict[int, PoolMember] | None = None
) -> None:
    """Create missing turns, and bring holders and backups in line with the order.

    Members are asked to confirm once a turn is within the notice period. Nothing happens if the rotation has ended.

    Args:
        ctx: The context of the command or job.
        rotation_id: The rotation to update.
        members: The pool, if it is already loaded. Loading it is slow in a large group.
    """
    rotation = rotations.get_by_id(ctx.tx, rota_id)
    if rotation.ended:
        return
    _write_dates(ctx, rotation)
    state = read_state(ctx.tx, rotation, ctx.now, members)
    if _remove_absent(ctx, state):
        state = read_state(ctx.tx, rotation, ctx.now, state.members)
    for turn, assignment in zip(state.ahead, state.plan(), strict=True):
        _assign(ctx, turn, assignment)
    for turn in state.turns:
        if turn.state == TurnStatus.RUNNING and without_answer(turn, ctx.now):
            _ask_backup(ctx, state, turn)
        elif turn.state == TurnStatus.RUNNING and turn.deputy and turn.deputy not in state.members:
            _choose_backup(ctx, state, turn)


# Dates


def _write_dates(ctx: CommandContext[UnitOfWork], rota: Rotation) -> None:
    """Store further upcoming turns as needed, and schedule their jobs."""
    tx, timezone, recurrence = ctx.tx, people.get_group(ctx.tx, rota.group_id).zone, Recurrence(rota.rule)
    stored = turns.of_rota(tx, rota.id)
    upcoming_count = sum(turn.is_ahead for turn in stored)
    starts_at = stored[-1].starts_at if stored else None
    while upcoming_count < MOST_AHEAD and (
        upcoming_count < WRITTEN_AHEAD or starts_at is None or starts_at <= ctx.now + ASKED
    ):
        starts_at = _next_time(recurrence, timezone, rota.anchor, starts_at, ctx.now)
        if starts_at is None:
            return
        key, number = ctx.generate_key(), short_ids.next_number(tx, rota.group_id, "turn")
        ends_at = find_next_occurrence(recurrence, timezone, starts_at, rota.anchor) or starts_at + DAY
        tx.add(
            TurnRow(
                key=key,
                group_id=rota.group_id,
                rota_id=rota.id,
                number=number,
                starts_at=starts_at,
                ends_at=ends_at,
                changed_at=ctx.now,
            )
        )
        outbox.schedule_job(tx, START_JOB, key, starts_at)
        if starts_at - ASKED > ctx.now:
            outbox.schedule_job(tx, OFFER_JOB, key, starts_at - ASKED)
        upcoming_count += 1


def _next_time(
    rhythm: Recurrence, zone: str, anchor: datetime, last: datetime | None, at: datetime
) -> datetime | None:
    """Return the start of the turn after `previous`, skipping any that were missed during downtime."""
    if last is None:
        return anchor if anchor > at else find_next_occurrence(rhythm, zone, at, anchor)
    return find_next_occurrence(rhythm, zone, max(last, at), anchor)


def first_time(rhythm: Recurrence, zone: str, starts: datetime, at: datetime) -> datetime | None:
    """Return the start of a new rotation's first future turn, or None if the recurrence never occurs."""
    anchor = find_first_occurrence(rhythm, zone, starts)
    return anchor and _next_time(rhythm, zone, anchor, None, at)


def cancel_timers(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Cancel a turn's offer and start jobs and its swap requests. Its finish job remains."""
    for kind in (START_JOB, OFFER_JOB):
        outbox.cancel_jobs(ctx.tx, kind, turn.key)
    turns.no_swap(ctx.tx, turn.id)


def fix_holders(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Mark a planned turn as assigned ahead of time, so that replanning keeps its holders."""
    if turn.state == TurnStatus.PLANNED:
        turns.to_change(ctx.tx, turn.id, ctx.now).state = TurnStatus.GIVEN


# Holders and backups


def _remove_absent(ctx: CommandContext[UnitOfWork], state: RotationState) -> bool:
    """Release unavailable holders from assigned turns, and return whether there were any.

    A holder is unavailable if they have left the pool, or have not confirmed and are away or unreachable.
    """
    unavailable = [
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
    for holder in unavailable:
        turns.release_assignee(ctx.tx, holder, AssigneeStatus.GONE, ctx.now)
    return bool(unavailable)


def _assign(ctx: CommandContext[UnitOfWork], turn: Turn, new: Assignment) -> None:
    """Store a turn's holders and backup. Within the notice period, also assign the turn and notify them."""
    tx, now, is_planned = ctx.tx, ctx.now, turn.state == TurnStatus.PLANNED
    is_offered = not is_planned or turn.starts_at - ASKED <= now < turn.ends_at
    old_numbers, new_numbers = (
        [holder.participant for holder in turn.holders],
        [holder.number for holder in new.holders],
    )
    if is_planned and old_numbers != new_numbers:
        turns.no_swap(tx, turn.id)
    if is_planned and (is_offered or old_numbers != new_numbers):
        turns.unplan(tx, turn.id)
        old_numbers = []
    added = [holder for holder in new.holders if holder.number not in old_numbers]
    for holder in added:
        turns.assign(tx, turn, holder, AssigneeStatus.ASKED, now)
    if turn.deputy != new.deputy:
        turns.to_change(tx, turn.id, now).deputy = new.deputy
    if not is_offered:
        return
    to_notify = [holder.number for holder in added]
    if is_planned:
        turns.to_change(tx, turn.id, now).state = TurnStatus.GIVEN
    if is_planned or to_notify:
        facts: dict[str, AuditValue] = {
            "starts": audit_chain.format_timestamp(turn.starts_at),
            "holders": list(new_numbers),
        }
        audit.log_event(ctx, "turn.given", turn, {**facts, "deputy": new.deputy}, by=None)
        outbox.schedule_job(tx, OFFER_JOB, turn.key, backup_asked(turn.starts_at, now, turn.zone))
    elif new.deputy and without_answer(turn, now):
        to_notify = [new.deputy]
    delivery_log.wake_participants(tx, turn.group_id, (*to_notify, *new_numbers), now)
    if not new_numbers:
        tell_coordinators(ctx, turn)


def _ask_backup(ctx: CommandContext[UnitOfWork], state: RotationState, turn: Turn) -> None:
    """Ask the backup to take over a running turn, or tell the coordinators if there is none."""
    backup = _choose_backup(ctx, state, turn)
    delivery_log.wake_participants(ctx.tx, turn.group_id, [backup], ctx.now, urgent=True)
    if not backup:
        tell_coordinators(ctx, turn)


def _choose_backup(ctx: CommandContext[UnitOfWork], state: RotationState, turn: Turn) -> int:
    """Store and return a running turn's backup, replacing one who cannot serve. 0 means nobody."""
    (assignment,) = state.planned([replace(state.known(turn), starts=ctx.now)])
    if assignment.deputy != turn.deputy:
        turns.to_change(ctx.tx, turn.id, ctx.now).deputy = assignment.deputy
    return assignment.deputy
