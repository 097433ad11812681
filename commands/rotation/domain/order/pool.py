"""A rotation's participants, by stakeholder group and region.

A rotation may have thousands of members, so each turn is planned with sets of participant numbers.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence

from bot.ids import ParticipantNumber
from commands.rotation.domain.order.inputs import FutureTurn, OrderOptions, StakeholderKey, get_numbers
from storage.rotation.pools import PoolMember, TurnHolder

AvailableMembers = Mapping[StakeholderKey, frozenset[ParticipantNumber]]
"""The participants who can take a seat, by stakeholder group. Groups without any are left out."""


class Pool:
    """The participants of a rotation, indexed once for all turns of a plan.

    While fewer than two stakeholder groups have participants, everybody is in the group `None`.
    """

    def __init__(self, members: Iterable[PoolMember], options: OrderOptions) -> None:
        self.options = options
        self.members = {member.participant_number: member for member in members}
        everybody = self.members.values()
        self.has_groups = spans_stakeholder_groups(everybody)
        by_group = defaultdict[StakeholderKey, list[PoolMember]](list)
        for member in everybody:
            by_group[member.stakeholder_id if self.has_groups else None].append(member)
        self.groups = {group: get_numbers(peers) for group, peers in by_group.items()}
        self.regions = {group: split_by_region(peers) for group, peers in by_group.items()}
        self.invitees = get_numbers(member for member in everybody if member.is_invitee)
        self._sometimes_unavailable = [member for member in everybody if member.absences or member.waits_until]
        self._by_lot: dict[frozenset[ParticipantNumber], list[ParticipantNumber]] = {}

    def get_available(self, turn: FutureTurn, seated: Sequence[TurnHolder]) -> AvailableMembers:
        """Return those who are not away or too new for a turn, have not refused it, and are not `seated` in it."""
        away = get_numbers(
            member
            for member in self._sometimes_unavailable
            if not member.can_serve_at(turn.starts_at, turn.absence_tolerance)
        )
        return exclude_members(self.groups, away | turn.excluded_participant_numbers | get_numbers(seated))

    def get_lot(self, number: ParticipantNumber) -> bytes:
        """Return a participant's tie-break key."""
        return self.options.get_member_lot(self.members[number])

    def sort_by_lot(self, numbers: frozenset[ParticipantNumber]) -> Sequence[ParticipantNumber]:
        """Sort a region's participants by their lots. Lots are costly, so the result is kept."""
        if numbers not in self._by_lot:
            self._by_lot[numbers] = sorted(numbers, key=self.get_lot)
        return self._by_lot[numbers]


def spans_stakeholder_groups(members: Iterable[PoolMember]) -> bool:
    """Return whether at least two stakeholder groups have participants, so that they can take turns."""
    return len({member.stakeholder_id for member in members} - {None}) > 1


def split_by_region(peers: Sequence[PoolMember]) -> dict[str, frozenset[ParticipantNumber]]:
    """Divide a stakeholder group's participants by region, or keep them together unless all have stated one.

    Otherwise the only member who states a region would get half of the group's turns.
    """
    if not all(peer.region for peer in peers):
        return {"": get_numbers(peers)}
    by_region = defaultdict[str, list[PoolMember]](list)
    for peer in peers:
        by_region[peer.region].append(peer)
    return {region: get_numbers(members) for region, members in by_region.items()}


def exclude_members(available: AvailableMembers, numbers: frozenset[ParticipantNumber]) -> AvailableMembers:
    """Leave out some participants. The result is empty if nobody remains."""
    if not numbers:
        return available
    return {group: remaining for group, members in available.items() if (remaining := members - numbers)}


def keep_member(available: AvailableMembers, number: ParticipantNumber | None) -> AvailableMembers:
    """Leave out all but one participant. The result is empty unless they are available."""
    if number is None:
        return {}
    return {group: frozenset({number}) for group, members in available.items() if number in members}
