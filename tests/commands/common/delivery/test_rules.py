"""The boundaries of the planner's rules. Its scenarios are in test_delivery.py."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from bot.domain.delivery_log import DeliveryReason, DeliveryState, NotificationKind, Speed
from bot.domain.notifications import NotificationFrequency, NotificationSchedule
from bot.ids import PersonId
from commands.common.delivery import policies, timing
from commands.common.delivery.invitees import limit_speed
from commands.common.delivery.timing import Recipient, apply_daily_limit, apply_delays, select_by_sender
from storage.account.delivery_log import Notification

DAILY = NotificationSchedule("UTC")
WEEKLY = NotificationSchedule("UTC", NotificationFrequency.WEEKLY)
MONDAY = datetime(2026, 12, 7, 9, tzinfo=UTC)
"""The time of a daily and a weekly message."""
MINUTE = timedelta(minutes=1)
DAY = timedelta(days=1)
SENT = Notification(
    person_id=PersonId(1),
    sender_id=PersonId(2),
    group_id=1,
    kind=NotificationKind.NEW,
    entity_key="poll",
    send_at=MONDAY,
    state=DeliveryState.SENT,
    reason=DeliveryReason.AT_ONCE,
    message_subject="third",
)


@pytest.mark.parametrize(
    ("third", "is_limited"),
    [
        (SENT, True),
        (replace(SENT, message_subject="first"), False),
        (replace(SENT, sender_id=PersonId(3)), False),
        (replace(SENT, send_at=MONDAY - DAY), False),
        (replace(SENT, state=DeliveryState.HELD), False),
        (replace(SENT, state=DeliveryState.HELD, send_at=MONDAY + MINUTE), True),
    ],
)
def test_limit_counts_one_senders_other_messages_of_the_day(third: Notification, is_limited: bool) -> None:
    others = [replace(SENT, message_subject="first"), replace(SENT, message_subject="second"), third]
    time = (MONDAY, DeliveryReason.AT_ONCE)
    expected = (MONDAY + DAY, DeliveryReason.SENDER_LIMIT) if is_limited else time
    recipient = Recipient(DAILY, (), lambda: select_by_sender(others, PersonId(2), policies.URGENT_REQUEST))
    assert apply_delays(recipient, time) == expected


@pytest.mark.parametrize(("days_left", "days_waited"), [(1, 7), (2, 1), (3, 2), (8, 7)])
def test_item_over_the_limit_waits_as_long_as_its_deadline_allows(days_left: int, days_waited: int) -> None:
    others = [replace(SENT, message_subject=subject) for subject in ("first", "second", "third")]
    recipient = Recipient(replace(WEEKLY, quiet_weekdays=frozenset({1})), (), lambda: others)
    send_at, _ = timing.get_announcement_time(recipient, Speed.AT_ONCE, MONDAY, MONDAY + days_left * DAY)
    assert send_at == MONDAY + days_waited * DAY


def test_invitee_gets_one_email_a_day_and_nothing_at_once() -> None:
    last_emails = (None, MONDAY - DAY, MONDAY - MINUTE)
    assert [apply_daily_limit(DAILY, MONDAY, last) for last in last_emails] == [MONDAY, MONDAY, MONDAY + DAY]
    assert [*map(limit_speed, Speed)] == [Speed.DAILY, Speed.DAILY, Speed.SILENT]


def test_urgent_item_joins_a_daily_message_that_is_no_later() -> None:
    assert timing.get_send_time(DAILY, Speed.AT_ONCE, MONDAY - 2 * MINUTE) == (MONDAY, DeliveryReason.NEXT_MESSAGE)
    assert timing.get_send_time(DAILY, Speed.AT_ONCE, MONDAY - 3 * MINUTE) == (MONDAY - MINUTE, DeliveryReason.AT_ONCE)


@pytest.mark.parametrize(
    ("after", "time_left", "expected"),
    [
        (MONDAY - MINUTE, 6 * DAY - MINUTE, MONDAY),
        (MONDAY - MINUTE, 6 * DAY, MONDAY + 4 * DAY),
        (MONDAY, 6 * DAY - MINUTE, MONDAY + 4 * DAY),
    ],
)
def test_weekly_message_reminds_if_it_is_ahead_and_near_the_deadline(
    after: datetime, time_left: timedelta, expected: datetime
) -> None:
    assert timing.find_reminder_time(WEEKLY, after, MONDAY + time_left, None) == (
        expected,
        DeliveryReason.BEFORE_DEADLINE,
    )


def test_overdue_item_gets_a_notice_in_each_of_three_weeks() -> None:
    due_at = MONDAY - MINUTE
    earlier_notices = (None, due_at - MINUTE, due_at, due_at + 7 * DAY, due_at + 14 * DAY)
    times = [timing.find_overdue_notice_time(DAILY, due_at, due_at, notified_at) for notified_at in earlier_notices]
    assert [(time[0] - MONDAY).days if time else None for time in times] == [0, 0, 7, 14, None]
