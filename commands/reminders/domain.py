"""Whom a reminder is for, when it is due, and how snoozing, completing and cancelling change that."""

from datetime import datetime

from bot.contracts.interactions import ChannelAlert
from bot.dates.rule_changes import RuleChange
from bot.dates.series import Breaks
from bot.dates.timezones import move_local_time, to_local_date
from bot.domain.members import GroupProfile
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from storage.reminders import AudienceKind, Reminder


@frozen(kw_only=True)
class Audience:
    """Who is reminded. It is the group, members, a stakeholder group, a rotation, or else the author."""

    argument: str
    """What a person would type for it."""
    kind: AudienceKind = AudienceKind.OTHERS
    addressee_numbers: tuple[ParticipantNumber, ...] = ()
    stakeholder_id: int | None = None
    rotation_id: int | None = None
    alert: ChannelAlert | None = None
    """For the group: the mention that should notify the channel."""

    def is_audience_of(self, reminder: Reminder) -> bool:
        """Return whether a reminder is addressed to this audience."""
        return self == Audience(
            argument=self.argument,
            kind=reminder.audience,
            addressee_numbers=reminder.addressee_numbers,
            stakeholder_id=reminder.stakeholder_id,
            rotation_id=reminder.rotation_id,
            alert=reminder.alert,
        )


AUTHOR = Audience(argument="me", kind=AudienceKind.AUTHOR)
WHOLE_GROUP = Audience(argument="group", kind=AudienceKind.GROUP)


def list_holidays(reminder: Reminder, group: GroupProfile) -> Breaks:
    """List the group's holidays during which a reminder is paused. A personal reminder has none."""
    return () if reminder.is_personal else group.holidays


def find_next_due_time(reminder: Reminder, group: GroupProfile, after: datetime) -> datetime | None:
    """Return when a repeating reminder is next due, strictly after a given time.

    Returns:
        The end of its snooze or its next occurrence, in UTC. None if it does not repeat, or its series is over.
    """
    series = reminder.series
    if series is None:
        return None
    holidays = list_holidays(reminder, group)
    if reminder.snoozed_until is not None and reminder.snoozed_until > after:
        if not series.is_omitted(reminder.snoozed_until, reminder.timezone, holidays):
            return reminder.snoozed_until
        after = reminder.snoozed_until
    return series.find_next(max(after, reminder.completed_until or after), reminder.timezone, holidays)


def was_sent_recently(reminder: Reminder, now: datetime) -> bool:
    """Return whether an occurrence that is not done yet was sent today, or is nearer in time than the next."""
    if reminder.fired_at is None:
        return False
    if to_local_date(reminder.fired_at, reminder.timezone) == to_local_date(now, reminder.timezone):
        return True
    return reminder.due_at is None or now - reminder.fired_at < reminder.due_at - now


def mark_snoozed(reminder: Reminder, until: datetime) -> None:
    """Silence a reminder until a given time, when it is due."""
    reminder.snoozed_until = until
    reminder.due_at = until
    reminder.fired_at = None


def mark_completed(reminder: Reminder, group: GroupProfile, now: datetime, *, was_sent: bool) -> None:
    """Complete one occurrence: a snoozed one, else the one that was sent if `was_sent`, else the next.

    Completing the next occurrence twice does not complete the one after it.
    """
    is_next_completed = reminder.completed_until is not None and reminder.completed_until > now
    if reminder.snoozed_until is not None:
        reminder.completed_until = max(reminder.snoozed_until, reminder.completed_until or now)
    elif reminder.series and reminder.due_at and not was_sent and not is_next_completed:
        reminder.completed_until = reminder.series.get_period_end(reminder.due_at, reminder.timezone)
    reminder.snoozed_until = None
    reminder.fired_at = None
    reminder.due_at = find_next_due_time(reminder, group, now)


def keep_date_completed(reminder: Reminder, change: RuleChange, now: datetime) -> None:
    """Keep a coming date that was done in advance, or moved, from being sent on its day under a new rule."""
    completed = reminder.completed_until
    if completed is not None and completed > now and (counterpart := change.find_new_time(completed)):
        reminder.completed_until = change.series.get_period_end(counterpart, reminder.timezone)


def mark_cancelled(reminder: Reminder) -> None:
    """End a reminder. Without its series, neither a snooze nor the end of a holiday can restart it."""
    reminder.series = None
    reminder.snoozed_until = None
    reminder.due_at = None
    reminder.fired_at = None


def move_to_timezone(reminder: Reminder, timezone: str, now: datetime) -> None:
    """Let a series continue at the same local time in another zone, so that no day is repeated or left out.

    A one-off reminder, a snooze, an hourly series and a series that names its zone keep their instants.
    """
    series = reminder.series
    if series is None or not series.follows_timezone:
        return
    if reminder.due_at is not None and reminder.due_at != reminder.snoozed_until:
        reminder.due_at = series.move_occurrence(reminder.due_at, reminder.timezone, timezone, now)
    repeated = series.find_repeated(reminder.timezone, timezone, now)
    if reminder.completed_until is not None and reminder.completed_until > now:
        reminder.completed_until = move_local_time(reminder.completed_until, reminder.timezone, timezone)
    elif repeated not in (None, reminder.due_at):
        reminder.completed_until = repeated
    reminder.timezone = timezone
