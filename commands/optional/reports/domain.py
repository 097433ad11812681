"""Reporting periods, which are ranges of whole days, with their parsing and formatting.

Unlike other dates, periods are resolved into the past: "july" is the most recent July that has begun.
"""

import re
from contextlib import suppress
from datetime import date, datetime, time
from typing import Final, NamedTuple, override

from bot.dates.days import MONTHS_PER_PERIOD, from_month_index, to_month_index
from bot.dates.recurrence_text import MONTH_NAMES
from bot.dates.timezones import local_to_utc
from bot.dates.tokenizer import MONTH_PATTERN, MONTHS, normalize_phrase, to_grammar_terms
from bot.dates.units import DAY
from bot.errors import ParseError
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDay, Text
from bot.i18n.input_words import compile_localized_pattern, list_all_input_languages, load_vocabulary, make_keyword_set
from storage.objections.history import History, ObjectionEventKind
from storage.objections.objections import ResponseDisposition

_YEAR_PATTERN: Final = r"(?P<year>(?:19[7-9]|2\d\d)\d)"
_NAMED_PERIOD_PATTERN: Final = (
    rf"(?:#?(?P<day>\d\d?) )?(?P<month>{MONTH_PATTERN})(?: #?(?P<after>\d\d?))?"
    r"|q(?P<quarter>[1-4])|#(?P<half>[12]) semester"
)
_RANGE_SEPARATOR: Final = (
    r"\.\.|[–—到至]| - |\s(?:{to}|{until}|{through}|{and}|à|au|a|al|ate|até|по)\s"
    r"|(?<=[^\W\d_]{3})-(?=[^\W\d_])|(?<=\d{4})-(?=\d{4}$)|(?<=q\d)-(?=q)"
)
"""A bare hyphen is a separator only between two values of the same kind, as in `july-september`."""

_RELATIVE_PERIODS: Final = make_keyword_set("this year, last year, this quarter, last quarter, this month, last month")
"""Other dates never look back, so each language's vocabulary lists these phrases specifically."""
_REWRITES: Final = (
    (r"\b(?:past|previous)\b", "last"),
    (r"^(q\d|\d\d?)[-/](\d{4})$", r"\2-\1"),
    (r"^(first|second) half(?: of)?(?= \d{4}$|$)", r"\1 half of the year"),
    (r"^(\d{4})年(.+季度)$", r"\2 \1"),
    (r"^([1-4])(?:-?й)? квартал", r"q\1"),
    (r"(?<=\d{4}) год[ау]?$", ""),
)
"""Patterns for alternative spellings, each with its standard replacement."""


