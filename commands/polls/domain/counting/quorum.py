"""The decision quorum: the number of votes that make a result binding.

By default half of the group can decide at once, and a smaller number once everyone has had time to vote. A
result with fewer votes is non-binding. The proposer cannot decide alone, and new members cannot make up the
quorum.
"""

from dataclasses import replace
from fractions import Fraction
from math import isqrt
from typing import Final

from bot.domain.charter_values import MIN_VOTERS_FOR_DECISION, QuorumRule
from bot.domain.polls.methods import AGREE, OBJECT
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.quorums import count_votes_needed_for_quorum
from bot.domain.polls.results import ResultRow
from bot.frozen import frozen

_SMALL_GROUP_SIZE: Final = 4 * MIN_VOTERS_FOR_DECISION
"""The largest group in which a quarter of the members is no more than `MIN_VOTERS_FOR_DECISION`."""


@frozen
class QuorumExclusions:
    """Votes that are counted but cannot make up the decision quorum."""

    excluded_vote_count: int = 0
    """The number of votes cast by new members."""
    proposer_vote_count: int = 0
    """The votes of the proposer or, if seats count, of their organisation. At least one other vote is needed."""


NO_QUORUM_EXCLUSIONS: Final = QuorumExclusions()


def calculate_default_reduced_quorum(eligible_voters: int) -> int:
    """Return the default reduced quorum: a quarter of the voters, but at least three.

    From 37 voters, Debian's quorum of 1.5 times the square root is lower and applies instead, rounded to
    the nearest vote (3Q in the Debian Constitution, section 4.2).
    """
    debian = (isqrt(9 * eligible_voters) + 1) // 2
    return max(MIN_VOTERS_FOR_DECISION, min(count_votes_needed_for_quorum(Fraction(1, 4), eligible_voters), debian))


def with_decision_quorum(rules: PollRules, rule: QuorumRule, voter_count: int) -> PollRules:
    """Return a poll's rules with the initial and reduced decision quorums for a group of the given size.

    A fixed number that the group chose applies even if it exceeds the rule's share.
    """
    initial = count_votes_needed_for_quorum(rule.required_share_of_members, voter_count)
    if rule.time_until_reduced_quorum is None:
        reduced = initial
    elif rule.reduced_quorum:
        reduced = min(rule.reduced_quorum, voter_count)
    elif OBJECT in rules.method.traits.fixed_choices and voter_count <= _SMALL_GROUP_SIZE:
        reduced = 1  # In a small group everyone sees the call, and one objection blocks it.
    else:
        reduced = min(calculate_default_reduced_quorum(voter_count), initial)
    reduced = max(1, reduced)
    if reduced >= initial:
        return replace(rules, decision_quorum=reduced, reduced_decision_quorum=0)
    return replace(rules, decision_quorum=initial, reduced_decision_quorum=reduced)


def count_quorum(rules: PollRules, roll: RollSize, decision_quorum: int) -> int:
    """Return the fewest votes that meet all of a poll's quorums. This is the figure that people are shown.

    Args:
        roll: The size of the whole roll.
        decision_quorum: The decision quorum that applies, as `calculate_effective_quorum` returns it.
    """
    return max(decision_quorum, rules.count_result_quorum(roll))


def count_quorum_of_result(rules: PollRules, overall: ResultRow) -> int:
    """Return the figure of `count_quorum` for a poll that has been counted."""
    return count_quorum(rules, overall.roll_size, overall.decision_quorum)


def calculate_effective_quorum(quorum: int, eligible_voters: int, exclusions: QuorumExclusions) -> int:
    """Return the total number of votes needed for a binding result, allowing for excluded votes.

    At least one voter other than the proposer must take part, but a vote by the whole roll always suffices.
    Return 0 if the poll has no decision quorum.
    """
    return (
        min(eligible_voters, exclusions.excluded_vote_count + max(quorum, 1 + exclusions.proposer_vote_count))
        if quorum
        else 0
    )


def is_quorum_raised(rules: PollRules, roll: RollSize, quorum: int, exclusions: QuorumExclusions) -> bool:
    """Return whether the votes of new members raise the figure of `count_quorum`, given a decision quorum."""
    actual = calculate_effective_quorum(quorum, roll.eligible_count, exclusions)
    usual = calculate_effective_quorum(quorum, roll.eligible_count, replace(exclusions, excluded_vote_count=0))
    return actual > count_quorum(rules, roll, usual)


def count_silence_quorum(rules: PollRules, roll: RollSize | ResultRow) -> int:
    """Return how many voters must agree, or be notified and silent, for a poll with a silence quorum to pass.

    New members raise it, because their silence counts too. Absences do not lower it, because a coordinator can enter
    them. The proposer's organisation is never enough, if there is anybody else.
    """
    half = count_votes_needed_for_quorum(Fraction(1, 2), roll.eligible_count)
    return max(rules.silence_quorum, half, min(rules.largest_delegation + 1, roll.eligible_count))


def is_silence_quorum_met(rules: PollRules, overall: ResultRow) -> bool:
    """Return whether agreement and silence together replace a poll's decision quorum."""
    assent = overall.count(AGREE) + overall.silent_count
    return rules.has_active_silence_quorum and assent >= count_silence_quorum(rules, overall)


def has_higher_quorum(rules: PollRules, other: PollRules) -> bool:
    """Return whether some rules need more responses than others, or lack their way of passing in silence."""
    loses_silence = other.has_active_silence_quorum and not rules.has_active_silence_quorum
    return rules.decision_quorum > other.decision_quorum or loses_silence
