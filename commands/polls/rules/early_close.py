"""Whether the missing votes can still change what comes out."""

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
"""By consent an objection can always come, and where several answers are given, no single vote is the worst case."""


def is_certain(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    counts: Sequence[BallotCount],
    apart: Apart,
) -> bool:
    """Whether it comes out alike with the votes that there are, and if everybody else gave any one answer."""
    if rules.method not in _METHODS or rules.secret or rules.cap:
        return False
    missing = [
        (
            size.stakeholder,
            size.seats - sum(row.ballots for row in counts if row.stakeholder == size.stakeholder),
        )
        for size in roll
    ]
    now = _what(tally(rules, options, roll, counts, apart=apart))
    return all(
        _what(
            tally(
                rules, options, roll, [*counts, *(BallotCount(name, answer, n) for name, n in missing if n)]
            )
        )
        == now
        for answer in list_choices(rules, options)
    )


def _what(result: PollResult) -> tuple[bool, tuple[str, ...], bool]:
    return result.passed, result.winners, result.verdict.no_result or result.too_few_decide
