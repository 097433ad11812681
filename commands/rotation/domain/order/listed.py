"""The listed order: each round follows a coordinator's list of people or of stakeholder groups."""

from collections.abc import Callable, Container, Hashable, Sequence
from itertools import chain

from bot.ids import ParticipantNumber
from commands.rotation.domain.order.inputs import PastTurn, StakeholderKey, get_groups, get_original_holders
from commands.rotation.domain.order.pool import AvailableMembers
from commands.rotation.domain.order.preferences import avoid_candidates, list_lowest
from commands.rotation.domain.order.rounds import NEVER, count_turns_in_listed_round
from commands.rotation.domain.order.vacancy import Vacancy
from storage.rotation.pools import TurnHolder


def choose_member(vacancy: Vacancy, available: AvailableMembers) -> ParticipantNumber:
    """Choose the next member on a list of people. Somebody must be available."""
    numbers = frozenset(chain(*available.values()))
    return _choose_entry(
        vacancy, vacancy.pool.options.listed_numbers, numbers, lambda holder: holder.participant_number
    )


def choose_group(vacancy: Vacancy, available: AvailableMembers) -> StakeholderKey:
    """Choose the next stakeholder group on a list. One gets a second seat in a turn only if no other is available."""
    groups = avoid_candidates(list(available), get_groups(vacancy.seated))
    return _choose_entry(vacancy, vacancy.pool.options.listed_groups, groups, lambda holder: holder.stakeholder_id)


def _choose_entry[CandidateT: Hashable](
    vacancy: Vacancy,
    entries: Sequence[CandidateT],
    available: Container[CandidateT],
    get_entry: Callable[[TurnHolder], CandidateT],
) -> CandidateT:
    """Return the first available entry that the preferences leave. `get_entry` gives a holder's entry."""
    candidates: Sequence[CandidateT] = [entry for entry in entries if entry in available]
    candidates = _prefer_due_in_round(candidates, vacancy, entries, get_entry)
    candidates = _avoid_later_turn(candidates, vacancy, get_entry)
    candidates = _avoid_twice_running(candidates, vacancy, get_entry)
    return candidates[0]


def _prefer_due_in_round[CandidateT: Hashable](
    candidates: Sequence[CandidateT],
    vacancy: Vacancy,
    entries: Sequence[CandidateT],
    get_entry: Callable[[TurnHolder], CandidateT],
) -> Sequence[CandidateT]:
    """Prefer the entries that have had the fewest turns in this round. A new list begins a new round."""
    reordered_at = vacancy.pool.options.reordered_at or NEVER
    turns = [turn for turn in vacancy.earlier if turn.starts_at > reordered_at]
    turns.append(PastTurn(vacancy.turn.starts_at, vacancy.seated))
    counts = count_turns_in_listed_round(turns, entries, get_entry)
    return list_lowest(candidates, counts.__getitem__)


def _avoid_later_turn[CandidateT: Hashable](
    due: Sequence[CandidateT], vacancy: Vacancy, get_entry: Callable[[TurnHolder], CandidateT]
) -> Sequence[CandidateT]:
    """Avoid the entries to which the list has assigned a later turn of this round, unless they claim this seat."""
    turns_left = max(len(due) // vacancy.pool.options.holders_per_turn - 1, 0)
    assigned = [turn for turn in vacancy.later[:turns_left] if turn.is_assigned]
    reserved = {get_entry(holder) for turn in assigned for holder in get_original_holders(turn)}
    if vacancy.present_holder:
        reserved.discard(get_entry(vacancy.present_holder))
    claims = vacancy.turn.shown_holders[len(vacancy.seated) : vacancy.pool.options.holders_per_turn]
    if claims and not vacancy.turn.is_assigned:  # Undo gives the seat back to whoever was shown in it before.
        reserved.discard(get_entry(claims[0]))
    return avoid_candidates(due, reserved)


def _avoid_twice_running[CandidateT: Hashable](
    candidates: Sequence[CandidateT], vacancy: Vacancy, get_entry: Callable[[TurnHolder], CandidateT]
) -> Sequence[CandidateT]:
    return avoid_candidates(candidates, {get_entry(holder) for holder in vacancy.previous_holders})
