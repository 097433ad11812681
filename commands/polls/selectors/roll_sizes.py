"""The size that a voter roll would have if a poll opened now."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import datetime

from bot.domain.polls.poll_rules import RollSize
from storage.groups import groups
from storage.polls import voter_rolls
from storage.polls.office_votes import OfficeRoll
from storage.session import UnitOfWork


def count_independent_voters(tx: UnitOfWork, group_id: int, roll: Iterable[RollSize]) -> Counter[str]:
    """Count by stakeholder group the voters on a current roll whose secret votes no coordinator could cast."""
    eligible = Counter({size.stakeholder_name: size.eligible_count for size in roll})
    return eligible - voter_rolls.count_voters_without_own_account(tx, group_id)


def compute_current_roll_sizes(
    tx: UnitOfWork, group_id: int, opens_at: datetime, closes_at: datetime
) -> tuple[RollSize, ...]:
    """Return the size of each stakeholder group on the roll that a poll would have if it were frozen now.

    Groups are in their configured order, including empty ones, and members without a group come last. A
    closed stakeholder group appears while anyone represents it.
    """
    sizes = voter_rolls.list_current_roll_sizes(tx, group_id, opens_at, closes_at)
    return tuple(sizes)


def compute_office_vote_roll_sizes(tx: UnitOfWork, group_id: int, roll: OfficeRoll) -> tuple[RollSize, ...]:
    """Return the size of each stakeholder group on the roll of a vote about an office."""
    present = [voter for voter in roll.voters if not voter.is_deactivated]
    total = Counter(voter.stakeholder for voter in present)
    available = Counter(voter.stakeholder for voter in present if voter.is_available)
    listed = [
        stakeholder.name
        for stakeholder in groups.list_stakeholders(tx, group_id)
        if stakeholder.name in total or not stakeholder.is_closed
    ]
    return tuple(RollSize(name, total[name], available[name]) for name in dict.fromkeys((*listed, *total)))
