"""Writes iCalendar (RFC 5545), for `convenor export` and for the feeds of the web.

Moments are in UTC, and each calendar shows them on its own clock. So no program has to read rules of time zones. A
thing keeps its UID. SEQUENCE grows with each change. What does not take place stays as CANCELLED, and so disappears
from calendars that have it."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import UTC
from typing import Final

from icalendar import Calendar, vText
from icalendar import Event as Entry

from bot.i18n import LazyText, Text, join_and
from bot.models.calendar_event import CalendarEvent
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text, sanitize

_PRODUCT: Final = "-//Convenor//Working groups//EN"
_DOMAIN: Final = "convenor"
"""The part of a UID behind its @. The part before it is unique in the world already."""
_PLAIN = PlainMarkup()


def render_calendar(events: Iterable[CalendarEvent], name: str, reader: UserLocale) -> bytes:
    """The calendar `name`, in the reader's language."""
    calendar = Calendar()
    calendar.add("prodid", _PRODUCT)
    calendar.add("version", "2.0")
    shown = vText(" ".join(sanitize(name).split()))
    calendar.add("name", shown)
    calendar.add("x-wr-calname", shown)
    calendar.add("x-wr-timezone", reader.zone)
    for event in sorted(events, key=lambda event: (event.starts, event.uid)):
        calendar.add_component(_entry(event, reader))
    written: bytes = calendar.to_ical()
    return written


def _entry(event: CalendarEvent, reader: UserLocale) -> Entry:
    entry = Entry()
    entry.add("uid", f"{event.uid}@{_DOMAIN}")
    entry.add("sequence", event.sequence)
    entry.add("dtstamp", event.changed.astimezone(UTC))
    entry.add("last-modified", event.changed.astimezone(UTC))
    entry.add("dtstart", event.starts.astimezone(UTC))
    if event.ends is not None:
        entry.add("dtend", event.ends.astimezone(UTC))
    entry.add("summary", _plain(event.title, reader))
    lines = [_plain(words, reader) for words in (event.about, _whom(event)) if words is not None]
    if lines:
        entry.add("description", "\n".join(lines))
    entry.add("status", "CANCELLED" if event.cancelled else "CONFIRMED")
    # Neither a deadline nor a turn of a week makes anybody busy. A meeting does.
    entry.add("transp", "OPAQUE" if event.busy else "TRANSPARENT")
    if event.place:
        entry.add("location", vText(sanitize(event.place)))
    return entry


def _whom(event: CalendarEvent) -> LazyText | None:
    """Whom it concerns, as words: the format's own ATTENDEE wants an address, and invites people."""
    return Text("It concerns {people}.", people=join_and(*event.people)) if event.people else None


def _plain(words: LazyText, reader: UserLocale) -> str:
    return format_text(words, reader, _PLAIN)
