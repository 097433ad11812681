"""What a form shows of its effect before it is submitted. Nothing in a preview has been stored."""

import math
from datetime import date, datetime
from enum import StrEnum
from typing import Protocol

from bot.blocks import Block
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDateTime, Text


class StakeholderLabel(Protocol):
    """What is needed to draw a stakeholder group. `StakeholderGroupRef` has it."""

    @property
    def name(self) -> str:
        """The name in the reader's language."""

    @property
    def position(self) -> int:
        """The place in the group's order, from 1, which determines the colour."""


class NoticeKind(StrEnum):
    """The way in which, or the occasion on which, people are notified."""

    CHAT = "chat"
    EMAIL = "email"
    REMINDER = "reminder"
    RESULT = "result"
    TURN = "turn"


@frozen
class PlannedNotice:
    """One entry of "Who is notified"."""

    kind: NoticeKind
    when: LazyText
    audience: LazyText


@frozen
class PlannedTurn:
    """A turn of a rotation that has not been created yet."""

    first_day: date
    """In the group's time zone."""
    holders: tuple[tuple[str, StakeholderLabel | None], ...]
    """The name and the stakeholder group of each holder."""


@frozen(kw_only=True)
class FormPreview:
    """The effect that submitting a form's current values would have. Parts that do not apply are empty."""

    problem: LazyText | None = None
    """Why the values would be refused."""
    card: tuple[Block, ...] = ()
    """The message that would be posted. Its buttons name nothing that exists, so they must be drawn inactive."""
    summary: LazyText | None = None
    """One line: who takes part, where, and with what effect."""
    rule: LazyText | None = None
    """The decision rule, for a form that does not show the card."""
    warning: LazyText | None = None
    voter_counts: tuple[tuple[StakeholderLabel | None, int], ...] = ()
    turns: tuple[PlannedTurn, ...] | None = None
    """None unless the form creates a rotation."""
    notices: tuple[PlannedNotice, ...] = ()

    @property
    def total_voter_count(self) -> int:
        """The number of people who could vote."""
        return sum(count for _, count in self.voter_counts)

    @property
    def largest_voter_count(self) -> int:
        """The number of voters in the largest stakeholder group."""
        return max((count for _, count in self.voter_counts), default=0)

    @property
    def holder_groups(self) -> list[StakeholderLabel | None]:
        """The stakeholder groups that hold turns, in their order. None comes last, for holders who have none."""
        groups = dict.fromkeys(group for turn in self.turns or () for _, group in turn.holders)
        return sorted(groups, key=lambda group: group.position if group else math.inf)


def format_notice_time(send_at: datetime, now: datetime) -> LazyText:
    """Format the time of a `PlannedNotice`.

    Args:
        now: The current time. Anything up to it is "Now".
    """
    return Text("Now") if send_at <= now else Text("{time}", time=ShortDateTime(send_at))
