"""Rules that a roll cannot meet. They prevent a proposal, but must never leave a group without a way to change them."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from bot.domain.polls.houses import NO_HOUSES, HouseThresholds
from bot.domain.polls.poll_rules import PollRules, RollSize, sum_roll_sizes
from bot.domain.polls.quorums import Quorum

MIN_HOUSES: Final = 2
"""The fewest stakeholder groups for a vote by houses that are not named."""


def list_represented_groups(roll: Sequence[RollSize]) -> list[str]:
    """List the stakeholder groups that have a voter."""
    return [size.stakeholder_name for size in roll if size.stakeholder_name and size.eligible_count]


def list_empty_houses(rules: PollRules, roll: Sequence[RollSize]) -> list[str]:
    """List the named houses that have no voter."""
    return rules.house_thresholds.list_missing_names(list_represented_groups(roll))


def fit_rules_to_roll(rules: PollRules, roll: Sequence[RollSize]) -> PollRules:
    """Return the rules of a vote on an office or on the rules, without what its roll could never meet.

    Houses without voters are skipped, and if none remains, a majority decides. No quorum needs more than everybody.
    """
    houses = rules.house_thresholds
    if houses.named:
        empty = list_empty_houses(rules, roll)
        houses = HouseThresholds(named=tuple(house for house in houses.named if house.name not in empty))
    elif len(list_represented_groups(roll)) < MIN_HOUSES:
        houses = NO_HOUSES
    voters = sum_roll_sizes(roll).eligible_count
    quorums: list[Quorum] = [replace(quorum, number=min(quorum.number, voters)) for quorum in rules.quorums]
    return replace(rules, house_thresholds=houses, quorums=tuple(quorums))
