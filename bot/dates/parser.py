"""The parser for complete date phrases, which combine a day, a time, a time zone and an offset in any order."""

import re
from collections.abc import Iterator, Mapping
from datetime import UTC, date, datetime, time, timedelta
from typing import Final

from bot.dates.days import DAY_PATTERNS, DAY_REGEX_GROUP_NAMES, DayResolver
from bot.dates.keywords import get_date_keyword_table
from bot.dates.offsets import OFFSET_PATTERN, parse_offset_terms
from bot.dates.results import AmbiguousDateError, DateCandidate, DateParseError, DayBoundary, InvalidDateError
from bot.dates.times import (
    END_OF_DAY,
    HOURS_BY_DAY_PART,
    TIME_PATTERNS,
    TIME_REGEX_GROUP_NAMES,
    parse_time_of_day,
)
from bot.dates.timezones import (
    get_timezone,
    get_weekend_days,
    is_city,
    list_timezone_candidates,
    list_timezone_keywords,
    local_to_utc,
)
from bot.dates.tokenizer import UNIT_PATTERN, normalize_phrase, split_phrase_by_patterns, to_grammar_terms
from bot.i18n.input_words import cache_per_language, get_input_languages, list_all_input_languages

_EARLIEST: Final = datetime(1970, 1, 1, tzinfo=UTC)
_LATEST: Final = datetime(9999, 12, 31, tzinfo=UTC)
_MAX_TIMEZONE_WORDS: Final = 4
_MAX_START_PREFIX_WORDS: Final = 4
_MAX_TIMEZONE_PREFIX_WORDS: Final = 5
_TIMEZONE_SUFFIX: Final = re.compile(r"^(?:standard |daylight |summer )?time\b ?")

