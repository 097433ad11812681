"""Creation and editing of a series from the arguments of a command (docs/reference/typing.md)."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from typing import Final

from bot.dates import DayBoundary
from bot.dates.durations import to_grammar_terms_per_language
from bot.dates.keywords import WEEKDAYS
from bot.dates.moving import move_rule_to_day, move_series
from bot.dates.predicates import is_date, is_unambiguous_date, parse_series_length
from bot.dates.recurrence import Recurrence, fill_in_recurrence_day, find_first_occurrence, parse_recurrence
from bot.dates.rrule import Frequency, RRule, validate_rule
from bot.dates.rule_changes import RuleChange, keep_time_of_day
from bot.dates.series import (
    Breaks,
    DayRange,
    Series,
    describe_breaks,
    format_day,
    list_remaining_breaks,
    subtract_days,
)
from bot.dates.series_phrase import SeriesPhrase
from bot.dates.timezones import get_timezone, local_to_utc, to_local_date
from bot.errors import CommandError, ParseError, invalid_argument_error
from bot.framework.context import CommandContext
from bot.framework.params import CLEARED
from bot.framework.series import SeriesEdit
from bot.frozen import frozen
from bot.i18n import Code, LazyText, ShortDateTime, Text
from bot.i18n.input_words import make_keyword_set
from bot.parse.date_ranges import names_last_day, parse_date_range
from bot.parse.dates import (
    has_time_of_day,
    list_date_candidates,
    parse_datetime_argument,
    parse_plausible_date,
)
from bot.parse.lists import parse_list
from bot.parse.values import ArgumentConversionError
from bot.ports.store import Transaction

MAX_BREAKS: Final = 20
"""The most breaks that a series or a group can have ahead. Their descriptions list them all."""
NO_OCCURRENCE_TEXT: Final = Text("This schedule does not match any future date. Please choose a different day.")
NO_DATE_LEFT_TEXT: Final = Text("This change would leave no future date. To end the series, cancel it instead.")
_REMOVAL_KEYWORDS: Final = make_keyword_set("never none off no")


def make_series[T: Transaction](
    ctx: CommandContext[T], phrase: SeriesPhrase, timezone: str, *, field: str, first_day: date | None = None
) -> Series:
    """Build a new series. Unless a first day is given, it begins with the rule's next occurrence.

    Args:
        ctx: The caller, in whose calendar words such as "today" are read.
        phrase: The series as it was typed.
        timezone: The time zone of the series' owner.
        field: The parameter that errors refer to.
        first_day: The first day, if the command has another parameter for it.

    Raises:
        CommandError: A day is invalid, the series ends before it starts, or it has no future occurrence.
    """
    recurrence = phrase.recurrence
    timezone = recurrence.parsed_rule.timezone or timezone
    argument = _DayArgument(ctx, field, str(phrase))
    if phrase.starts:
        typed_day = argument.parse_day(phrase.starts)
        if first_day not in (None, typed_day):
            raise argument.make_error(Text("Two different first days were given. Remove one of them."))
        first_day = typed_day
    last_day = argument.parse_end(phrase, first_day, timezone) if phrase.until else None
    if first_day is None:
        series = _start_now(recurrence, ctx.now, timezone)
        if series is None or series.first_day > (last_day or date.max):
            raise argument.make_error(NO_OCCURRENCE_TEXT)
    else:
        series = Series(_fill_in_day(recurrence, first_day, timezone), first_day)
    series = replace(series, last_day=last_day, has_implied_day=recurrence.parsed_rule.takes_day_from_first_occurrence)
    _require_occurrence(argument, series, timezone, NO_OCCURRENCE_TEXT)
    return series


def edit_series[T: Transaction](
    ctx: CommandContext[T], series: Series, edit: SeriesEdit, timezone: str, *, has_whole_days: bool = False
) -> Series:
    """Return the series with the given parameters changed, and everything else as it was.

    A day means the occurrence that the caller sees on that day, unless the series `has_whole_days`. The API
    takes days as it returns them, in the series' own calendar.

    Raises:
        CommandError: A day is invalid, the series would end before it starts, or no occurrence would be left.
    """
    if not edit.edited_series_fields:
        return series
    if edit.every is CLEARED:
        raise invalid_argument_error("every", NO_DATE_LEFT_TEXT)
    former = series
    if edit.every is not None:
        series = _apply_rule(ctx, series, edit.every, timezone, field="every")
    is_converted = not (has_whole_days or ctx.is_api_client) and series.find_time_on(series.first_day, timezone)
    calendar = _Calendar(series, timezone, ctx.locale.timezone if is_converted else None)
    first_day = _DayArgument(ctx, "starts", edit.starts).parse_day(edit.starts) if edit.starts else None
    if first_day:
        series = _move_first_day(series, calendar.to_own_day(first_day), timezone)
    if edit.unskip:  # It names the days that the editor has seen, which are still those of the former rule.
        breaks = remove_breaks(
            ctx, series.breaks, edit.unskip, calendar.typed_timezone, field="unskip", to_own_days=calendar.to_own_days
        )
        series = replace(series, breaks=breaks)
    series = _carry_over(RuleChange(former, series, timezone), edit.every, ctx.now)
    if edit.until is CLEARED:
        series = replace(series, last_day=None)
    elif edit.until:
        last_day = _DayArgument(ctx, "until", edit.until).parse_last_day(edit.until, first_day)
        series = replace(series, last_day=calendar.to_own_day(last_day))
    series = _edit_breaks(ctx, series, edit, calendar)
    _require_occurrence(_DayArgument(ctx, edit.edited_series_fields[0], ""), series, timezone, NO_DATE_LEFT_TEXT)
    return series


def apply_series_phrase[T: Transaction](
    ctx: CommandContext[T], series: Series, phrase: SeriesPhrase, timezone: str, *, field: str
) -> Series:
    """Give a series a new rule, and the first and last day if the phrase names them.

    What the rule leaves open stays: "every thursday" keeps the time, and "every 2 weeks" also the weekday. Its
    exceptions and its last date follow to the new days.

    Raises:
        CommandError: A day is invalid.
    """
    edited = _apply_rule(ctx, series, phrase, timezone, field=field)
    return _carry_over(RuleChange(series, edited, timezone), phrase, ctx.now)


def _carry_over(change: RuleChange, phrase: SeriesPhrase | None, now: datetime) -> Series:
    """Let the exceptions follow. A last day that was typed stays, even if it is the former one."""
    series = change.carry_over(now)
    return replace(series, last_day=change.series.last_day) if phrase and phrase.until else series


def _apply_rule[T: Transaction](
    ctx: CommandContext[T], series: Series, phrase: SeriesPhrase, timezone: str, *, field: str
) -> Series:
    argument = _DayArgument(ctx, field, str(phrase))
    new = phrase.recurrence.parsed_rule
    is_picked = bool(phrase.starts) and _is_picked_time(ctx, new, timezone)
    if phrase.starts:
        first_day = argument.parse_day(phrase.starts)
        if is_picked:
            own_timezone = series.recurrence.parsed_rule.timezone
            new, first_day = _convert_picked_time(new, first_day, ctx.locale.timezone, own_timezone, timezone)
        series = _move_first_day(series, first_day, timezone)
    if phrase.until:
        last_day = argument.parse_end(phrase, series.first_day if phrase.starts else None, timezone)
        argument.require_order(series.first_day, last_day)
        series = replace(series, last_day=last_day)
    old = series.recurrence.parsed_rule
    new = keep_time_of_day(old, new)
    if new.takes_day_from_first_occurrence and new.freq is old.freq and not is_picked:
        new = replace(old, interval=new.interval, hours=new.hours, minute=new.minute, timezone=new.timezone)
    else:
        series = replace(series, has_implied_day=new.takes_day_from_first_occurrence)
    try:
        recurrence = _fill_in_day(Recurrence(new.serialize()), series.first_day, new.timezone or timezone)
        validate_rule(recurrence.parsed_rule)
    except ParseError as error:  # Some monthly rules allow only one time of day.
        raise argument.make_error(error.text) from error
    return replace(series, recurrence=recurrence)


def _is_picked_time[T: Transaction](ctx: CommandContext[T], rule: RRule, timezone: str) -> bool:
    """Return whether a page has derived a rule from one time on the editor's clock, so that nobody chose its zone."""
    is_single = len(rule.hours) == 1 and len(rule.weekdays) + len(rule.month_days) <= 1
    return is_single and (rule.timezone or timezone) == ctx.locale.timezone and is_on_page(ctx)