@frozen
class ReportingPeriod:
    """A range of calendar days that includes both its first and its last day."""

    first_day: date
    last_day: date

    @classmethod
    def containing(cls, day: date, months: int, periods_ago: int = 0) -> ReportingPeriod:
        """Return the calendar period of `months` months that contains a day, or an earlier one.

        Use 1 for a month, 3 for a quarter and 12 for a year. A negative `periods_ago` gives a later period.
        """
        start = (to_month_index(day) // months - periods_ago) * months
        return cls(from_month_index(start), from_month_index(start + months) - DAY)

    def get_start(self, timezone: str) -> datetime:
        """Return the first instant of the period in a time zone, as UTC."""
        return local_to_utc(datetime.combine(self.first_day, time()), timezone)

    def get_end(self, timezone: str) -> datetime:
        """Return the first instant after the period in a time zone, as UTC."""
        return local_to_utc(datetime.combine(self.last_day + DAY, time()), timezone)

    @override
    def __str__(self) -> str:
        """Return the form used in payloads and URLs, such as 2027-q3 or 2027-07-01..2027-08-15."""
        first = self.first_day
        names = {12: f"{first.year}", 3: f"{first.year}-q{(first.month + 2) // 3}", 1: f"{first:%Y-%m}"}
        matches = (name for months, name in names.items() if self == ReportingPeriod.containing(first, months))
        return next(matches, f"{first}..{self.last_day}")

    def format_label(self, timezone: str) -> LazyText:
        """Format the period for display, such as "2027" or "July to September 2027"."""
        first = self.first_day
        last = self.last_day
        if self == ReportingPeriod.containing(first, 12):
            return Text("{year}", year=str(first.year))
        if first.day > 1 or (last + DAY).day > 1:
            return Text(
                "{first} to {last}",
                first=ShortDay(self.get_start(timezone), timezone),
                last=ShortDay(self.get_end(timezone) - datetime.resolution, timezone),
            )
        begin, end = (
            Text("{month} {year}", month=MONTH_NAMES[day.month - 1], year=str(day.year)) for day in (first, last)
        )
        if begin == end:
            return end
        return Text(
            "{first} to {last}",
            first=MONTH_NAMES[first.month - 1] if first.year == last.year else begin,
            last=end,
        )


def parse_reporting_period(raw: str, today: date) -> ReportingPeriod:
    """Parse a period such as `2027`, `q3`, `last quarter` or `1 july 2026 to 15 august 2027`.

    Raises:
        ParseError: The input is not understood, or the period ends before it begins.
    """
    plain = compile_localized_pattern(r"^(?:{from}|{of}|{between}|{for}|{in}|{since}|за)\s+").sub("", raw.strip())
    bounds = [bound.strip() for bound in compile_localized_pattern(_RANGE_SEPARATOR).split(plain)]
    try:
        if len(bounds) != 2:
            period = _parse_single_period(plain, today, today)
            return (
                ReportingPeriod(period.first_day, today)
                if compile_localized_pattern(r"{since}\s").match(raw) and period.first_day <= today
                else period
            )
        if re.search(r"\d{4}", bounds[1]):  # `july to september 2026`
            last = _parse_single_period(bounds[1], today, today)
            first = _parse_single_period(bounds[0], today, last.last_day)
        else:
            first = _parse_single_period(bounds[0], today, today)
            last = _parse_single_period(
                bounds[1],
                today,
                from_month_index(to_month_index(first.first_day) + 12) - DAY,
            )
    except ValueError:
        example = Text("“{input}” is not a valid period. Try “2027”, “last quarter” or “July to September”.", input=raw)
        raise ParseError(example) from None
    if last.last_day < first.first_day:
        raise ParseError(Text("The end of the period cannot be before its start."))
    return ReportingPeriod(first.first_day, last.last_day)


def _parse_single_period(raw: str, today: date, latest: date) -> ReportingPeriod:
    """Parse a period that is not a range. Without a year, take the last one that began by `latest`.

    Raises:
        ValueError: The input is not understood.
    """
    # This also converts Arabic-Indic digits.
    raw = re.sub(r"\d", lambda digit: str(int(digit[0])), raw.casefold())
    translations = (
        english
        for language in list_all_input_languages()
        for english in load_vocabulary(language).english_by_word.get(raw, ())
    )
    raw = next((candidate for candidate in translations if candidate in _RELATIVE_PERIODS), raw)
    for pattern, replacement in _REWRITES:
        raw = re.sub(pattern, replacement, raw)
    if of_year := re.fullmatch(r"(.+?) (?:of )?(this|last) year", raw):
        with suppress(ValueError):
            return _parse_single_period(f"{of_year[1]} {today.year - (of_year[2] == 'last')}", today, latest)
    if iso := re.fullmatch(
        rf"{_YEAR_PATTERN}(?:年|[-/ ]?q(?P<quarter>[1-4])|-(?P<month>\d\d?)(?:-(?P<day>\d\d?))?)?", raw
    ):
        return _make_period_in_year(
            int(iso["year"]), iso["quarter"], "", int(iso["month"]) if iso["month"] else None, iso["day"]
        )
    for language in list_all_input_languages():
        if phrase := to_grammar_terms(normalize_phrase(raw), language):
            phrase = re.sub(r"\b(?:the|of) ", "", phrase)
            if relative := _find_relative_period(phrase, today):
                return relative
            if named := re.fullmatch(rf"(?:{_NAMED_PERIOD_PATTERN})(?: {_YEAR_PATTERN})?", phrase):
                month = MONTHS.index(named["month"]) + 1 if named["month"] else None
                components = named["quarter"], named["half"], month, named["day"] or named["after"]
                period = _make_period_in_year(int(named["year"] or latest.year), *components)
                return (
                    period
                    if named["year"] or period.first_day <= latest
                    else _make_period_in_year(latest.year - 1, *components)
                )
    raise ValueError(raw)


def _make_period_in_year(year: int, quarter: str, half: str, month: int | None, day: str) -> ReportingPeriod:
    if month is None:
        if quarter:
            months = 3
        elif half:
            months = 6
        else:
            months = 12
        return ReportingPeriod.containing(date(year, int(quarter or half or 1) * months, 1), months)
    first = date(year, month, int(day or 1))
    return ReportingPeriod(first, first) if day else ReportingPeriod.containing(first, 1)


def _find_relative_period(phrase: str, today: date) -> ReportingPeriod | None:
    """Return the period that a phrase such as `last quarter` or `yesterday` means, or None."""
    if relative := re.fullmatch(r"(this|last|next) (\d\d? )?(month|quarter|semester|year)", phrase):
        periods_ago = ("next", "this", "last").index(relative[1]) - 1
        length = MONTHS_PER_PERIOD[relative[3]]
        first = ReportingPeriod.containing(today, length, periods_ago * max(int(relative[2] or 1), 1))
        last = ReportingPeriod.containing(today, length, periods_ago)
        return ReportingPeriod(min(first.first_day, last.first_day), max(first.last_day, last.last_day))
    if relative := re.fullmatch(r"last (\d{1,3}) (day|week)", phrase):
        return ReportingPeriod(today - int(relative[1]) * (7 if relative[2] == "week" else 1) * DAY, today)
    monday = today - today.weekday() * DAY
    if days := {
        "today": (today, today),
        "yesterday": (today - DAY, today - DAY),
        "this week": (monday, monday + 6 * DAY),
        "last week": (monday - 7 * DAY, monday - DAY),
    }.get(phrase):
        return ReportingPeriod(*days)
    return None


class ResponseState(NamedTuple):
    """Where an objection or a public comment stood at some time."""

    last_kind: ObjectionEventKind | None
    """None if it has no history, because it is hidden."""
    resolution: ResponseDisposition | None
    """What the response to its wording said, or None if there was none."""

    @property
    def is_conceded(self) -> bool:
        """Whether its author had resolved or withdrawn it."""
        return self.last_kind in (ObjectionEventKind.RESOLVED, ObjectionEventKind.WITHDRAWN)

    @property
    def is_standing(self) -> bool:
        """Whether it counts among a poll's comments."""
        return self.last_kind not in (None, ObjectionEventKind.WITHDRAWN)

    @property
    def awaits_response(self) -> bool:
        """Whether nothing had followed its wording."""
        return self.last_kind in (ObjectionEventKind.RAISED, ObjectionEventKind.REWORDED)


def get_response_state(history: History, as_of: datetime) -> ResponseState:
    """Return where the events up to some time left an objection or a public comment."""
    state = ResponseState(None, None)
    for event in history:
        if event.occurred_at <= as_of:
            state = ResponseState(event.kind, None if event.is_wording else event.resolution or state.resolution)
    return state
