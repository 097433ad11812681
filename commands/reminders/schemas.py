"""The read models of reminders."""

from datetime import datetime
from itertools import groupby
from typing import Literal

from pydantic import AwareDatetime, Field

from bot.dates.units import WEEK
from bot.domain.schemas import Action, FilterText, PersonRef, Schema, SeriesDetails, SinglePage


class Reminder(Schema):
    """A reminder for the caller, for other members or for the whole group."""

    id: str
    text: str
    message_url: str | None
    """The chat message or thread that it is about."""
    is_for_group: bool
    recipients: str | None
    """The members, stakeholder group or rotation that it is addressed to, in words. Otherwise null."""
    series: SeriesDetails | None
    """Null for a one-off or cancelled reminder."""
    timezone: str
    due_at: AwareDatetime | None
    """Its next occurrence, or null if there is none."""


class ScheduledReminder(Reminder):
    """A reminder in the caller's schedule."""

    author: PersonRef
    sent_at: AwareDatetime | None
    """When it was sent to the caller, if that was in the last week and they have not marked it as done."""
    recurrence_label: str | None
    responses: list[Action]
    """What the caller can do about the occurrence that was sent."""
    actions: list[Action]


ScheduleView = Literal["all", "mine", "group", "repeating"]
SchedulePeriod = Literal["due", "soon", "later"]


class ReminderScheduleFilters(Schema):
    """The query parameters of the caller's schedule."""

    view: ScheduleView = "all"
    """The value "mine" selects all that are not for the whole group."""


class ReminderSchedule(SinglePage[ScheduledReminder], use_attribute_docstrings=True):
    """The reminders that are due for the caller, followed by the upcoming ones, earliest first."""

    counts: dict[ScheduleView, int]
    is_complete: bool
    """False if there are so many that the latest are left out."""
    form: Action | None = Field(exclude=True)
    """The form that the page embeds."""

    def group_by_period(self, local_now: datetime) -> list[tuple[SchedulePeriod, list[ScheduledReminder]]]:
        """Group the reminders into those that were sent, those of the caller's next seven days, and the rest."""

        def get_period(reminder: ScheduledReminder) -> SchedulePeriod:
            if reminder.sent_at or reminder.due_at is None:
                return "due"
            day = reminder.due_at.astimezone(local_now.tzinfo).date()
            return "soon" if day - local_now.date() < WEEK else "later"

        return [(period, list(reminders)) for period, reminders in groupby(self.items, get_period)]


class ReminderKey(Schema):
    """The path parameter of a reminder."""

    reminder: FilterText
    """Its id, such as "N-1"."""
