"""Replies as JSON. A request that comes twice gets the same answer twice.

A value is a list of its mark and its fields. Texts of people and whole numbers are themselves. The marks are
in stored answers: add some, but never change their meaning. The reader is not stored.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime, timedelta
from fractions import Fraction
from functools import lru_cache
from operator import attrgetter
from types import MappingProxyType
from typing import Any, Final

from bot import blocks, i18n
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.errors import ErrorCode, FieldError
from bot.i18n import Plural, Text
from bot.i18n.translated import Translated
from bot.models.interactions import Reply

# ASCII: any database keeps it as it is, also half a surrogate pair. Values are trees.
_encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode
_decode = json.JSONDecoder().decode


def _fields(kind: type) -> Callable[[Any], Iterable[Any]]:
    names: tuple[str, ...] = vars(kind)["__slots__"]
    if len(names) > 1:
        return attrgetter(*names)
    return lambda value: [getattr(value, name) for name in names]


_KINDS: Final[Mapping[str, type]] = {
    "p": blocks.Paragraph, "h": blocks.Heading, "i": blocks.Footnote, "w": blocks.StatusLine, "f": blocks.FieldList,
    "y": blocks.Breakdown, "g": blocks.Table, "q": blocks.Quote, "d": blocks.Divider, "b": blocks.ButtonRow,
    "k": blocks.Button, "e": blocks.ListItem, "m": blocks.Expandable, "s": blocks.Select, "o": blocks.SelectOption,
    "c": i18n.Code, "bold": i18n.Bold, "link": i18n.Link, "l": i18n.TextList, "when": i18n.RelativeTime, "at": i18n.ShortDateTime,
    "due": i18n.DueDate, "day": i18n.ShortDay, "date": i18n.LongDate, "by": i18n.Deadline, "city": i18n.TimezoneCity,
    "usual": i18n.StakeholderName, "quoted": i18n.Quoted, "said": Translated, "a": AccountRef, "in": ChannelRef,
    "to": MessageRef, "": tuple, "t": Text, "n": Plural, "style": blocks.ButtonStyle, "tone": blocks.Tone,
    "area": blocks.PageArea,
    "moment": datetime, "span": timedelta,
    "part": Fraction,
}  # fmt: skip
"""By their marks."""
_APART: Final[Mapping[type, Callable[[Any], Iterable[Any]]]] = {
    tuple: tuple,
    Text: lambda words: (words.source, words.args, *((words.context,) if words.context else ())),
    Plural: lambda words: (words.one, words.many, words.args),
    blocks.ButtonStyle: lambda style: (style.value,),
    blocks.Tone: lambda tone: (tone.value,),
    blocks.PageArea: lambda area: (area.value,),
    datetime: lambda at: (at.isoformat(),),
    timedelta: lambda span: (span.days, span.seconds, span.microseconds),
    Fraction: Fraction.as_integer_ratio,
    Translated: lambda said: (str(said), said.others),
}
"""How to take apart and make again what has no fields."""
_TOGETHER: Final[Mapping[type, Callable[..., Any]]] = {
    tuple: lambda *items: items,
    Text: lambda source, args, context="": Text(source, context=context, **args),
    Plural: lambda one, many, args: Plural(one, many, **args),
    datetime: datetime.fromisoformat,
}
_PACKED: Final = {kind: (mark, _APART.get(kind) or _fields(kind)) for mark, kind in _KINDS.items()}
_MADE: Final = {mark: _TOGETHER.get(kind, kind) for mark, kind in _KINDS.items()}


def serialize_reply(reply: Reply) -> str:
    return _packed(tuple(reply.instead or reply.blocks), reply.why, reply.faults, reply.is_farewell)


@lru_cache(maxsize=256)  # All who vote alike in a poll get the same answer.
def _packed(
    answer: tuple[blocks.Block, ...], why: ErrorCode | None, faults: tuple[FieldError, ...], is_farewell: bool
) -> str:
    packed = [_pack(answer), why, _pack(tuple((fault.field, fault.text) for fault in faults))]
    return _encode([*packed, True] if is_farewell else packed)


def deserialize_reply(packed: str) -> Reply:
    """Raises ValueError for what `serialize_reply` did not write."""
    try:
        packed_blocks, why, packed_faults, *farewell = _decode(packed)
        faults = tuple(FieldError(field, words) for field, words in _unpack(packed_faults))
        why = None if why is None else ErrorCode(why)
        return Reply(_unpack(packed_blocks), why, faults, is_farewell=bool(farewell))
    except (LookupError, TypeError, AttributeError) as error:
        raise ValueError(f"not a packed reply: {packed[:80]!r}") from error


def _pack(value: Any) -> Any:
    kind = type(value)
    if kind in _PACKED:
        mark, apart = _PACKED[kind]
        # Most are texts. This is on the way of each vote, so these are not asked for one by one.
        return [mark, *[each if type(each) is str else _pack(each) for each in apart(value)]]
    if kind is MappingProxyType:
        return {name: _pack(each) for name, each in value.items()}
    return value  # Texts, numbers, nothing, yes and no; and enumerations, which are texts or numbers.


def _unpack(packed: Any) -> Any:
    if isinstance(packed, list):
        mark, *fields = packed
        return _MADE[mark](*map(_unpack, fields))
    if isinstance(packed, dict):
        return {name: _unpack(each) for name, each in packed.items()}
    return packed
