"""The parser for complete date phrases, which combine a day, a time, a time zone and an offset in any order."""

from __future__ import annotations
import re
from collections.abc import Iterator
from collections.abc import Mapping
from datetime import UTC
from datetime import date
from datetime import datetime
from datetime import time
from datetime import timedelta
from typing import Final
from bot.dates.days import DAY_GROUPS
from bot.dates.days import DAYS
from bot.dates.days import Days
from bot.dates.keywords import get_keywords
from bot.dates.offsets import AMOUNTS
from bot.dates.offsets import spans
from bot.dates.results import AmbiguousDateError
from bot.dates.results import DateCandidate
from bot.dates.results import DateParseError
from bot.dates.results import DayBoundary
from bot.dates.results import InvalidDateError
from bot.dates.times import END_OF_DAY
from bot.dates.times import HOUR_GROUPS
from bot.dates.times import HOURS
from bot.dates.times import PARTS
from bot.dates.times import stated
from bot.dates.timezones import get_timezone
from bot.dates.timezones import get_weekend_days
from bot.dates.timezones import is_city
from bot.dates.timezones import local_to_utc
from bot.dates.timezones import meant_zones
from bot.dates.timezones import zone_names
from bot.dates.tokenizer import UNIT
from bot.dates.tokenizer import fold
from bot.dates.tokenizer import split
from bot.dates.tokenizer import terms
from bot.i18n.input_words import cache_per_language
from bot.i18n.input_words import get_input_languages
from bot.i18n.input_words import known

_EARLIEST: Final = datetime(1970, 1, 1, tzinfo=UTC)
_LATEST: Final = datetime(9999, 12, 31, tzinfo=UTC)
_LONGEST_ZONE: Final = 4
_LONGEST_START: Final = 4
_LONGEST_LABEL: Final = 5
_AFTER_ZONE: Final = re.compile(r"^(?:standard |daylight |summer )?time\b ?")

_OTHERS: Final = (
    r"(?P<part>morning|afternoon|evening)",
    r"(?P<eod>eod)",
    r"(?P<before>before)",
    r"(?P<after>from)",
    r"(?P<now>now)",
    r"(?P<same>sametime)",
    r"(?:the|of(?! \d\d? at)|at|by|in(?! \d))(?= )",  # In "jueves de 10 a 11", 10 is not a day of the month.
    r"(?P<bare>\d\d?)",
    r"(?P<half_day>am|pm)",
)
_PATTERNS: Final = (*DAYS[:-1], *HOURS, DAYS[-1], *_OTHERS)
_SHORT: Final = r"(\d\d?) h(?: (\d\d)(?: min)?)?"
"""A time of day or a duration: "17h"."""
_DAYS_AND_HOUR: Final = r"((?:in |inside )?\d+ (?:day|week|month)) ((?:[7-9]|1\d|2[0-3]) h(?: \d\d)?)"
"""Either a day with a time, or a single duration: "in 3 days 17h"."""
_REPORT: Final = r"(?:q\d|#\d semester)\b"
"""A leading "Q1" or "H1", which in free text describes a report or a budget and is not a date."""
_UNIT_ALONE: Final = rf"(?:the )?{UNIT}"
NIGHT: Final = r"[12]:[0-5]\d"
"""Times such as "2:30", which may mean the afternoon if no day is given. "Sunday 2:30" is taken literally,
because people write it about daylight saving changes.
"""
_SMALL: Final = 7
"""The lowest number that "7h" can state as a time of day. "1h" to "6h" are durations."""

_WHOLE_DAY: Final = {
    DayBoundary.END: END_OF_DAY,
    DayBoundary.START: timedelta(hours=9),
    DayBoundary.FIRST_DAY: timedelta(0),
}
_END_OF_WORK: Final = timedelta(hours=17)
_WHOLES: Final = frozenset({"period", "month", "quarter", "semester", "week", "year"})
_SINGLE: Final = frozenset({"figures", "day", "nth", "weekday", "named"})
"""Pattern groups that select a single day, possibly within a week, month or year."""

_WORD: Final = r"[^\W\d_]+"


