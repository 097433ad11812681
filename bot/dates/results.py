"""What a moment is for, and what comes out of reading: one meaning, none, or too many."""

from datetime import datetime
from enum import Enum

from bot.frozen import frozen

LONGEST = 100
"""Characters. Nobody needs more for a moment."""


class DayBoundary(Enum):
    """What a moment is for decides what a day, a week or a morning means."""

    END = "end"
    """A deadline or a last day: the end of what was said. A day is its last minute."""
    START = "start"
    """An opening or a reminder: its beginning, when people are up. A day is 09:00."""
    FIRST_DAY = "first day"
    """From when on: the beginning on the calendar. A day is its midnight."""


@frozen
class DateCandidate:
    """One meaning of a text."""

    at: datetime
    """The instant: aware, in UTC."""
    zone: str
    """The zone in which it was meant: an IANA name, "UTC", or a fixed offset such as "+02:00"."""


class DateParseError(ValueError):
    """Nothing fits. `text` is what was typed, cut to 100 characters."""

    def __init__(self, text: str) -> None:
        self.text = text if len(text) <= LONGEST else text[: LONGEST - 1] + "…"
        super().__init__(self.text)


class InvalidDateError(DateParseError):
    """It names a day that its month does not have: `30 february`."""


class AmbiguousDateError(ValueError):
    """Several things fit. `readings` has each with a spelling that means only this one."""

    def __init__(self, text: str, readings: tuple[tuple[str, DateCandidate], ...]) -> None:
        self.text = text
        self.readings = readings
        super().__init__(text)
