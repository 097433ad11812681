"""The preferences by which a balanced order chooses a stakeholder group, a region or a member.

A preference takes the remaining candidates, and returns the best of them: at least one, and all if it sees no
difference. To add one, write such a function here, and give it its place in one of the lists in `balanced`.
If it tells members apart by a new fact, also add those whom it singles out to `balanced._make_shortlist`.
"""

from collections.abc import Callable, Container, Hashable, Iterable, Mapping, Sequence
from datetime import datetime

from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.rotation.domain.order.inputs import StakeholderKey, get_groups, get_numbers
from commands.rotation.domain.order.rounds import Load
from commands.rotation.domain.order.vacancy import Reservation, Vacancy
from storage.rotation.pools import TurnHolder

LOOKAHEAD_TURNS = 5
"""The number of later turns in which a clash with another rotation is foreseen."""


@frozen(kw_only=True)
class Choice[CandidateT: Hashable]:
    """What the preferences know about the stakeholder groups, regions or members that compete for a seat."""

    vacancy: Vacancy
    loads: Mapping[CandidateT, Load]
    shown_holders: Sequence[TurnHolder]
    """Those who claim the seat for their candidate, the best claim first."""
    reservations: Sequence[Reservation]
    """The later seats that count against their holder's candidate."""
    round_length: int
    """The number of seats within which a reservation belongs to this round."""
    get_candidate: Callable[[TurnHolder], CandidateT | None]
    """Return the candidate for which a holder serves, such as their region."""
    get_members: Callable[[CandidateT], frozenset[ParticipantNumber]]
    """Return the members who could serve for a candidate."""
    choose_member: Callable[[CandidateT], ParticipantNumber]
    """Return the one of them who would serve."""
    get_lot: Callable[[CandidateT], bytes]


type Preference[CandidateT: Hashable] = Callable[[Sequence[CandidateT], Choice[CandidateT]], Sequence[CandidateT]]


def apply_preferences[CandidateT: Hashable](
    preferences: Iterable[Preference[CandidateT]], candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Narrow the candidates by each preference in turn, so that a later one only breaks the ties of earlier ones."""
    for preference in preferences:
        if len(candidates) == 1:
            break
        candidates = preference(candidates, choice)
    return candidates


def prefer_due_in_round[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Prefer those who are still due in this round."""
    return list_due(candidates, choice.loads)


def avoid_twice_running[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Avoid those for whom only holders of the previous turn could serve.

    Where stakeholder groups take turns, `avoid_neighboring_groups` decides instead.
    """
    if choice.vacancy.pool.has_groups:
        return candidates
    previous = get_numbers(choice.vacancy.previous_holders)
    return [candidate for candidate in candidates if not choice.get_members(candidate) <= previous] or candidates


def avoid_neighboring_groups(
    candidates: Sequence[StakeholderKey], choice: Choice[StakeholderKey]
) -> Sequence[StakeholderKey]:
    """Avoid the stakeholder groups of this turn, the previous one and the next one.

    If that leaves none, allow those of the next turn, and then also those of the previous one.
    """
    vacancy = choice.vacancy
    seats_per_turn = vacancy.pool.options.holders_per_turn
    seated = get_groups(vacancy.seated)
    previous = get_groups(vacancy.previous_holders if vacancy.avoids_previous_groups else ())
    following = get_groups(seat.holder for seat in choice.reservations if seat.distance == seats_per_turn)
    for avoided in (seated | previous | following, seated | previous, seated):
        if remaining := [group for group in candidates if group not in avoided]:
            return remaining
    return candidates


def avoid_later_turn[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Avoid those who already have a later turn in this round. If all have, prefer the last of them."""
    return _avoid_reserved(candidates, choice, choice.reservations)


def avoid_later_stand_in[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Avoid those who will stand in for somebody later in this round, which takes the place of their own turn."""
    return _avoid_reserved(candidates, choice, [seat for seat in choice.reservations if seat.is_stand_in])


def prefer_already_shown[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Prefer whoever is shown for the turn, because they may have put it in their calendar."""
    for shown in map(choice.get_candidate, choice.shown_holders):
        if matching := [candidate for candidate in candidates if candidate == shown]:
            return matching
    return candidates


def avoid_double_role[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Avoid giving the seat to a member who has a turn in another rotation at the same time."""
    busy = choice.vacancy.turn.busy_participant_numbers
    if not busy:
        return candidates
    return [candidate for candidate in candidates if choice.choose_member(candidate) not in busy] or candidates


def prefer_soonest_busy[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Prefer whoever is the first to get a turn in another rotation, unless anybody has been shown for this turn.

    Otherwise the last candidate of a round could be left with two roles at once.
    """
    busy_by_turn = [turn.busy_participant_numbers for turn in choice.vacancy.later[:LOOKAHEAD_TURNS]]
    if choice.vacancy.turn.shown_holders or not any(busy_by_turn):
        return candidates

    def count_free_turns(candidate: CandidateT) -> int:
        number = choice.choose_member(candidate)
        return next((position for position, busy in enumerate(busy_by_turn) if number in busy), len(busy_by_turn))

    return list_lowest(candidates, count_free_turns)


def prefer_longest_wait[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Prefer those who have never served, or else whose latest turn is the earliest."""
    return list_lowest(candidates, lambda candidate: choice.loads[candidate].last_served_at)


def draw_lot[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT]
) -> Sequence[CandidateT]:
    """Break the remaining ties by a lot from the rotation's seed."""
    return list_lowest(candidates, choice.get_lot)


def _avoid_reserved[CandidateT: Hashable](
    candidates: Sequence[CandidateT], choice: Choice[CandidateT], reservations: Sequence[Reservation]
) -> Sequence[CandidateT]:
    """Keep the candidates whose nearest reservation is furthest away. One beyond this round is as good as none."""
    nearest: dict[CandidateT | None, int] = {}
    for seat in reservations:
        if seat.distance < choice.round_length:
            nearest.setdefault(choice.get_candidate(seat.holder), seat.distance)
    return list_lowest(candidates, lambda candidate: -nearest.get(candidate, choice.round_length))


def list_due[CandidateT: Hashable](
    candidates: Sequence[CandidateT], loads: Mapping[CandidateT, Load]
) -> Sequence[CandidateT]:
    """List the candidates who have used the least of their share of this round."""
    return list_lowest(candidates, lambda candidate: loads[candidate].share_after_next_turn)


def avoid_candidates[CandidateT: Hashable](
    candidates: Sequence[CandidateT], avoided: Container[object]
) -> Sequence[CandidateT]:
    """Leave out some candidates, unless none would remain."""
    return [candidate for candidate in candidates if candidate not in avoided] or candidates


def list_lowest[CandidateT: Hashable](
    candidates: Sequence[CandidateT], measure: Callable[[CandidateT], float | datetime | bytes]
) -> Sequence[CandidateT]:
    """List the candidates who share the lowest measure, in their given order."""
    values = [measure(candidate) for candidate in candidates]
    lowest = min(values)
    return [candidate for candidate, value in zip(candidates, values, strict=True) if value == lowest]
