"""A new date for something that has one. What people leave out stays as it is: "15:00" keeps the day, "friday" the
hour, and "one hour later" counts from the thing."""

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
"""Of a script with blanks between its words."""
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
    """Whether a phrase makes sense only for something that has a date: "30 min earlier", "friday instead of monday"."""
    instead = compile_localized(_INSTEAD).fullmatch(phrase) or compile_localized(_INSTEAD_LAST).fullmatch(
        phrase
    )
    return _shift(phrase) is not None or bool(instead and all(map(parse_time_range, instead.groups())))


def is_move(phrase: str) -> bool:
    """Whether `Move` reads it."""
    return changes_date(phrase) or parse_time_range(_new_date(phrase)) is not None


def number_in(phrase: str) -> int:
    """`5` of `it to 5`, which may be an hour, a day of the month, or minutes. 0 for all else."""
    found = compile_localized(_TO).fullmatch(phrase)
    number = found["new"] if found else phrase
    return int(number) if re.fullmatch(r"\d\d?|1[258]0", number) else 0


def _shift(phrase: str) -> tuple[str, Span] | None:
    """Which way, and how far: ("earlier", 30 minutes)."""
    way = compile_localized(_WAYS).search(phrase)
    if way is None:
        return None
    length = f"{phrase[: way.start()]} {phrase[way.end() :]}".strip()
    span = span_in(compile_localized(_BEFORE_LENGTH).sub("", length))
    return (way.lastgroup or "", span) if span else None


def _new_date(phrase: str) -> str:
    """`friday` of `to friday`, `from thursday to friday` and `friday instead of thursday`."""
    for each in (_INSTEAD, _INSTEAD_LAST, _ARROW, _FROM_TO, _TO):
        found = compile_localized(each).fullmatch(phrase)
        if found and all(map(parse_time_range, found.groups())):
            is_span = each is _FROM_TO and lacks_day(found["new"])
            return phrase if is_span else found["new"]
    return phrase


