"""Average scores of the items in a scored multipart poll, overall or by stakeholder group or region."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from fractions import Fraction

from bot.domain.polls.choices import Ratings
from bot.domain.polls.methods import ABSTAIN, VotingMethod
from bot.frozen import frozen

SCORED_ITEM_PLACEHOLDER_OPTIONS = ("it",)
"""The option list of a scored item. It has one placeholder, because the score applies to the item itself."""
CONFLICT_OF_INTEREST_CHOICE = "interest"
"""The input with which a voter declares an interest in an item instead of scoring it."""
MAX_TOP_ITEMS = 3
"""The number of top-scoring items that a result names."""


@frozen
class ScoreTotal:
    """The sum of the points given to an item and the number of voters who scored it, excluding abstentions."""

    points: int = 0
    scorer_count: int = 0

    def __add__(self, other: ScoreTotal) -> ScoreTotal:
        return ScoreTotal(self.points + other.points, self.scorer_count + other.scorer_count)

    @property
    def average(self) -> Fraction:
        """The mean score, or 0 if nobody scored the item."""
        return Fraction(self.points, self.scorer_count) if self.scorer_count else Fraction(0)

    @property
    def rounded_average(self) -> float:
        """The mean score to one decimal place, as it is published."""
        return round(float(self.average), 1)

    def __str__(self) -> str:
        return f"{self.rounded_average:.1f}" if self.scorer_count else "–"


def parse_item_score(choice: str) -> int:
    """Return the points that a stored choice gives to an item."""
    return Ratings.parse(choice).to_points(VotingMethod.SCORE).get(0, 0)


def make_score_total(choice: str, voters: int = 1) -> ScoreTotal:
    """Return the score total of a number of voters who all cast the same stored choice."""
    if choice == ABSTAIN:
        return ScoreTotal()
    return ScoreTotal(voters * parse_item_score(choice), voters)


def list_top_items(totals: Mapping[str, ScoreTotal]) -> list[str]:
    """List the keys of the items with the highest average scores, best first, up to `MAX_TOP_ITEMS`."""
    scored: Iterable[str] = (name for name in totals if totals[name].scorer_count)
    return sorted(scored, key=lambda name: -totals[name].average)[:MAX_TOP_ITEMS]
