"""The input to a count: options, ballots of four kinds with their weights, and counting options."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from fractions import Fraction

from bot.errors import CommandError, ErrorCode
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text, join_and, to_text, verbatim_text


class OptionIndex(int):
    """The zero-based index of an option. Output replaces values of this type with the option's name."""


RankingTiers = tuple[tuple[int, ...], ...]
"""A ranking of option indexes, best first. Options in one tier rank equally, and omitted options rank last."""

DrawOrder = tuple[int, ...]
"""All option indexes in the order of a public tie-breaking draw, or empty if there was no draw."""


@frozen
class RankedBallot:
    """A ballot that ranks options in order of preference."""

    tiers: RankingTiers


@frozen
class ApprovalBallot:
    """A ballot that approves any number of options."""

    approved_indexes: tuple[int, ...]


@frozen
class ScoreBallot:
    """A ballot of (option index, score) pairs. An omitted option receives the lowest score."""

    scores: tuple[tuple[int, int], ...]


class MotionVote(StrEnum):
    """A vote for or against a motion, or an abstention."""

    YES = "yes"
    NO = "no"
    ABSTAIN = "abstain"


@frozen
class MotionBallot:
    """A ballot on a single motion."""

    vote: MotionVote
    house: str = ""
    """The voter's house (`gnso-council`)."""
    is_p_member: bool = True
    """Whether the voter is a participating member rather than an observing one (`iso-dis`)."""
    has_technical_reasons: bool = True
    """Whether a negative vote was accompanied by technical reasons (`iso-dis`)."""


Ballot = RankedBallot | ApprovalBallot | ScoreBallot | MotionBallot


@frozen
class CountOptions:
    """The parameters that some counting rules need in addition to the ballots. None or empty means unspecified."""

    default_option_index: int | None = None
    """The index of the default option, "none of the above" (`debian`)."""
    eligible_voter_count: int | None = None
    """The number of eligible voters, from which the quorum is calculated (`debian`)."""
    quorum_votes: int | None = None
    """The number of ballots that must rank an option above the default option (`debian`)."""
    majority_ratios: tuple[tuple[int, Fraction], ...] = ()
    """Pairs of an option index and the ratio by which it must defeat the default option: 3 for 3:1 (`debian`)."""
    casting_vote_option_index: int | None = None
    """The index of the option that received the casting vote (`debian`)."""
    score_range: tuple[int, int] = (0, 5)
    """The lowest and the highest score (`score`)."""
    seats_by_house: Mapping[str, int] | None = None
    """The voting seats of each house, if they differ from those of the current Council (`gnso-council`)."""
    ranks_omitted_options_last: bool = True
    """Whether unranked options rank last. Otherwise a ballot expresses no preference about them (pairwise rules)."""
    motion_type: str = "default"
    """The type of motion, which selects the thresholds (`gnso-council`)."""


@frozen
class BallotSet:
    """The contents of a ballot file. An unnamed option is represented by its one-based number."""

    option_names: tuple[str | int, ...]
    ballot_counts: Mapping[Ballot, int]
    """Each distinct ballot with the number of times it was cast."""
    seat_count: int = 1
    withdrawn_indexes: frozenset[int] = frozenset()
    title: str = ""
    count_options: CountOptions = CountOptions()

    def format_options(self, *options: int) -> LazyText:
        """Format the names of the given options as a list for use in a sentence."""
        return to_text(join_and(*(_format_option_name(self.option_names[option]) for option in options)))

    @property
    def active_option_indexes(self) -> tuple[int, ...]:
        """The indexes of the options that have not withdrawn."""
        return tuple(
            OptionIndex(index) for index in range(len(self.option_names)) if index not in self.withdrawn_indexes
        )


def _format_option_name(name: str | int) -> LazyText:
    return verbatim_text(name) if isinstance(name, str) else Text("option {number}", number=Code(str(name)))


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
        CommandError: A ballot is not a ranking, or no ballot ranks an active option.
    """
    weights: dict[RankingTiers, int] = {}
    for ballot, weight in election.ballot_counts.items():
        if not isinstance(ballot, RankedBallot):
            raise CommandError(
                Text("This counting method requires ranked ballots, but the file contains another type."),
                ErrorCode.MALFORMED,
            )
        if tiers := _remove_options(ballot.tiers, election.withdrawn_indexes):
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