@frozen(kw_only=True)
class Move:
    """Something that is at `present`, as somebody in `zone` sees it at `now`."""

    present: datetime
    now: datetime
    zone: str
    purpose: DayBoundary
    minutes: int | None = None
    """How long it lasts, if it has a length."""

    def meanings(self, typed: str) -> tuple[str, ...]:
        """What was typed, in phrases that can be read without knowing the thing. Several where it has to be asked.
        What is no date stays as it was typed."""
        try:
            periods = (
                period for each in either(_new_date(typed)) or (typed,) for period in self._periods(each)
            )
            return tuple(dict.fromkeys(map(str, periods))) or (typed,)
        except (OverflowError, ValueError):  # Beyond the calendar, or no date: who reads it says so.
            return (typed,)

    @property
    def _wall(self) -> datetime:
        return self.present.astimezone(get_timezone(self.zone)).replace(tzinfo=None)

    def _periods(self, typed: str) -> Iterator[TimeRange]:
        if shift := _shift(typed):
            way, span = shift  # To some "forward" is earlier, to others later.
            ways = ("earlier", "later") if way == "either" else (way,)
            yield from (self._shifted(each, span) for each in ways)
            return
        if self.minutes and (number := number_in(typed)):
            yield from self._with_number(number)
            return
        until = compile_localized(_UNTIL).fullmatch(typed) if self.minutes else None
        if until and lacks_day(until["end"]):
            ends = self._read(f"{self._wall:%Y-%m-%d} {until['end']}", self.now)
            yield TimeRange(self.present.isoformat(), max(0, (ends - self.present) // _MINUTE))
            return
        new = _new_date(typed)
        period = parse_time_range(new) or TimeRange(new)
        starts = [*self._starts(period.start)]
        hours = compile_localized(_FROM_TO).fullmatch(typed) if period.minutes is not None else None
        if hours and (not self.minutes or self._read(starts[0], self.now) == self.present):
            yield from self._periods(hours["new"])  # `from 14:00 to 16:00`, of what is at 14:00
            if not self.minutes:
                return
        yield from (TimeRange(start, period.minutes) for start in starts)

    def _with_number(self, number: int) -> Iterator[TimeRange]:
        """Its day at this hour, or its hour on this day of the month. What is no hour may be minutes."""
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
        begins = self._on(day) if span.moves_dates() else self.present
        return TimeRange((begins + sign * timedelta(seconds=span.seconds)).isoformat())

    def _starts(self, typed: str) -> Iterator[str]:
        wordings = in_units(typed)
        whole = next(filter(None, (re.fullmatch(_NEXT, each) for each in wordings)), None)
        same_time = any("sametime" in each for each in wordings)
        if self.present <= self.now:
            yield typed  # Nothing of it is left to keep.
        elif lacks_day(typed):
            hours = (typed, f"{typed}pm") if re.fullmatch(NIGHT, typed) else (typed,)
            yield from (f"{self._wall:%Y-%m-%d} {hour}" for hour in hours)
        elif whole and whole[1] and self.purpose is DayBoundary.START:
            yield self._next(whole[1])
        elif origins := self._origins(typed, same_time=same_time):
            keeps_hour = same_time or self._is_length(typed)
            ats = (self._read(typed, origin) for origin in origins)
            yield from (
                (self._on(to_local_date(at, self.zone)) if keeps_hour else at).isoformat() for at in ats
            )
        elif any(re.search(_FROM_NOW, each) for each in wordings) and not re.search("(?i)next", typed):
            yield typed
        elif len(days := self._readings(typed)) == 1 and not same_time and self._is_length(typed):
            yield self._read(typed, self.present).isoformat()  # `by 2 days`, `another week`
        elif same_time or self._keeps_hour(typed, wordings):
            yield from (self._on(to_local_date(at, self.zone)).isoformat() for at in days)
        else:
            yield from (at.isoformat() for at in days) if len(days) > 1 and self.minutes else (typed,)

    def _origins(self, typed: str, *, same_time: bool) -> tuple[datetime, ...]:
        """From when days or weeks count: from the thing, unless the words say otherwise. "In a week" may mean either.
        Empty for all else, and where the grammar of dates is right by itself."""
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
        """The same weekday of next week. For what is then already, it is one week later."""
        today = to_local_date(self.now, self.zone)
        day = today + _WEEK + timedelta(days=self._wall.weekday() - today.weekday())
        if unit == "week" and day != self._wall.date():
            return self._on(day).isoformat()
        return self._shifted("later", Span(days=7) if unit == "week" else Span(months=1)).start

    def _readings(self, typed: str) -> list[datetime]:
        """For a meeting in a later week, "friday" may also be the Friday of that week."""
        try:
            coming = self._read(typed, self.now)
        except AmbiguousDateError as ambiguous:
            return [reading.at for _, reading in ambiguous.readings]
        wall = coming.astimezone(get_timezone(self.zone)).replace(tzinfo=None)
        then = self._wall.date() + timedelta(days=wall.weekday() - self._wall.weekday())
        is_weekday = is_unambiguous(f"{then} {typed}") and not any(
            re.search("next|this", each) for each in in_units(typed)
        )
        if self.minutes and then > wall.date() and is_weekday:
            return [coming, local_to_utc(datetime.combine(then, wall.time()), self.zone)]
        return [coming]

    def _keeps_hour(self, typed: str, wordings: tuple[str, ...]) -> bool:
        """A day alone is the end of that day for a deadline. What begins keeps its hour."""
        has_part = any(re.search("morning|afternoon|evening", each) for each in wordings)
        if self.purpose is not DayBoundary.START or has_part or not is_date(f"{typed} 14:00"):
            return False
        # `friday noon` begins and ends at once. A day alone does not.
        return self._readings(typed) != replace(self, purpose=DayBoundary.END)._readings(typed)

    def _is_length(self, typed: str) -> bool:
        return self._read(typed, self.now + _MINUTE) - self._read(typed, self.now) == _MINUTE

    def _on(self, day: date) -> datetime:
        """Its hour on another day."""
        return local_to_utc(datetime.combine(day, self._wall.time()), self.zone)

    def _read(self, typed: str, now: datetime) -> datetime:
        return parse_datetime(typed, now=now, zone=self.zone, purpose=self.purpose).at
