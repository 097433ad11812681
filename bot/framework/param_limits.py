"""The size that an argument may have. The parser, forms, the API's schema and the reference all read it here."""

from typing import Final, assert_never

from bot.framework.params import (
    BoolParam,
    ChoiceParam,
    CustomParam,
    DateTimeParam,
    DurationParam,
    EntityParam,
    IntParam,
    ListParam,
    LongTextParam,
    ParamType,
    PersonParam,
    TextParam,
    ValueSyntax,
)

MAX_REFERENCE_LENGTH: Final = 200
"""The limit in characters for what is looked up: one date, person or entity."""
_MAX_WORD_LENGTH: Final = 100
"""The limit in characters for a number, a duration or a choice."""
_SEPARATOR_LENGTH: Final = len(" | ")
_ROOM_PER_REFERENCE: Final = 50
"""The average length of a list's entries. If each could be of the longest kind, a form would not fit in a request."""
_ROOM_PER_SHORT_LIST: Final = 2000


def find_max_items(kind: ParamType) -> int | None:
    """Return how many entries an argument may list, or None if it is a single value."""
    match kind:
        case ListParam() | EntityParam(syntax=ValueSyntax.PEOPLE):
            return kind.max_items
        case ChoiceParam() | DateTimeParam() | PersonParam() | EntityParam() if kind.multiple:
            return kind.max_items
        case _:
            return None


def get_max_length(kind: ParamType) -> int:
    """Return how many characters an argument may have. For a list, that includes all entries and their separators."""
    match kind:
        case TextParam() | LongTextParam() | CustomParam():
            return kind.max_length
        case ListParam():
            return kind.max_items * (kind.max_length + _SEPARATOR_LENGTH)
        case _ if max_items := find_max_items(kind):
            return max(max_items * _ROOM_PER_REFERENCE, _ROOM_PER_SHORT_LIST)
        case DateTimeParam() | PersonParam() | EntityParam():
            return MAX_REFERENCE_LENGTH
        case IntParam() | DurationParam() | ChoiceParam() | BoolParam():
            return _MAX_WORD_LENGTH
        case _:
            assert_never(kind)
