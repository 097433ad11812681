"""Resolution of the day in a phrase of grammar terms: "next fri", "12 dec", "last fri of month", "end month".

The parts of a phrase are keyed by the group names in `DAY_PATTERNS`. An ambiguous phrase gives several days.
"""

from __future__ import annotations

import re
from calendar import monthrange
from collections.abc import Iterator, Mapping
from datetime import date, timedelta
from typing import Final

from bot.dates.keywords import WEEKDAYS, KeywordTable
from bot.dates.offsets import AMOUNTS, spans
from bot.dates.tokenizer import MONTH, MONTHS, UNIT, WEEKDAY, groups

_YEAR: Final = r"(?: (?P<year>(?:19|20)\d\d|(?:2[4-9]|[3-9]\d)(?! (?:h|[ap]m|past|less)\b)))?"
_LONG_YEAR: Final = r"(?:(?: of)? (?P<year>20\d\d))?"
_NO_HOUR: Final = r"(?! (?:h|[ap]m|oclock|past|less)\b)"
DAYS: Final = (
    r"(?P<figures>\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d+|\d\d?/\d\d?|\d\d?\.\d\d?\.|(?:19|20)\d{6})",
    r"the (?P<figures>\d\d?\.\d\d?)",
    rf"(?<=(?:{'|'.join(WEEKDAYS)}) )(?P<figures>\d\d?\.\d)",
    rf"#?(?P<day>\d\d?) (?:of )?(?P<month>{MONTH}){_YEAR}",
    rf"(?P<month>{MONTH}) (?:the )?#?(?P<day>\d\d?){_NO_HOUR}{_YEAR}",
    rf"(?:(?P<in_month>in|by|at) (?!... (?:the )?#?\d))?(?P<month>{MONTH})(?: (?P<year>\d{{4}}))?",
    rf"(?P<nth>#[1-5]|last) (?P<of>{WEEKDAY}|day|workday)",
    rf"(?P<nth>#\d\d?) (?P<of>{WEEKDAY}) (?:of|in)",  # Matched so that "sixth monday" is rejected.
    rf"q(?P<quarter>[1-4]){_LONG_YEAR}",
    rf"#(?P<semester>[12]) semester{_LONG_YEAR}",
    rf"(?P<weekof>weekof)(?= (?:the )?(?:#?\d|{MONTH} (?:the )?#?\d))",  # "the week of march 8"
    rf"(?:#|the )(?P<day>\d\d?){_NO_HOUR}",
    r"(?P<named>yesterday|today|tomorrow|overmorrow)",
    r"easter (?P<easter>-?\d+)",
    r"(?P<named>this)(?= (?:morning|afternoon|evening|noon)\b)",
    (
        rf"(?P<nearest>{WEEKDAY} (?:before|from))"
        rf"(?= (?:the )?(?:#\d|\d\d? (?:of )?{MONTH}|{MONTH}|easter))"
    ),
    rf"(?:(?P<which>this|next|coming) )?(?P<weekday>{WEEKDAY})",
    rf"week (?P<week>\d\d?){_LONG_YEAR}",
    r"(?:(?P<turn>next) )(?P<period>workday)",
    r"(?P<until>by) (?:the )?(?P<period>weekend)",  # May include or exclude the weekend.
    r"(?:(?P<turn>this|next|coming|afternext) )?(?P<period>weekend|week|month|quarter|semester|year)",
    rf"(?:(?P<edge>begin|mid|end) (?:of )?|in )(?P<year>20\d\d)(?! {UNIT}\b)",
    r"(?P<edge>begin|mid|end)",
    r"(?P<earlier>\d+ (?:workday|day|week|month)) before",  # "2 days before friday"
    rf"(?P<within>in |inside |\+ )(?P<span>{AMOUNTS})(?: hence)?(?: (?P<whole_days>time))?",
    rf"(?P<span>{AMOUNTS})(?: (?P<hence>hence|from))?",
)
DAY_GROUPS: Final = groups(DAYS)
_NAMED: Final = {"yesterday": -1, "today": 0, "this": 0, "tomorrow": 1, "overmorrow": 2}
_TURNS: Final = {None: 0, "this": 0, "next": 1, "coming": 1, "afternext": 2}
_WHOLES: Final = frozenset({"month", "quarter", "semester", "period"})
_SPANS: Final = {"month": 1, "quarter": 3, "semester": 6, "year": 12}
_WEDNESDAY, _SUNDAY = 2, 6


