"""The content of a digest, ready to be rendered."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from bot.blocks import Button
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models.members import Group


@frozen
class Line:
    """One line of a digest, with its buttons."""

    text: LazyText
    buttons: tuple[Button, ...] = ()


@frozen
class Lines:
    """The lines that a section of a digest shows, and the number that did not fit."""

    shown: tuple[Line, ...] = ()
    more: int = 0

    @property
    def all(self) -> int:
        """The number of lines, including the omitted ones."""
        return len(self.shown) + self.more


@frozen
class Week:
    """Everything that a digest reports about a group for one period."""

    group: Group
    period: tuple[datetime, datetime]
    oldest_result_at: datetime | None
    decided: Lines
    undecided: Lines
    without_result: Lines
    """Polls that missed their quorum, for coordinators. Other members find them in `undecided`."""
    open: Lines
    """Polls that are open for voting."""
    standing: tuple[tuple[LazyText, LazyText], ...]
    """Pairs of label and text, such as who facilitates. The coordinators' digest has none."""
    care: Lines
    """Urgent matters for coordinators, such as long overdue action items."""
    coming: Lines
    """Open polls and coming events, earliest first."""
    offers: Callable[[], Lines]
    """A function that returns suggestions of features that coordinators could set up."""
    turnout: Callable[[], LazyText | None]
    """A function that describes the turnout. It is called only when needed, being slow in large groups."""
    is_news: bool
    """Whether there is enough to report for a message to be sent."""