def is_on_page[T: Transaction](ctx: CommandContext[T]) -> bool:
    """Return whether the caller uses a page, whose menu of schedules is derived from a date in their time zone."""
    return ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages and not ctx.is_api_client


def _convert_picked_time(
    rule: RRule, day: date, editor_timezone: str, rule_timezone: str, owner_timezone: str
) -> tuple[RRule, date]:
    """Return the same rule and first day on a series' own clock, which is its rule's or else its owner's."""
    instant = local_to_utc(datetime.combine(day, time(*rule.times_of_day[0])), editor_timezone)
    local = instant.astimezone(get_timezone(rule_timezone or owner_timezone))
    rule = replace(rule, hours=(local.hour,), minute=local.minute, timezone=rule_timezone)
    return (rule if local.date() == day else move_rule_to_day(rule, local.date())), local.date()


def change_time_of_day(series: Series, text: str, *, field: str) -> Series:
    """Give a series the time of day in a text such as "16:00", and keep its days.

    Raises:
        CommandError: The time is ambiguous, or the series is hourly.
    """
    rule = series.recurrence.parsed_rule
    try:
        daily = parse_recurrence(f"daily {text}").parsed_rule
        rule = validate_rule(
            replace(rule, hours=daily.hours, minute=daily.minute, timezone=daily.timezone or rule.timezone)
        )
    except ParseError as error:
        advice = Text("Enter the whole schedule, such as {example}.", example=Code(Text("every tuesday 14:00")))
        raise invalid_argument_error(field, advice) from error
    return replace(series, recurrence=Recurrence(rule.serialize()))


