"""The shapes that all read models share. Pages and the API are built on them (see docs/development/web-pages.md).

Conventions: an entity's `id` is its short id, such as "A-1". A state is an enum, with its text in a `…_label` field.
A time is an `AwareDatetime`, which is serialised as RFC 3339. What the viewer may not see is None.
"""

import re
from abc import abstractmethod
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, date, datetime
from typing import Annotated, ClassVar, Final, NamedTuple, Self

from pydantic import (
    AwareDatetime,
    BaseModel,
    BeforeValidator,
    ConfigDict,
    Field,
    PlainSerializer,
    SerializeAsAny,
)

from bot.blocks import ButtonStyle
from bot.contracts.interactions import UserLocale
from bot.dates.series import (
    Breaks,
    Series,
)
from bot.domain.members import GroupStatus, Role
from bot.ids import ParticipantNumber

PAGE_SIZE: Final = 50

FilterText = Annotated[str, Field(max_length=200, pattern=r"^[^\x00-\x1f\x7f-\x9f]*$")]
"""One line of text in a filter."""
FilterNumber = Annotated[int, Field(ge=1, lt=2**31)]
"""An id in a filter, within the range of an integer column."""
RequestPersonId = Annotated[
    int,
    Field(strict=True, ge=1, lt=10**9),
    PlainSerializer(lambda value: f"#{value}" if isinstance(value, int) else value),
]
"""A person's id in a request body. It is serialised as the argument of a command, such as "#7".

In a union with a name, Pydantic passes the name to this serialiser too.
"""
_DATE_PATTERN: Final = r"2[0-9]{3}-[0-9]{2}-[0-9]{2}"


def _require_format(pattern: str, example: str) -> BeforeValidator:
    """Make a validator that rejects the other formats which pydantic accepts, such as Unix times."""

    def validate(value: object) -> object:
        if not (isinstance(value, str) and re.fullmatch(pattern, value)):
            raise ValueError(f"use RFC 3339, such as {example}")
        return value

    return BeforeValidator(validate)


RequestTime = Annotated[AwareDatetime, _require_format(rf"{_DATE_PATTERN}[Tt].+", "2027-01-15T17:00:00Z")]
RequestDay = Annotated[date, _require_format(_DATE_PATTERN, "2027-01-15")]


def format_time_argument(value: datetime) -> str:
    """Format a time of a request body as the argument of a command, rounded down to the minute."""
    return f"{value.astimezone(UTC):%Y-%m-%d %H:%M} UTC"


class Schema(BaseModel):
    """Immutable data as one viewer may see it. Docstrings become the descriptions in the API."""

    model_config = ConfigDict(frozen=True, extra="forbid", use_attribute_docstrings=True, defer_build=True)


class Filters(Schema):
    """The query parameters of a list. Every field has a default."""

    cursor: FilterNumber | None = None
    """The `next_cursor` of the previous page."""


class RequestBody(Schema):
    """The JSON body of a request that runs a command."""

    model_config = ConfigDict(defer_build=False)  # Otherwise FastAPI's use of it causes a warning.

    field_names: ClassVar[Mapping[str, str]] = {}
    """The field that supplies each parameter, where their names differ."""

    @abstractmethod
    def to_arguments(self, current: Schema | None) -> dict[str, str]:
        """Return the command's arguments, or raise `CommandError` if the body does not suit the resource.

        Args:
            current: For a `Mutation.body`, the resource before the change.
        """


class FeedEntry(NamedTuple):
    """What a feed says about an entity."""

    id: str
    title: str
    status: str
    created_at: datetime
    ended_at: datetime | None = None


CsvCell = str | int | date | list[str | None] | None
"""A value in a CSV file. A `datetime` is written in the viewer's time zone, and a list is joined with semicolons."""


class Exportable(Schema):
    """A read model that is a row in the CSV file of its list."""

    csv_columns: ClassVar[tuple[str, ...]]

    @abstractmethod
    def to_csv_row(self) -> tuple[CsvCell, ...]:
        """Return a value for each of `csv_columns`."""


class Listable(Exportable):
    """A read model that feeds and CSV files can list."""

    @abstractmethod
    def to_feed_entry(self) -> FeedEntry:
        """Summarise it in the viewer's language."""


class Tabular(Schema):
    """A read model that has a CSV file of its own."""

    @abstractmethod
    def to_rows(self) -> list[list[str]]:
        """List its header and its rows."""


class MarkdownDocument(Schema):
    """A read model that can have a Markdown file of its own."""

    @abstractmethod
    def to_markdown(self) -> str | None:
        """Return the file's text, or None while there is no file."""


