"""When a person's regular message is sent: by their own clock, on days that are not quiet."""

from __future__ import annotations

from datetime import date, datetime, time, timedelta
from enum import StrEnum
from typing import Final

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph
from bot.dates.timezones import get_weekend_days, local_to_utc, to_local_date
from bot.frozen import frozen
from bot.i18n import Text, TimezoneCity

DAY = timedelta(days=1)
WEEKEND: Final = frozenset((5, 6))
HOUR: Final = 9
EVENING: Final = time(18)
NO_MESSAGES: Final = ("settings", {"messages": "channel"})
"""The path and arguments of the command that turns private messages off."""


class NotificationFrequency(StrEnum):
    DAILY = "daily"
    WEEKLY = "weekly"
    CHANNEL = "channel"
    """Never: the channel names them."""


@frozen
class NotificationSchedule:
    """`quiet` are days of the week without messages; Monday is 0."""

    zone: str
    often: NotificationFrequency = NotificationFrequency.DAILY
    hour: int = HOUR
    quiet: frozenset[int] = WEEKEND

    def day(self, at: datetime) -> date:
        """Which day it is where the person is."""
        return to_local_date(at, self.zone)

    def next(self, after: datetime) -> datetime:
        """When the first message behind a moment goes."""
        day = self.day(after)
        while not self._has_message(day) or self._on(day) <= after:
            day += DAY
        return self._on(day)

    def get_last_by(self, day: date) -> datetime:
        """Return the time of the last message on or before a given day."""
        while not self._has_message(day):
            day -= DAY
        return self._on(day)

    def _has_message(self, day: date) -> bool:
        """If all days are quiet, Monday has one."""
        weekday, working = day.weekday(), [each for each in range(7) if each not in self.quiet] or [0]
        return weekday == working[0] if self.often is NotificationFrequency.WEEKLY else weekday in working

    def _on(self, day: date) -> datetime:
        return local_to_utc(datetime.combine(day, time(self.hour)), self.zone)


def usual_rhythm(zone: str) -> NotificationSchedule:
    """Of who chose none: each working day there."""
    return NotificationSchedule(zone, quiet=get_weekend_days(zone))


def in_a_week(at: datetime, zone: str) -> datetime:
    """What a calendar proposes: the first evening there that is a week away."""
    week = at + 7 * DAY
    evenings = (
        local_to_utc(datetime.combine(NotificationSchedule(zone).day(day), EVENING), zone)
        for day in (week, week + DAY)
    )
    return next(evening for evening in evenings if evening >= week)


def fewer_messages() -> tuple[Block, ...]:
    """Asked where somebody follows the link that ends our e-mails."""
    stop = Button(Text("Stop them"), "settings", (("messages", NotificationFrequency.CHANNEL.value),))
    weekly = Button(Text("One a week"), "settings", (("messages", NotificationFrequency.WEEKLY.value),))
    return Heading(Text("Stop all e-mails?")), ButtonRow((stop, weekly))


def invitation(rhythm: NotificationSchedule) -> tuple[Block, ...]:
    """Asked once, after somebody's first vote, where nobody is written to before they agreed."""
    question = Text(
        "Do you want one message a day, at {hour} in {city}, when something waits for you?",
        hour=f"{rhythm.hour}:00",
        city=TimezoneCity(rhythm.zone),
    )
    yes = Button(Text("Yes, message me"), "settings", (("messages", "daily"),))
    other = Button(Text("Other time"), "settings", (("window", "yes"),))
    no = Button(Text("No"), "settings", (("messages", "channel"),))
    return Paragraph(question), ButtonRow((yes, other, no))
