"""Aggregation of ballot counts into result rows, overall and by stakeholder group."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from commands.polls.rules.affiliation_caps import capped
from commands.polls.rules.ballots import list_choices, picks
from commands.polls.rules.methods import ABSTAIN, BallotType, VotingMethod
from commands.polls.rules.poll_rules import LEAST_SECRET, PollRules, RollSize, roll_total, votes_needed
from commands.polls.rules.quorum import Apart, votes_that_decide
from commands.polls.rules.rankings import tiers_of
from commands.polls.rules.results import BallotCount, ResultRow
from commands.polls.rules.scores import LEVELS, NONE, parse_scores
from commands.polls.rules.secrecy import FEW


def overall(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    rows: Sequence[BallotCount],
    apart: Apart,
) -> ResultRow:
    """Add up the ballots of all voters and calculate the quorums.

    A secret poll's counts are withheld if it has a single vote, or too few votes to be either binding or anonymous.
    """
    total = roll_total(roll)
    quorum = max(votes_needed(rules.quorum, total.available), LEAST_SECRET if rules.secret else 0)
    quorum = max(quorum, rules.roll_quorum.needed(total.seats) if rules.roll_quorum else 0)
    row = _line(rules, options, None, total, quorum, rows)
    decision_quorum = votes_that_decide(rules.turnout, total.seats, apart)
    if rules.secret and 0 < row.voted < max(LEAST_SECRET, min(decision_quorum, FEW)):
        row = replace(row, counts=(), withheld=True)
    return replace(row, turnout=decision_quorum)


def by_group(
    rules: PollRules, options: Sequence[str], roll: Sequence[RollSize], rows: Sequence[BallotCount]
) -> tuple[ResultRow, ...]:
    """Add up the ballots of each stakeholder group. No group quorum applies to voters without a group.

    Raises:
        ValueError: A ballot's group is not on the roll, or a group has more ballots than voters.
    """
    by_stakeholder: dict[str, list[BallotCount]] = {size.stakeholder: [] for size in roll}
    for count in rows:
        if count.stakeholder not in by_stakeholder:
            raise ValueError(f"not on the roll: {count}")
        by_stakeholder[count.stakeholder].append(count)
    group_rows = []
    for size in roll:
        quorum = votes_needed(rules.group_quorum, size.available) if size.stakeholder else 0
        group_row = _line(rules, options, size.stakeholder, size, quorum, by_stakeholder[size.stakeholder])
        if group_row.voted > group_row.seats:
            raise ValueError(f"more votes than seats: {group_row}")
        group_rows.append(group_row)
    return tuple(group_rows)


def _line(
    rules: PollRules,
    options: Sequence[str],
    stakeholder: str | None,
    size: RollSize,
    quorum: int,
    rows: Sequence[BallotCount],
) -> ResultRow:
    voted = sum(row.ballots for row in rows)
    counted = capped(rows, rules.cap)
    counts = dict.fromkeys(columns(rules, options), 0)
    for row in counted:
        for column, number in added_by(rules.method, row.choice).items():
            counts[column] = counts.get(column, 0) + row.ballots * number
    if rules.method is VotingMethod.HUM:
        counts = _loudness(counts, voted) if stakeholder is None else {}
    return ResultRow(
        stakeholder,
        size.seats,
        size.available,
        voted,
        quorum,
        counts=tuple(counts.items()),
        uncounted=voted - sum(row.ballots for row in counted),
    )


def columns(rules: PollRules, options: Sequence[str]) -> tuple[str, ...]:
    """List the keys that a result row counts: the choices, or a yes and a maybe key for each time slot."""
    choices = list_choices(rules, options)
    if rules.method is VotingMethod.AVAILABILITY:
        return tuple(f"{option_key}={rating}" for option_key in choices for rating in ("yes", "maybe"))
    return choices


def added_by(method: VotingMethod, choice: str) -> dict[str, int]:
    """Return the amount that one ballot with this stored choice adds to each result column."""
    match method.traits.form:
        case BallotType.RANKING:
            first = tiers_of(choice)[:1]
            return {f"#{option + 1}": 1 for tier in first for option in tier} or {ABSTAIN: 1}
        case BallotType.MARKS if method is VotingMethod.AVAILABILITY:
            return {} if choice == NONE else dict.fromkeys(picks(choice), 1)
        case BallotType.MARKS:
            return {ABSTAIN: 1} if choice == ABSTAIN else parse_scores(method, choice)
        case _:
            return dict.fromkeys(picks(choice), 1)


def _loudness(counts: dict[str, int], voted: int) -> dict[str, int]:
    """Reduce each option's hum to a volume from 1 to 3, which reveals nothing about individuals."""
    if voted < FEW:
        return {}
    max_volume = voted * (len(LEVELS[VotingMethod.HUM]) - 1)
    return {
        option_key: 1 + (3 * volume >= max_volume) + (3 * volume > 2 * max_volume)
        for option_key, volume in counts.items()
    }


def rankings(rules: PollRules, rows: Iterable[BallotCount]) -> tuple[tuple[str, int], ...]:
    """Return each distinct ranking with its number of ballots, after applying the affiliation cap."""
    counted: Counter[str] = Counter()
    for row in capped(rows, rules.cap):
        counted[row.choice] += row.ballots
    return tuple(sorted(counted.items()))
