"""When a repeating reminder is due after a snooze, a completion or a change of time zone."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from bot.dates.recurrence import parse_recurrence
from bot.dates.series import DayRange, Series
from bot.domain.members import GroupProfile, GroupStatus, JoinPolicy
from bot.ids import ParticipantNumber
from commands.reminders import domain
from storage.reminders import AudienceKind, Reminder

DUE = datetime(2026, 12, 7, 9, tzinfo=UTC)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
GROUP = GroupProfile(
    id=1,
    key="tea",
    name="Tea",
    timezone="UTC",
    language="en",
    status=GroupStatus.ACTIVE,
    join_policy=JoinPolicy.EVERYBODY,
    last_audit_entry_at=DUE,
)


def make_reminder(rule: str = "daily 09:00") -> Reminder:
    series = Series(parse_recurrence(rule), DUE.date())
    return Reminder(
        key="agenda",
        group_id=1,
        number=1,
        author_number=ParticipantNumber(1),
        text="Agenda",
        series=series,
        timezone="UTC",
        due_at=DUE,
    )


def test_snooze_ends_at_its_time_unless_a_holiday_applies() -> None:
    reminder = make_reminder()
    until = DUE + DAY + HOUR
    group = replace(GROUP, holidays=(DayRange(until.date(), until.date()),))
    domain.mark_snoozed(reminder, until)
    assert domain.find_next_due_time(reminder, group, DUE - HOUR) == until
    assert domain.find_next_due_time(reminder, group, until) == DUE + 2 * DAY
    reminder.audience = AudienceKind.GROUP
    assert domain.find_next_due_time(reminder, group, DUE - HOUR) == DUE + 2 * DAY


@pytest.mark.parametrize(
    ("elapsed", "due_at", "is_recent"),
    [
        (14 * HOUR, DUE + DAY, True),
        (DAY - HOUR, DUE + 2 * DAY, True),
        (DAY, DUE + 2 * DAY, False),
        (9 * DAY, None, True),
    ],
)
def test_occurrence_is_recent_on_its_day_and_until_halfway_to_the_next(
    elapsed: timedelta, due_at: datetime | None, is_recent: bool
) -> None:
    reminder = make_reminder()
    assert not domain.was_sent_recently(reminder, DUE)
    reminder.fired_at = DUE
    reminder.due_at = due_at
    assert domain.was_sent_recently(reminder, DUE + elapsed) is is_recent


def test_only_the_next_occurrence_can_be_completed_in_advance() -> None:
    reminder = make_reminder("every 3 hours")
    for now, was_sent, hours in (
        (DUE - HOUR, True, 0),
        (DUE - HOUR, False, 3),
        (DUE - HOUR, False, 3),
        (DUE, False, 6),
    ):
        domain.mark_completed(reminder, GROUP, now, was_sent=was_sent)
        assert reminder.due_at == DUE + hours * HOUR


@pytest.mark.parametrize(
    ("rule", "snoozed_until", "hours"),
    [("daily 09:00", None, -3), ("daily 09:00", DUE, 0), ("daily 09:00 UTC", None, 0), ("every 3 hours", None, 0)],
)
def test_only_a_local_time_follows_a_new_time_zone(rule: str, snoozed_until: datetime | None, hours: int) -> None:
    reminder = make_reminder(rule)
    reminder.snoozed_until = snoozed_until
    domain.move_to_timezone(reminder, "Africa/Nairobi", DUE - 12 * HOUR)
    assert reminder.due_at == DUE + hours * HOUR


def test_hourly_series_keeps_its_time_zone() -> None:
    reminder = make_reminder("every 3 hours")
    domain.move_to_timezone(reminder, "Africa/Nairobi", DUE - 12 * HOUR)
    assert reminder.timezone == "UTC"
