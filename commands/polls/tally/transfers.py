"""State and helpers shared by the transferable vote methods: instant run-off and Scottish STV."""

from collections.abc import Collection
from dataclasses import dataclass, field

from commands.polls.tally.elections import PreferenceProfile, RankingTiers
from commands.polls.tally.outcomes import (
    RoundAction,
    Tally,
    TransferRound,
    VoteCount,
    VotesByOption,
)
from commands.polls.tally.ties import TieBreaker, TieSubject


@dataclass(slots=True)
class TransferCountState:
    """The mutable state of a transferable vote count in progress."""

    seat_count: int
    ballot_count: int
    tie_breaker: TieBreaker
    continuing_options: set[int]
    """The options that are neither elected nor excluded."""
    elected_options: list[int] = field(default_factory=list)
    rounds: list[TransferRound] = field(default_factory=list)

    @property
    def vacant_seat_count(self) -> int:
        """The number of seats not yet filled."""
        return self.seat_count - len(self.elected_options)

    def end_round(
        self,
        action: RoundAction,
        transferred: tuple[int, ...],
        votes: VotesByOption,
        reached: Collection[int],
        quota: VoteCount | None = None,
    ) -> tuple[int, ...]:
        """Record a round and return the options elected in it.

        The options in `reached` are elected, as are all continuing options if there are enough seats for them.
        """
        elected = _sort_by_votes(reached, votes)
        self.continuing_options.difference_update(elected)
        if len(self.continuing_options) <= self.vacant_seat_count - len(elected):
            elected += _sort_by_votes(self.continuing_options, votes)
            self.continuing_options.clear()
        self.elected_options += elected
        self.rounds.append(
            TransferRound(
                len(self.rounds) + 1,
                action,
                transferred,
                {option: votes[option] for option in sorted(votes)},
                self.ballot_count - sum(votes.values()),
                quota,
                elected,
                transferred if action is RoundAction.EXCLUSION else (),
            )
        )
        return elected

    def exclude_lowest(self) -> tuple[int, ...]:
        """Exclude the option with the fewest votes, and return the excluded options.

        Options with no votes transfer nothing, so they are excluded together if enough remain to fill the seats.
        """
        votes = self.rounds[-1].votes_by_option
        excluded = tuple(option for option in sorted(self.continuing_options) if not votes[option])
        if len(excluded) < 2 or len(self.continuing_options) - len(excluded) < self.vacant_seat_count:
            fewest = min(votes[option] for option in self.continuing_options)
            lowest = [option for option in self.continuing_options if votes[option] == fewest]
            excluded = (self.break_tie(lowest, TieSubject.EXCLUSION),)
        self.continuing_options.difference_update(excluded)
        return excluded

    def break_tie(self, tied: Collection[int], subject: TieSubject) -> int:
        """Select one of the tied options with `TieBreaker.break_tie`, using the earlier rounds of this count."""
        earlier = [round_.votes_by_option for round_ in self.rounds[:-1]]
        return self.tie_breaker.break_tie(len(self.rounds) + 1, tuple(tied), subject, earlier)

    def make_tally(self) -> Tally:
        """Return the tally of the rounds so far."""
        return Tally(tuple(self.elected_options), tuple(self.rounds))


def _sort_by_votes(options: Collection[int], votes: VotesByOption) -> tuple[int, ...]:
    """Sort options by votes, descending, which is their order of election within a round."""
    return tuple(sorted(options, key=lambda option: (-votes[option], option)))


def list_next_preferences(tiers: RankingTiers, continuing: Collection[int]) -> tuple[int, ...]:
    """List a ballot's highest-ranked continuing options: several if ranked equally, none if it is exhausted."""
    for tier in tiers:
        if options := tuple(option for option in tier if option in continuing):
            return options
    return ()


def make_uncontested_tally(profile: PreferenceProfile) -> Tally:
    """Return a tally that elects every option, for an election with no more options than seats."""
    return Tally(
        profile.active_option_indexes,
        (TransferRound(1, RoundAction.FILL_REMAINING_SEATS, (), {}, 0, elected_options=profile.active_option_indexes),),
    )
