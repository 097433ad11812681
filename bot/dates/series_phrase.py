"""Parsing of a recurrence with its first and last day: "every monday starting 4 january until 1 march"."""

from typing import override

from bot.dates.predicates import parse_series_length, split_series_phrase
from bot.dates.recurrence import Recurrence, parse_recurrence
from bot.errors import ParseError
from bot.frozen import frozen


@frozen
class SeriesPhrase:
    """A series as it was typed. Its days are still text, because their meaning depends on the clock."""

    recurrence: Recurrence
    starts: str = ""
    until: str = ""
    """The last day, or a length such as "for 4 weeks"."""

    @override
    def __str__(self) -> str:
        """Return a phrase that `parse_series_phrase` reads back as this one."""
        return join_series_phrase(self.recurrence.rule, self.starts, self.until)


def join_series_phrase(rule: str, starts: str, until: str) -> str:
    """Join a rule with the phrases for its first and last day, which may be empty."""
    if starts:
        rule += f" starting {starts}"
    if until:
        rule += f" {until}" if parse_series_length(until) else f" until {until}"
    return rule


def parse_series_phrase(text: str, timezone: str = "") -> SeriesPhrase:
    """Parse a recurrence that may be followed by a first and a last day, in either order.

    Working days are those of the country of `timezone`.

    Raises:
        ParseError: The recurrence is invalid or ambiguous. Each suggestion keeps the days.
    """
    try:
        # "From monday to friday" is a rule, although it contains the keywords.
        return SeriesPhrase(parse_recurrence(text, timezone))
    except ParseError:
        rule, starts, until = split_series_phrase(text)
    try:
        return SeriesPhrase(parse_recurrence(rule, timezone), starts, until)
    except ParseError as error:
        error.suggestions = tuple(
            (label, join_series_phrase(suggestion, starts, until)) for label, suggestion in error.suggestions
        )
        raise
