"""What the rules share that count in rounds, in which votes pass from option to option."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field
from types import MappingProxyType

from commands.polls.tally.elections import Rankings, Tiers
from commands.polls.tally.outcomes import Number, RoundAction, Tally, TieSubject, TransferRound, Votes
from commands.polls.tally.ties import TieBreaker


@dataclass(slots=True)
class Rounds:
    """A count as it goes on."""

    seats: int
    ballots: int
    ties: TieBreaker
    standing: set[int]
    """The options that are still in: neither elected nor excluded."""
    elected: list[int] = field(default_factory=list)
    stages: list[TransferRound] = field(default_factory=list)

    @property
    def free(self) -> int:
        """Seats that nobody has yet."""
        return self.seats - len(self.elected)

    def close(
        self,
        step: RoundAction,
        moved: tuple[int, ...],
        votes: Votes,
        reached: Collection[int],
        quota: Number | None = None,
        keep: Votes = MappingProxyType({}),
    ) -> tuple[int, ...]:
        """Ends a round: elects those who `reached` what is needed, and all others when the seats suffice for them."""
        elected = _most_first(reached, votes)
        self.standing.difference_update(elected)
        if len(self.standing) <= self.free - len(elected):
            elected += _most_first(self.standing, votes)
            self.standing.clear()
        self.elected += elected
        self.stages.append(
            TransferRound(
                len(self.stages) + 1,
                step,
                moved,
                {option: votes[option] for option in sorted(votes)},
                self.ballots - sum(votes.values()),
                quota,
                elected,
                moved if step is RoundAction.EXCLUSION else (),
                keep,
            )
        )
        return elected

    def exclude(self, apart: Number = 0) -> tuple[int, ...]:
        """Excludes the option with the fewest votes. Those that are not more than `apart` from it tie with it.

        Options without any vote go together. They pass nothing on, so their order makes no difference.
        """
        votes = self.stages[-1].votes
        gone = tuple(option for option in sorted(self.standing) if not votes[option])
        if len(gone) < 2 or len(self.standing) - len(gone) < self.free:
            limit = min(votes[option] for option in self.standing) + apart
            gone = (
                self.take([each for each in self.standing if votes[each] <= limit], TieSubject.EXCLUSION),
            )
        self.standing.difference_update(gone)
        return gone

    def take(self, tied: Collection[int], over: TieSubject) -> int:
        """One of these options, as `TieBreaker.take` says."""
        earlier = [stage.votes for stage in self.stages[:-1]]
        return self.ties.take(len(self.stages) + 1, tuple(tied), over, earlier)

    def outcome(self) -> Tally:
        return Tally(tuple(self.elected), tuple(self.stages))


def _most_first(options: Collection[int], votes: Votes) -> tuple[int, ...]:
    """In the order in which one round elects them."""
    return tuple(sorted(options, key=lambda option: (-votes[option], option)))


def next_tier(tiers: Tiers, standing: Collection[int]) -> tuple[int, ...]:
    """The best-ranked options that are still in. Several where a ballot ranks them equally, none at its end."""
    for tier in tiers:
        if left := tuple(option for option in tier if option in standing):
            return left
    return ()


def all_elected(rankings: Rankings) -> Tally:
    """The outcome where no more options stand than there are seats."""
    return Tally(rankings.options, (TransferRound(1, RoundAction.LAST, (), {}, 0, elected=rankings.options),))
