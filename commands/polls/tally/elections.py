"""The input to a count: the options, and the ranked ballots."""

from collections.abc import Mapping

from bot.errors import CommandError, ErrorCode
from bot.frozen import frozen
from bot.i18n import LazyText, Text, join_and, to_text, verbatim_text

RankingTiers = tuple[tuple[int, ...], ...]
"""A ranking of option indexes, best first. Options in one tier rank equally, and omitted options rank last."""


@frozen
class BallotSet:
    """The options and ballots of a ranked poll."""

    option_names: tuple[str, ...]
    ballot_counts: Mapping[RankingTiers, int]
    """Each distinct ranking with the number of times it was cast."""
    seat_count: int = 1
    withdrawn_indexes: frozenset[int] = frozenset()

    def format_options(self, *options: int) -> LazyText:
        """Format the names of the given options as a list for use in a sentence."""
        return to_text(join_and(*(verbatim_text(self.option_names[option]) for option in options)))

    @property
    def active_option_indexes(self) -> tuple[int, ...]:
        """The indexes of the options that have not withdrawn."""
        return tuple(index for index in range(len(self.option_names)) if index not in self.withdrawn_indexes)


@frozen
class PreferenceProfile:
    """The valid ranked ballots of an election, with withdrawn options removed."""

    ballot_set: BallotSet
    active_option_indexes: tuple[int, ...]
    counts_by_ranking: Mapping[RankingTiers, int]
    """The number of ballots for each distinct ranking. No ranking is empty."""

    @property
    def ballot_count(self) -> int:
        """The number of valid ballots."""
        return sum(self.counts_by_ranking.values())


def make_preference_profile(election: BallotSet) -> PreferenceProfile:
    """Collect the ranked ballots, removing withdrawn options and any ballots that are then blank.

    Raises:
        CommandError: No ballot ranks an active option.
    """
    weights: dict[RankingTiers, int] = {}
    for ranking, weight in election.ballot_counts.items():
        if tiers := _remove_options(ranking, election.withdrawn_indexes):
            weights[tiers] = weights.get(tiers, 0) + weight
    if not weights:
        raise make_no_ballots_error()
    return PreferenceProfile(election, election.active_option_indexes, weights)


def _remove_options(tiers: RankingTiers, removed: frozenset[int]) -> RankingTiers:
    if not removed:
        return tiers
    kept = (tuple(option for option in tier if option not in removed) for tier in tiers)
    return tuple(tier for tier in kept if tier)


def make_no_ballots_error() -> CommandError:
    """Build the error for an election in which no ballot chooses an active option."""
    return CommandError(
        Text("There is nothing to count because no ballot selects a valid option."), ErrorCode.MALFORMED
    )
