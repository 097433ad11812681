"""Tests that render calendars and parse them again, as a calendar application would."""

from datetime import UTC, datetime, timedelta
from email.headerregistry import Address
from zoneinfo import ZoneInfo

import pytest
from icalendar import Calendar
from icalendar.cal import Component

from bot.contracts.calendar_event import CalendarEvent
from bot.contracts.interactions import UserLocale
from bot.i18n import Code, Text, verbatim_text
from bot.rendering.icalendar import render_calendar, render_event_message

NOW = datetime(2026, 12, 1, 9, 0, tzinfo=UTC)


def make_event(**overrides: object) -> CalendarEvent:
    fields: dict[str, object] = {
        "uid": "k3y",
        "sequence": 2,
        "title": Text("{poll} closes: {question}", poll=Code("P-1"), question="Tea, or coffee; and when?\nSay"),
        "starts_at": NOW + timedelta(days=7),
        "updated_at": NOW,
        "created_at": NOW,
    }
    return CalendarEvent(**{**fields, **overrides})  # type: ignore[arg-type]


def render_and_parse(*events: CalendarEvent, name: str = "Tea", locale: UserLocale | None = None) -> Component:
    locale = locale or UserLocale()
    return Calendar.from_ical(render_calendar(events, name, locale))


def get_only_event(calendar: Component) -> Component:
    (component,) = calendar.walk("VEVENT")
    return component


def test_deadline_round_trips() -> None:
    calendar = render_and_parse(make_event())
    assert calendar["VERSION"] == "2.0"
    assert calendar["X-WR-CALNAME"] == "Tea"
    component = get_only_event(calendar)
    assert component["UID"] == "k3y@convenor"
    assert component["SEQUENCE"] == 2
    assert component.decoded("DTSTART") == NOW + timedelta(days=7)
    assert component.decoded("DTSTAMP") == NOW
    assert "DTEND" not in component
    assert component["STATUS"] == "CONFIRMED"
    assert component["TRANSP"] == "TRANSPARENT"
    assert component["SUMMARY"] == "P-1 closes: Tea, or coffee; and when?\nSay"


def test_cancelled_event_is_kept_with_higher_sequence() -> None:
    component = get_only_event(render_and_parse(make_event(is_canceled=True, sequence=3)))
    assert (component["STATUS"], component["SEQUENCE"]) == ("CANCELLED", 3)


def test_turn_has_end_time_and_names_assignees() -> None:
    component = get_only_event(
        render_and_parse(
            make_event(
                ends_at=NOW + timedelta(days=7, hours=1),
                attendee_names=("Zoé; Müller, 子", 'An "Other"'),
            )
        )
    )
    assert component.decoded("DTEND") - component.decoded("DTSTART") == timedelta(hours=1)
    assert component["DESCRIPTION"] == 'People involved: Zoé; Müller, 子 and An "Other".'
    assert "ATTENDEE" not in component


@pytest.mark.parametrize("zone", ["Europe/Paris", "America/New_York", "Pacific/Chatham", "Asia/Kolkata"])
def test_times_are_written_in_utc_all_year(zone: str) -> None:
    local_times = [datetime(2026, month, 25, 14, 0, tzinfo=ZoneInfo(zone)) for month in range(1, 13)]
    events = [make_event(uid=f"k{local.month}", starts_at=local) for local in local_times]
    components = render_and_parse(*events, locale=UserLocale(timezone=zone)).walk("VEVENT")
    assert [component.decoded("DTSTART") for component in components] == local_times
    assert b"TZID" not in render_calendar(events, "Tea", UserLocale(timezone=zone))


def test_events_are_sorted_and_translated() -> None:
    late, early = make_event(uid="b", starts_at=NOW + timedelta(days=2)), make_event(uid="a", starts_at=NOW)
    assert [component["UID"] for component in render_and_parse(late, early).walk("VEVENT")] == [
        "a@convenor",
        "b@convenor",
    ]
    event = make_event(title=Text("Your groups"))
    assert get_only_event(render_and_parse(event, locale=UserLocale("fr", "UTC")))["SUMMARY"] != "Your groups"


def test_empty_calendar_has_escaped_name() -> None:
    assert render_and_parse(name="Café, 会; x\r\nEND:VCALENDAR").walk("VEVENT") == []
    assert "\r\nNAME:Café\\, 会\r\n" in render_calendar([], "Café, 会", UserLocale()).decode()


def test_long_lines_are_folded() -> None:
    content = render_calendar([make_event(title=Text("{long}", long="é" * 300))], "T", UserLocale())
    assert all(len(line) <= 75 for line in content.split(b"\r\n"))
    assert content.endswith(b"END:VCALENDAR\r\n")


@pytest.mark.parametrize("text", ["a" * 66, "a" * 67, "é" * 34, 'Tea; "milk", C:\\cups\r\nEND:VEVENT ' * 4])
@pytest.mark.parametrize("is_all_day", [True, False])
def test_files_are_what_the_library_would_write(text: str, *, is_all_day: bool) -> None:
    event = make_event(
        title=verbatim_text(text), location=text, attendee_names=(text,), short_id="M-1", is_all_day=is_all_day
    )
    locale, url = UserLocale("en"), "https://example.org/tea"
    _, message = render_event_message(event, Address('Tea, "Ltd"', "tea", "example.org"), locale, url)
    for content in (render_calendar([event], "Tea; milk", locale, url), message):
        parsed = Calendar.from_ical(content)
        assert parsed.to_ical() == content
        assert get_only_event(parsed)["SUMMARY"] == text.replace("\r", "")
