"""Comparing two lists of words or lines with a limited amount of work."""

from collections.abc import Sequence
from difflib import Match, SequenceMatcher
from typing import Final, override

MAX_COMPARISONS: Final = 500_000
"""Enough for dozens of changes to the longest proposal in ordinary prose."""


class BoundedMatcher(SequenceMatcher[str]):
    """A matcher that reports whatever remains after `MAX_COMPARISONS` as replaced.

    `SequenceMatcher` takes cubic time on repetitive input, so one hostile edit could hold up every command.
    """

    b2j: dict[str, list[int]]

    def __init__(self, old: Sequence[str], new: Sequence[str]) -> None:
        super().__init__(None, old, new)
        self._costs = [1 + len(self.b2j.get(element, ())) for element in old]
        self._remaining = MAX_COMPARISONS

    @override
    def find_longest_match(self, alo: int = 0, ahi: int | None = None, blo: int = 0, bhi: int | None = None) -> Match:
        """Return the longest run that two ranges share, or an empty one if the search would exceed the limit."""
        cost = sum(self._costs[alo:ahi])
        if cost > self._remaining:
            return Match(alo, blo, 0)
        self._remaining -= cost
        return super().find_longest_match(alo, ahi, blo, bhi)
