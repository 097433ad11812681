"""Small numbers: where votes are not shown by name, stakeholder groups with few votes are counted together.

How many of each stakeholder group voted is always shown. What they voted is hidden where so few did that it could
show who voted what. It cannot be worked out from the total either.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Final

from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.results import BallotCount, PollResult, ResultRow
from commands.polls.rules.verdict import ResultReason

FEW: Final = 5
"""Fewer votes than this are not anonymous."""


def how_many_joined(votes: Sequence[int]) -> int:
    """How many of these stakeholder groups are counted together. `votes` are theirs, the fewest first.

    If they have too few votes even together, the next one joins them.
    """
    size = sum(number < FEW for number in votes)
    while 0 < size < len(votes) and sum(votes[:size]) < FEW:
        size += 1
    return size


def merged(lines: Sequence[ResultRow]) -> tuple[tuple[ResultRow, ...], ResultRow | None]:
    """The lines of a result without the counts of small stakeholder groups, and a line for these groups together.
    With too few votes in all, only the total is left."""
    voted = sorted(
        (line for line in lines if line.voted), key=lambda line: (line.voted, line.stakeholder or "")
    )
    small = voted[: how_many_joined([line.voted for line in voted])]
    if not small:
        return tuple(lines), None
    shown = tuple(replace(line, counts=(), withheld=True) if line in small else line for line in lines)
    counts: Counter[str] = Counter()
    for line in small:
        for choice, number in line.counts:
            counts[choice] += number
    together = ResultRow(
        "",
        seats=sum(line.seats for line in small),
        available=sum(line.available for line in small),
        voted=sum(line.voted for line in small),
        counts=tuple(counts.items()),
    )
    return shown, together


def without_small_numbers(result: PollResult) -> PollResult:
    """The result of a poll by name as a public page shows it."""
    lines, together = merged(result.lines)
    if together is None:
        return result
    hidden = {line.stakeholder for line in lines if line.withheld}
    verdict = result.verdict
    if verdict.case is ResultReason.GROUPS_AGAINST and not hidden.isdisjoint(verdict.groups):
        # "Yes: 3. No: 1." beside a turnout of three and one would tell in which of them the majority was missing.
        verdict = replace(verdict, groups=(), yes=0, no=0, abstained=0)
        overall = replace(result.overall, counts=(), withheld=True)
        lines = tuple(replace(line, counts=(), withheld=True) if line.voted else line for line in lines)
        return replace(result, lines=lines, merged=None, overall=overall, verdict=verdict)
    return replace(result, lines=lines, merged=together, verdict=verdict)


def can_show_count(rules: PollRules, result: PollResult) -> bool:
    """Return whether the full count of an election can be shown without revealing a secret ballot."""
    return not result.overall.withheld and (not rules.secret or result.overall.voted >= FEW)


def published(rows: Iterable[BallotCount]) -> tuple[tuple[str, int], ...]:
    """All votes without names and stakeholder groups, in an order that says nothing. Empty if they are too few."""
    votes: Counter[str] = Counter()
    for row in rows:
        votes[row.choice] += row.ballots
    return tuple(sorted(votes.items())) if votes.total() >= FEW else ()