def parse_datetime(
    text: str,
    *,
    now: datetime,
    zone: str,
    language: str = "en",
    purpose: DayBoundary = DayBoundary.END,
    is_expected: bool = True,
) -> DateCandidate:
    """Parse a natural-language date and time.

    Typos are never corrected, and a date in the past is returned like any other.

    Args:
        text: The phrase to parse.
        now: The current time, timezone-aware.
        timezone: The user's time zone. One named in the text takes precedence.
        language: The language to try first, before the other input languages.
        boundary: The point that a day or another period resolves to.
        is_expected: Whether a date was asked for. If not, only phrases that can be nothing else are accepted.

    Raises:
        DateParseError: The text is not a date.
        InvalidDateError: It names a day that its month does not have.
        AmbiguousDateError: It has several meanings.
        KeyError: `timezone` is unknown.
        TypeError: `now` is naive.
    """
    if now.tzinfo is None:
        raise TypeError("now must be aware")
    get_timezone(zone)
    if not (is_expected or known_words().issuperset(re.findall(_WORD, fold(text)))):
        raise DateParseError(text)  # Fast path: most free text has a word that no date has.
    normalized, has_start_prefix = _without_since(fold(text).replace("'", " "))
    languages, error_type = _in_order(language), DateParseError
    for is_lenient in (False, True) if is_expected else (False,):
        for phrase, named_timezones in _zoned(normalized, is_answer=is_expected):
            for input_language in languages:
                candidates: dict[datetime, tuple[str, DateCandidate]] = {}
                grammar_terms = terms(phrase, input_language, is_expected=is_lenient)
                for candidate_timezone in named_timezones or (zone,) if grammar_terms else ():
                    resolver = _Phrase(
                        grammar_terms,
                        input_language,
                        now.astimezone(UTC),
                        candidate_timezone,
                        purpose,
                        is_hour=bool(named_timezones or has_start_prefix),
                        is_answer=is_lenient,
                    )
                    for spelling, instant in resolver.instants():
                        suffix = f" {candidate_timezone}" if named_timezones else ""
                        candidates.setdefault(
                            instant, (spelling + suffix, DateCandidate(instant, candidate_timezone))
                        )
                    if not candidates and resolver.lacks_day():
                        error_type = InvalidDateError
                if len(candidates) > 1:
                    raise AmbiguousDateError(text, tuple(candidates.values()))
                if candidates:
                    ((_, candidate),) = candidates.values()
                    return candidate
    raise error_type(text)


def _in_order(language: str) -> tuple[str, ...]:
    """Return the input languages, with the given one first if it is supported."""
    preferred = (language,) if language in known() else ()
    return tuple(dict.fromkeys((*preferred, *get_input_languages())))


@cache_per_language(16)
def known_words() -> frozenset[str]:
    """Return every word that can occur in a date phrase in the current input languages."""
    tables = map(get_keywords, get_input_languages())
    spellings = (
        words
        for table in tables
        for words in (*table.spellings, *table.since, *table.before_zone, *table.ordinals)
    )
    extra_words = "noonish ish standard daylight summer time q am pm t z"
    return frozenset(re.findall(_WORD, " ".join((*spellings, *zone_names(), extra_words))))


def _without_since(folded: str) -> tuple[str, bool]:
    """Remove a prefix such as "starting on", and also return whether there was one."""
    words = folded.split()
    for length in range(min(_LONGEST_START, len(words) - 1), 0, -1):
        if (replacement := _since().get(" ".join(words[:length]))) is not None:
            return " ".join((replacement, *words[length:])).strip(), True
    return folded, False


@cache_per_language(16)
def _since() -> Mapping[str, str]:
    return {
        words: replacement
        for language in get_input_languages()
        for words, replacement in get_keywords(language).since.items()
    }


def _has_hour(phrase: str) -> bool:
    spellings = [get_keywords(language).spellings for language in get_input_languages()]
    named_times = (table.get(word) in ("noon", "midnight") for table in spellings for word in phrase.split())
    return re.search(r"\d", phrase) is not None or any(named_times)


def _without_label(before: str) -> str:
    """Remove trailing words such as "heure de" from the text that precedes a time zone."""
    words = before.split()
    for length in range(min(_LONGEST_LABEL, len(words) - 1), 0, -1):
        if any(
            " ".join(words[-length:]) in get_keywords(language).before_zone
            for language in get_input_languages()
        ):
            return " ".join(words[:-length])
    return before


