"""Module."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from bot.blocks import Button
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models.members import Group


@frozen
class Line:
    text: LazyText
    buttons: tuple[Button, ...] = ()


@frozen
class Lines:
    """Those that are shown, and how many more there are."""

    shown: tuple[Line, ...] = ()
    more: int = 0

    @property
    def all(self) -> int:
        return len(self.shown) + self.more


@frozen
class Week:
    group: Group
    period: tuple[datetime, datetime]
    oldest_result_at: datetime | None
    decided: Lines
    undecided: Lines
    without_result: Lines
    """For coordinators, polls with too few votes. Others find them in `undecided`."""
    open: Lines
    """What one can vote on."""
    standing: tuple[tuple[LazyText, LazyText], ...]
    """How things are, by what they are about. A digest has none of it."""
    care: Lines
    coming: Lines
    offers: Callable[[], Lines]
    """For coordinators."""
    turnout: Callable[[], LazyText | None]
    """Counted only where it is shown: that takes a while in a large group."""
    is_news: bool
    """Whether it is worth a message."""
