"""Words for people: translatable messages with typed arguments, never ready sentences.

The English text is in the code, and catalogues have the other languages. The markup of a platform writes each
argument. A `str` is always something that a user typed, and is escaped. Only an `AccountRef` may ping.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import datetime, timedelta
from fractions import Fraction
from types import MappingProxyType
from typing import Any

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.frozen import frozen


@frozen
class Code:
    """Something to type or a short id, written as it is: `/poll show P-12`. A `Text` is an example in each language."""

    text: str | Text


@frozen
class Bold:
    """Set in bold where the platform can."""

    arg: TextArg


@frozen
class Quoted:
    """What somebody wrote, amid our own lines. Each further line begins with a bar: none passes for ours."""

    arg: TextArg


@frozen
class Link:
    """Leads to a message, where the platform can: the question of a poll to its card. Or to a URL of our own."""

    arg: TextArg
    to: MessageRef | str


@frozen
class RelativeTime:
    """A moment after "closes", "opens" or "closed": how far away it is, where the platform keeps that right."""

    at: datetime


@frozen
class ShortDateTime:
    """A moment after "until": "Tue 8 Dec, 12:00"."""

    at: datetime


@frozen
class DueDate:
    """A whole day after "due", or alone in a list: how far away it is, where the platform keeps that right. With a
    `zone` it is the same day for all readers: the one on that clock."""

    at: datetime
    zone: str = ""


@frozen
class ShortDay:
    """A whole day after "until", "from" or "on": "Tue 8 Dec". For its `zone` see `Due`."""

    at: datetime
    zone: str = ""


ShortDate = RelativeTime | ShortDateTime | DueDate | ShortDay
"""As short as the words before it allow, on the reader's clock."""


@frozen
class LongDate:
    """A calendar day in full, of the moment `at` in the reader's zone: for minutes and documents."""

    at: datetime


@frozen
class Deadline:
    """A moment that binds people in several zones: as the reader's clock shows it, and in UTC to the minute."""

    at: datetime


@frozen
class TimezoneCity:
    """The place of a time zone, as the reader's language calls it: "Ciudad de México"."""

    zone: str


@frozen
class StakeholderName:
    """The name of a stakeholder group. Usual ones follow the reader: "civil society" where the group says "société
    civile"."""

    name: str


@frozen
class TextList:
    """Several arguments joined as the language joins them: "a, b and c"."""

    items: tuple[TextArg, ...]
    alternatives: bool = False
    """One of them is enough: "a, b or c"."""


@frozen
class Text:
    """A message: `Text("{who} opened {poll}", who="Ana", poll=Code("P-1"))`.

    What an argument means is told by its type:
    - `str`: what a user typed
    - `datetime` (aware): a moment in the reader's zone
    - `timedelta`: how far from now, "in 3 days" or "3 days ago"
    - `AccountRef`: a mention that pings. `ChannelRef`: a mention of a channel

    Where one English word means two things, `context` tells translators which: `Text("Next", context="page")`.
    """

    source: str
    args: Mapping[str, TextArg]
    context: str

    # Positional-only: an argument of a message may have any name but `context`. That is a text, typed as its neighbours
    # are, so that any mapping of arguments fits.
    def __init__(self, source: str, /, *, context: TextArg = "", **args: TextArg) -> None:
        object.__setattr__(self, "source", source)
        object.__setattr__(self, "args", MappingProxyType(args))
        object.__setattr__(self, "context", str(context))

    def __reduce__(self) -> Any:
        return (_text, (self.source, dict(self.args), self.context))

    def __hash__(self) -> int:
        return hash((self.source, frozenset(self.args.items())))


def _text(source: str, args: dict[str, TextArg], context: str) -> Text:
    return Text(source, context=context, **args)


def our_text(source: str) -> Text:
    """A text that stands in another file of ours than the code."""
    return Text(source)


def changed(text: Text, args: Mapping[str, TextArg]) -> Text:
    """The same message with other arguments."""
    return _text(text.source, dict(args), text.context)


@frozen
class Plural:
    """A message whose words depend on the number `n`: `Plural("{n} ballot", "{n} ballots", n=3)`."""

    one: str
    many: str
    n: int
    args: Mapping[str, TextArg]

    def __init__(self, one: str, many: str, /, *, n: int, **args: TextArg) -> None:
        object.__setattr__(self, "one", one)
        object.__setattr__(self, "many", many)
        object.__setattr__(self, "n", n)
        object.__setattr__(self, "args", MappingProxyType({"n": n, **args}))

    def __hash__(self) -> int:
        return hash((self.one, self.n, frozenset(self.args.items())))


TextArg = (
    str
    | int
    | Fraction
    | datetime
    | timedelta
    | ShortDate
    | LongDate
    | Deadline
    | AccountRef
    | ChannelRef
    | TimezoneCity
    | Code
    | Bold
    | Quoted
    | Link
    | Text
    | Plural
    | StakeholderName
    | TextList
)
LazyText = Text | Plural


def with_each(words: LazyText, change: Callable[[TextArg], TextArg]) -> LazyText:
    """The same message with each of its parts changed, also within others."""

    def within(arg: TextArg) -> TextArg:
        match arg:
            case Text() | Plural():
                return with_each(arg, change)
            case Bold() | Quoted():
                return type(arg)(within(arg.arg))
            case Link():
                return Link(within(arg.arg), arg.to)
            case TextList():
                return TextList(tuple(map(within, arg.items)))
            case _:
                return change(arg)

    args = {name: within(arg) for name, arg in words.args.items()}
    if isinstance(words, Text):
        return changed(words, args)
    del args["n"]
    return Plural(words.one, words.many, n=words.n, **args)


def source_of(words: LazyText) -> str:
    """The English text, with its placeholders."""
    return words.source if isinstance(words, Text) else words.many


def verbatim(typed: str) -> Text:
    """What a person typed, as a message of its own: escaped everywhere, never translated."""
    return Text("{typed}", typed=typed)


def join_and(*items: TextArg) -> TextList:
    return TextList(tuple(items))


def join_or(*items: TextArg) -> TextList:
    return TextList(tuple(items), alternatives=True)
