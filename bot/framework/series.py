"""The parameters and the words with which every kind of series is edited."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import date, datetime
from enum import Enum, auto
from typing import Annotated, Final

from bot.blocks import Block, ButtonRow, Paragraph
from bot.contracts.form_fields import FieldType, Suggestion
from bot.contracts.interactions import Form
from bot.dates.recurrence import parse_recurrence
from bot.dates.recurrence_text import describe_rule
from bot.dates.rule_changes import RuleChange, keep_time_of_day
from bot.dates.series import (
    DayRange,
    Series,
    format_day,
)
from bot.dates.series_phrase import SeriesPhrase, parse_series_phrase
from bot.dates.timezones import to_local_date
from bot.framework.calls import Call, button_for
from bot.framework.commands import Command, FormSpec
from bot.framework.params import BoolParam, Cleared, CustomParam, TextParam, ValueSyntax
from bot.frozen import frozen
from bot.i18n import Code, LazyText, ShortDateTime, ShortDay, Text, join_and, join_or

SERIES_FIELDS: Final = ("every", "until", "skip", "pause", "starts", "unskip")
"""The parameters of `SeriesEdit` in the order of a form, most important first."""
SERIES_FORM: Final = FormSpec(
    Text("Save"), ("every", "until", "skip", "pause", "starts"), more=("unskip",), is_edit=True
)
RECURRENCE_PARAM: Final = CustomParam(
    description=Text("the schedule, such as every Monday"),
    label=Text("How often?"),
    parse=parse_series_phrase,
    hint=Text("Try {examples}.", examples=join_or(Code(Text("every monday")), Code(Text("every month")))),
    syntax=ValueSyntax.RECURRENCE,
    is_keyword_only=True,
)
BREAK_PARAM: Final = TextParam(
    description=Text("the first and last day, such as 21 dec to 3 jan"),
    label=Text("First and last day"),
    hint=Text("For example, 21 dec to 3 jan."),
    max_length=100,
    bare=True,
)
REMOVED_BREAK_PARAM: Final = TextParam(
    description=Text("the days to restore; by default, the current or next break"),
    label=Text("Breaks to remove"),
    max_length=100,
    bare=True,
)
_MAX_RESTORE_BUTTONS: Final = 5


class Reach(Enum):
    """The dates of a series that a change can reach (`Handler.reach`)."""

    THIS_ONE = auto()
    ALL_LATER = auto()
    EITHER = auto()
    """The engine asks, and passes the answer as `series`, which the command declares as a `ReachParam`."""


PartReach = tuple[LazyText, Reach]
"""The name of something that an edit changes, such as "Text", and the dates for which it does."""
REACH_PARAM_NAME: Final = "series"
ReachParam = Annotated[
    bool | None,
    BoolParam(
        description=Text("yes for this and all later ones, or no for only this one"),
        label=Text("Which dates?"),
        is_keyword_only=True,
    ),
]
"""None if nothing repeats, or an API client has not said."""


@frozen
class Occurrence:
    """One date of a series, which later ones follow."""

    day: ShortDay | None = None
    """None if the entity is the series itself, as a rotation is."""

    def format_reach(self, reach: Reach) -> Text:
        """Name the dates that a change reaches, in the words that every kind of series uses."""
        if reach is Reach.ALL_LATER:
            return Text("This and all later ones")
        return Text("Only this one ({day})", day=self.day) if self.day else Text("Only this one")

    def state_reach(self, reach: Reach) -> Text:
        """Say the same as a sentence, for a form or a receipt."""
        return Text("Applies to: {dates}.", dates=self.format_reach(reach))


class SeriesEdit(Command):
    """Base class for commands that edit a series, through `bot.parse.series.edit_series`.

    An omitted parameter keeps its value. List this class before the base that declares the entity, so that the
    entity stays the first parameter.
    """

    every: Annotated[SeriesPhrase | Cleared | None, replace(RECURRENCE_PARAM, is_clearable=True)] = None
    starts: Annotated[
        str,
        TextParam(
            description=Text("the first day of the series"),
            label=Text("First day"),
            max_length=100,
            syntax=ValueSyntax.DATE,
            is_keyword_only=True,
        ),
    ] = ""
    until: Annotated[
        str | Cleared,
        TextParam(
            description=Text("the last day of the series, or never"),
            label=Text("Last day"),
            hint=Text("Enter a date, or {never} to remove the last day.", never=Code("never")),
            max_length=100,
            syntax=ValueSyntax.DATE,
            is_keyword_only=True,
            is_clearable=True,
        ),
    ] = ""
    skip: Annotated[
        str,
        TextParam(
            description=Text("the dates to skip, separated by commas"),
            label=Text("Dates to skip"),
            hint=Text("Separate several dates with commas."),
            bare=True,
            is_keyword_only=True,
        ),
    ] = ""
    unskip: Annotated[
        str,
        TextParam(
            description=Text("the breaks to remove, such as 18 dec or 21 dec to 3 jan"),
            label=Text("Breaks to remove"),
            bare=True,
            is_keyword_only=True,
        ),
    ] = ""
    pause: Annotated[
        str,
        TextParam(
            description=Text("the days of a pause, such as 21 dec to 3 jan, or off"),
            label=Text("Pause"),
            hint=Text(
                "Enter days such as {example}, or {off} to end the pause.",
                example=Code(Text("21 dec to 3 jan")),
                off=Code("off"),
            ),
            max_length=100,
            bare=True,
            is_keyword_only=True,
        ),
    ] = ""

    @property
    def edited_series_fields(self) -> list[str]:
        """The names of those of these parameters that were given."""
        return [name for name in SERIES_FIELDS if getattr(self, name)]

    @property
    def names_days(self) -> bool:
        """Whether it says itself which dates it concerns, as a skip or a last day does."""
        return any(name != "every" for name in self.edited_series_fields)


def add_series_subtitle(
    form: Form, series: Series, now: datetime, timezone: str, *, has_whole_days: bool = False
) -> Form:
    """Show the current schedule above a form. Its fields stay empty, so that only what is typed changes."""
    recurrence = series.describe(series.get_day(now, timezone), timezone, has_whole_days=has_whole_days)
    subtitle = Text("Repeats {recurrence}. Fill in only what you want to change.", recurrence=recurrence)
    if form.is_full:
        never = (Suggestion("never", Text("No last day")),) if series.last_day else ()
        form = form.update_field("until", field_type=FieldType.DAY, hint=None, choices=never)
        form = form.update_field("starts", field_type=FieldType.DAY)
    return replace(name_kept_time(form, series, timezone), subtitle=subtitle)


def name_kept_time(form: Form, series: Series, timezone: str) -> Form:
    """Make a form's menu of schedules name the time of day that the series keeps."""

    def describe(phrase: str) -> LazyText:
        rule = keep_time_of_day(series.recurrence.parsed_rule, parse_recurrence(phrase).parsed_rule)
        return describe_rule(rule, timezone)

    return form.update_field("every", describe_schedule=describe)


