"""Suppression of small counts, which could reveal how individuals voted.

The number who voted in each stakeholder group is always shown. Groups with few votes are counted together,
in such a way that their counts cannot be derived from the total either.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Final

from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.results import BallotCount, PollResult, ResultRow
from commands.polls.rules.verdict import ResultReason

MIN_VOTES_FOR_ANONYMITY: Final = 5
"""The fewest votes whose totals are considered anonymous."""


def count_groups_to_merge(votes: Sequence[int]) -> int:
    """Return how many of the smallest stakeholder groups must be counted together.

    `votes` holds the number of votes in each group, in ascending order. If the small groups have too few
    votes even together, the next smallest group is added.
    """
    size = sum(number < MIN_VOTES_FOR_ANONYMITY for number in votes)
    while 0 < size < len(votes) and sum(votes[:size]) < MIN_VOTES_FOR_ANONYMITY:
        size += 1
    return size


def merge_small_groups(rows: Sequence[ResultRow]) -> tuple[tuple[ResultRow, ...], ResultRow | None]:
    """Withhold the counts of small stakeholder groups and combine them in one row.

    If there are too few votes overall, the combined row is simply the total.

    Returns:
        All rows, and the combined row or None if nothing was withheld.
    """
    voted = sorted(
        (row for row in rows if row.voted_count),
        key=lambda row: (row.voted_count, row.stakeholder_name or ""),
    )
    small = voted[: count_groups_to_merge([row.voted_count for row in voted])]
    if not small:
        return tuple(rows), None
    shown = tuple(
        replace(row, totals_by_choice=(), is_withheld=True) if row in small else row for row in rows
    )
    counts: Counter[str] = Counter()
    for row in small:
        for choice, number in row.totals_by_choice:
            counts[choice] += number
    merged_row = ResultRow(
        "",
        eligible_count=sum(row.eligible_count for row in small),
        available_count=sum(row.available_count for row in small),
        voted_count=sum(row.voted_count for row in small),
        totals_by_choice=tuple(counts.items()),
    )
    return shown, merged_row


def suppress_small_counts(result: PollResult) -> PollResult:
    """Return the result of a recorded vote with small counts withheld, for display on a public page.

    If one of the small stakeholder groups missed its threshold, all counts and the failing groups' names
    are withheld.
    """
    rows, merged_row = merge_small_groups(result.stakeholder_rows)
    if merged_row is None:
        return result
    hidden = {row.stakeholder_name for row in rows if row.is_withheld}
    verdict = result.verdict
    if verdict.reason is ResultReason.GROUPS_AGAINST and not hidden.isdisjoint(verdict.failing_group_names):
        # Totals of 3 yes and 1 no, beside turnouts of three and one, would reveal which group lacked a
        # majority.
        verdict = replace(
            verdict, failing_group_names=(), in_favor_count=0, against_count=0, abstention_count=0
        )
        overall = replace(result.overall_row, totals_by_choice=(), is_withheld=True)
        rows = tuple(
            replace(row, totals_by_choice=(), is_withheld=True) if row.voted_count else row for row in rows
        )
        return replace(
            result, stakeholder_rows=rows, merged_small_groups_row=None, overall_row=overall, verdict=verdict
        )
    return replace(result, stakeholder_rows=rows, merged_small_groups_row=merged_row, verdict=verdict)


def can_show_election_count(rules: PollRules, result: PollResult) -> bool:
    """Return whether the full count of an election can be shown without revealing a secret ballot."""
    return not result.overall_row.is_withheld and (
        not rules.is_secret or result.overall_row.voted_count >= MIN_VOTES_FOR_ANONYMITY
    )


def list_anonymous_ballots(rows: Iterable[BallotCount]) -> tuple[tuple[str, int], ...]:
    """List each stored choice with its number of ballots, sorted so that the order reveals nothing.

    Names and stakeholder groups are omitted. The list is empty if there are too few ballots to be anonymous.
    """
    votes: Counter[str] = Counter()
    for row in rows:
        votes[row.choice] += row.ballot_count
    return tuple(sorted(votes.items())) if votes.total() >= MIN_VOTES_FOR_ANONYMITY else ()
