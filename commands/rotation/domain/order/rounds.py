"""The counting of rounds, which tells who is still due."""

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from datetime import UTC, datetime
from itertools import chain
from typing import NamedTuple

from commands.rotation.domain.order.inputs import PastTurn, get_original_holders, get_pre_swap_holders
from storage.rotation.pools import TurnHolder

NEVER = datetime.min.replace(tzinfo=UTC)
"""A time before every turn."""


class Load(NamedTuple):
    """How much a stakeholder group, region or member has served. The default is that of a newcomer."""

    share_after_next_turn: float = 1.0
    """The part of its turns in this round that it will have used if it serves next. The lowest are *due*.

    For example, it is 0.5 for a group that has had one of its four turns, and 2 for a member who has had their turn.
    """
    last_served_at: datetime = NEVER


def compute_turn_loads[CandidateT: Hashable](
    served: Iterable[tuple[datetime, CandidateT]], weights: Mapping[CandidateT, int] | None = None
) -> defaultdict[CandidateT, Load]:
    """Compute the load of each candidate in a balanced order, which is a weighted round robin.

    A new round begins when a candidate who has had their share serves again. For example, after A B C B, a second
    round has begun, in which A and C are due.

    Args:
        served: The start of each turn, paired with each candidate who held it, earliest first.
        weights: Each candidate's number of turns in a round. The default is one.
    """
    weights = weights or {}
    last_served_at: dict[CandidateT, datetime] = {}
    this_round: dict[CandidateT, int] = defaultdict(int)
    previous_round: dict[CandidateT, int] = defaultdict(int)
    round_started_at = None
    for starts_at, candidate in served:
        weight = weights.get(candidate, 1)
        if starts_at == round_started_at and previous_round[candidate] < weight:
            # A shared turn can end one round and begin the next, whichever of its holders was assigned first.
            previous_round[candidate] += 1
        elif this_round[candidate] == weight:
            previous_round = this_round
            this_round = defaultdict(int, {candidate: 1})
            round_started_at = starts_at
        else:
            this_round[candidate] += 1
        last_served_at[candidate] = starts_at
    loads = defaultdict[CandidateT, Load](Load)
    for candidate in chain(weights, last_served_at):
        share = (this_round[candidate] + 1) / weights.get(candidate, 1)
        loads[candidate] = Load(share, last_served_at.get(candidate, NEVER))
    return loads


def count_turns_in_listed_round[CandidateT: Hashable](
    turns: Sequence[PastTurn], entries: Iterable[CandidateT], get_entry: Callable[[TurnHolder], CandidateT]
) -> Counter[CandidateT]:
    """Count each entry's turns in the latest round of a list. A second one stands for that of the next round.

    If Cleo stands in for Ben, the turn counts for her, and he is still due. If she then keeps her own turn too, that
    one counts for him. Standing in never begins a round, which would pass over the end of the list.
    Somebody who has never been on the list has no place to trade, so their turn counts for whomever they relieve.
    """
    originals_by_turn = [[get_entry(holder) for holder in get_original_holders(turn)] for turn in turns]
    ever_listed = set(chain(entries, *originals_by_turn))
    counts = Counter[CandidateT]()
    relieved_by_stand_in: dict[CandidateT, CandidateT] = {}
    for turn, originals in zip(turns, originals_by_turn, strict=True):
        serving = [get_entry(holder) for holder in get_pre_swap_holders(turn)]
        stand_ins = [entry for entry in serving if entry in ever_listed and entry not in originals]
        # Those who are still due come first, so that a shared turn ends one round before it begins another.
        for original in sorted(originals, key=counts.__getitem__):
            # The place of somebody who has stood in now belongs to whomever they relieved, if that one is more due.
            relieved = relieved_by_stand_in.pop(original, original)
            owner = relieved if counts[relieved] < counts[original] else original
            begins_round = counts[owner] > 0
            if begins_round:
                counts = Counter(entry for entry, count in counts.items() if count > 1)
                relieved_by_stand_in.clear()
            if stand_ins and original not in serving:
                stand_in = stand_ins.pop(0)
                relieved_by_stand_in[stand_in] = owner
                counts[stand_in] += 1
            else:
                counts[owner] += 1
    return counts
