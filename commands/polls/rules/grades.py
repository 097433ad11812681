"""Grades: the average of the points that a part got, in all and from each stakeholder group or region."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from fractions import Fraction

from bot.frozen import frozen
from commands.polls.rules.methods import ABSTAIN, VotingMethod
from commands.polls.rules.scores import parse_scores

ONE = ("it",)
"""The single answer of a part: points are for the part itself."""
INTEREST = "interest"
"""Given in place of points by somebody who has an interest. They do not grade that part."""
BEST = 3
"""Parts that are named first."""
FEW = 5
"""Where so many or more graded, their average tells nobody's grade."""


@frozen
class Grade:
    """`points` from so many `people`. Who abstained is none of them."""

    points: int = 0
    people: int = 0

    def __add__(self, other: Grade) -> Grade:
        return Grade(self.points + other.points, self.people + other.people)

    @property
    def average(self) -> Fraction:
        return Fraction(self.points, self.people) if self.people else Fraction(0)

    def __str__(self) -> str:
        return f"{float(self.average):.1f}" if self.people else "–"


def grade(choice: str, people: int = 1) -> Grade:
    """What so many equal votes add."""
    if choice == ABSTAIN:
        return Grade()
    return Grade(people * parse_scores(VotingMethod.SCORE, choice).get("#1", 0), people)


def best(grades: Mapping[str, Grade]) -> list[str]:
    """Those with the highest averages, the first first."""
    known: Iterable[str] = (name for name in grades if grades[name].people)
    return sorted(known, key=lambda name: -grades[name].average)[:BEST]
