"""The content of a digest, ready to be rendered."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from bot.blocks import Button
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models.members import Group


@frozen
class DigestLine:
    """One line of a digest, with its buttons."""

    text: LazyText
    buttons: tuple[Button, ...] = ()


@frozen
class DigestSection:
    """The lines that a section of a digest shows, and the number that did not fit."""

    lines: tuple[DigestLine, ...] = ()
    omitted_count: int = 0

    @property
    def total_count(self) -> int:
        """The number of lines, including the omitted ones."""
        return len(self.lines) + self.omitted_count


@frozen
class DigestContent:
    """Everything that a digest reports about a group for one period."""

    group: Group
    period_start_and_end: tuple[datetime, datetime]
    oldest_poll_result_at: datetime | None
    decided_polls: DigestSection
    polls_ended_without_decision: DigestSection
    inquorate_polls: DigestSection
    """Polls that missed their quorum, for coordinators. Other members find them in `polls_ended_without_decision`."""
    open_polls: DigestSection
    """Polls that are open for voting."""
    status_lines: tuple[tuple[LazyText, LazyText], ...]
    """Pairs of label and text, such as who facilitates. The coordinators' digest has none."""
    urgent_items: DigestSection
    """Urgent matters for coordinators, such as long overdue action items."""
    upcoming_items: DigestSection
    """Open polls and coming events, earliest first."""
    get_feature_tips: Callable[[], DigestSection]
    """A function that returns suggestions of features that coordinators could set up."""
    get_turnout_text: Callable[[], LazyText | None]
    """A function that describes the turnout. It is called only when needed, being slow in large groups."""
    has_reportable_content: bool
    """Whether there is enough to report for a message to be sent."""