def render_free_dates(
    change: RuleChange,
    days: Sequence[date],
    reader_timezone: str,
    label: Text,
    unskip: Callable[[str], Call],
    group_id: int,
) -> tuple[Block, ...]:
    """Name the dates that stay free under a new rule, because the reason may have held only for the old day.

    Args:
        days: The dates, in the series' own calendar.
        label: That of the button which brings a date back.
        unskip: Makes the command that does so from a day in the reader's calendar.
    """
    if not days:
        return ()
    instants = [change.series.find_time_on(day, change.timezone) for day in days]
    seen = [to_local_date(at, reader_timezone) if at else day for day, at in zip(days, instants, strict=True)]
    buttons = (
        button_for(
            Text("{label} ({day})", label=label, day=format_day(day)) if days[1:] else label, unskip(str(day)), group_id
        )
        for day in seen[:_MAX_RESTORE_BUTTONS]
    )
    text = Text(
        "The new schedule also leaves out {dates}. Do you want to bring a date back?",
        dates=join_and(*map(format_day, seen)),
    )
    return Paragraph(text), ButtonRow(buttons)


def format_settled_date(change: RuleChange, settled: datetime | None, now: datetime) -> Text | None:
    """Name the date of a new rule that is left out because its former one, `settled`, was dealt with in advance."""
    at = change.find_new_time(settled) if settled and settled > now else None
    if at is None or at <= now:
        return None
    return Text(
        "The new schedule leaves out {day}, because the date that it replaces was already done, cancelled or moved.",
        day=ShortDateTime(at),
    )


def format_days_argument(days: DayRange) -> str:
    """Format a break as the argument of a command."""
    return str(days.first) if days.is_single_day else f"{days.first} to {days.last}"


def format_removal_label(days: DayRange) -> Text:
    """Label the button that removes a break."""
    return Text("Remove break {period}", period=days.describe())


def format_ended_by_holiday(short_ids: Sequence[str]) -> Text | None:
    """Say which series a holiday has ended, or return None if it has ended none."""
    if not short_ids:
        return None
    return Text(
        "The pause leaves no date for {ids}, which had to be cancelled. If the pause ends early, the series continues.",
        ids=join_and(*short_ids),
    )
