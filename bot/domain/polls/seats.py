"""Seats: the votes that organisations have, if the decision rules give votes to them instead of to people.

An organisation's voters are its *delegates*. Polls, records, minutes and pages all count seats with `SeatRule`.
`docs/development/seats.md` explains the design.
"""

from collections.abc import Collection, Iterable

from bot.frozen import frozen
from bot.ids import ParticipantNumber


@frozen
class SeatRule:
    """Delegates share as many votes as the cap allows, and have one each if they are fewer."""

    cap: int
    """The most votes that one organisation has, or 0 if every person has a vote."""

    def count_votes(self, delegate_count: int) -> int:
        """Count the votes that this many delegates of one organisation have between them."""
        return min(delegate_count, self.cap) if self.cap else delegate_count

    def count_seats(self, delegate_counts: Iterable[int]) -> int:
        """Count the votes of several organisations, given the number of delegates that each has."""
        return sum(map(self.count_votes, delegate_counts))

    def limit_to(self, delegate_count: int) -> SeatRule:
        """Return the rule of an organisation that began with this many delegates. Latecomers bring it no vote."""
        return SeatRule(self.count_votes(max(delegate_count, 1)))

    def count_spare(self, delegate_count: int) -> int:
        """Count those of an organisation's delegates for whom no vote is left."""
        return delegate_count - self.count_votes(delegate_count)

    def is_filled_by(self, delegate_count: int) -> bool:
        """Return whether this many delegates leave no vote of their organisation for one more."""
        return self.count_spare(delegate_count + 1) > 0


@frozen
class Seating:
    """Who shared which seat at one time, such as the end of a meeting. Its fields are stored as JSON."""

    cap: int
    delegations: tuple[tuple[ParticipantNumber, ...], ...]
    unaffiliated: int
    """How many of the delegations are a member without an organisation."""

    @property
    def seat_count(self) -> int:
        """The number of votes that all the delegations have."""
        return SeatRule(self.cap).count_seats(map(len, self.delegations))

    @property
    def are_organizations(self) -> bool:
        """Whether each seat is a different organisation."""
        return self.cap == 1 and not self.unaffiliated

    def count_held(self, numbers: Collection[ParticipantNumber]) -> int:
        """Count the seats that some voters hold between them. A voter who has been added since counts as one."""
        present = set(numbers)
        sizes = (len(present.intersection(delegates)) for delegates in self.delegations)
        return SeatRule(self.cap).count_seats(sizes) + len(present.difference(*self.delegations))
