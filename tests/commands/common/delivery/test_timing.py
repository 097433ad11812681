"""When notifications are sent: never before now, and never after the deadline."""

from datetime import UTC, date, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.dates.series import DayRange
from bot.domain.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW, DeliveryReason, Speed
from bot.domain.notifications import NotificationFrequency, NotificationSchedule
from commands.common.delivery import timing

SCHEDULES = st.builds(
    NotificationSchedule,
    timezone=st.sampled_from(("UTC", "Europe/Paris", "America/Santiago", "Asia/Kathmandu", "Australia/Lord_Howe")),
    frequency=st.sampled_from(NotificationFrequency),
    hour=st.sampled_from((7, 8, 9, 10, 12, 18)),
    quiet_weekdays=st.frozensets(st.integers(0, 6)),
    holidays=st.sampled_from(((), (DayRange(date(2027, 1, 4), date(2027, 6, 30)),))),
)
TIMES = st.integers(0, 365 * 48).map(lambda step: datetime(2027, 1, 1, tzinfo=UTC) + step * timedelta(minutes=30))
SPANS = st.timedeltas(timedelta(seconds=1), timedelta(days=20))


def make_december_time(day: int, hour: int, minute: int = 0) -> datetime:
    """Return a time in December 2026, whose 7th is a Monday."""
    return datetime(2026, 12, day, hour, minute, tzinfo=UTC)


SPEEDS = st.sampled_from((Speed.AT_ONCE, Speed.DAILY))


@given(SCHEDULES, TIMES, SPANS)
def test_there_is_one_reminder_and_it_leaves_time_to_act(
    schedule: NotificationSchedule, now: datetime, time_left: timedelta
) -> None:
    deadline = now + time_left
    time = timing.find_reminder_time(schedule, now, deadline, None)
    assert time is not None
    send_at, _ = time
    assert timing.find_reminder_time(schedule, send_at, deadline, send_at) is None
    if send_at != now:
        assert now < send_at <= deadline - timing.MIN_NOTICE_BEFORE_DEADLINE
        assert timing.is_daytime(schedule, send_at)
        again = timing.find_reminder_time(schedule, send_at - datetime.resolution, deadline, None)
        assert again is not None
        assert again[0] <= send_at, "planning again does not postpone it"


@given(SCHEDULES, SPEEDS, TIMES, SPANS)
def test_an_item_is_sent_immediately_or_leaves_time_to_act(
    schedule: NotificationSchedule, speed: Speed, now: datetime, time_left: timedelta
) -> None:
    send_at, _ = timing.get_send_time(schedule, speed, now, now + time_left)
    assert send_at == now or now < send_at <= now + time_left - timing.MIN_NOTICE_BEFORE_DEADLINE


@given(SCHEDULES, SPEEDS, TIMES)
def test_without_a_deadline_an_item_is_sent_in_working_hours_while_it_is_new(
    schedule: NotificationSchedule, speed: Speed, now: datetime
) -> None:
    send_at, _ = timing.get_send_time(schedule, speed, now)
    assert now < send_at < now + NEW_ITEM_NOTIFICATION_WINDOW
    assert timing.is_daytime(schedule, send_at)
    assert schedule.is_working_day(schedule.get_local_date(send_at))


@pytest.mark.parametrize(
    ("speed", "now", "deadline", "expected"),
    [
        (Speed.AT_ONCE, (1, 7), (20, 0), (1, 7, 2)),
        (Speed.AT_ONCE, (1, 22), (20, 0), (2, 9)),
        (Speed.AT_ONCE, (5, 12), (20, 0), (7, 9)),
        (Speed.AT_ONCE, (1, 10), (1, 11), (1, 10)),
        (Speed.DAILY, (4, 10), (7, 11), (7, 9)),
        (Speed.DAILY, (4, 10), (7, 10), (4, 10)),
        (Speed.DAILY, (4, 23), (6, 12), (5, 9)),
        (Speed.DAILY, (4, 23), (5, 10), (4, 23)),
    ],
)
def test_an_item_takes_the_first_time_that_applies(
    speed: Speed, now: tuple[int, ...], deadline: tuple[int, ...], expected: tuple[int, ...]
) -> None:
    send_at, _ = timing.get_send_time(
        NotificationSchedule("UTC"), speed, make_december_time(*now), make_december_time(*deadline)
    )
    assert send_at == make_december_time(*expected)


@pytest.mark.parametrize(
    ("frequency", "now", "deadline", "expected", "reason"),
    [
        (NotificationFrequency.WEEKLY, (1, 10), (11, 12), (7, 9), DeliveryReason.BEFORE_DEADLINE),
        (NotificationFrequency.WEEKLY, (8, 10), (11, 12), (10, 9), DeliveryReason.BEFORE_DEADLINE),
        (NotificationFrequency.DAILY, (1, 10), (7, 12), (4, 9), DeliveryReason.BEFORE_DEADLINE),
        (NotificationFrequency.DAILY, (1, 10), (10, 0), (8, 9), DeliveryReason.BEFORE_DEADLINE),
        (NotificationFrequency.DAILY, (4, 10), (7, 12), (7, 9), DeliveryReason.NEXT_MESSAGE),
        (NotificationFrequency.DAILY, (4, 10), (7, 10), (4, 10), DeliveryReason.DEADLINE_NEAR),
        (NotificationFrequency.DAILY, (6, 23), (7, 10), (6, 23), DeliveryReason.DEADLINE_NEAR),
    ],
)
def test_a_reminder_takes_the_first_time_that_applies(
    frequency: NotificationFrequency,
    now: tuple[int, int],
    deadline: tuple[int, int],
    expected: tuple[int, int],
    reason: DeliveryReason,
) -> None:
    schedule = NotificationSchedule("UTC", frequency)
    time = timing.find_reminder_time(schedule, make_december_time(*now), make_december_time(*deadline), None)
    assert time == (make_december_time(*expected), reason)


def test_a_chain_of_holidays_holds_a_message_no_longer_than_one() -> None:
    weeks = tuple(DayRange(date(2027, 3, monday), date(2027, 3, monday + 4)) for monday in (1, 8, 15, 22))
    schedule = NotificationSchedule("UTC", holidays=weeks)
    assert schedule.get_next_send_time(datetime(2027, 3, 1, tzinfo=UTC)).date() == date(2027, 3, 15)


@pytest.mark.parametrize(("deadline", "expected_day"), [((7, 18), 3), ((8, 0), 3), ((8, 1), 7)])
def test_a_weekly_reader_hears_of_an_item_before_its_last_day(deadline: tuple[int, int], expected_day: int) -> None:
    schedule = NotificationSchedule("UTC", NotificationFrequency.WEEKLY)
    send_at, _ = timing.get_send_time(schedule, Speed.DAILY, make_december_time(2, 10), make_december_time(*deadline))
    assert send_at == make_december_time(expected_day, 9)
