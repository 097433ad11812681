"""Rendering of iCalendar files (RFC 5545) for `convenor export` and the web calendar feeds.

Times are written in UTC, so that clients need no time zone definitions and show them in local time. An
entity keeps its UID, and SEQUENCE increases with each change. A cancelled event remains in the file as
CANCELLED, so that calendars that already have it remove it.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import UTC
from typing import Final

from icalendar import Calendar, Event, vText

from bot.i18n import LazyText, Text, join_and
from bot.models.calendar_event import CalendarEvent
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text, sanitize

_PRODUCT: Final = "-//Convenor//Working groups//EN"
_DOMAIN: Final = "convenor"
"""The part of a UID after the @. The part before it is already globally unique."""
_PLAIN = PlainMarkup()


def render_calendar(events: Iterable[CalendarEvent], name: str, reader: UserLocale) -> bytes:
    """Render events as an iCalendar file called `name`, in the recipient's language."""
    calendar = Calendar()
    calendar.add("prodid", _PRODUCT)
    calendar.add("version", "2.0")
    display_name = vText(" ".join(sanitize(name).split()))
    calendar.add("name", display_name)
    calendar.add("x-wr-calname", display_name)
    calendar.add("x-wr-timezone", reader.zone)
    for event in sorted(events, key=lambda event: (event.starts, event.uid)):
        calendar.add_component(_entry(event, reader))
    content: bytes = calendar.to_ical()
    return content


def _entry(event: CalendarEvent, reader: UserLocale) -> Event:
    component = Event()
    component.add("uid", f"{event.uid}@{_DOMAIN}")
    component.add("sequence", event.sequence)
    component.add("dtstamp", event.changed.astimezone(UTC))
    component.add("last-modified", event.changed.astimezone(UTC))
    component.add("dtstart", event.starts.astimezone(UTC))
    if event.ends is not None:
        component.add("dtend", event.ends.astimezone(UTC))
    component.add("summary", _plain(event.title, reader))
    lines = [_plain(message, reader) for message in (event.about, _whom(event)) if message is not None]
    if lines:
        component.add("description", "\n".join(lines))
    component.add("status", "CANCELLED" if event.cancelled else "CONFIRMED")
    # Meetings block time in a calendar, but deadlines and rotation turns do not.
    component.add("transp", "OPAQUE" if event.busy else "TRANSPARENT")
    if event.place:
        component.add("location", vText(sanitize(event.place)))
    return component


def _whom(event: CalendarEvent) -> LazyText | None:
    """Name the people concerned in a sentence. ATTENDEE would need addresses, and sends invitations."""
    return Text("It concerns {people}.", people=join_and(*event.people)) if event.people else None


def _plain(words: LazyText, reader: UserLocale) -> str:
    return format_text(words, reader, _PLAIN)
