"""Result and error types of the date parser."""

from datetime import datetime
from enum import Enum

from bot.frozen import frozen

MAX_PHRASE_LENGTH = 100
"""The longest date phrase that is parsed, in characters."""


class DayBoundary(Enum):
    """The point within a named period (a day, a week, a morning) that a phrase resolves to."""

    END = "end"
    """The end of the period, for deadlines and last days. A day is 23:59."""
    START = "start"
    """The beginning of the period in waking hours, for openings and reminders. A day is 09:00."""
    FIRST_DAY = "first day"
    """The calendar beginning of the period, for the start of a date range. A day is 00:00."""


@frozen
class DateCandidate:
    """One interpretation of a date phrase."""

    instant: datetime
    """The point in time, timezone-aware and in UTC."""
    timezone: str
    """The time zone it was interpreted in: an IANA name, "UTC", or a fixed offset such as "+02:00"."""


class DateParseError(ValueError):
    """A phrase that is not a date. `text` is the input, truncated to 100 characters."""

    def __init__(self, text: str) -> None:
        self.text = text if len(text) <= MAX_PHRASE_LENGTH else text[: MAX_PHRASE_LENGTH - 1] + "…"
        super().__init__(self.text)


class InvalidDateError(DateParseError):
    """A phrase that names a day that its month does not have, such as "30 february"."""


class AmbiguousDateError(ValueError):
    """A phrase with several meanings. `candidates` pairs each with an unambiguous spelling."""

    def __init__(self, text: str, candidates: tuple[tuple[str, DateCandidate], ...]) -> None:
        self.text = text
        self.candidates = candidates
        super().__init__(text)
