"""Affiliation caps, which limit how many votes from one organisation are counted.

Examples are "one organisation, one vote" (W3C Process, section 5.2.3) and "no more than two with the same
affiliation" (IETF nominating committee, RFC 8713). Neither says whose votes count when colleagues disagree,
so the capped votes are apportioned among their choices by the Sainte-Laguë method. The order of voting is
irrelevant.

Voters without an affiliation are not capped.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from fractions import Fraction

from bot.domain.polls.results import BallotCount


def apply_affiliation_cap(rows: Iterable[BallotCount], cap: int) -> tuple[BallotCount, ...]:
    """Return the ballot counts with at most `cap` votes for each affiliation.

    A cap of 0 means no limit. Rows of affiliated voters are returned without their stakeholder group.
    """
    counts = tuple(rows)
    if not cap:
        return counts
    by_affiliation: dict[str, Counter[str]] = defaultdict(Counter)
    for row in counts:
        if row.affiliation:
            by_affiliation[row.affiliation][row.choice] += row.ballot_count
    return (
        *(row for row in counts if not row.affiliation),
        *(
            BallotCount("", choice, number, affiliation)
            for affiliation, ballots in by_affiliation.items()
            for choice, number in apportion_votes(ballots, cap).items()
        ),
    )


def apportion_votes(ballots: Mapping[str, int], cap: int) -> Counter[str]:
    """Apportion at most `cap` votes among the choices by the Sainte-Laguë method.

    The ballots for each choice are divided by 1, 3, 5 and so on, and each of the largest quotients earns
    one vote. If quotients tie for the last vote, none of them earns it.
    """
    if sum(ballots.values()) <= cap:
        return Counter({choice: number for choice, number in ballots.items() if number})
    quotients = [
        (Fraction(number, 2 * index + 1), choice)
        for choice, number in ballots.items()
        for index in range(min(number, cap + 1))
    ]
    cutoff = sorted((quotient for quotient, _ in quotients), reverse=True)[cap]
    return Counter(choice for quotient, choice in quotients if quotient > cutoff)
