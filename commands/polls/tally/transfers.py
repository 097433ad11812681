"""State and helpers shared by the transferable vote methods: instant run-off, Scottish STV and Meek STV."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field
from types import MappingProxyType

from commands.polls.tally.elections import Rankings, Tiers
from commands.polls.tally.outcomes import Number, RoundAction, Tally, TieSubject, TransferRound, Votes
from commands.polls.tally.ties import TieBreaker


@dataclass(slots=True)
class Rounds:
    """The mutable state of a transferable vote count in progress."""

    seats: int
    ballots: int
    ties: TieBreaker
    standing: set[int]
    """The options that are neither elected nor excluded."""
    elected: list[int] = field(default_factory=list)
    stages: list[TransferRound] = field(default_factory=list)

    @property
    def free(self) -> int:
        """The number of seats not yet filled."""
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
        """Record a round and return the options elected in it.

        The options in `reached` are elected, as are all continuing options if there are enough seats for them.
        """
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
        """Exclude the option with the fewest votes, treating options within `tolerance` of it as tied.

        Options with no votes are excluded together, because they transfer nothing and their order is
        irrelevant. Return the excluded options.
        """
        votes = self.stages[-1].votes
        excluded = tuple(option for option in sorted(self.standing) if not votes[option])
        if len(excluded) < 2 or len(self.standing) - len(excluded) < self.free:
            limit = min(votes[option] for option in self.standing) + apart
            excluded = (
                self.take(
                    [option for option in self.standing if votes[option] <= limit], TieSubject.EXCLUSION
                ),
            )
        self.standing.difference_update(excluded)
        return excluded

    def take(self, tied: Collection[int], over: TieSubject) -> int:
        """Select one of the tied options with `TieBreaker.break_tie`, using the earlier rounds of this count."""
        earlier = [round_.votes for round_ in self.stages[:-1]]
        return self.ties.take(len(self.stages) + 1, tuple(tied), over, earlier)

    def outcome(self) -> Tally:
        """Return the tally of the rounds so far."""
        return Tally(tuple(self.elected), tuple(self.stages))


def _most_first(options: Collection[int], votes: Votes) -> tuple[int, ...]:
    """Sort options by votes, descending, which is their order of election within a round."""
    return tuple(sorted(options, key=lambda option: (-votes[option], option)))


def next_tier(tiers: Tiers, standing: Collection[int]) -> tuple[int, ...]:
    """List a ballot's highest-ranked continuing options: several if ranked equally, none if it is exhausted."""
    for tier in tiers:
        if options := tuple(option for option in tier if option in standing):
            return options
    return ()


def all_elected(rankings: Rankings) -> Tally:
    """Return a tally that elects every option, for an election with no more options than seats."""
    return Tally(rankings.options, (TransferRound(1, RoundAction.LAST, (), {}, 0, elected=rankings.options),))