def _zoned(folded: str, *, is_answer: bool) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the whole phrase, then each way of removing a time zone from it, with the zones named.

    Longer and later names are tried first. In free text, a city counts only next to a time, so that "fly to
    Paris friday" keeps its destination.
    """
    yield folded, ()
    words = folded.replace("'", " ").split()
    for length in range(_LONGEST_ZONE, 0, -1):
        for start in range(len(words) - length, -1, -1):
            name = " ".join(words[start : start + length])
            if not (timezones := meant_zones(name)):
                continue
            before, after = " ".join(words[:start]), " ".join(words[start + length :])
            is_next_to_time = _has_hour(before) or after.startswith("time")
            if is_answer or is_next_to_time or not is_city(name):
                yield f"{_without_label(before)} {_AFTER_ZONE.sub('', after)}".strip(), timezones


class _Phrase:
    """A resolver for one phrase, given in grammar terms, in one time zone."""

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
        """List every instant that the phrase can mean, each with an unambiguous spelling."""
        try:
            candidates = tuple(self._instants())
        except (OverflowError, ValueError):  # The result would be outside the supported range.
            return ()
        return candidates if all(_EARLIEST <= instant < _LATEST for _, instant in candidates) else ()

    def lacks_day(self) -> bool:
        """Return whether the phrase names a day that its month does not have."""
        return self._days_of(self._parts(self._wording), ends=self._ends).is_missing()

    def _instants(self) -> Iterator[tuple[str, datetime]]:
        if re.fullmatch(AMOUNTS, self._wording) and not self._wording.endswith("workday"):
            short = re.fullmatch(_SHORT, self._wording)
            is_duration, is_time = (
                self._short(int(short[1]), has_minutes=bool(short[2])) if short else (True, False)
            )
            if is_duration:
                yield from self._from_now(self._wording)
            if not is_time:
                return
        if days := re.fullmatch(_DAYS_AND_HOUR, self._wording):
            yield from map(self._spelt, self._walls(self._parts(f"{days[1]} at {days[2]}")))
            if self._is_hour:
                return
        parts = self._parts(self._wording)
        if parts.keys() == {"month"} and self._purpose is DayBoundary.FIRST_DAY and not self._is_answer:
            parts["in_month"] = "in"  # Where a first day is wanted, "May" is a month.
        is_report = not self._is_answer and re.match(_REPORT, self._wording)
        if not parts or is_report or re.fullmatch(_UNIT_ALONE, self._wording):
            return
        if parts == {"now": "now"}:
            yield "in 0 min", self._now
        elif (
            (span := parts.get("span"))
            and parts.keys() <= {"span", "within", "hence", "whole_days"}
            and "workday" not in span
            and ("whole_days" not in parts or spans(span.strip())[0].seconds)
        ):
            if parts.get("hence") != "from":
                yield from self._from_now(span)
        else:
            yield from map(self._spelt, self._walls(parts))

    def _short(self, hour: int, *, has_minutes: bool) -> tuple[bool, bool]:
        """Return whether a phrase such as "17h" can be a duration, and whether it can be a time of day."""
        if self._is_hour:
            return False, True
        if hour == 0 or (hour == 24 and has_minutes):
            return False, True
        if hour >= 24 or hour < _SMALL:
            return True, False
        return not (has_minutes or get_keywords(self._language).short_hours), True

    def _from_now(self, text: str) -> Iterator[tuple[str, datetime]]:
        """Add an offset to the current time. Days keep the time of day, and hours are elapsed time."""
        for offset in spans(text.strip()):
            start = (
                local_to_utc(offset.on_calendar(self._wall), self._zone)
                if offset.moves_dates()
                else self._now
            )
            instant = start + timedelta(seconds=offset.seconds)
            is_clear = "/" not in text and not re.fullmatch(_DAYS_AND_HOUR, text.strip())
            yield (f"in {text}" if is_clear else self._spelling(instant)), instant

    def _parts(self, text: str) -> dict[str, str]:
        """Merge the groups of all parts. The result is empty if text is left over or a group repeats."""
        parts: dict[str, str] = {}
        for groups in split(text, _PATTERNS) or ():
            if parts.keys() & groups.keys():
                return {}
            parts |= groups
        return parts

    def _walls(self, given: Mapping[str, str]) -> Iterator[datetime]:
        given = self._plain(given)
        hours = self._hours(given)
        if not given or hours is None or "now" in given:
            return
        if not given.keys() & DAY_GROUPS:
            yield from self._next_time(hours, given)
        elif "before" in given and not hours and given.get("edge") != "end":
            days = self._days({**given, "in_month": ""}, ends=False) if self._ends else ()
            # In some languages it is unclear whether the day itself is included.
            days_before = (1, 0) if get_keywords(self._language).before_may_include else (1,)
            yield from self._ahead(
                _walls(days, tuple(END_OF_DAY - timedelta(count) for count in days_before))
            )
        elif "after" in given and (self._ends or not hours):
            if not hours and self._has_day_after(given):
                days = self._days(given, ends=True)
                yield from _walls(tuple(day + timedelta(1) for day in days), (self._whole_day(),))
        elif not hours or self._names_day(given):
            yield from self._ahead(self._on_days(given, hours))

    def _has_day_after(self, given: Mapping[str, str]) -> bool:
        """Return whether "after" clearly means the next day. "After friday" does not: it may be Monday."""
        return given.get("period") == "weekend" or (
            not self._ends and bool(given.keys() & {"figures", "day", "easter"})
        )

    def _names_day(self, given: Mapping[str, str]) -> bool:
        """Return whether a time can be attached: to "first thing next week", but not "next week 17:00"."""
        is_period = given.keys() & _WHOLES and given.get("period") != "workday"
        is_first_thing = not self._ends and given.get("part") == "morning"
        return not is_period or bool(given.keys() & (_SINGLE | {"edge"})) or is_first_thing

    def _on_days(self, given: Mapping[str, str], hours: tuple[timedelta, ...]) -> tuple[datetime, ...]:
        """Combine the days and times of a phrase, allowing for a number that can be either.

        "Samedi 17" and "samedi 17.04" are dates, whereas "monday 9" and "monday 9.30" are times.
        """
        days = self._days(given, ends=self._ends)
        clock, bare = given.get("clock", ""), given.get("bare", "")
        if "part" in given or "half" in given or not (bare or "." in clock):
            return _walls(days, hours or (self._whole_day(),))
        as_dates: tuple[date, ...] = ()
        if given.keys() & DAY_GROUPS == {"weekday"}:
            date_parts = {"day": bare} if bare else {"figures": clock}
            dates = self._days({"weekday": given["weekday"], **date_parts}, ends=self._ends)
            as_dates = dates if len(dates) == 1 else ()
        is_hour = not as_dates or clock[-1:] in "05"
        if bare:
            is_hour = get_keywords(self._language).bare_hours and int(bare) <= 12
        return _walls(as_dates, (self._whole_day(),)) + _walls(days, hours if is_hour else ())

    def _plain(self, given: Mapping[str, str]) -> Mapping[str, str]:
        """Rewrite "am", "pm" and the beginning or end of a day as times. Contradictions give no parts."""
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
        if part:  # "Late afternoon" is the end of the afternoon, but "early morning" has no agreed time.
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
        """Return the possible times of day: empty if none is stated, and None if they are invalid."""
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
                return None  # "12.11" could also be a date.
        hour = stated(named)
        if hour is None:
            return None
        return (hour.within(part) if part else hour.times) or None

    def _of_part(self, part: str, given: Mapping[str, str]) -> tuple[timedelta, ...] | None:
        """Return the times that a part of the day, such as "morning", stands for.

        In free text it needs a day: "read the news in the morning" has no date.
        """
        if not self._is_answer and not given.keys() & DAY_GROUPS:
            return None
        start, end = (timedelta(hours=hour) for hour in PARTS[part][1:])
        if not self._ends:
            return (start,)
        return (start, min(end, END_OF_DAY)) if "before" in given else (min(end, END_OF_DAY),)

    def _next_time(self, hours: tuple[timedelta, ...], given: Mapping[str, str]) -> Iterator[datetime]:
        """Yield the next occurrence of each time. A part of the day is the next one to begin."""
        if "part" in given and not given.keys() & {*HOUR_GROUPS, "bare"}:
            has_begun = self._wall >= _wall(self._today, timedelta(hours=PARTS[given["part"]][1]))
            yield _wall(self._today + timedelta(has_begun), hours[0])
            return
        if re.fullmatch(NIGHT, given.get("clock", "")) and not given.keys() & {"part", "half"}:
            hours = (*hours, *(hour + timedelta(hours=12) for hour in hours))
        for hour in hours:
            local_times = (_wall(self._today + timedelta(ahead), hour) for ahead in range(3))
            yield next(local for local in local_times if self._at(local) > self._now)

    def _ahead(self, walls: tuple[datetime, ...]) -> tuple[datetime, ...]:
        """Keep the future times, or the first one if all have passed. A first day counts until it ends."""
        grace = timedelta(days=1) if self._purpose is DayBoundary.FIRST_DAY else timedelta(0)
        return tuple(local for local in walls if self._at(local + grace) > self._now) or walls[:1]

    def _at(self, wall: datetime) -> datetime:
        """Convert a local time to UTC. If the time occurs twice, a deadline is the second occurrence."""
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
