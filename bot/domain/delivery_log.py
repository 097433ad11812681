"""The states of the delivery log, and the rules for when a notification is sent.

The rules are pure functions of a person's schedule and a deadline. Each takes `after`, the earliest
acceptable time, and returns a time that is never before it. A notification may be delayed to avoid disturbing
someone, but never past its deadline. All times are timezone-aware.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta
from enum import StrEnum
from typing import Final

from bot.dates.timezones import get_timezone
from bot.domain.notifications import DAY, MAX_HOLIDAY, NotificationFrequency, NotificationSchedule

WEEK: Final = timedelta(days=7)
MAX_REMINDER_LEAD_TIME: Final = timedelta(days=6)
"""The planner must see an inbox item this long before its deadline."""
NEWS_PERIOD: Final = WEEK + DAY
"""How long something counts as news. Some people get one message a week."""
NEW_ITEM_NOTIFICATION_WINDOW: Final = NEWS_PERIOD + MAX_HOLIDAY
"""The planner must see a new inbox item for this long, because a holiday can hold it back."""
MAX_ITEMS_FOR_NOTIFICATION_PLANNING: Final = 200
"""The maximum number of items of one kind that a feature lists for the planner. The inbox shows far fewer."""
MIN_NOTICE_BEFORE_DEADLINE: Final = timedelta(hours=2)
"""A regular message that leaves less time before the deadline is too late."""
MIN_DELAY_LOGGED_AS_LATE: Final = timedelta(minutes=10)
"""A delay from which the delivery log names downtime or an outage as the reason."""
DAYTIME_HOURS: Final = range(7, 22)
UNDO_DELAY: Final = timedelta(minutes=2)
"""How long an item that is sent at once waits, so that its sender can undo a mistake."""
MAX_IMMEDIATE_MESSAGES: Final = 3
"""How many messages, apart from the daily one, one sender can cause to one person in a day."""
OVERDUE_NOTICE_COUNT: Final = 3


class Speed(StrEnum):
    """How soon a person must hear of an item."""

    AT_ONCE = "at_once"
    """Somebody is waiting for them."""
    DAILY = "daily"
    """With their next daily message."""
    DIGEST = "digest"
    """It causes no message, and appears only in their inbox and digest."""


class NotificationKind(StrEnum):
    """The purpose of a notification."""

    NEW = "new"
    REMINDER = "reminder"
    """Sent before a deadline."""
    OVERDUE = "overdue"
    RESULT = "result"
    """A result or minutes."""
    REQUESTED = "requested"
    """A reminder that somebody set with `/remind`."""
    DIGEST = "digest"


class DeliveryState(StrEnum):
    """The delivery status of a notification."""

    HELD = "held"
    QUEUED = "queued"
    SENT = "sent"
    FAILED = "failed"
    DROPPED = "dropped"


class DeliveryReason(StrEnum):
    """The reason why a notification is sent at a given time, or is not sent."""

    SCHEDULED = "scheduled"
    NEXT_MESSAGE = "next_message"
    BEFORE_DEADLINE = "before_deadline"
    DEADLINE_NEAR = "deadline_near"
    AT_ONCE = "at_once"
    SENDER_LIMIT = "sender_limit"
    FALLBACK = "fallback"
    AWAY = "away"
    DOWNTIME = "downtime"
    OUTAGE = "outage"
    NOT_NEEDED = "not_needed"
    NOTHING_TO_REPORT = "nothing_to_report"
    NOT_A_MEMBER = "not_a_member"
    INVITATION_LIMIT = "invitation_limit"
    NO_ADDRESS = "no_address"
    NOT_OPTED_IN = "not_opted_in"
    OPTED_OUT = "opted_out"
    BLOCKED = "blocked"
    BOUNCED = "bounced"
    NO_SHARED_SERVER = "no_shared_server"
    MENTION_LIMIT = "mention_limit"
    REJECTED = "rejected"


IMMEDIATE_REASONS: Final = (DeliveryReason.AT_ONCE, DeliveryReason.DEADLINE_NEAR)
"""The reasons of the messages that do not wait for the daily one."""

SendTimeWithReason = tuple[datetime, DeliveryReason]


def get_send_time(
    schedule: NotificationSchedule, speed: Speed, after: datetime, deadline: datetime | None = None
) -> SendTimeWithReason:
    """Return when a person hears of an item: the first of these times that leaves them two hours to act.

    1. After `UNDO_DELAY`, if the item is to be sent at once and that is by day, on a day with messages.
    2. With their next regular message, unless that makes a weekly reader wait until the item's last day.
    3. On their next working day, which differs only for a weekly reader.
    4. If it is night, at their usual hour on any day.
    5. Immediately.

    Args:
        schedule: The person's schedule.
        speed: `AT_ONCE` or `DAILY`.
        after: The earliest acceptable time.
        deadline: When the item is due, or None if it has no deadline.
    """
    regular = schedule.get_next_send_time(after)
    soon = after + UNDO_DELAY
    working_days = schedule.as_daily()
    times = []
    is_available = is_daytime(schedule, soon) and schedule.has_message(schedule.get_local_date(soon))
    is_at_once = speed is Speed.AT_ONCE or schedule.frequency is NotificationFrequency.IMMEDIATE
    if is_at_once and is_available and soon < regular:
        times.append((soon, DeliveryReason.AT_ONCE))
    daily = working_days.get_next_send_time(after)
    if regular == daily or deadline is None or schedule.get_local_date(regular) < _get_last_day(schedule, deadline):
        times.append((regular, DeliveryReason.NEXT_MESSAGE))
    times.append((daily, DeliveryReason.BEFORE_DEADLINE))
    if not is_daytime(schedule, after):
        all_days = replace(working_days, quiet_weekdays=frozenset(), holidays=())
        times.append((all_days.get_next_send_time(after), DeliveryReason.DEADLINE_NEAR))
    in_time = (time for time in times if deadline is None or time[0] <= deadline - MIN_NOTICE_BEFORE_DEADLINE)
    return next(in_time, (after, DeliveryReason.DEADLINE_NEAR))


def _get_last_day(schedule: NotificationSchedule, deadline: datetime) -> date:
    # A deadline at midnight belongs to the day that it ends.
    return schedule.get_local_date(deadline - datetime.resolution)


def is_too_short_to_wait(schedule: NotificationSchedule, start: datetime, deadline: datetime) -> bool:
    """Return whether no daily message leaves time to act on something that begins at `start`.

    Args:
        schedule: The person's schedule.
        start: When it begins.
        deadline: When it ends.
    """
    return get_send_time(schedule, Speed.DAILY, start, deadline)[1] is DeliveryReason.DEADLINE_NEAR


def find_reminder_time(
    schedule: NotificationSchedule,
    after: datetime,
    deadline: datetime,
    notified_at: datetime | None,
    *,
    has_changed: bool = False,
) -> SendTimeWithReason | None:
    """Return when a person is reminded of a deadline, or None if they heard of it the day before or later.

    That is the last working day before the deadline, or a weekly reader's message if it is near enough.
    A reminder whose time has passed is sent like a new daily item.

    Args:
        schedule: The person's schedule.
        after: The earliest acceptable time.
        deadline: When the item is due.
        notified_at: When they last heard of the item, if ever.
        has_changed: Whether it has changed since. A notification on the day before then does not count.
    """
    day_before = _get_last_day(schedule, deadline) - DAY
    working_days = schedule.as_daily()
    times = [working_days.get_last_send_time_on_or_before(day_before)]
    regular = schedule.get_last_send_time_on_or_before(day_before)
    if regular > deadline - MAX_REMINDER_LEAD_TIME:
        times.insert(0, regular)
    reminder_day = schedule.get_local_date(times[0])
    recent_since = reminder_day if has_changed else reminder_day - DAY
    if notified_at is not None and schedule.get_local_date(notified_at) >= recent_since:
        return None
    for time in times:
        if time > after:
            return time, DeliveryReason.BEFORE_DEADLINE
    return get_send_time(working_days, Speed.DAILY, after, deadline)


def find_overdue_notice_time(
    schedule: NotificationSchedule, after: datetime, due_at: datetime, notified_at: datetime | None
) -> SendTimeWithReason | None:
    """Return the time of the next weekly notice of an overdue item, or None after the last.

    Args:
        schedule: The person's schedule.
        after: The earliest acceptable time.
        due_at: When the item was due.
        notified_at: When they last heard of the item, if ever.
    """
    for week in range(OVERDUE_NOTICE_COUNT):
        start = due_at + week * WEEK
        if notified_at is None or notified_at < start:
            return schedule.get_next_send_time(max(after, start)), DeliveryReason.NEXT_MESSAGE
    return None


def is_daytime(schedule: NotificationSchedule, when: datetime) -> bool:
    """Return whether a message at this time would not wake the person.

    Args:
        schedule: The person's schedule, which supplies the time zone.
        when: The time to test.
    """
    return when.astimezone(get_timezone(schedule.timezone)).hour in DAYTIME_HOURS