def move_with_later_dates(
    series: Series, old: datetime, new: datetime, timezone: str, now: datetime, *, field: str
) -> Series:
    """Move an occurrence and all later ones, or raise `CommandError` if the new time does not tell how."""
    moved = move_series(series, old, new, timezone, now)
    if moved is None:
        text = Text(
            "This series cannot continue from {time}. Choose another time, or enter a schedule such as {example}.",
            time=ShortDateTime(new),
            example=Code(Text("every tuesday 14:00")),
        )
        raise invalid_argument_error(field, text, offers_edit=True)
    return moved


def parse_pause[T: Transaction](ctx: CommandContext[T], text: str, timezone: str, *, field: str) -> DayRange:
    """Parse the days of a pause: "21 dec to 3 jan", "next week", or only its last day if it begins at once.

    Raises:
        CommandError: A day is invalid, or the pause has no end, ends before it starts or is over.
    """
    argument = _DayArgument(ctx, field, text)
    first_text, last_text = parse_date_range(text, periods=True) or ("", text)
    if not is_date(last_text):
        example = Code(Text("21 dec to 3 jan"))
        raise argument.make_error(
            Text("Enter the first and last day of the pause, such as {example}.", example=example)
        )
    today = to_local_date(ctx.now, timezone)
    first = argument.parse_day(first_text) if first_text else today
    if last_text == first_text and not is_unambiguous_date(last_text):
        # As a deadline, "next week" is ambiguous. As a period, it lasts to its latest meaning.
        ends = list_date_candidates(last_text, ctx.locale, ctx.now, DayBoundary.END)
        last = max(to_local_date(end.instant, ctx.locale.timezone) for _, end in ends)
    else:
        last = argument.parse_last_day(last_text, first)
    argument.require_upcoming(last, today)
    argument.require_order(first, last)
    return DayRange(first, last)


