"""Detection of polls that can close early because the outstanding votes cannot change the result."""

from collections.abc import Sequence
from typing import Final

from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.results import BallotCount, PollResult
from commands.polls.domain.ballots import list_choices
from commands.polls.domain.counting.quorum import QuorumExclusions
from commands.polls.domain.counting.verdict import count_poll

_SUPPORTED_METHODS: Final = (VotingMethod.VOTE, VotingMethod.CHOICE)
"""Consent methods are excluded because an objection is always possible, and methods with several selections
because no single ballot is the worst case.
"""


def can_become_certain(rules: PollRules) -> bool:
    """Return whether a result under these rules can be called certain while votes are missing."""
    return rules.method in _SUPPORTED_METHODS and not (rules.is_secret or rules.cap_at_count)


def is_result_certain(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    counts: Sequence[BallotCount],
    exclusions: QuorumExclusions,
) -> bool:
    """Return whether the result would be the same if all remaining voters made any one choice.

    Always false for secret polls, polls with a `cap_at_count`, and methods other than vote and choice.
    """
    if not can_become_certain(rules):
        return False
    missing = [
        (
            size.stakeholder_name,
            size.eligible_count
            - sum(row.ballot_count for row in counts if row.stakeholder_name == size.stakeholder_name),
        )
        for size in roll
    ]
    current = _summarize_result(count_poll(rules, options, roll, counts, exclusions=exclusions))
    for choice in list_choices(rules, options):
        remaining = [BallotCount(stakeholder, choice, number) for stakeholder, number in missing if number]
        if _summarize_result(count_poll(rules, options, roll, [*counts, *remaining])) != current:
            return False
    return True


def _summarize_result(result: PollResult) -> tuple[bool, tuple[str, ...], bool]:
    return (
        result.has_passed,
        result.winner_keys,
        result.verdict.has_no_result or result.is_below_decision_quorum,
    )