# Pydantic searches the whole call stack for the source of each `CursorPage[...]`, which slows down every start.
# A subclass whose fields have docstrings therefore sets `use_attribute_docstrings` itself.
class CursorPage[S: Schema](Schema, use_attribute_docstrings=False):
    """One page of a list. A cursor names the last item of a page, so a new item shifts no page."""

    items: list[S]
    next_cursor: str | None = Field(description="The value of `cursor` for the next page, or null on the last page.")

    @classmethod
    def from_items(cls, items: Sequence[S], get_cursor: Callable[[S], object], size: int) -> Self:
        """Build a page from items that were read with a limit of `size + 1`."""
        next_cursor = str(get_cursor(items[size - 1])) if len(items) > size else None
        return cls(items=list(items[:size]), next_cursor=next_cursor)


class SinglePage[S: Schema](CursorPage[S]):
    """A list that a limit keeps short. It has the shape of any other list."""

    next_cursor: None = Field(default=None, description="Always null, because the list has only one page.")


class Seats(Schema):
    """The votes that some members have between them, under decision rules that give votes to organisations."""

    count: int
    label: str
    """Who holds them, such as "6 organisations and 1 individual"."""


class StakeholderGroupRef(Schema):
    """A stakeholder group."""

    id: int
    name: str
    """In the viewer's language, if it is one of the standard names."""
    position: int
    """Its place in the group's order, from 1. It determines the colour."""


class PersonRef(Schema):
    """A current or former participant of a group."""

    id: ParticipantNumber
    """The participant number, which never changes within the group."""
    name: str | None
    """Null if the person's data has been erased."""
    stakeholder_group: StakeholderGroupRef | None
    """Null if they have none, and for viewers outside the group."""


class Break(Schema):
    """Days on which nothing repeats, including the first and the last."""

    first_day: date
    last_day: date


def make_breaks(breaks: Breaks) -> list[Break]:
    """Build the read models of breaks."""
    return [Break(first_day=days.first, last_day=days.last) for days in breaks]


class SeriesDetails(Schema):
    """The schedule of something that repeats. Each range includes its first and its last day."""

    recurrence: str
    """An RFC 5545 rule."""
    first_day: date
    last_day: date | None
    breaks: list[Break]
    """Its own breaks, earliest first. The group's holidays are listed with the group."""


def make_series_details(series: Series) -> SeriesDetails:
    """Build the read model of a series."""
    return SeriesDetails(
        recurrence=series.recurrence.rule,
        first_day=series.first_day,
        last_day=series.last_day,
        breaks=make_breaks(series.breaks),
    )


class Action(Schema):
    """A command that the viewer may run, which a page shows as a button."""

    command: str
    label: str
    style: ButtonStyle = ButtonStyle.PLAIN
    unavailable_reason: str | None = None
    """Why it would be refused at the moment, or null if it can be run."""
    arguments: dict[str, str] = Field(default_factory=dict, exclude=True)
    """The button's values. They hold internal keys, so they are not serialised."""


class OverviewEntry(Schema):
    """A line in a section of a group's overview."""

    text: str
    note: str | None = None
    page: str | None = None
    """The page that it links to, relative to the group's address, such as "Q-1"."""


class OverviewSection(Schema):
    """What a feature adds to a group's overview. Its texts come from `ctx.localize`."""

    title: str
    entries: list[OverviewEntry]
    is_fact: bool = False
    """Whether it is listed under "About this group", instead of in a card of its own."""
    summary: str | None = None
    page: str | None = None
    """The page with all entries, relative to the group's address."""
    actions: list[Action] = []


class GroupRef(Schema):
    """A working group."""

    id: int
    address: str
    """The first segment of its URLs, such as "harmattan" or "~7"."""
    name: str
    status: GroupStatus
    is_public: bool
    timezone: str


class WebhookGroup(Schema):
    """The group in which an event occurred."""

    id: int
    address: str
    name: str


class WebhookEvent(Schema):
    """The body of a webhook request."""

    type: str
    timestamp: AwareDatetime
    """When the event occurred."""
    text: str
    """One line for a Slack-compatible incoming webhook. Mentions in it notify no one."""
    group: WebhookGroup
    url: str | None
    """The page of the event's subject, if it has one."""
    data: SerializeAsAny[Schema] | None
    """The subject as the public sees it when the request is sent."""


class Viewer(Schema):
    """Who is reading, and in which group."""

    name: str
    """Empty for the public."""
    is_signed_in: bool
    group: GroupRef | None
    """Null if the request names no group that the viewer may read."""
    person_id: int | None
    """Their participant number in the group, or null if they are not a member."""
    role: Role | None
    role_label: str | None
    office: str | None
    """The title of their office, such as "Chair"."""
    modules: list[str]
    """The modules that are switched on in the group, or that have records in it."""
    language: str
    timezone: str
    now: AwareDatetime

    @property
    def is_member(self) -> bool:
        """Whether they belong to the group, in any role."""
        return self.person_id is not None

    @property
    def locale(self) -> UserLocale:
        """The locale of their pages. Public pages are cached and cited, so their dates include the year."""
        now = self.now if self.is_member else None
        return UserLocale(self.language, self.timezone, now)