def parse_breaks[T: Transaction](ctx: CommandContext[T], text: str, timezone: str, *, field: str) -> list[DayRange]:
    """Parse new breaks: "25 dec", "until friday" or "21 dec to 3 jan, 26 march to 5 april".

    Raises:
        CommandError: A day is invalid, or a break is over.
    """
    argument = _DayArgument(ctx, field, text)
    breaks = argument.parse_ranges(timezone)
    for days in breaks:
        argument.require_upcoming(days.last, to_local_date(ctx.now, timezone))
    return breaks


def add_breaks(series: Series, added: Iterable[DayRange], today: date, *, field: str) -> Series:
    """Return a series with more breaks, or raise `CommandError` if they would be too many."""
    series = series.with_breaks(added, today)
    require_break_limit(series.breaks, field=field)
    return series


def remove_breaks[T: Transaction](
    ctx: CommandContext[T],
    breaks: Breaks,
    text: str,
    timezone: str,
    *,
    field: str,
    to_own_days: Callable[[DayRange], DayRange] = lambda days: days,
) -> Breaks:
    """Return breaks without the days in a text such as "18 dec, 28 dec to 3 jan".

    Days that name a break exactly remove only that one, and leave a skipped date within it. An empty text
    stands for the current or next break. `to_own_days` converts typed days to the calendar of the breaks.

    Raises:
        CommandError: A day is invalid or in no break, or splitting the breaks would make them too many.
    """
    argument = _DayArgument(ctx, field, text)
    today = to_local_date(ctx.now, timezone)
    for typed in argument.parse_ranges(timezone) if text else list_remaining_breaks(breaks, today)[:1]:
        days = to_own_days(typed) if text else typed
        rest = subtract_days(breaks, days)
        if rest == breaks:
            raise argument.make_error(Text("There is no break {period}. Choose other days.", period=typed.describe()))
        is_whole_pause = days in breaks and not days.is_single_day
        breaks = tuple(other for other in breaks if other != days) if is_whole_pause else rest
    require_break_limit(list_remaining_breaks(breaks, today), field=field)
    return breaks


def require_break_limit(breaks: Breaks, *, field: str) -> None:
    """Raise `CommandError` if there are more than `MAX_BREAKS`."""
    if len(breaks) > MAX_BREAKS:
        text = Text("At most {maximum} breaks can be planned. Remove one first.", maximum=MAX_BREAKS)
        raise invalid_argument_error(field, text, offers_edit=True)


def get_next_occurrence(series: Series, now: datetime, timezone: str, holidays: Breaks, *, field: str) -> datetime:
    """Return the first occurrence of a new or edited series that is not before `now`.

    Raises:
        CommandError: None is left, or the group's holiday covers them all.
    """
    after = now - datetime.resolution
    if occurrence := series.find_next(after, timezone, holidays):
        return occurrence
    text = NO_OCCURRENCE_TEXT
    if series.find_next(after, timezone, holidays=()):
        period = describe_breaks(list_remaining_breaks(holidays, series.get_day(now, timezone)))
        text = Text("The group is paused {period}, which leaves no date. Choose a later last day.", period=period)
    raise invalid_argument_error(field, text, offers_edit=True)


