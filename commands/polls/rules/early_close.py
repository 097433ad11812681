"""Detection of polls that can close early because the outstanding votes cannot change the result."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from commands.polls.rules.ballots import list_choices
from commands.polls.rules.counting import tally
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.quorum import Apart
from commands.polls.rules.results import BallotCount, PollResult

_METHODS: Final = (VotingMethod.VOTE, VotingMethod.CHOICE)
"""Consent methods are excluded because an objection is always possible, and methods with several selections
because no single ballot is the worst case.
"""


def is_certain(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    counts: Sequence[BallotCount],
    apart: Apart,
) -> bool:
    """Return whether the result would be the same if all remaining voters made any one choice.

    Always false for secret polls, polls with an affiliation cap, and methods other than vote and choice.
    """
    if rules.method not in _METHODS or rules.secret or rules.cap:
        return False
    missing = [
        (
            size.stakeholder,
            size.seats - sum(row.ballots for row in counts if row.stakeholder == size.stakeholder),
        )
        for size in roll
    ]
    current = _what(tally(rules, options, roll, counts, apart=apart))
    for choice in list_choices(rules, options):
        remaining = [BallotCount(stakeholder, choice, number) for stakeholder, number in missing if number]
        if _what(tally(rules, options, roll, [*counts, *remaining])) != current:
            return False
    return True


def _what(result: PollResult) -> tuple[bool, tuple[str, ...], bool]:
    return result.passed, result.winners, result.verdict.no_result or result.too_few_decide
