"""Tests that render calendars and parse them again, as a calendar application would."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from icalendar import Calendar
from icalendar.cal import Component

from bot.i18n import Code, Text
from bot.models.calendar_event import CalendarEvent
from bot.models.interactions import UserLocale
from bot.rendering.icalendar import render_calendar

NOW = datetime(2026, 12, 1, 9, 0, tzinfo=UTC)


def deadline(**changed: object) -> CalendarEvent:
    fields: dict[str, object] = {
        "uid": "k3y",
        "sequence": 2,
        "title": Text(
            "{poll} closes: {question}", poll=Code("P-1"), question="Tea, or coffee; and when?\nSay"
        ),
        "starts_at": NOW + timedelta(days=7),
        "updated_at": NOW,
        "created_at": NOW,
    }
    return CalendarEvent(**{**fields, **changed})  # type: ignore[arg-type]


def read(*events: CalendarEvent, name: str = "Tea", reader: UserLocale | None = None) -> Component:
    reader = reader or UserLocale()
    return Calendar.from_ical(render_calendar(events, name, reader))


def only(calendar: Component) -> Component:
    (component,) = calendar.walk("VEVENT")
    return component


def test_a_deadline_comes_back_as_it_was() -> None:
    calendar = read(deadline())
    assert calendar["VERSION"] == "2.0"
    assert calendar["X-WR-CALNAME"] == "Tea"
    component = only(calendar)
    assert component["UID"] == "k3y@convenor"
    assert component["SEQUENCE"] == 2
    assert component.decoded("DTSTART") == NOW + timedelta(days=7)
    assert component.decoded("DTSTAMP") == NOW
    assert "DTEND" not in component
    assert component["STATUS"] == "CONFIRMED"
    assert component["TRANSP"] == "TRANSPARENT"
    assert component["SUMMARY"] == "P-1 closes: Tea, or coffee; and when?\nSay"


def test_what_is_cancelled_stays_with_a_higher_number() -> None:
    component = only(read(deadline(is_canceled=True, sequence=3)))
    assert (component["STATUS"], component["SEQUENCE"]) == ("CANCELLED", 3)


def test_a_turn_has_an_end_and_names_its_holder() -> None:
    component = only(
        read(
            deadline(
                ends_at=NOW + timedelta(days=7, hours=1),
                description=Text("Facilitator"),
                attendee_names=("Zoé; Müller, 子", 'An "Other"'),
            )
        )
    )
    assert component.decoded("DTEND") - component.decoded("DTSTART") == timedelta(hours=1)
    assert component["DESCRIPTION"] == 'Facilitator\nIt concerns Zoé; Müller, 子 and An "Other".'
    assert "ATTENDEE" not in component


@pytest.mark.parametrize("zone", ["Europe/Paris", "America/New_York", "Pacific/Chatham", "Asia/Kolkata"])
def test_moments_are_the_same_in_every_zone_and_through_both_nights(zone: str) -> None:
    local_times = [datetime(2026, month, 25, 14, 0, tzinfo=ZoneInfo(zone)) for month in range(1, 13)]
    events = [deadline(uid=f"k{local.month}", starts_at=local) for local in local_times]
    components = read(*events, reader=UserLocale(zone=zone)).walk("VEVENT")
    assert [component.decoded("DTSTART") for component in components] == local_times
    assert b"TZID" not in render_calendar(events, "Tea", UserLocale(zone=zone))


def test_events_stand_in_their_order_and_in_the_readers_language() -> None:
    late, early = deadline(uid="b", starts_at=NOW + timedelta(days=2)), deadline(uid="a", starts_at=NOW)
    assert [component["UID"] for component in read(late, early).walk("VEVENT")] == [
        "a@convenor",
        "b@convenor",
    ]
    event = deadline(title=Text("Your groups"))
    assert only(read(event, reader=UserLocale("fr", "UTC")))["SUMMARY"] != "Your groups"


def test_a_group_without_dates_has_an_empty_calendar() -> None:
    assert read(name="Café, 会; x\r\nEND:VCALENDAR").walk("VEVENT") == []
    assert "\r\nNAME:Café\\, 会\r\n" in render_calendar([], "Café, 会", UserLocale()).decode()


def test_lines_fit_the_format() -> None:
    content = render_calendar([deadline(title=Text("{long}", long="é" * 300))], "T", UserLocale())
    assert all(len(line) <= 75 for line in content.split(b"\r\n"))
    assert content.endswith(b"END:VCALENDAR\r\n")