def _start_now(recurrence: Recurrence, now: datetime, timezone: str) -> Series | None:
    """Build the series that begins with a rule's next occurrence, or return None if there is none.

    Its first day is as early as possible, so that it does not hold back another rule after an edit.
    """
    first = find_first_occurrence(recurrence, timezone, now)
    if first is None:
        return None
    local = first.astimezone(get_timezone(timezone))
    if recurrence.parsed_rule.freq is Frequency.HOURLY:
        return Series(recurrence, local.date(), first_hour=local.hour)
    today = to_local_date(now, timezone)
    series = Series(_fill_in_day(recurrence, local.date(), timezone), today)
    has_passed_today = local.date() > today and series.has_occurrence_on(today, timezone)
    return replace(series, first_day=today + timedelta(days=1)) if has_passed_today else series


def _move_first_day(series: Series, day: date, timezone: str) -> Series:
    """Give a series another first day. "Quarterly" then repeats on that day, but "every Monday" keeps its own."""
    if not series.has_implied_day:
        return replace(series, first_day=day)
    rule = replace(series.recurrence.parsed_rule, weekdays=(), months=(), month_days=(), set_position=0)
    recurrence = _fill_in_day(Recurrence(rule.serialize()), day, rule.timezone or timezone)
    return replace(series, recurrence=recurrence, first_day=day)


def _fill_in_day(recurrence: Recurrence, day: date, timezone: str) -> Recurrence:
    return fill_in_recurrence_day(recurrence, timezone, local_to_utc(datetime.combine(day, time()), timezone))


def _require_occurrence[T: Transaction](
    argument: _DayArgument[T], series: Series, timezone: str, error_text: Text
) -> None:
    if series.last_day is not None:
        argument.require_order(series.first_day, series.last_day)
    if series.find_next(argument.ctx.now - datetime.resolution, timezone, holidays=()) is None:
        raise argument.make_error(error_text)


def _edit_breaks[T: Transaction](
    ctx: CommandContext[T], series: Series, edit: SeriesEdit, calendar: _Calendar
) -> Series:
    """Add or end pauses and skips."""
    today = series.get_day(ctx.now, calendar.timezone)
    if edit.pause.casefold() in _REMOVAL_KEYWORDS:
        ended = list_remaining_breaks(series.pauses, today) or list_remaining_breaks(series.breaks, today)
        series = replace(series, breaks=tuple(days for days in series.breaks if days not in ended))
    elif edit.pause:
        pause = parse_pause(ctx, edit.pause, calendar.typed_timezone, field="pause")
        series = add_breaks(series, [calendar.to_own_days(pause)], today, field="pause")
    if edit.skip.casefold() in _REMOVAL_KEYWORDS:
        series = replace(series, breaks=series.pauses)
    elif edit.skip:
        series = _skip_days(_DayArgument(ctx, "skip", edit.skip), series, calendar)
    return series


def _skip_days[T: Transaction](argument: _DayArgument[T], series: Series, calendar: _Calendar) -> Series:
    timezone = calendar.timezone
    today = series.get_day(argument.ctx.now, timezone)
    typed = parse_breaks(argument.ctx, argument.text, calendar.typed_timezone, field=argument.field)
    for days in typed:
        if days.is_single_day and not series.has_occurrence_on(calendar.to_own_day(days.first), timezone):
            text = Text(
                "There is nothing to skip on {day}. The series repeats {recurrence}.",
                day=format_day(days.first),
                recurrence=series.describe(today, timezone),
            )
            raise argument.make_error(text)
    return add_breaks(series, map(calendar.to_own_days, typed), today, field=argument.field)


@frozen
class _Calendar:
    """The conversion of the days that a member types to those of a series."""

    series: Series
    timezone: str
    """That of the series' owner."""
    member_timezone: str | None
    """None if days are taken as they are."""

    @property
    def typed_timezone(self) -> str:
        return self.member_timezone or self.timezone

    def to_own_day(self, day: date) -> date:
        return self.series.to_own_day(day, self.timezone, self.member_timezone) if self.member_timezone else day

    def to_own_days(self, days: DayRange) -> DayRange:
        return DayRange(self.to_own_day(days.first), self.to_own_day(days.last))