class Days:
    """A resolver for the calendar days that the parts of one phrase can mean, relative to `today`."""

    def __init__(
        self,
        given: Mapping[str, str],
        today: date,
        *,
        ends: bool,
        language: KeywordTable,
        weekend: frozenset[int],
    ) -> None:
        self._given = {name: text for name, text in given.items() if name in DAY_GROUPS}
        self._today, self._ends, self._language = today, ends, language
        self._weekend, self._first = weekend, _first_workday(weekend)
        if given.get("period") == "year" and given.keys() & {"month", "quarter"}:  # "15 january next year"
            self._given["year"] = str(today.year + _TURNS[self._given.pop("turn", None)])
            del self._given["period"]

    def all(self) -> tuple[date, ...]:
        """List the distinct candidate days. There are none if the phrase names no day, or an invalid one."""
        return tuple(dict.fromkeys(self._days()))

    def is_missing(self) -> bool:
        """Return whether the phrase is a date that does not exist, such as "30 february" or "31/11".

        Numbers that do not resemble a date, such as "50/50", do not count.
        """
        numbers = [int(number) for number in re.findall(r"\d+", self._given.get("figures", ""))]
        is_date = min(numbers, default=0) in range(1, 13) and not any(31 < number < 100 for number in numbers)
        match sorted(self._given.keys() - {"weekday", "year"}):
            case ["day", "month"] | ["figures"] if is_date or not numbers:
                return not any(self._dates())
        return False

    def _days(self) -> Iterator[date]:
        parts = self._given
        periods = parts.keys() & _WHOLES or parts.keys() & {"year"}
        match sorted(parts.keys() - {"which", "turn", "year", "within", "in_month", "until"}):
            case _ if parts.keys() & {"earlier", "weekof", "nearest"}:
                yield from self._beside_another()
            case ["named"]:
                yield self._today + timedelta(_NAMED[parts["named"]])
            case ["easter"]:
                yield self._from_easter(timedelta(int(parts["easter"])))
            case ["weekday"]:
                yield from self._weekday(parts.get("which"))
            case ["figures"] | ["day", "month"] | ["day"]:
                yield from self._dates()
            case ["named", "weekday"]:
                named = self._today + timedelta(_NAMED[parts["named"]])
                # Said on a Tuesday, "monday tomorrow" may mean either.
                yield from (named,) if named.weekday() == self._number() else (self._coming(), named)
            case ["figures", "weekday"] | ["day", "month", "weekday"] | ["day", "weekday"]:
                yield from self._agreed(tuple(self._dates()))
            case ["period", "weekday"] if parts["period"] == "week":
                if "turn" in parts:
                    yield self._begin(_TURNS[parts["turn"]]) + timedelta((self._number() - self._first) % 7)
                else:  # "friday week"
                    yield self._coming() + timedelta(7)
            case ["day", "period"] if parts["period"] == "month":
                yield from self._in_month(_TURNS[parts.get("turn")], int(parts["day"]))
            case ["month", "nth", "of"] | ["nth", "of", "period" | "quarter" | "semester"]:
                yield from self._nth()
            case ["month"] if not parts.keys() & {"in_month", "year"}:
                return  # On its own, "May" is usually not a month.
            case names if len(periods) == 1 and set(names) - {"edge"} == periods - {"year"}:
                yield from self._whole()
            case ["week", "weekday"]:
                mondays = tuple(self._week_of_year(int(parts["week"])))[:1]
                yield from (monday + timedelta(self._number()) for monday in mondays)
            case ["week"]:
                yield from self._week_of_year(int(parts["week"]))
            case _:
                if "span" in parts:
                    yield from self._after_span()

    # Weekdays

    def _number(self) -> int:
        return WEEKDAYS.index(self._given["weekday"])

    def _coming(self) -> date:
        """Return the next occurrence of the named weekday, which may be today."""
        return self._today + timedelta((self._number() - self._today.weekday()) % 7)

    def _weekday(self, which: str | None) -> Iterator[date]:
        coming = self._coming()
        is_today = coming == self._today
        if not is_today or which in (None, "this"):
            yield coming
        # "Next friday" can mean that of next week, and today's weekday can mean a week from today.
        this_week = (self._number() - self._first) % 7 > (self._today.weekday() - self._first) % 7
        if (is_today and which != "this") or (which == "next" and this_week):
            yield coming + timedelta(7)

    def _begin(self, weeks: int) -> date:
        """Return the first working day of the week that is `weeks` after the current one."""
        return self._today + timedelta(7 * weeks - (self._today.weekday() - self._first) % 7)

    # Dates

    def _dates(self) -> Iterator[date]:
        parts = self._given
        if "figures" in parts:
            yield from self._in_figures(parts["figures"])
        elif "month" in parts:
            yield from self._next_date(MONTHS.index(parts["month"]) + 1, int(parts["day"]), _year(parts))
        else:
            yield from self._next_day(int(parts["day"]))

    def _in_figures(self, figures: str) -> Iterator[date]:
        if figures.isdigit():
            figures = f"{figures[:4]}-{figures[4:6]}-{figures[6:]}"
        first, second, *rest = (int(number) for number in re.split(r"[-/.]", figures.rstrip(".")))
        if re.match(r"\d{4}", figures):
            yield from _day_of(first, second, rest[0])
            return
        year = (rest[0] if rest[0] > 99 else 2000 + rest[0]) if rest else None
        day_first = tuple(self._next_date(second, first, year))
        month_first = tuple(self._next_date(first, second, year))
        if "." in figures:
            yield from day_first
        elif self._language.month_leads:
            yield from month_first or day_first
        elif self._language.month_first:
            yield from day_first + month_first
        else:
            yield from day_first or month_first

    def _next_date(self, month: int, day: int, year: int | None) -> Iterator[date]:
        """Yield the date if it exists. Without a year, it is the next occurrence."""
        if year is None:
            year = self._today.year + ((month, day) < (self._today.month, self._today.day))
        yield from _day_of(year, month, day)

    def _next_day(self, day: int) -> Iterator[date]:
        """Yield the next "15th", or two candidates if that is today or this month is too short."""
        if day >= self._today.day:
            this_month = self._in_month(0, day)
            yield from this_month or self._in_month(0, -1 if 28 < day <= 31 else 0)
            if this_month and day > self._today.day:
                return
        yield from self._in_month(1, day)

    def _agreed(self, dates: tuple[date, ...]) -> Iterator[date]:
        """Yield the first date on the named weekday, or else the nearest such weekday and the first date."""
        matching = [day for day in dates if day.weekday() == self._number()]
        if matching or not dates:
            yield from matching[:1]
            return
        behind = (dates[0].weekday() - self._number()) % 7
        yield dates[0] - timedelta(behind) if behind < 4 else dates[0] + timedelta(7 - behind)
        yield dates[0]

    def _from_easter(self, later: timedelta) -> date:
        """Return the next day that is `offset` after Easter Sunday."""
        from dateutil.easter import easter

        this_year = easter(self._today.year) + later
        return this_year if this_year >= self._today else easter(self._today.year + 1) + later

    # Weeks, months and years

    def _in_month(self, ahead: int, day: int) -> tuple[date, ...]:
        first = _first_of(_month(self._today) + ahead)
        return _day_of(first.year, first.month, day)

    def _named_days(self) -> tuple[date, date]:
        """Return the first and last day of the named month, quarter, half-year or year."""
        parts, today = self._given, self._today
        named = next((name for name in ("month", "quarter", "semester") if name in parts), None)
        if named:
            length = _SPANS[named]
            month = MONTHS.index(parts["month"]) if named == "month" else (int(parts[named]) - 1) * length
            year = _year(parts) or today.year + (month + length < today.month)
            first_month = year * 12 + month
        elif "year" in parts:
            length, first_month = 12, int(parts["year"]) * 12
        else:
            length = _SPANS[parts["period"]]
            first_month = (_month(today) // length + _TURNS[parts.get("turn")]) * length
        return _first_of(first_month), _first_of(first_month + length) - timedelta(1)

    def _nth(self) -> Iterator[date]:
        parts = self._given
        if parts.get("period", "month") not in _SPANS:
            return
        first, last = self._named_days()
        days = [first + timedelta(ahead) for ahead in range((last - first).days + 1)]
        if parts["of"] in WEEKDAYS:
            days = [day for day in days if day.weekday() == WEEKDAYS.index(parts["of"])]
        elif parts["of"] == "workday":
            days = [day for day in days if day.weekday() not in self._weekend]
        position = len(days) if parts["nth"] == "last" else int(parts["nth"][1:])
        chosen = days[position - 1 : position]
        if chosen and chosen[0] < self._today and "month" in parts and "year" not in parts:
            parts["year"] = str(first.year + 1)
            yield from self._nth()
            return
        yield from chosen

    def _whole(self) -> Iterator[date]:
        """Yield the days that a week, month or year can stand for: its end for a deadline, or its start."""
        parts = self._given
        edge = parts.get("edge")
        match parts.get("period"):
            case "workday":
                yield spans("1 workday")[0].after(self._today, self._weekend)
            case "week":
                yield from self._week(_TURNS[parts.get("turn")], edge)
            case "weekend":
                weekend = self._begin(1) - timedelta(1 if self._ends or edge == "end" else len(self._weekend))
                if "until" in parts and self._ends:  # "By the weekend" can mean before it or at its end.
                    yield weekend - timedelta(len(self._weekend))
                yield from (weekend, weekend + timedelta(7)) if parts.get("turn") == "next" else (weekend,)
            case _:
                first, last = self._named_days()
                if edge == "mid":
                    yield first.replace(day=15) if first.month == last.month else first + (last - first) // 2
                    return
                if parts.get("in_month") == "by" and self._ends:  # "By april" can also mean before April.
                    yield first - timedelta(1)
                is_now = first <= self._today and "month" not in parts
                if edge == "begin" or (edge is None and not (self._ends and is_now)):
                    yield first
                if edge == "end" or (edge is None and self._ends):
                    yield last

    def _week(self, turn: int, edge: str | None) -> Iterator[date]:
        first = self._begin(turn)
        last = first + timedelta(_SUNDAY - len(self._weekend))
        if edge == "mid":
            yield first + timedelta(2)
        elif edge == "end" or (self._ends and edge is None and not turn):
            yield from (last, first + timedelta(_SUNDAY))
        else:
            yield first
            if self._ends and edge is None:
                yield from (first + timedelta(_WEDNESDAY), last)

    def _week_of_year(self, number: int) -> Iterator[date]:
        year = _year(self._given) or self._today.isocalendar().year
        try:
            monday = date.fromisocalendar(year, number, 1)
            if monday + timedelta(_SUNDAY) < self._today and "year" not in self._given:
                monday = date.fromisocalendar(year + 1, number, 1)
        except ValueError:
            return
        yield monday
        if self._ends:
            yield monday + timedelta(_SUNDAY)

    # Days relative to another day

    def _beside_another(self) -> Iterator[date]:
        """Resolve "2 days before X", "the week of X" and "the friday before X"."""
        parts = dict(self._given)
        earlier, nearest = parts.pop("earlier", None), parts.pop("nearest", "").split()
        parts.pop("weekof", None)
        for day in self._others(parts):
            if earlier:
                yield from (
                    offset.before(day, self._weekend) for offset in spans(earlier) if not offset.seconds
                )
            elif nearest:
                later = WEEKDAYS.index(nearest[0]) - day.weekday()
                yield day + timedelta((later - 1) % 7 + 1 if nearest[1] == "from" else (later % 7) - 7)
            else:
                monday = day - timedelta(day.weekday())
                yield from (monday, monday + timedelta(_SUNDAY)) if self._ends else (monday,)

    def _after_span(self) -> Iterator[date]:
        parts = dict(self._given)
        rest = {
            name: text
            for name, text in parts.items()
            if name not in ("span", "within", "hence", "whole_days")
        }
        offsets = spans(parts["span"])
        if not rest:
            if parts.get("hence") != "from":
                yield from (
                    offset.after(self._today, self._weekend) for offset in offsets if not offset.seconds
                )
            return
        for offset in offsets:
            if offset.seconds:
                return
            target = offset.after(self._today, self._weekend)
            if rest.keys() == {"day"} and offset.months:
                yield from _day_of(target.year, target.month, int(rest["day"]))
            elif rest.keys() == {"weekday"}:
                # "Friday in two weeks" is either in that week, or two weeks after the coming Friday.
                if "within" in parts:
                    yield target + timedelta(self._number() - target.weekday())
                yield offset.after(self._coming(), self._weekend)
            elif parts.get("hence") == "from" or rest.keys() == {"named"}:  # "a week tomorrow"
                yield from (offset.after(day, self._weekend) for day in self._others(rest))

    def _others(self, given: Mapping[str, str]) -> tuple[date, ...]:
        return Days(given, self._today, ends=self._ends, language=self._language, weekend=self._weekend).all()


def _year(given: Mapping[str, str]) -> int | None:
    year = given.get("year")
    return None if year is None else int(year) + (2000 if len(year) == 2 else 0)


def _month(day: date) -> int:
    """Return the number of months from January of the year 0 to the month of a day."""
    return day.year * 12 + day.month - 1


def _first_of(month: int) -> date:
    return date(month // 12, month % 12 + 1, 1)


def _day_of(year: int, month: int, day: int) -> tuple[date, ...]:
    """Return a tuple of that date, or an empty one if it does not exist. Day -1 is the month's last."""
    if not 1970 <= year <= 9999 or not 1 <= month <= 12:
        return ()
    length = monthrange(year, month)[1]
    number = length if day == -1 else day
    return (date(year, month, number),) if 1 <= number <= length else ()


def _first_workday(weekend: frozenset[int]) -> int:
    """Return the first weekday after the weekend, where Monday is 0."""
    return next(day % 7 for day in range(7, 14) if day % 7 not in weekend and (day - 1) % 7 in weekend)
