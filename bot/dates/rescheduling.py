"""Interpretation of a new date for something that already has one.

Whatever the user leaves out is kept: "15:00" keeps the day, "friday" keeps the time, and "one hour later"
counts from the current date.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Final

from bot.dates.durations import in_units, span_in
from bot.dates.offsets import Span
from bot.dates.parser import NIGHT, parse_datetime
from bot.dates.predicates import either, is_date, is_unambiguous, lacks_day
from bot.dates.results import AmbiguousDateError, DayBoundary
from bot.dates.time_ranges import TimeRange, parse_time_range
from bot.dates.timezones import get_timezone, get_weekend_days, local_to_utc, to_local_date
from bot.frozen import frozen
from bot.i18n.input_words import compile_localized

_LETTER: Final = r"[^\W\u3400-\u9fff]"
"""A letter of a script that has spaces between words."""
_WAYS: Final = (
    rf"(?<!{_LETTER})(?:(?P<later>{{later}}|back|after$|^\+)|(?P<earlier>{{earlier}}|sooner|before$|^-)"
    rf"|(?P<longer>{{longer}})|(?P<shorter>{{shorter}})|(?P<either>forwards?))(?:(?<=[+-])|(?!{_LETTER}))"
)
_BEFORE_LENGTH: Final = r"^(?:it by|it|{by}|{to}|{for}|{of}|{in})(?:\s+|(?<=['’]))"
_TO: Final = (
    r"^(?:it to|it|same day|{to}|{for}|{through}|into|starts?|begins?)(?:\s+|(?=[\u3400-\u9fff]))(?P<new>.+)"
)
_INSTEAD: Final = r"(?P<new>.+?),? ?(?:{instead of}|rather than|{not}) ?(?P<old>.+)"
_ARROW: Final = r"(?P<old>.+?) ?(?:->|→) ?(?P<new>.+)"
_INSTEAD_LAST: Final = r"(?P<new>.+) instead"
_FROM_TO: Final = r"(?:{from}|{of}|{since}) ?(?P<old>.+?) ?(?:{to}|{through}) ?(?P<new>.+)"
_UNTIL: Final = r"(?:{until}|till?|ends?(?: at)?) (?P<end>.+)"
_NEXT: Final = r"(?:sametime )?next (week|month)(?: sametime)?|in 1 (week|month)"
_FROM_NOW: Final = r"^in(?:side)?\b|\bhence\b"
_NAMES_DAY: Final = r"today|tomorrow|next|this|\d (?:hour|min)"
_MINUTE, _DAY, _WEEK = timedelta(minutes=1), timedelta(days=1), timedelta(days=7)


def changes_date(phrase: str) -> bool:
    """Return whether a phrase only makes sense as a change: "30 min earlier", "friday instead"."""
    if _shift(phrase) is not None:
        return True
    match = compile_localized(_INSTEAD).fullmatch(phrase)
    match = match or compile_localized(_INSTEAD_LAST).fullmatch(phrase)
    return match is not None and all(map(parse_time_range, match.groups()))


def is_move(phrase: str) -> bool:
    """Return whether `Rescheduler` can interpret a phrase."""
    return changes_date(phrase) or parse_time_range(_new_date(phrase)) is not None


def number_in(phrase: str) -> int:
    """Return the number in "5" or "it to 5", or 0 for any other phrase.

    The number may be an hour, a day of the month or a number of minutes.
    """
    match = compile_localized(_TO).fullmatch(phrase)
    number = match["new"] if match else phrase
    return int(number) if re.fullmatch(r"\d\d?|1[258]0", number) else 0


def _shift(phrase: str) -> tuple[str, Span] | None:
    """Parse a relative change into its direction and size, such as ("earlier", 30 minutes)."""
    direction = compile_localized(_WAYS).search(phrase)
    if direction is None:
        return None
    offset_text = f"{phrase[: direction.start()]} {phrase[direction.end() :]}".strip()
    offset = span_in(compile_localized(_BEFORE_LENGTH).sub("", offset_text))
    return (direction.lastgroup or "", offset) if offset else None


def _new_date(phrase: str) -> str:
    """Extract "friday" from "to friday", "from thursday to friday" or "friday instead of thursday"."""
    for pattern in (_INSTEAD, _INSTEAD_LAST, _ARROW, _FROM_TO, _TO):
        match = compile_localized(pattern).fullmatch(phrase)
        if match and all(map(parse_time_range, match.groups())):
            is_range = pattern is _FROM_TO and lacks_day(match["new"])
            return phrase if is_range else match["new"]
    return phrase


@frozen(kw_only=True)
class Move:
    """An interpreter of new dates for something scheduled at `scheduled_at`, as seen in `timezone`."""

    present: datetime
    now: datetime
    zone: str
    purpose: DayBoundary
    minutes: int | None = None
    """The current duration, or None if it has none."""

    def meanings(self, typed: str) -> tuple[str, ...]:
        """Rewrite a phrase so that it can be parsed without knowing the current schedule.

        Returns:
            One phrase for each possible meaning. Text that is not a date is returned unchanged.
        """
        try:
            time_ranges = (
                time_range
                for alternative in either(_new_date(typed)) or (typed,)
                for time_range in self._periods(alternative)
            )
            return tuple(dict.fromkeys(map(str, time_ranges))) or (typed,)
        # Out of range, or not a date. The caller's parser reports the error.
        except (OverflowError, ValueError):
            return (typed,)

    @property
    def _wall(self) -> datetime:
        return self.present.astimezone(get_timezone(self.zone)).replace(tzinfo=None)

    def _periods(self, typed: str) -> Iterator[TimeRange]:
        if shift := _shift(typed):
            direction, offset = shift  # "Forward" means earlier to some people and later to others.
            directions = ("earlier", "later") if direction == "either" else (direction,)
            yield from (self._shifted(option, offset) for option in directions)
            return
        if self.minutes and (number := number_in(typed)):
            yield from self._with_number(number)
            return
        until = compile_localized(_UNTIL).fullmatch(typed) if self.minutes else None
        if until and lacks_day(until["end"]):
            ends_at = self._read(f"{self._wall:%Y-%m-%d} {until['end']}", self.now)
            yield TimeRange(self.present.isoformat(), max(0, (ends_at - self.present) // _MINUTE))
            return
        new = _new_date(typed)
        time_range = parse_time_range(new) or TimeRange(new)
        starts = [*self._starts(time_range.start)]
        hours = compile_localized(_FROM_TO).fullmatch(typed) if time_range.minutes is not None else None
        if hours and (not self.minutes or self._read(starts[0], self.now) == self.present):
            # "From 14:00 to 16:00" may move something that starts at 14:00.
            yield from self._periods(hours["new"])
            if not self.minutes:
                return
        yield from (TimeRange(start, time_range.minutes) for start in starts)

    def _with_number(self, number: int) -> Iterator[TimeRange]:
        """Yield what a bare number can mean: an hour, a day of the month or, above 23, minutes."""
        if number > 23:
            yield TimeRange(self.present.isoformat(), number)
            yield self._shifted("later", Span(seconds=number * 60))
        for hour in (number, number + 12):
            if 6 < hour < 24:
                yield TimeRange(local_to_utc(self._wall.replace(hour=hour, minute=0), self.zone).isoformat())
        today = to_local_date(self.now, self.zone)
        days = (today + timedelta(days=ahead) for ahead in range(1, 32))
        yield from (TimeRange(self._on(day).isoformat()) for day in days if day.day == number)

    def _shifted(self, way: str, span: Span) -> TimeRange:
        sign = -1 if way in ("earlier", "shorter") else 1
        if self.minutes and way in ("longer", "shorter"):
            minutes = self.minutes + sign * (span.days * 24 * 60 + span.seconds // 60)
            return TimeRange(self.present.isoformat(), max(0, minutes))
        day = (span.after if sign > 0 else span.before)(self._wall.date(), get_weekend_days(self.zone))
        starts_at = self._on(day) if span.moves_dates() else self.present
        return TimeRange((starts_at + sign * timedelta(seconds=span.seconds)).isoformat())

    def _starts(self, typed: str) -> Iterator[str]:
        term_phrases = in_units(typed)
        next_period = next(filter(None, (re.fullmatch(_NEXT, terms) for terms in term_phrases)), None)
        same_time = any("sametime" in terms for terms in term_phrases)
        if self.present <= self.now:
            yield typed  # The current date has passed, so no part of it is kept.
        elif lacks_day(typed):
            hours = (typed, f"{typed}pm") if re.fullmatch(NIGHT, typed) else (typed,)
            yield from (f"{self._wall:%Y-%m-%d} {hour}" for hour in hours)
        elif next_period and next_period[1] and self.purpose is DayBoundary.START:
            yield self._next(next_period[1])
        elif origins := self._origins(typed, same_time=same_time):
            keeps_hour = same_time or self._is_length(typed)
            instants = (self._read(typed, origin) for origin in origins)
            yield from (
                (self._on(to_local_date(instant, self.zone)) if keeps_hour else instant).isoformat()
                for instant in instants
            )
        elif any(re.search(_FROM_NOW, terms) for terms in term_phrases) and not re.search("(?i)next", typed):
            yield typed
        elif len(days := self._readings(typed)) == 1 and not same_time and self._is_length(typed):
            yield self._read(typed, self.present).isoformat()  # `by 2 days`, `another week`
        elif same_time or self._keeps_hour(typed, term_phrases):
            yield from (self._on(to_local_date(instant, self.zone)).isoformat() for instant in days)
        else:
            yield from (
                (instant.isoformat() for instant in days) if len(days) > 1 and self.minutes else (typed,)
            )

    def _origins(self, typed: str, *, same_time: bool) -> tuple[datetime, ...]:
        """List the instants that an offset in days, weeks or months may count from.

        It counts from the current schedule unless the wording says otherwise, and "in a week" may mean
        either. The result is empty if the phrase is not such an offset, or if the date parser needs no help
        with it.
        """
        units = " | ".join(in_units(typed))
        if not re.search(r"\b(?:day|week|month)\b", units) or re.search(_NAMES_DAY, units):
            return ()
        if not timedelta(0) < self._read(typed, self.now + _DAY) - self._read(typed, self.now) < 6 * _DAY:
            return ()  # `a week on friday`
        if not re.search(r"\b(?:in|inside|hence)\b", units) or compile_localized("{later}").search(typed):
            return (self.present,)
        if same_time or (self.minutes and self._is_length(typed)):
            return (self.now,) if "hence" in units else (self.now, self.present)
        return ()

    def _next(self, unit: str) -> str:
        """Return the same weekday of next week, or one week later if it is already then, or a month later."""
        today = to_local_date(self.now, self.zone)
        day = today + _WEEK + timedelta(days=self._wall.weekday() - today.weekday())
        if unit == "week" and day != self._wall.date():
            return self._on(day).isoformat()
        return self._shifted("later", Span(days=7) if unit == "week" else Span(months=1)).start

    def _readings(self, typed: str) -> list[datetime]:
        """List the instants a phrase can mean. For a later meeting, "friday" may be in the meeting's week."""
        try:
            coming = self._read(typed, self.now)
        except AmbiguousDateError as error:
            return [candidate.at for _, candidate in error.readings]
        local = coming.astimezone(get_timezone(self.zone)).replace(tzinfo=None)
        same_week_day = self._wall.date() + timedelta(days=local.weekday() - self._wall.weekday())
        is_weekday = is_unambiguous(f"{same_week_day} {typed}") and not any(
            re.search("next|this", terms) for terms in in_units(typed)
        )
        if self.minutes and same_week_day > local.date() and is_weekday:
            return [coming, local_to_utc(datetime.combine(same_week_day, local.time()), self.zone)]
        return [coming]

    def _keeps_hour(self, typed: str, wordings: tuple[str, ...]) -> bool:
        """Return whether a day keeps the current time, as a start does. A deadline moves to the day's end."""
        has_part = any(re.search("morning|afternoon|evening", terms) for terms in wordings)
        if self.purpose is not DayBoundary.START or has_part or not is_date(f"{typed} 14:00"):
            return False
        # "Friday noon" is the same instant at either boundary, but a day without a time is not.
        return self._readings(typed) != replace(self, purpose=DayBoundary.END)._readings(typed)

    def _is_length(self, typed: str) -> bool:
        return self._read(typed, self.now + _MINUTE) - self._read(typed, self.now) == _MINUTE

    def _on(self, day: date) -> datetime:
        """Return the scheduled time of day on another date, in UTC."""
        return local_to_utc(datetime.combine(day, self._wall.time()), self.zone)

    def _read(self, typed: str, now: datetime) -> datetime:
        return parse_datetime(typed, now=now, zone=self.zone, purpose=self.purpose).at