@frozen
class _DayArgument[T: Transaction]:
    """An argument that contains calendar days. Its errors keep all of `text`."""

    ctx: CommandContext[T]
    field: str
    text: str

    def make_error(self, text: LazyText, *suggestions: tuple[LazyText, str]) -> CommandError:
        return invalid_argument_error(self.field, text, *suggestions, offers_edit=True)

    def require_upcoming(self, day: date, today: date) -> None:
        if day < today:
            raise self.make_error(Text("{day} is in the past. Choose a later day.", day=format_day(day)))

    def require_order(self, first: date, last: date) -> None:
        if last < first:
            text = Text(
                "The last day, {last}, is before the first day, {first}. Change one of them.",
                first=format_day(first),
                last=format_day(last),
            )
            raise self.make_error(text)

    def parse_ranges(self, timezone: str) -> list[DayRange]:
        """Parse a list of single days and ranges."""
        ranges = []
        is_one_break = is_date(self.text) or all(parse_date_range(self.text) or [""])  # As in "Dec 21, 2026".
        for phrase in [self.text] if is_one_break else parse_list(self.text):
            if parse_date_range(phrase, periods=True) or names_last_day(phrase):
                ranges.append(parse_pause(self.ctx, phrase, timezone, field=self.field))
            else:
                day = self.parse_day(phrase)
                ranges.append(DayRange(day, day))
        return ranges

    def parse_end(self, phrase: SeriesPhrase, first_day: date | None, timezone: str) -> date:
        """Return a series' last day. "Every monday for 4 weeks" has four Mondays, on whichever day it is typed."""
        length = parse_series_length(phrase.until)
        if length is None:
            return self.parse_last_day(phrase.until, first_day)
        if first_day is None:
            series = _start_now(phrase.recurrence, self.ctx.now, timezone)
            if series is None:
                raise self.make_error(NO_OCCURRENCE_TEXT)
            first_day = series.first_day
        return length.add_to_date(first_day, frozenset()) - timedelta(days=1)

    def parse_last_day(self, phrase: str, first_day: date | None) -> date:
        """Parse a last day. In "starting monday until friday", it is the Friday after that Monday."""
        if first_day is not None and first_day > to_local_date(self.ctx.now, self.ctx.locale.timezone):
            for term in to_grammar_terms_per_language(phrase):
                if term in WEEKDAYS:
                    return first_day + timedelta(days=(WEEKDAYS.index(term) - first_day.weekday()) % 7)
        return self.parse_day(phrase, DayBoundary.END)

    def parse_day(self, phrase: str, boundary: DayBoundary = DayBoundary.FIRST_DAY) -> date:
        now = self.ctx.now
        locale = self.ctx.locale
        try:
            instant = parse_plausible_date(self.ctx, phrase, now, boundary)
        except ArgumentConversionError as error:
            raise self.make_error(error.text, *self._complete(phrase, error.suggestions)) from error
        with suppress(ArgumentConversionError):  # At another time, the phrase may be ambiguous.
            # Unlike a time that was typed, that of "in 2 weeks" moves with the clock.
            start = parse_datetime_argument(phrase, locale, now + timedelta(minutes=1), DayBoundary.START)
            if has_time_of_day(phrase, locale, now, start):
                text = Text(
                    "“{input}” must be a day without a time. The time belongs to the schedule, as in {example}.",
                    input=phrase,
                    example=Code(Text("every day 17:00 until friday")),
                )
                raise self.make_error(text)
        return to_local_date(instant, locale.timezone)

    def _complete(self, phrase: str, suggestions: Iterable[tuple[LazyText, str]]) -> Iterator[tuple[LazyText, str]]:
        """Turn suggestions for one day into suggestions for the whole argument."""
        locale = self.ctx.locale
        for label, spelling in suggestions:
            instant = parse_datetime_argument(spelling, locale, self.ctx.now, DayBoundary.END)
            yield label, self.text.replace(phrase, str(to_local_date(instant, locale.timezone)), 1)
