"""Average scores of the items in a scored multipart poll, overall or by stakeholder group or region."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from fractions import Fraction

from bot.frozen import frozen
from commands.polls.rules.methods import ABSTAIN, VotingMethod
from commands.polls.rules.scores import parse_scores

ONE = ("it",)
"""The option list of a scored item. It has one placeholder, because the score applies to the item itself."""
INTEREST = "interest"
"""The input with which a voter declares an interest in an item instead of scoring it."""
BEST = 3
"""The number of top-scoring items that a result names."""
FEW = 5
"""The fewest scores whose average does not reveal an individual score."""


@frozen
class Grade:
    """The sum of the points given to an item and the number of voters who scored it, excluding abstentions."""

    points: int = 0
    people: int = 0

    def __add__(self, other: Grade) -> Grade:
        return Grade(self.points + other.points, self.people + other.people)

    @property
    def average(self) -> Fraction:
        """The mean score, or 0 if nobody scored the item."""
        return Fraction(self.points, self.people) if self.people else Fraction(0)

    def __str__(self) -> str:
        return f"{float(self.average):.1f}" if self.people else "–"


def grade(choice: str, people: int = 1) -> Grade:
    """Return the score total of a number of voters who all cast the same stored choice."""
    if choice == ABSTAIN:
        return Grade()
    return Grade(people * parse_scores(VotingMethod.SCORE, choice).get("#1", 0), people)


def best(grades: Mapping[str, Grade]) -> list[str]:
    """List the keys of the items with the highest average scores, best first, up to `MAX_TOP_ITEMS`."""
    scored: Iterable[str] = (name for name in grades if grades[name].people)
    return sorted(scored, key=lambda name: -grades[name].average)[:BEST]
