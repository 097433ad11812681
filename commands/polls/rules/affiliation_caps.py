"""How many votes of one affiliation count, where a charter sets a cap.

Such rules are "one organisation, one vote" (W3C Process 5.2.3) and "no more than two of one affiliation" (nominating
committee of the IETF, RFC 8713). They do not say whose votes count when people of one affiliation differ. We take votes
in proportion to how many people made each choice, by the method of Sainte-Laguë. It does not matter who voted first.

People without an affiliation stand for themselves.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from fractions import Fraction

from commands.polls.rules.results import BallotCount


def capped(rows: Iterable[BallotCount], cap: int) -> tuple[BallotCount, ...]:
    """The votes that count, of a stakeholder group or of all. With a cap of 0 all do."""
    counts = tuple(rows)
    if not cap:
        return counts
    together: dict[str, Counter[str]] = defaultdict(Counter)
    for row in counts:
        if row.affiliation:
            together[row.affiliation][row.choice] += row.ballots
    return (
        *(row for row in counts if not row.affiliation),
        *(
            BallotCount("", choice, number, affiliation)
            for affiliation, ballots in together.items()
            for choice, number in shared_out(ballots, cap).items()
        ),
    )


def shared_out(ballots: Mapping[str, int], cap: int) -> Counter[str]:
    """At most `cap` of these votes, by choice.

    The votes for each choice are divided by 1, 3, 5 and so on. The largest results stand for one vote each, up to the
    cap. Where results are equal for the last one, none of them counts.
    """
    if sum(ballots.values()) <= cap:
        return Counter({choice: number for choice, number in ballots.items() if number})
    results = [
        (Fraction(number, 2 * place + 1), choice)
        for choice, number in ballots.items()
        for place in range(min(number, cap + 1))
    ]
    first_left_out = sorted((result for result, _ in results), reverse=True)[cap]
    return Counter(choice for result, choice in results if result > first_left_out)
