"""The estimate of a turn that is too far ahead to plan."""

from collections import Counter
from collections.abc import Sequence

from commands.rotation.domain.order.inputs import OrderOptions, PastTurn, StakeholderKey, get_numbers
from commands.rotation.domain.order.pool import spans_stakeholder_groups, split_by_region
from commands.rotation.domain.order.rounds import NEVER
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import TurnSharingRule


def estimate_turns_before(
    members: Sequence[PoolMember], options: OrderOptions, past: Sequence[PastTurn], member: PoolMember
) -> int:
    """Estimate how many turns pass between `past` and a member's next one, without planning them.

    This is their place in the queue of their region, times the interval at which that region serves.
    """
    last_served_at = {holder.participant_number: turn.starts_at for turn in past for holder in turn.holders}
    if options.listed_numbers:
        numbers = get_numbers(members)
        queue = [number for number in options.listed_numbers if number in numbers]
        interval = 1.0
    else:
        has_groups = spans_stakeholder_groups(members)
        peers = [other for other in members if other.stakeholder_id == member.stakeholder_id or not has_groups]
        regions = split_by_region(peers)
        region = next(numbers for numbers in regions.values() if member.participant_number in numbers)
        by_lot = sorted((peer for peer in peers if peer.participant_number in region), key=options.get_member_lot)
        queue = [peer.participant_number for peer in by_lot]
        interval = _estimate_interval(members, options, member.stakeholder_id) * len(regions)
    queue.sort(key=lambda number: last_served_at.get(number, NEVER))
    return int((queue.index(member.participant_number) + 0.5) * interval / options.holders_per_turn)


def _estimate_interval(members: Sequence[PoolMember], options: OrderOptions, group: StakeholderKey) -> float:
    """Return the mean number of seats from one that a stakeholder group holds to its next."""
    if not spans_stakeholder_groups(members):
        return 1
    sizes = Counter(member.stakeholder_id for member in members)
    if options.sharing_rule is TurnSharingRule.EQUAL:
        return len(sizes)
    # No group serves twice in a row, so none has more turns than all others together.
    weights = {key: min(size, len(members) - size) for key, size in sizes.items()}
    return sum(weights.values()) / weights[group]
