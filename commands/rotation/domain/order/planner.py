"""The planning of holders and backups, and the rules that the listed and the balanced order share."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from bot.ids import ParticipantNumber
from commands.rotation.domain.order import balanced, listed
from commands.rotation.domain.order.inputs import (
    FutureTurn,
    OrderOptions,
    PastTurn,
    StakeholderKey,
    get_groups,
    get_numbers,
    get_pre_swap_holders,
)
from commands.rotation.domain.order.pool import (
    AvailableMembers,
    Pool,
    exclude_members,
    keep_member,
    spans_stakeholder_groups,
)
from commands.rotation.domain.order.vacancy import Vacancy
from storage.rotation.pools import PoolMember, TurnHolder


class PlannedAssignment(NamedTuple):
    """The holders and the backup that the order gives a turn."""

    holders: tuple[TurnHolder, ...]
    backup_participant_number: ParticipantNumber | None
    """None if nobody can be the backup."""


def plan_turns(
    members: Iterable[PoolMember],
    options: OrderOptions,
    past: Sequence[PastTurn],
    upcoming: Sequence[FutureTurn],
) -> tuple[PlannedAssignment, ...]:
    """Choose the holders and the backup for each upcoming turn. The result is deterministic.

    Args:
        members: Everyone who takes part in the rotation.
        past: The turns that have been served, earliest first.
        upcoming: The turns to plan, earliest first.

    Returns:
        One assignment for each upcoming turn. It has too few holders if too few members are available.
    """
    pool = Pool(members, options)
    earlier = [turn._replace(holders=get_pre_swap_holders(turn)) for turn in past]
    assignments = list[PlannedAssignment]()
    for position, turn in enumerate(upcoming, 1):
        kept = turn.holders if turn.is_assigned else ()
        vacancy = Vacancy(pool=pool, turn=turn, seated=kept, earlier=tuple(earlier), later=upcoming[position:])
        holders = _fill_seats(vacancy)
        backup = _choose_backup(replace(vacancy, seated=holders)) if holders and turn.needs_backup else None
        assignments.append(PlannedAssignment(holders, backup))
        if pre_swap_holders := turn.changes.holders_before_swap or holders:
            earlier.append(PastTurn(turn.starts_at, pre_swap_holders, turn.changes))
    return tuple(assignments)


def choose_backup(
    members: Iterable[PoolMember], options: OrderOptions, past: Sequence[PastTurn], turn: FutureTurn
) -> ParticipantNumber | None:
    """Choose the backup for the rest of a running turn, leaving its holders as they are."""
    pool = Pool(members, options)
    vacancy = Vacancy(pool=pool, turn=turn, seated=turn.holders, earlier=past, later=(), avoids_previous_groups=False)
    return _choose_backup(vacancy)


def is_group_due(
    members: Sequence[PoolMember],
    options: OrderOptions,
    past: Sequence[PastTurn],
    upcoming: Sequence[FutureTurn],
    group: StakeholderKey,
) -> bool:
    """Return whether a stakeholder group is among those next in line for a vacancy in the first upcoming turn.

    Every group is if people take turns. A list of stakeholder groups is not consulted.
    The other arguments are those of `plan_turns`.
    """
    if options.listed_numbers or not spans_stakeholder_groups(members):
        return True
    turn, *later = upcoming
    pool = Pool(members, options)
    vacancy = Vacancy(pool=pool, turn=turn, seated=turn.holders, earlier=past, later=later)
    available = pool.get_available(turn, turn.holders)
    return group in available and group in balanced.list_due_groups(vacancy, available)


def _fill_seats(vacancy: Vacancy) -> tuple[TurnHolder, ...]:
    """Return a turn's holders, after filling as many of its seats as possible."""
    pool = vacancy.pool
    while len(vacancy.seated) < pool.options.holders_per_turn:
        available = pool.get_available(vacancy.turn, vacancy.seated)
        if not available:
            break
        available = _keep_present_backup(available, vacancy.turn) or available
        number = _choose_next(vacancy, available)
        vacancy = replace(vacancy, seated=(*vacancy.seated, pool.members[number].as_turn_holder))
    return vacancy.seated


def _choose_backup(vacancy: Vacancy) -> ParticipantNumber | None:
    """Choose a backup from a stakeholder group other than the holders' if possible, or the next on a list."""
    turn = vacancy.turn
    available = vacancy.pool.get_available(turn, vacancy.seated)
    if not available:
        return None
    if _keep_present_backup(available, turn):
        return turn.backup_participant_number
    available = _avoid_members(available, turn.busy_participant_numbers | turn.replaced_numbers)
    available = _avoid_relieved(available, vacancy)
    if not vacancy.pool.options.listed_numbers:
        available = _avoid_seated_groups(available, vacancy)
        available = _avoid_members(available, turn.avoided_backup_numbers)
    return _choose_next(vacancy, available)


def _choose_next(vacancy: Vacancy, available: AvailableMembers) -> ParticipantNumber:
    """Return the available member who is next in the rotation's order. Somebody must be available."""
    available = _avoid_members(available, vacancy.turn.replaced_numbers)
    available = _avoid_relieved(available, vacancy)
    options = vacancy.pool.options
    if options.listed_numbers:
        return listed.choose_member(vacancy, available)
    if options.listed_groups and vacancy.pool.has_groups:
        group = listed.choose_group(vacancy, available)
        return balanced.choose_within_group(vacancy, available, group)
    return balanced.choose_holder(vacancy, available)


def _keep_present_backup(available: AvailableMembers, turn: FutureTurn) -> AvailableMembers:
    """Leave only an assigned turn's backup, or nobody if it has none who can serve."""
    return keep_member(available, turn.backup_participant_number) if turn.is_assigned else {}


def _avoid_members(available: AvailableMembers, numbers: frozenset[ParticipantNumber]) -> AvailableMembers:
    return exclude_members(available, numbers) or available


def _avoid_seated_groups(available: AvailableMembers, vacancy: Vacancy) -> AvailableMembers:
    seated_groups = get_groups(vacancy.seated)
    return {group: numbers for group, numbers in available.items() if group not in seated_groups} or available


def _avoid_relieved(available: AvailableMembers, vacancy: Vacancy) -> AvailableMembers:
    """Avoid those who were relieved of the previous turn, unless its holders would then serve twice running."""
    relieved = vacancy.earlier[-1].changes.relieved_numbers if vacancy.earlier else None
    if not relieved:
        return available
    previous = get_numbers(vacancy.previous_holders)
    others = exclude_members(available, relieved)
    if exclude_members(others, previous):
        return others
    return exclude_members(available, previous) or others or available
