"""Which day is meant: "next fri", "12 dec", "last fri of month", "end month", in terms of the grammar.

The parts of a phrase have the names of the groups in `DAYS`. Where people differ, several days come back.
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
    rf"(?P<nth>#\d\d?) (?P<of>{WEEKDAY}) (?:of|in)",  # there is no sixth one
    rf"q(?P<quarter>[1-4]){_LONG_YEAR}",
    rf"#(?P<semester>[12]) semester{_LONG_YEAR}",
    rf"(?P<weekof>weekof)(?= (?:the )?(?:#?\d|{MONTH} (?:the )?#?\d))",  # "the week of march 8"
    rf"(?:#|the )(?P<day>\d\d?){_NO_HOUR}",
    r"(?P<named>yesterday|today|tomorrow|overmorrow)",
    r"easter (?P<easter>-?\d+)",
    r"(?P<named>this)(?= (?:morning|afternoon|evening|noon)\b)",
    rf"(?P<nearest>{WEEKDAY} (?:before|from))(?= (?:the )?(?:#\d|\d\d? (?:of )?{MONTH}|{MONTH}|easter))",
    rf"(?:(?P<which>this|next|coming) )?(?P<weekday>{WEEKDAY})",
    rf"week (?P<week>\d\d?){_LONG_YEAR}",
    r"(?:(?P<turn>next) )(?P<period>workday)",
    r"(?P<until>by) (?:the )?(?P<period>weekend)",  # with it or before it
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
    """The days that the parts of one phrase may mean, seen from `today`."""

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
        """Each once; none where no day is named, or one that the calendar does not have."""
        return tuple(dict.fromkeys(self._days()))

    def is_missing(self) -> bool:
        """Whether it is a date that no calendar has: "30 february", "31/11". But "50/50" is no date."""
        numbers = [int(number) for number in re.findall(r"\d+", self._given.get("figures", ""))]
        is_date = min(numbers, default=0) in range(1, 13) and not any(31 < number < 100 for number in numbers)
        match sorted(self._given.keys() - {"weekday", "year"}):
            case ["day", "month"] | ["figures"] if is_date or not numbers:
                return not any(self._dates())
        return False

    def _days(self) -> Iterator[date]:
        given = self._given
        whole = given.keys() & _WHOLES or given.keys() & {"year"}
        match sorted(given.keys() - {"which", "turn", "year", "within", "in_month", "until"}):
            case _ if given.keys() & {"earlier", "weekof", "nearest"}:
                yield from self._beside_another()
            case ["named"]:
                yield self._today + timedelta(_NAMED[given["named"]])
            case ["easter"]:
                yield self._from_easter(timedelta(int(given["easter"])))
            case ["weekday"]:
                yield from self._weekday(given.get("which"))
            case ["figures"] | ["day", "month"] | ["day"]:
                yield from self._dates()
            case ["named", "weekday"]:
                named = self._today + timedelta(_NAMED[given["named"]])
                # Said on a Tuesday, "monday tomorrow" may mean either.
                yield from (named,) if named.weekday() == self._number() else (self._coming(), named)
            case ["figures", "weekday"] | ["day", "month", "weekday"] | ["day", "weekday"]:
                yield from self._agreed(tuple(self._dates()))
            case ["period", "weekday"] if given["period"] == "week":
                if "turn" in given:
                    yield self._begin(_TURNS[given["turn"]]) + timedelta((self._number() - self._first) % 7)
                else:  # "friday week"
                    yield self._coming() + timedelta(7)
            case ["day", "period"] if given["period"] == "month":
                yield from self._in_month(_TURNS[given.get("turn")], int(given["day"]))
            case ["month", "nth", "of"] | ["nth", "of", "period" | "quarter" | "semester"]:
                yield from self._nth()
            case ["month"] if not given.keys() & {"in_month", "year"}:
                return  # "May" is more often no month at all.
            case names if len(whole) == 1 and set(names) - {"edge"} == whole - {"year"}:
                yield from self._whole()
            case ["week", "weekday"]:
                mondays = tuple(self._week_of_year(int(given["week"])))[:1]
                yield from (monday + timedelta(self._number()) for monday in mondays)
            case ["week"]:
                yield from self._week_of_year(int(given["week"]))
            case _:
                if "span" in given:
                    yield from self._after_span()

    # A weekday

    def _number(self) -> int:
        return WEEKDAYS.index(self._given["weekday"])

    def _coming(self) -> date:
        """The next such weekday, today included."""
        return self._today + timedelta((self._number() - self._today.weekday()) % 7)

    def _weekday(self, which: str | None) -> Iterator[date]:
        coming = self._coming()
        is_today = coming == self._today
        if not is_today or which in (None, "this"):
            yield coming
        # "Next friday" is the one of next week to some, and today's own weekday may be a week away.
        this_week = (self._number() - self._first) % 7 > (self._today.weekday() - self._first) % 7
        if (is_today and which != "this") or (which == "next" and this_week):
            yield coming + timedelta(7)

    def _begin(self, weeks: int) -> date:
        """The first working day of this week, or of one so many weeks later."""
        return self._today + timedelta(7 * weeks - (self._today.weekday() - self._first) % 7)

    # A date

    def _dates(self) -> Iterator[date]:
        given = self._given
        if "figures" in given:
            yield from self._in_figures(given["figures"])
        elif "month" in given:
            yield from self._next_date(MONTHS.index(given["month"]) + 1, int(given["day"]), _year(given))
        else:
            yield from self._next_day(int(given["day"]))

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
        """That date. Without a year it is the next time that it comes."""
        if year is None:
            year = self._today.year + ((month, day) < (self._today.month, self._today.day))
        yield from _day_of(year, month, day)

    def _next_day(self, day: int) -> Iterator[date]:
        """ "The 15th": the next one, or both where that is today or this month is too short."""
        if day >= self._today.day:
            this_month = self._in_month(0, day)
            yield from this_month or self._in_month(0, -1 if 28 < day <= 31 else 0)
            if this_month and day > self._today.day:
                return
        yield from self._in_month(1, day)

    def _agreed(self, dates: tuple[date, ...]) -> Iterator[date]:
        """The date that is such a weekday; where none is, the date and the nearest such weekday."""
        fitting = [day for day in dates if day.weekday() == self._number()]
        if fitting or not dates:
            yield from fitting[:1]
            return
        behind = (dates[0].weekday() - self._number()) % 7
        yield dates[0] - timedelta(behind) if behind < 4 else dates[0] + timedelta(7 - behind)
        yield dates[0]

    def _from_easter(self, later: timedelta) -> date:
        """The next day that is so long after Easter."""
        from dateutil.easter import easter

        this_year = easter(self._today.year) + later
        return this_year if this_year >= self._today else easter(self._today.year + 1) + later

    # Weeks, months and years

    def _in_month(self, ahead: int, day: int) -> tuple[date, ...]:
        first = _first_of(_month(self._today) + ahead)
        return _day_of(first.year, first.month, day)

    def _named_days(self) -> tuple[date, date]:
        """The first and the last day of the month, quarter or year that is named."""
        given, today = self._given, self._today
        named = next((name for name in ("month", "quarter", "semester") if name in given), None)
        if named:
            length = _SPANS[named]
            month = MONTHS.index(given["month"]) if named == "month" else (int(given[named]) - 1) * length
            year = _year(given) or today.year + (month + length < today.month)
            begins = year * 12 + month
        elif "year" in given:
            length, begins = 12, int(given["year"]) * 12
        else:
            length = _SPANS[given["period"]]
            begins = (_month(today) // length + _TURNS[given.get("turn")]) * length
        return _first_of(begins), _first_of(begins + length) - timedelta(1)

    def _nth(self) -> Iterator[date]:
        given = self._given
        if given.get("period", "month") not in _SPANS:
            return
        first, last = self._named_days()
        days = [first + timedelta(ahead) for ahead in range((last - first).days + 1)]
        if given["of"] in WEEKDAYS:
            days = [day for day in days if day.weekday() == WEEKDAYS.index(given["of"])]
        elif given["of"] == "workday":
            days = [day for day in days if day.weekday() not in self._weekend]
        place = len(days) if given["nth"] == "last" else int(given["nth"][1:])
        chosen = days[place - 1 : place]
        if chosen and chosen[0] < self._today and "month" in given and "year" not in given:
            given["year"] = str(first.year + 1)
            yield from self._nth()
            return
        yield from chosen

    def _whole(self) -> Iterator[date]:
        """The days that a whole week, month or year may mean. For what ends it is the last day, else the first."""
        given = self._given
        edge = given.get("edge")
        match given.get("period"):
            case "workday":
                yield spans("1 workday")[0].after(self._today, self._weekend)
            case "week":
                yield from self._week(_TURNS[given.get("turn")], edge)
            case "weekend":
                weekend = self._begin(1) - timedelta(1 if self._ends or edge == "end" else len(self._weekend))
                if "until" in given and self._ends:  # it may be before or after it
                    yield weekend - timedelta(len(self._weekend))
                yield from (weekend, weekend + timedelta(7)) if given.get("turn") == "next" else (weekend,)
            case _:
                first, last = self._named_days()
                if edge == "mid":
                    yield first.replace(day=15) if first.month == last.month else first + (last - first) // 2
                    return
                if given.get("in_month") == "by" and self._ends:  # "by april" may be before it
                    yield first - timedelta(1)
                is_now = first <= self._today and "month" not in given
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

    # Beside another day

    def _beside_another(self) -> Iterator[date]:
        """So long before a day, the week in which it lies, or the nearest friday."""
        given = dict(self._given)
        earlier, nearest = given.pop("earlier", None), given.pop("nearest", "").split()
        given.pop("weekof", None)
        for day in self._others(given):
            if earlier:
                yield from (
                    length.before(day, self._weekend) for length in spans(earlier) if not length.seconds
                )
            elif nearest:
                later = WEEKDAYS.index(nearest[0]) - day.weekday()
                yield day + timedelta((later - 1) % 7 + 1 if nearest[1] == "from" else (later % 7) - 7)
            else:
                monday = day - timedelta(day.weekday())
                yield from (monday, monday + timedelta(_SUNDAY)) if self._ends else (monday,)

    def _after_span(self) -> Iterator[date]:
        given = dict(self._given)
        rest = {
            name: text
            for name, text in given.items()
            if name not in ("span", "within", "hence", "whole_days")
        }
        lengths = spans(given["span"])
        if not rest:
            if given.get("hence") != "from":
                yield from (
                    length.after(self._today, self._weekend) for length in lengths if not length.seconds
                )
            return
        for length in lengths:
            if length.seconds:
                return
            then = length.after(self._today, self._weekend)
            if rest.keys() == {"day"} and length.months:
                yield from _day_of(then.year, then.month, int(rest["day"]))
            elif rest.keys() == {"weekday"}:
                # "Friday in two weeks" is the one of that week, or two weeks after the coming one.
                if "within" in given:
                    yield then + timedelta(self._number() - then.weekday())
                yield length.after(self._coming(), self._weekend)
            elif given.get("hence") == "from" or rest.keys() == {"named"}:  # "a week tomorrow"
                yield from (length.after(day, self._weekend) for day in self._others(rest))

    def _others(self, given: Mapping[str, str]) -> tuple[date, ...]:
        """The days of another phrase."""
        return Days(given, self._today, ends=self._ends, language=self._language, weekend=self._weekend).all()


def _year(given: Mapping[str, str]) -> int | None:
    year = given.get("year")
    return None if year is None else int(year) + (2000 if len(year) == 2 else 0)


def _month(day: date) -> int:
    """Its month, counted from the year 0."""
    return day.year * 12 + day.month - 1


def _first_of(month: int) -> date:
    return date(month // 12, month % 12 + 1, 1)


def _day_of(year: int, month: int, day: int) -> tuple[date, ...]:
    """That day of the month (-1: its last). Empty if the month has no such day."""
    if not 1970 <= year <= 9999 or not 1 <= month <= 12:
        return ()
    length = monthrange(year, month)[1]
    number = length if day == -1 else day
    return (date(year, month, number),) if 1 <= number <= length else ()


def _first_workday(weekend: frozenset[int]) -> int:
    """The weekday on which people begin to work."""
    return next(day % 7 for day in range(7, 14) if day % 7 not in weekend and (day - 1) % 7 in weekend)
