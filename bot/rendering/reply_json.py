"""JSON serialisation of replies, so that a repeated request receives the same stored reply.

An object is encoded as a list of its type tag and its fields, and strings and integers as themselves. Tags
occur in stored replies, so they may be added but must never change their meaning. The recipient's locale is
not stored.
"""

from __future__ import annotations
import json
from collections.abc import Callable
from collections.abc import Iterable
from collections.abc import Mapping
from datetime import datetime
from datetime import timedelta
from fractions import Fraction
from functools import lru_cache
from operator import attrgetter
from types import MappingProxyType
from typing import Any
from typing import Final
from bot import blocks
from bot import i18n
from bot.addresses import AccountRef
from bot.addresses import ChannelRef
from bot.addresses import MessageRef
from bot.errors import ErrorCode
from bot.errors import FieldError
from bot.i18n import Plural
from bot.i18n import Text
from bot.i18n.translated import Translated
from bot.models.interactions import Reply

# ASCII output survives any database, even with a lone surrogate. Values have no cycles.
_encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode
_decode = json.JSONDecoder().decode


def _fields(kind: type) -> Callable[[Any], Iterable[Any]]:
    names: tuple[str, ...] = vars(kind)["__slots__"]
    if len(names) > 1:
        return attrgetter(*names)
    return lambda value: [getattr(value, name) for name in names]


_KINDS: Final[Mapping[str, type]] = {
    "p": blocks.Paragraph,
    "h": blocks.Heading,
    "i": blocks.Footnote,
    "w": blocks.StatusLine,
    "f": blocks.FieldList,
    "y": blocks.Breakdown,
    "g": blocks.Table,
    "q": blocks.Quote,
    "d": blocks.Divider,
    "b": blocks.ButtonRow,
    "k": blocks.Button,
    "e": blocks.ListItem,
    "m": blocks.Expandable,
    "s": blocks.Select,
    "o": blocks.SelectOption,
    "c": i18n.Code,
    "bold": i18n.Bold,
    "link": i18n.Link,
    "l": i18n.TextList,
    "when": i18n.RelativeTime,
    "at": i18n.ShortDateTime,
    "due": i18n.DueDate,
    "day": i18n.ShortDay,
    "date": i18n.LongDate,
    "by": i18n.Deadline,
    "city": i18n.TimezoneCity,
    "usual": i18n.StakeholderName,
    "quoted": i18n.Quoted,
    "said": Translated,
    "a": AccountRef,
    "in": ChannelRef,
    "to": MessageRef,
    "": tuple,
    "t": Text,
    "n": Plural,
    "style": blocks.ButtonStyle,
    "tone": blocks.Tone,
    "area": blocks.PageArea,
    "moment": datetime,
    "span": timedelta,
    "part": Fraction,
}
_APART: Final[Mapping[type, Callable[[Any], Iterable[Any]]]] = {
    tuple: tuple,
    Text: lambda message: (message.source, message.args, *((message.context,) if message.context else ())),
    Plural: lambda message: (message.singular, message.plural, message.args),
    blocks.ButtonStyle: lambda style: (style.value,),
    blocks.Tone: lambda tone: (tone.value,),
    blocks.PageArea: lambda area: (area.value,),
    datetime: lambda instant: (instant.isoformat(),),
    timedelta: lambda delta: (delta.days, delta.seconds, delta.microseconds),
    Fraction: Fraction.as_integer_ratio,
    Translated: lambda text: (str(text), text.translations),
}
"""Functions that return the fields of types that are not plain dataclasses."""
_TOGETHER: Final[Mapping[type, Callable[..., Any]]] = {
    tuple: lambda *items: items,
    Text: lambda source, args, context="": Text(source, context=context, **args),
    Plural: lambda singular, plural, args: Plural(singular, plural, **args),
    datetime: datetime.fromisoformat,
}
_PACKED: Final = {cls: (tag, _APART.get(cls) or _fields(cls)) for tag, cls in _KINDS.items()}
_MADE: Final = {tag: _TOGETHER.get(cls, cls) for tag, cls in _KINDS.items()}


def serialize_reply(reply: Reply) -> str:
    """Serialise a reply as ASCII JSON, using its replacement blocks if it has any."""
    return _packed(tuple(reply.instead or reply.blocks), reply.why, reply.faults, reply.is_farewell)


@lru_cache(maxsize=256)  # Everyone who votes the same way in a poll gets the same reply.
def _packed(
    answer: tuple[blocks.Block, ...], why: ErrorCode | None, faults: tuple[FieldError, ...], is_farewell: bool
) -> str:
    packed = [_pack(answer), why, _pack(tuple((error.field, error.text) for error in faults))]
    return _encode([*packed, True] if is_farewell else packed)


def deserialize_reply(packed: str) -> Reply:
    """Rebuild a reply from the output of `serialize_reply`.

    Raises:
        ValueError: The text is not a serialised reply.
    """
    try:
        packed_blocks, error_code, packed_errors, *farewell = _decode(packed)
        errors = tuple(FieldError(field, message) for field, message in _unpack(packed_errors))
        error_code = None if error_code is None else ErrorCode(error_code)
        return Reply(_unpack(packed_blocks), error_code, errors, is_farewell=bool(farewell))
    except (LookupError, TypeError, AttributeError) as error:
        raise ValueError(f"not a packed reply: {packed[:80]!r}") from error


def _pack(value: Any) -> Any:
    cls = type(value)
    if cls in _PACKED:
        tag, get_fields = _PACKED[cls]
        # Most fields are strings. This runs for every vote, so they skip the recursive call.
        return [tag, *[item if type(item) is str else _pack(item) for item in get_fields(value)]]
    if cls is MappingProxyType:
        return {name: _pack(item) for name, item in value.items()}
    return value  # Strings, numbers, None, booleans, and enums based on them.


def _unpack(packed: Any) -> Any:
    if isinstance(packed, list):
        tag, *fields = packed
        return _MADE[tag](*map(_unpack, fields))
    if isinstance(packed, dict):
        return {name: _unpack(item) for name, item in packed.items()}
    return packed
