"""Whole phrases: day, hour, zone and length of time in any order, and what they mean."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from datetime import UTC, date, datetime, time, timedelta
from typing import Final

from bot.dates.days import DAY_GROUPS, DAYS, Days
from bot.dates.keywords import get_keywords
from bot.dates.offsets import AMOUNTS, spans
from bot.dates.results import AmbiguousDateError, DateCandidate, DateParseError, DayBoundary, InvalidDateError
from bot.dates.times import END_OF_DAY, HOUR_GROUPS, HOURS, PARTS, stated
from bot.dates.timezones import get_timezone, get_weekend_days, is_city, local_to_utc, meant_zones, zone_names
from bot.dates.tokenizer import UNIT, fold, split, terms
from bot.i18n.input_words import cache_per_language, get_input_languages, known

_EARLIEST: Final = datetime(1970, 1, 1, tzinfo=UTC)
_LATEST: Final = datetime(9999, 12, 31, tzinfo=UTC)
_LONGEST_ZONE: Final = 4
_LONGEST_START: Final = 4
_LONGEST_LABEL: Final = 5
"""Words."""
_AFTER_ZONE: Final = re.compile(r"^(?:standard |daylight |summer )?time\b ?")

_OTHERS: Final = (
    r"(?P<part>morning|afternoon|evening)",
    r"(?P<eod>eod)",
    r"(?P<before>before)",
    r"(?P<after>from)",
    r"(?P<now>now)",
    r"(?P<same>sametime)",
    r"(?:the|of(?! \d\d? at)|at|by|in(?! \d))(?= )",  # "jueves de 10 a 11" is no 10th
    r"(?P<bare>\d\d?)",
    r"(?P<half_day>am|pm)",
)
_PATTERNS: Final = (*DAYS[:-1], *HOURS, DAYS[-1], *_OTHERS)
_SHORT: Final = r"(\d\d?) h(?: (\d\d)(?: min)?)?"
"""A time of day or a length of time: "17h"."""
_DAYS_AND_HOUR: Final = r"((?:in |inside )?\d+ (?:day|week|month)) ((?:[7-9]|1\d|2[0-3]) h(?: \d\d)?)"
"""A day with its hour, or a length of time: "in 3 days 17h"."""
_REPORT: Final = r"(?:q\d|#\d semester)\b"
"""In a text, "Q1" at the beginning says of what a report or a budget is."""
_UNIT_ALONE: Final = rf"(?:the )?{UNIT}"
NIGHT: Final = r"[12]:[0-5]\d"
"""Without a day, "2:30" may be the afternoon. "Sunday 2:30" is written of the night in which clocks change."""
_SMALL: Final = 7
""""2h" to "6h" are lengths of time."""

_WHOLE_DAY: Final = {
    DayBoundary.END: END_OF_DAY,
    DayBoundary.START: timedelta(hours=9),
    DayBoundary.FIRST_DAY: timedelta(0),
}
_END_OF_WORK: Final = timedelta(hours=17)
_WHOLES: Final = frozenset({"period", "month", "quarter", "semester", "week", "year"})
_SINGLE: Final = frozenset({"figures", "day", "nth", "weekday", "named"})
"""What names one day, also in a week, month or year."""

_WORD: Final = r"[^\W\d_]+"

Walls = Iterator[datetime]
"""Times on the wall of the zone."""


def parse_datetime(
    text: str,
    *,
    now: datetime,
    zone: str,
    language: str = "en",
    purpose: DayBoundary = DayBoundary.END,
    is_expected: bool = True,
) -> DateCandidate:
    """The moment that `text` means to somebody in this zone at `now` (aware).

    A zone named in the text takes the place of `zone`. Every language is understood, the reader's first. Without
    `is_expected`, only what cannot be anything but a moment is read. A misspelt word is always unreadable. Moments in
    the past are returned as they are.

    Raises DateParseError, InvalidDateError and AmbiguousDateError, each a ValueError. KeyError where `zone` is unknown.
    """
    if now.tzinfo is None:
        raise TypeError("now must be aware")
    get_timezone(zone)
    if not (is_expected or known_words().issuperset(re.findall(_WORD, fold(text)))):
        raise DateParseError(text)  # Most texts: the grammar need not look at them.
    folded, is_from = _without_since(fold(text).replace("'", " "))
    languages, unread = _in_order(language), DateParseError
    for is_lenient in (False, True) if is_expected else (False,):
        for phrase, named in _zoned(folded, is_answer=is_expected):
            for each in languages:
                readings: dict[datetime, tuple[str, DateCandidate]] = {}
                wording = terms(phrase, each, is_expected=is_lenient)
                for where in named or (zone,) if wording else ():
                    meant = _Phrase(
                        wording,
                        each,
                        now.astimezone(UTC),
                        where,
                        purpose,
                        is_hour=bool(named or is_from),
                        is_answer=is_lenient,
                    )
                    for spelling, at in meant.instants():
                        suffix = f" {where}" if named else ""
                        readings.setdefault(at, (spelling + suffix, DateCandidate(at, where)))
                    if not readings and meant.lacks_day():
                        unread = InvalidDateError
                if len(readings) > 1:
                    raise AmbiguousDateError(text, tuple(readings.values()))
                for _, meant_one in readings.values():
                    return meant_one
    raise unread(text)


def _in_order(language: str) -> tuple[str, ...]:
    """The languages in which we read, that of the reader first."""
    return tuple(
        dict.fromkeys((language, *get_input_languages()) if language in known() else get_input_languages())
    )


@cache_per_language(16)
def known_words() -> frozenset[str]:
    """Every word that a moment may have, in any language."""
    tables = map(get_keywords, get_input_languages())
    spelt = (
        words
        for each in tables
        for words in (*each.spellings, *each.since, *each.before_zone, *each.ordinals)
    )
    around = "noonish ish standard daylight summer time q am pm t z"
    return frozenset(re.findall(_WORD, " ".join((*spelt, *zone_names(), around))))


def _without_since(folded: str) -> tuple[str, bool]:
    """The phrase without words before the moment at which something begins, and whether it had any."""
    words = folded.split()
    for length in range(min(_LONGEST_START, len(words) - 1), 0, -1):
        if (left := _since().get(" ".join(words[:length]))) is not None:
            return " ".join((left, *words[length:])).strip(), True
    return folded, False


@cache_per_language(16)
def _since() -> Mapping[str, str]:
    return {words: left for each in get_input_languages() for words, left in get_keywords(each).since.items()}


def _has_hour(phrase: str) -> bool:
    spellings = [get_keywords(each).spellings for each in get_input_languages()]
    named = (each.get(word) in ("noon", "midnight") for each in spellings for word in phrase.split())
    return re.search(r"\d", phrase) is not None or any(named)


def _without_label(before: str) -> str:
    """What stands before a zone, without words such as "heure de"."""
    words = before.split()
    for length in range(min(_LONGEST_LABEL, len(words) - 1), 0, -1):
        if any(" ".join(words[-length:]) in get_keywords(each).before_zone for each in get_input_languages()):
            return " ".join(words[:-length])
    return before


def _zoned(folded: str, *, is_answer: bool) -> Iterator[tuple[str, tuple[str, ...]]]:
    """The phrase as it is. Then without words that may name a zone, the last ones first. In a text, a city belongs to
    an hour only: "fly to Paris friday"."""
    yield folded, ()
    every = folded.replace("'", " ").split()
    for length in range(_LONGEST_ZONE, 0, -1):
        for start in range(len(every) - length, -1, -1):
            name = " ".join(every[start : start + length])
            if not (zones := meant_zones(name)):
                continue
            before, after = " ".join(every[:start]), " ".join(every[start + length :])
            is_beside_hour = _has_hour(before) or after.startswith("time")
            if is_answer or is_beside_hour or not is_city(name):
                yield f"{_without_label(before)} {_AFTER_ZONE.sub('', after)}".strip(), zones


class _Phrase:
    """One phrase in one zone, in terms of the grammar, and all that it may mean."""

    def __init__(
        self,
        wording: str,
        language: str,
        now: datetime,
        zone: str,
        purpose: DayBoundary,
        *,
        is_hour: bool,
        is_answer: bool,
    ) -> None:
        self._wording, self._language, self._is_hour, self._is_answer = wording, language, is_hour, is_answer
        self._now, self._zone, self._purpose = now, zone, purpose
        self._ends = purpose is DayBoundary.END
        self._wall = now.astimezone(get_timezone(zone)).replace(tzinfo=None, fold=0)
        self._today = self._wall.date()

    def instants(self) -> tuple[tuple[str, datetime], ...]:
        """All that it can mean, each with a spelling that is clear."""
        try:
            instants = tuple(self._instants())
        except (OverflowError, ValueError):  # what is beyond the calendar was not meant
            return ()
        return instants if all(_EARLIEST <= at < _LATEST for _, at in instants) else ()

    def lacks_day(self) -> bool:
        """Whether it names a day that its month does not have."""
        return self._days_of(self._parts(self._wording), ends=self._ends).is_missing()

    def _instants(self) -> Iterator[tuple[str, datetime]]:
        if re.fullmatch(AMOUNTS, self._wording) and not self._wording.endswith("workday"):
            short = re.fullmatch(_SHORT, self._wording)
            as_length, as_hour = (
                self._short(int(short[1]), has_minutes=bool(short[2])) if short else (True, False)
            )
            if as_length:
                yield from self._from_now(self._wording)
            if not as_hour:
                return
        if days := re.fullmatch(_DAYS_AND_HOUR, self._wording):
            yield from map(self._spelt, self._walls(self._parts(f"{days[1]} at {days[2]}")))
            if self._is_hour:
                return
        given = self._parts(self._wording)
        if given.keys() == {"month"} and self._purpose is DayBoundary.FIRST_DAY and not self._is_answer:
            given["in_month"] = "in"  # Asked for a first day, "May" is a month.
        is_report = not self._is_answer and re.match(_REPORT, self._wording)
        if not given or is_report or re.fullmatch(_UNIT_ALONE, self._wording):
            return
        if given == {"now": "now"}:
            yield "in 0 min", self._now
        elif (
            (span := given.get("span"))
            and given.keys() <= {"span", "within", "hence", "whole_days"}
            and "workday" not in span
            and ("whole_days" not in given or spans(span.strip())[0].seconds)
        ):
            if given.get("hence") != "from":
                yield from self._from_now(span)
        else:
            yield from map(self._spelt, self._walls(given))

    def _short(self, hour: int, *, has_minutes: bool) -> tuple[bool, bool]:
        """Whether "17h" can be a length of time, and whether it can be a time of day."""
        if self._is_hour:
            return False, True
        if hour == 0 or (hour == 24 and has_minutes):
            return False, True
        if hour >= 24 or hour < _SMALL:
            return True, False
        return not (has_minutes or get_keywords(self._language).short_hours), True

    def _from_now(self, text: str) -> Iterator[tuple[str, datetime]]:
        """Days keep the time of day; hours elapse."""
        for length in spans(text.strip()):
            begin = (
                local_to_utc(length.on_calendar(self._wall), self._zone)
                if length.moves_dates()
                else self._now
            )
            at = begin + timedelta(seconds=length.seconds)
            is_clear = "/" not in text and not re.fullmatch(_DAYS_AND_HOUR, text.strip())
            yield (f"in {text}" if is_clear else self._spelling(at)), at

    def _parts(self, text: str) -> dict[str, str]:
        """All parts of the phrase together; empty when something is left, or comes twice."""
        parts: dict[str, str] = {}
        for given in split(text, _PATTERNS) or ():
            if parts.keys() & given.keys():
                return {}
            parts |= given
        return parts

    def _walls(self, given: Mapping[str, str]) -> Walls:
        given = self._plain(given)
        hours = self._hours(given)
        if not given or hours is None or "now" in given:
            return
        if not given.keys() & DAY_GROUPS:
            yield from self._next_time(hours, given)
        elif "before" in given and not hours and given.get("edge") != "end":
            days = self._days({**given, "in_month": ""}, ends=False) if self._ends else ()
            # In some languages nobody knows whether the day itself is meant.
            ahead = (1, 0) if get_keywords(self._language).before_may_include else (1,)
            yield from self._ahead(_walls(days, tuple(END_OF_DAY - timedelta(each) for each in ahead)))
        elif "after" in given and (self._ends or not hours):
            if not hours and self._has_day_after(given):
                days = self._days(given, ends=True)
                yield from _walls(tuple(day + timedelta(1) for day in days), (self._whole_day(),))
        elif not hours or self._names_day(given):
            yield from self._ahead(self._on_days(given, hours))

    def _has_day_after(self, given: Mapping[str, str]) -> bool:
        """Whether people mean the next day by "after": after Friday it may be Monday."""
        return given.get("period") == "weekend" or (
            not self._ends and bool(given.keys() & {"figures", "day", "easter"})
        )

    def _names_day(self, given: Mapping[str, str]) -> bool:
        """Whether an hour can belong to it. "Next week 17:00" names no day, "first thing next week" does."""
        is_whole = given.keys() & _WHOLES and given.get("period") != "workday"
        is_first_thing = not self._ends and given.get("part") == "morning"
        return not is_whole or bool(given.keys() & (_SINGLE | {"edge"})) or is_first_thing

    def _on_days(self, given: Mapping[str, str], hours: tuple[timedelta, ...]) -> tuple[datetime, ...]:
        """ "Samedi 17" and "samedi 17.04" are dates, "monday 9" and "monday 9.30" hours; some can be both."""
        days = self._days(given, ends=self._ends)
        clock, bare = given.get("clock", ""), given.get("bare", "")
        if "part" in given or "half" in given or not (bare or "." in clock):
            return _walls(days, hours or (self._whole_day(),))
        as_dates: tuple[date, ...] = ()
        if given.keys() & DAY_GROUPS == {"weekday"}:
            figures = {"day": bare} if bare else {"figures": clock}
            dates = self._days({"weekday": given["weekday"], **figures}, ends=self._ends)
            as_dates = dates if len(dates) == 1 else ()
        is_hour = not as_dates or clock[-1:] in "05"
        if bare:
            is_hour = get_keywords(self._language).bare_hours and int(bare) <= 12
        return _walls(as_dates, (self._whole_day(),)) + _walls(days, hours if is_hour else ())

    def _plain(self, given: Mapping[str, str]) -> Mapping[str, str]:
        """The parts with what begins or ends within a day as an hour. Empty where that makes no sense."""
        if half_day := given.get("half_day"):  # "tomorrow am"
            if not given.keys() & DAY_GROUPS:
                return {}
            given = {**given, "part": "morning" if half_day == "am" else "afternoon"}
        if "bare" in given and "weekday" in given and given.keys() & HOUR_GROUPS:  # "mardi 16 à 10h"
            given = {"day" if name == "bare" else name: text for name, text in given.items()}
        edge, part = given.get("edge"), given.get("part")
        if edge is None or not (given.keys() & _SINGLE or (part and not given.keys() & _WHOLES)):
            return given
        if given.keys() >= {"month", "day"}:
            return {}
        rest = {name: text for name, text in given.items() if name != "edge"}
        if part:  # "late afternoon" ends with it; nobody knows when an early morning begins
            return (
                rest
                if edge == ("end" if self._ends else "begin") and (self._ends or part != "morning")
                else {}
            )
        if edge == "end":
            return {**rest, "eod": "eod"}
        return rest if edge == "begin" and not self._ends else {}

    def _days(self, given: Mapping[str, str], *, ends: bool) -> tuple[date, ...]:
        return self._days_of(given, ends=ends).all()

    def _days_of(self, given: Mapping[str, str], *, ends: bool) -> Days:
        return Days(
            given,
            self._today,
            ends=ends,
            language=get_keywords(self._language),
            weekend=get_weekend_days(self._zone),
        )

    def _whole_day(self) -> timedelta:
        return _WHOLE_DAY[self._purpose]

    def _hours(self, given: Mapping[str, str]) -> tuple[timedelta, ...] | None:
        """The times of day that are named, none where only a day is; None when they make no sense."""
        named = {name: text for name, text in given.items() if name in HOUR_GROUPS}
        part = given.get("part")
        has_day = bool(given.keys() & DAY_GROUPS)
        if "bare" in given:
            if named or not (part or (has_day and "span" not in given)):
                return None
            if int(given["bare"]) > 12 and not part:
                return ()
            named = {"whole": given["bare"]}
        if given.keys() & {"same", "eod"}:
            if named or part:
                return None
            if "same" in given:
                return (self._wall - datetime.combine(self._today, time()),) if has_day else None
            return (END_OF_DAY if self._ends else _END_OF_WORK,)
        if not named:
            return self._of_part(part, given) if part else ()
        if "." in named.get("clock", "") and "half" not in named and not has_day:
            day, month = map(int, named["clock"].split(".")[:2])
            if not self._is_answer or (0 < day < 32 and 0 < month < 13):
                return None  # "12.11" may be a date as well
        hour = stated(named)
        if hour is None:
            return None
        return (hour.within(part) if part else hour.times) or None

    def _of_part(self, part: str, given: Mapping[str, str]) -> tuple[timedelta, ...] | None:
        """The hour that a morning means. In a text, one without a day is none: "read the news in the morning"."""
        if not self._is_answer and not given.keys() & DAY_GROUPS:
            return None
        begins, ends = (timedelta(hours=hour) for hour in PARTS[part][1:])
        if not self._ends:
            return (begins,)
        return (begins, min(ends, END_OF_DAY)) if "before" in given else (min(ends, END_OF_DAY),)

    def _next_time(self, hours: tuple[timedelta, ...], given: Mapping[str, str]) -> Walls:
        """Each of the hours, the next time it comes. A part of the day is the next one to begin."""
        if "part" in given and not given.keys() & {*HOUR_GROUPS, "bare"}:
            has_begun = self._wall >= _wall(self._today, timedelta(hours=PARTS[given["part"]][1]))
            yield _wall(self._today + timedelta(has_begun), hours[0])
            return
        if re.fullmatch(NIGHT, given.get("clock", "")) and not given.keys() & {"part", "half"}:
            hours = (*hours, *(hour + timedelta(hours=12) for hour in hours))
        for hour in hours:
            walls = (_wall(self._today + timedelta(ahead), hour) for ahead in range(3))
            yield next(wall for wall in walls if self._at(wall) > self._now)

    def _ahead(self, walls: tuple[datetime, ...]) -> tuple[datetime, ...]:
        """Those that are still to come, or the first one if all have passed. A first day counts until it ends."""
        lasts = timedelta(days=1) if self._purpose is DayBoundary.FIRST_DAY else timedelta(0)
        return tuple(wall for wall in walls if self._at(wall + lasts) > self._now) or walls[:1]

    def _at(self, wall: datetime) -> datetime:
        """The instant. If clocks show it twice, a deadline is the second time."""
        return local_to_utc(wall, self._zone, second=self._ends)

    def _spelt(self, wall: datetime) -> tuple[str, datetime]:
        if wall == _wall(wall.date(), self._whole_day()):
            return wall.date().isoformat(), self._at(wall)
        spelling = wall.isoformat(" ", "auto" if wall.second or wall.microsecond else "minutes")
        return spelling, self._at(wall)

    def _spelling(self, at: datetime) -> str:
        return self._spelt(at.astimezone(get_timezone(self._zone)).replace(tzinfo=None, fold=0))[0]


def _walls(days: tuple[date, ...], hours: tuple[timedelta, ...]) -> tuple[datetime, ...]:
    return tuple(_wall(day, hour) for day in days for hour in hours)


def _wall(day: date, since_midnight: timedelta) -> datetime:
    return datetime.combine(day, time()) + since_midnight
