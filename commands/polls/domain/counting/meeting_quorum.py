"""What the quorum of a meeting needs besides a number of voters, so that minutes claim none that a poll would lack."""

from typing import Any, Final

from pydantic import TypeAdapter, with_config

from bot.domain.polls.seats import Seating
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.polls.domain.counting.quorum import QuorumExclusions, calculate_effective_quorum


@frozen
class StakeholderQuorum:
    """The voters of one stakeholder group, and how many of them or of their seats must be present."""

    voters: tuple[ParticipantNumber, ...]
    needed: int
    available_count: int


@with_config(defer_build=True)
@frozen
class QuorumConditions:
    """The conditions that depend on who is present, as they stood when a meeting ended. The audit log stores them."""

    stakeholder_groups: tuple[StakeholderQuorum, ...] = ()
    """Empty if the rules have no condition on them."""
    min_stakeholder_groups: int = 0
    new_voters: tuple[ParticipantNumber, ...] = ()
    """Those who cannot yet make up `decision_quorum`. If there are none, the next two are 0."""
    decision_quorum: int = 0
    eligible_count: int = 0

    def count_needed(self, usual: int, present: set[ParticipantNumber], seats: Seating | None) -> int:
        """Return the number of voters or seats that are needed, which rises with each new one that is present."""
        new_count = count_present(present, seats) - count_present(present - {*self.new_voters}, seats)
        return max(usual, count_decision_quorum(self.decision_quorum, self.eligible_count, new_count))

    def has_stakeholder_groups(self, present: set[ParticipantNumber], seats: Seating | None) -> bool:
        """Return whether each stakeholder group has its quorum, and enough came. One that is away need not."""
        counts = [(group, count_present(present & {*group.voters}, seats)) for group in self.stakeholder_groups]
        expected = sum(bool(count or group.available_count) for group, count in counts)
        has_enough_groups = sum(count > 0 for _, count in counts) >= min(self.min_stakeholder_groups, expected)
        return has_enough_groups and all(count >= group.needed for group, count in counts)

    def to_json(self) -> dict[str, Any]:
        """Serialise the conditions. The result is empty if there are none."""
        return dict(_ADAPTER.dump_python(self, mode="json", exclude_defaults=True))

    @staticmethod
    def from_json(text: str) -> QuorumConditions:
        """Deserialise a JSON object with the values of `to_json`."""
        return _ADAPTER.validate_json(text)


_ADAPTER: Final = TypeAdapter(QuorumConditions)


def count_present(voters: set[ParticipantNumber], seats: Seating | None) -> int:
    """Count some voters or, if organisations vote, the seats that they hold."""
    return seats.count_held(voters) if seats else len(voters)


def count_decision_quorum(quorum: int, eligible_count: int, new_count: int = 0) -> int:
    """Return how many must be present for a decision. Whoever records it cannot make it alone."""
    return calculate_effective_quorum(quorum, eligible_count, QuorumExclusions(new_count, proposer_vote_count=1))
