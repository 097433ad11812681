"""The votes of each line of a result, added up by answer."""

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
    """All together. A secret poll with a single vote shows no counts, and neither does one with few votes that decides
    nothing."""
    everybody = roll_total(roll)
    needed = max(votes_needed(rules.quorum, everybody.available), LEAST_SECRET if rules.secret else 0)
    needed = max(needed, rules.roll_quorum.needed(everybody.seats) if rules.roll_quorum else 0)
    line = _line(rules, options, None, everybody, needed, rows)
    turnout = votes_that_decide(rules.turnout, everybody.seats, apart)
    if rules.secret and 0 < line.voted < max(LEAST_SECRET, min(turnout, FEW)):
        line = replace(line, counts=(), withheld=True)
    return replace(line, turnout=turnout)


def by_group(
    rules: PollRules, options: Sequence[str], roll: Sequence[RollSize], rows: Sequence[BallotCount]
) -> tuple[ResultRow, ...]:
    """One line for each stakeholder group. Nothing is asked of people without one.

    Raises `ValueError` for votes of a group that is not on the roll, and for more votes than seats.
    """
    by_stakeholder: dict[str, list[BallotCount]] = {size.stakeholder: [] for size in roll}
    for row in rows:
        if row.stakeholder not in by_stakeholder:
            raise ValueError(f"not on the roll: {row}")
        by_stakeholder[row.stakeholder].append(row)
    lines = []
    for size in roll:
        needed = votes_needed(rules.group_quorum, size.available) if size.stakeholder else 0
        line = _line(rules, options, size.stakeholder, size, needed, by_stakeholder[size.stakeholder])
        if line.voted > line.seats:
            raise ValueError(f"more votes than seats: {line}")
        lines.append(line)
    return tuple(lines)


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
    """What the lines of a poll count: its answers, or who can and who perhaps can at a moment."""
    known = list_choices(rules, options)
    if rules.method is VotingMethod.AVAILABILITY:
        return tuple(f"{pick}={mark}" for pick in known for mark in ("yes", "maybe"))
    return known


def added_by(method: VotingMethod, choice: str) -> dict[str, int]:
    """What a vote with this stored choice adds to each column."""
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
    """How loud a hum was for each option, from 1 to 3. It says nothing about single people."""
    if voted < FEW:
        return {}
    loudest = voted * (len(LEVELS[VotingMethod.HUM]) - 1)
    return {pick: 1 + (3 * loud >= loudest) + (3 * loud > 2 * loudest) for pick, loud in counts.items()}


def rankings(rules: PollRules, rows: Iterable[BallotCount]) -> tuple[tuple[str, int], ...]:
    """The rankings that count, and how often each was cast."""
    counted: Counter[str] = Counter()
    for row in capped(rows, rules.cap):
        counted[row.choice] += row.ballots
    return tuple(sorted(counted.items()))