_MODIFIER_PATTERNS: Final = (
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
_PATTERNS: Final = (*DAY_PATTERNS[:-1], *TIME_PATTERNS, DAY_PATTERNS[-1], *_MODIFIER_PATTERNS)
_HOUR_OR_DURATION: Final = r"(\d\d?) h(?: (\d\d)(?: min)?)?"
"""A time of day or a duration: "17h"."""
_DAYS_AND_HOUR: Final = r"((?:in |inside )?\d+ (?:day|week|month)) ((?:[7-9]|1\d|2[0-3]) h(?: \d\d)?)"
"""Either a day with a time, or a single duration: "in 3 days 17h"."""
_REPORTING_PERIOD: Final = r"(?:q\d|#\d semester)\b"
"""A leading "Q1" or "H1", which in free text describes a report or a budget and is not a date."""
_UNIT_ALONE: Final = rf"(?:the )?{UNIT_PATTERN}"
EARLY_MORNING_TIME_PATTERN: Final = r"[12]:[0-5]\d"
"""Times such as "2:30", which may mean the afternoon if no day is given. "Sunday 2:30" is taken literally,
because people write it about daylight saving changes.
"""
_FIRST_CLOCK_HOUR: Final = 7
"""The lowest number that "7h" can state as a time of day. "1h" to "6h" are durations."""

_DEFAULT_TIMES: Final = {
    DayBoundary.END: END_OF_DAY,
    DayBoundary.START: timedelta(hours=9),
    DayBoundary.FIRST_DAY: timedelta(0),
}
_END_OF_WORK: Final = timedelta(hours=17)
_PERIOD_GROUPS: Final = frozenset({"period", "month", "quarter", "semester", "week", "year"})
_SINGLE_DAY_GROUPS: Final = frozenset({"figures", "day", "nth", "weekday", "named"})
"""Pattern groups that select a single day, possibly within a week, month or year."""

_WORD: Final = r"[^\W\d_]+"


def parse_datetime(
    text: str,
    *,
    now: datetime,
    timezone: str,
    language: str = "en",
    boundary: DayBoundary = DayBoundary.END,
    is_expected: bool = True,
) -> DateCandidate:
    """Parse a natural-language date and time.

    Typos are never corrected, and a date in the past is returned like any other.

    Args:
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
    get_timezone(timezone)
    if not (is_expected or get_date_words().issuperset(re.findall(_WORD, normalize_phrase(text)))):
        raise DateParseError(text)  # Fast path: most free text has a word that no date has.
    normalized, has_start_prefix = _strip_start_prefix(normalize_phrase(text).replace("'", " "))
    languages = _order_languages(language)
    error_type = DateParseError
    lenient_modes = (False, True) if is_expected else (False,)
    for is_lenient in lenient_modes:
        for phrase, named_timezones in _split_timezone(normalized, is_expected=is_expected):
            for input_language in languages:
                candidates: dict[datetime, tuple[str, DateCandidate]] = {}
                grammar_terms = to_grammar_terms(phrase, input_language, is_expected=is_lenient)
                if not grammar_terms:
                    continue
                for candidate_timezone in named_timezones or (timezone,):
                    resolver = _PhraseResolver(
                        grammar_terms,
                        input_language,
                        now.astimezone(UTC),
                        candidate_timezone,
                        boundary,
                        prefers_time=bool(named_timezones or has_start_prefix),
                        is_expected=is_lenient,
                    )
                    for spelling, instant in resolver.list_candidates():
                        suffix = f" {candidate_timezone}" if named_timezones else ""
                        candidates.setdefault(instant, (spelling + suffix, DateCandidate(instant, candidate_timezone)))
                    if not candidates and resolver.is_invalid_date():
                        error_type = InvalidDateError
                if len(candidates) > 1:
                    raise AmbiguousDateError(text, tuple(candidates.values()))
                if candidates:
                    ((_, candidate),) = candidates.values()
                    return candidate
    raise error_type(text)


def _order_languages(language: str) -> tuple[str, ...]:
    """Return the input languages, with the given one first if it is supported."""
    preferred = (language,) if language in list_all_input_languages() else ()
    return tuple(dict.fromkeys((*preferred, *get_input_languages())))


@cache_per_language(16)
def get_date_words() -> frozenset[str]:
    """Return every word that can occur in a date phrase in the current input languages."""
    tables = map(get_date_keyword_table, get_input_languages())
    spellings = (
        words
        for table in tables
        for words in (
            *table.terms_by_spelling,
            *table.start_date_prefixes,
            *table.timezone_prefixes,
            *table.ordinal_suffixes,
        )
    )
    extra_words = "noonish ish standard daylight summer time q am pm t z"
    return frozenset(re.findall(_WORD, " ".join((*spellings, *list_timezone_keywords(), extra_words))))


def _strip_start_prefix(normalized: str) -> tuple[str, bool]:
    """Remove a prefix such as "starting on", and also return whether there was one."""
    words = normalized.split()
    for length in range(min(_MAX_START_PREFIX_WORDS, len(words) - 1), 0, -1):
        if (replacement := _get_start_prefixes().get(" ".join(words[:length]))) is not None:
            return " ".join((replacement, *words[length:])).strip(), True
    return normalized, False


@cache_per_language(16)
def _get_start_prefixes() -> Mapping[str, str]:
    return {
        words: replacement
        for language in get_input_languages()
        for words, replacement in get_date_keyword_table(language).start_date_prefixes.items()
    }


def _has_time(phrase: str) -> bool:
    spellings = [get_date_keyword_table(language).terms_by_spelling for language in get_input_languages()]
    named_times = (table.get(word) in ("noon", "midnight") for table in spellings for word in phrase.split())
    return re.search(r"\d", phrase) is not None or any(named_times)


def _strip_timezone_prefix(before: str) -> str:
    """Remove trailing words such as "heure de" from the text that precedes a time zone."""
    words = before.split()
    for length in range(min(_MAX_TIMEZONE_PREFIX_WORDS, len(words) - 1), 0, -1):
        if any(
            " ".join(words[-length:]) in get_date_keyword_table(language).timezone_prefixes
            for language in get_input_languages()
        ):
            return " ".join(words[:-length])
    return before


def _split_timezone(normalized: str, *, is_expected: bool) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the whole phrase, then each way of removing a time zone from it, with the zones named.

    Longer and later names are tried first. In free text, a city counts only next to a time, so that "fly to
    Paris friday" keeps its destination.
    """
    yield normalized, ()
    words = normalized.replace("'", " ").split()
    for length in range(_MAX_TIMEZONE_WORDS, 0, -1):
        for start in range(len(words) - length, -1, -1):
            name = " ".join(words[start : start + length])
            if not (timezones := list_timezone_candidates(name)):
                continue
            before = " ".join(words[:start])
            after = " ".join(words[start + length :])
            is_next_to_time = _has_time(before) or after.startswith("time")
            if is_expected or is_next_to_time or not is_city(name):
                yield f"{_strip_timezone_prefix(before)} {_TIMEZONE_SUFFIX.sub('', after)}".strip(), timezones


class _PhraseResolver:
    """A resolver for one phrase, given in grammar terms, in one time zone."""

    def __init__(
        self,
        terms: str,
        language: str,
        now: datetime,
        timezone: str,
        boundary: DayBoundary,
        *,
        prefers_time: bool,
        is_expected: bool,
    ) -> None:
        self._terms = terms
        self._language = language
        self._prefers_time = prefers_time
        self._is_expected = is_expected
        self._now = now
        self._timezone = timezone
        self._boundary = boundary
        self._is_end = boundary is DayBoundary.END
        self._local_now = now.astimezone(get_timezone(timezone)).replace(tzinfo=None, fold=0)
        self._today = self._local_now.date()

    def list_candidates(self) -> tuple[tuple[str, datetime], ...]:
        """List every instant that the phrase can mean, each with an unambiguous spelling."""
        try:
            candidates = tuple(self._iter_candidates())
        except OverflowError, ValueError:  # The result would be outside the supported range.
            return ()
        return candidates if all(_EARLIEST <= instant < _LATEST for _, instant in candidates) else ()

    def is_invalid_date(self) -> bool:
        """Return whether the phrase names a day that its month does not have."""
        return self._make_day_resolver(self._match_parts(self._terms), is_end=self._is_end).is_invalid_date()

    def _iter_candidates(self) -> Iterator[tuple[str, datetime]]:
        if re.fullmatch(OFFSET_PATTERN, self._terms) and not self._terms.endswith("workday"):
            short = re.fullmatch(_HOUR_OR_DURATION, self._terms)
            is_duration, is_time = (
                self._classify_hour(int(short[1]), has_minutes=bool(short[2])) if short else (True, False)
            )
            if is_duration:
                yield from self._resolve_offset(self._terms)
            if not is_time:
                return
        if days := re.fullmatch(_DAYS_AND_HOUR, self._terms):
            yield from map(
                self._make_candidate, self._resolve_local_times(self._match_parts(f"{days[1]} at {days[2]}"))
            )
            if self._prefers_time:
                return
        parts = self._match_parts(self._terms)
        if parts.keys() == {"month"} and self._boundary is DayBoundary.FIRST_DAY and not self._is_expected:
            parts["in_month"] = "in"  # Where a first day is wanted, "May" is a month.
        is_report = not self._is_expected and re.match(_REPORTING_PERIOD, self._terms)
        if not parts or is_report or re.fullmatch(_UNIT_ALONE, self._terms):
            return
        if parts == {"now": "now"}:
            yield "in 0 min", self._now
        elif span := _find_plain_offset(parts):
            if parts.get("hence") != "from":
                yield from self._resolve_offset(span)
        else:
            yield from map(self._make_candidate, self._resolve_local_times(parts))

    def _classify_hour(self, hour: int, *, has_minutes: bool) -> tuple[bool, bool]:
        """Return whether a phrase such as "17h" can be a duration, and whether it can be a time of day."""
        if self._prefers_time:
            return False, True
        if hour == 0 or (hour == 24 and has_minutes):
            return False, True
        if hour >= 24 or hour < _FIRST_CLOCK_HOUR:
            return True, False
        return not (has_minutes or get_date_keyword_table(self._language).h_suffix_means_time_of_day), True

    def _resolve_offset(self, text: str) -> Iterator[tuple[str, datetime]]:
        """Add an offset to the current time. Days keep the time of day, and hours are elapsed time."""
        for offset in parse_offset_terms(text.strip()):
            start = (
                local_to_utc(offset.add_to_local_datetime(self._local_now), self._timezone)
                if offset.has_calendar_units()
                else self._now
            )
            instant = start + timedelta(seconds=offset.seconds)
            is_clear = "/" not in text and not re.fullmatch(_DAYS_AND_HOUR, text.strip())
            yield (f"in {text}" if is_clear else self._format_instant(instant)), instant

    def _match_parts(self, text: str) -> dict[str, str]:
        """Merge the groups of all parts. The result is empty if text is left over or a group repeats."""
        parts: dict[str, str] = {}
        for groups in split_phrase_by_patterns(text, _PATTERNS) or ():
            if parts.keys() & groups.keys():
                return {}
            parts |= groups
        return parts

    def _resolve_local_times(self, parts: Mapping[str, str]) -> Iterator[datetime]:
        parts = self._normalize_parts(parts)
        hours = self._resolve_times(parts)
        if not parts or hours is None or "now" in parts:
            return
        if not parts.keys() & DAY_REGEX_GROUP_NAMES:
            yield from self._iter_next_occurrences(hours, parts)
        elif "before" in parts and not hours and parts.get("edge") != "end":
            days = self._list_days({**parts, "in_month": ""}, is_end=False) if self._is_end else ()
            # In some languages it is unclear whether the day itself is included.
            days_before = (1, 0) if get_date_keyword_table(self._language).before_may_include_day else (1,)
            yield from self._keep_future(
                _combine_all(days, tuple(END_OF_DAY - timedelta(count) for count in days_before))
            )
        elif "after" in parts and (self._is_end or not hours):
            if not hours and self._means_next_day(parts):
                days = self._list_days(parts, is_end=True)
                yield from _combine_all(tuple(day + timedelta(1) for day in days), (self._get_default_time(),))
        elif not hours or self._has_single_day(parts):
            yield from self._keep_future(self._combine_days_and_times(parts, hours))

    def _means_next_day(self, parts: Mapping[str, str]) -> bool:
        """Return whether "after" clearly means the next day. "After friday" does not: it may be Monday."""
        return parts.get("period") == "weekend" or (
            not self._is_end and bool(parts.keys() & {"figures", "day", "easter"})
        )

    def _has_single_day(self, parts: Mapping[str, str]) -> bool:
        """Return whether a time can be attached: to "first thing next week", but not "next week 17:00"."""
        is_period = parts.keys() & _PERIOD_GROUPS and parts.get("period") != "workday"
        is_first_thing = not self._is_end and parts.get("part") == "morning"
        return not is_period or bool(parts.keys() & (_SINGLE_DAY_GROUPS | {"edge"})) or is_first_thing

    def _combine_days_and_times(self, parts: Mapping[str, str], hours: tuple[timedelta, ...]) -> tuple[datetime, ...]:
        """Combine the days and times of a phrase, allowing for a number that can be either.

        "Samedi 17" and "samedi 17.04" are dates, whereas "monday 9" and "monday 9.30" are times.
        """
        days = self._list_days(parts, is_end=self._is_end)
        clock = parts.get("clock", "")
        bare = parts.get("bare", "")
        if "part" in parts or "half" in parts or not (bare or "." in clock):
            return _combine_all(days, hours or (self._get_default_time(),))
        as_dates: tuple[date, ...] = ()
        if parts.keys() & DAY_REGEX_GROUP_NAMES == {"weekday"}:
            date_parts = {"day": bare} if bare else {"figures": clock}
            dates = self._list_days({"weekday": parts["weekday"], **date_parts}, is_end=self._is_end)
            as_dates = dates if len(dates) == 1 else ()
        is_hour = not as_dates or clock[-1:] in "05"
        if bare:
            is_hour = get_date_keyword_table(self._language).bare_number_means_hour and int(bare) <= 12
        return _combine_all(as_dates, (self._get_default_time(),)) + _combine_all(days, hours if is_hour else ())

    def _normalize_parts(self, parts: Mapping[str, str]) -> Mapping[str, str]:
        """Rewrite "am", "pm" and the beginning or end of a day as times. Contradictions give no parts."""
        if half_day := parts.get("half_day"):  # "tomorrow am"
            if not parts.keys() & DAY_REGEX_GROUP_NAMES:
                return {}
            parts = {**parts, "part": "morning" if half_day == "am" else "afternoon"}
        if "bare" in parts and "weekday" in parts and parts.keys() & TIME_REGEX_GROUP_NAMES:
            # "mardi 16 à 10h"
            parts = {"day" if name == "bare" else name: text for name, text in parts.items()}
        return self._normalize_edge(parts)

    def _normalize_edge(self, parts: Mapping[str, str]) -> Mapping[str, str]:
        """Rewrite the beginning or end of a day as a time. That of a longer period is left unchanged."""
        edge = parts.get("edge")
        part = parts.get("part")
        if edge is None or not (parts.keys() & _SINGLE_DAY_GROUPS or (part and not parts.keys() & _PERIOD_GROUPS)):
            return parts
        if parts.keys() >= {"month", "day"}:
            return {}
        rest = {name: text for name, text in parts.items() if name != "edge"}
        if part:  # "Late afternoon" is the end of the afternoon, but "early morning" has no agreed time.
            own_edge = "end" if self._is_end else "begin"
            return rest if edge == own_edge and (self._is_end or part != "morning") else {}
        if edge == "end":
            return {**rest, "eod": "eod"}
        return rest if edge == "begin" and not self._is_end else {}

    def _list_days(self, parts: Mapping[str, str], *, is_end: bool) -> tuple[date, ...]:
        return self._make_day_resolver(parts, is_end=is_end).list_days()

    def _make_day_resolver(self, parts: Mapping[str, str], *, is_end: bool) -> DayResolver:
        return DayResolver(
            parts,
            self._today,
            is_end=is_end,
            keywords=get_date_keyword_table(self._language),
            weekend=get_weekend_days(self._timezone),
        )

    def _get_default_time(self) -> timedelta:
        return _DEFAULT_TIMES[self._boundary]

    def _resolve_times(self, parts: Mapping[str, str]) -> tuple[timedelta, ...] | None:
        """Return the possible times of day: empty if none is stated, and None if they are invalid."""
        named = {name: text for name, text in parts.items() if name in TIME_REGEX_GROUP_NAMES}
        part = parts.get("part")
        has_day = bool(parts.keys() & DAY_REGEX_GROUP_NAMES)
        if "bare" in parts:
            if named or not (part or (has_day and "span" not in parts)):
                return None
            if int(parts["bare"]) > 12 and not part:
                return ()
            named = {"whole": parts["bare"]}
        if parts.keys() & {"same", "eod"}:
            if named or part:
                return None
            if "same" in parts:
                return (self._local_now - datetime.combine(self._today, time()),) if has_day else None
            return (END_OF_DAY if self._is_end else _END_OF_WORK,)
        if not named:
            return self._resolve_day_part(part, parts) if part else ()
        return self._resolve_clock_time(named, part, has_day=has_day)

    def _resolve_clock_time(
        self, named: Mapping[str, str], part: str | None, *, has_day: bool
    ) -> tuple[timedelta, ...] | None:
        """Return what a stated time can mean within a part of the day, or None if it is invalid."""
        if "." in named.get("clock", "") and "half" not in named and not has_day:
            day, month = map(int, named["clock"].split(".")[:2])
            if not self._is_expected or (0 < day < 32 and 0 < month < 13):
                return None  # "12.11" could also be a date.
        hour = parse_time_of_day(named)
        if hour is None:
            return None
        return (hour.list_times_in_part_of_day(part) if part else hour.candidate_times) or None

    def _resolve_day_part(self, part: str, parts: Mapping[str, str]) -> tuple[timedelta, ...] | None:
        """Return the times that a part of the day, such as "morning", stands for.

        In free text it needs a day: "read the news in the morning" has no date.
        """
        if not self._is_expected and not parts.keys() & DAY_REGEX_GROUP_NAMES:
            return None
        start, end = (timedelta(hours=hour) for hour in HOURS_BY_DAY_PART[part][1:])
        if not self._is_end:
            return (start,)
        return (start, min(end, END_OF_DAY)) if "before" in parts else (min(end, END_OF_DAY),)

    def _iter_next_occurrences(self, hours: tuple[timedelta, ...], parts: Mapping[str, str]) -> Iterator[datetime]:
        """Yield the next occurrence of each time. A part of the day is the next one to begin."""
        if "part" in parts and not parts.keys() & {*TIME_REGEX_GROUP_NAMES, "bare"}:
            has_begun = self._local_now >= _combine_day_and_time(
                self._today, timedelta(hours=HOURS_BY_DAY_PART[parts["part"]][1])
            )
            yield _combine_day_and_time(self._today + timedelta(has_begun), hours[0])
            return
        if re.fullmatch(EARLY_MORNING_TIME_PATTERN, parts.get("clock", "")) and not parts.keys() & {
            "part",
            "half",
        }:
            hours = (*hours, *(hour + timedelta(hours=12) for hour in hours))
        for hour in hours:
            local_times = (_combine_day_and_time(self._today + timedelta(ahead), hour) for ahead in range(3))
            yield next(local for local in local_times if self._to_utc(local) > self._now)

    def _keep_future(self, local_times: tuple[datetime, ...]) -> tuple[datetime, ...]:
        """Keep the future times, or the first one if all have passed. A first day counts until it ends."""
        grace = timedelta(days=1) if self._boundary is DayBoundary.FIRST_DAY else timedelta(0)
        return tuple(local for local in local_times if self._to_utc(local + grace) > self._now) or local_times[:1]

    def _to_utc(self, local: datetime) -> datetime:
        """Convert a local time to UTC. If the time occurs twice, a deadline is the second occurrence."""
        return local_to_utc(local, self._timezone, second_occurrence=self._is_end)

    def _make_candidate(self, local: datetime) -> tuple[str, datetime]:
        if local == _combine_day_and_time(local.date(), self._get_default_time()):
            return local.date().isoformat(), self._to_utc(local)
        spelling = local.isoformat(" ", "auto" if local.second or local.microsecond else "minutes")
        return spelling, self._to_utc(local)

    def _format_instant(self, instant: datetime) -> str:
        return self._make_candidate(instant.astimezone(get_timezone(self._timezone)).replace(tzinfo=None, fold=0))[0]


def _combine_all(days: tuple[date, ...], hours: tuple[timedelta, ...]) -> tuple[datetime, ...]:
    return tuple(_combine_day_and_time(day, hour) for day in days for hour in hours)


def _combine_day_and_time(day: date, since_midnight: timedelta) -> datetime:
    return datetime.combine(day, time()) + since_midnight


def _find_plain_offset(parts: Mapping[str, str]) -> str | None:
    """Return the offset if the parts say nothing else, and it counts neither working days nor whole days."""
    span = parts.get("span")
    if not span or "workday" in span or parts.keys() - {"span", "within", "hence", "whole_days"}:
        return None
    counts_days = "whole_days" in parts and not parse_offset_terms(span.strip())[0].seconds
    return None if counts_days else span
