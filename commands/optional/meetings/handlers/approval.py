"""Storing approved minutes, which do not change with the entities that they mention.

Erasing a person has to work here too. Names and personal text are therefore replaced by placeholders before
the minutes are stored, and looked up again when they are read. Anything erased in the meantime is missing.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.blocks import Paragraph
from bot.contracts.interactions import Reply
from bot.i18n import (
    DueDate,
    LazyText,
    LongDate,
    RelativeTime,
    ShortDateTime,
    ShortDay,
    Text,
    TextArg,
    map_text_args,
)
from bot.ids import ParticipantNumber
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from storage import audit
from storage.optional.meetings import agenda_items
from storage.optional.meetings import minutes as approved_minutes
from storage.optional.meetings.meetings import Meeting
from storage.session import UnitOfWork

_PLACEHOLDER_PREFIX: Final = "\x02"
"""A control character, which users cannot type."""
_NAME_FIELD: Final = "name"


def replace_short_dates_with_full_dates(parts: Sequence[LazyText]) -> tuple[LazyText, ...]:
    """Replace short and relative dates in the minutes by full dates, which remain clear a year later."""

    def expand(arg: TextArg) -> TextArg:
        return LongDate(arg.instant) if isinstance(arg, RelativeTime | ShortDateTime | ShortDay | DueDate) else arg

    return tuple(map_text_args(part, expand) for part in parts)


def save_approved_minutes(
    tx: UnitOfWork, meeting: Meeting, parts: Sequence[LazyText], public_parts: Sequence[LazyText]
) -> None:
    """Store the members' and the public version of the minutes, with placeholders for personal values."""
    texts: set[str] = set()

    def collect(arg: TextArg) -> TextArg:
        texts.update([arg] if isinstance(arg, str) else [])
        return arg

    for part in parts:
        map_text_args(part, collect)
    placeholders = {
        name: f"{_PLACEHOLDER_PREFIX}{_NAME_FIELD} {number}"
        for number, name in audit.get_participant_names(tx, meeting.group_id).items()
        if name
    }
    for item in agenda_items.list_for_meeting(tx, meeting.id):
        if item.text_seq:
            placeholders[item.text] = f"{_PLACEHOLDER_PREFIX}text {item.text_seq}"
    assert meeting.began_seq is not None, "only a meeting that has begun has minutes"
    for personal in audit.iter_personal_values(tx, meeting.group_id, meeting.began_seq):
        if personal.value in texts:
            placeholders[personal.value] = f"{_PLACEHOLDER_PREFIX}{personal.field} {personal.seq}"

    def to_placeholder(arg: TextArg) -> TextArg:
        return placeholders.get(arg, arg) if isinstance(arg, str) else arg

    def serialize(version: Sequence[LazyText]) -> str:
        return serialize_reply(Reply(tuple(Paragraph(map_text_args(part, to_placeholder)) for part in version)))

    approved_minutes.add_minutes(tx, meeting.id, serialize(parts), serialize(public_parts))


def load_approved_minutes(tx: UnitOfWork, meeting: Meeting, *, is_member: bool) -> tuple[LazyText, ...]:
    """Return the parts of the approved minutes, or an empty tuple if there are none."""
    minutes = approved_minutes.find_minutes(tx, meeting.id) if meeting.approved_at is not None else None
    if minutes is None:
        return ()

    def resolve(arg: TextArg) -> TextArg:
        if not isinstance(arg, str) or not arg.startswith(_PLACEHOLDER_PREFIX):
            return arg
        field, _, number = arg.removeprefix(_PLACEHOLDER_PREFIX).partition(" ")
        if field == _NAME_FIELD:
            return audit.find_participant_name(tx, meeting.group_id, ParticipantNumber(int(number))) or Text("Someone")
        return audit.find_personal_value(tx, meeting.group_id, int(number), field) or Text("(text erased)")

    blocks = deserialize_reply(minutes.text if is_member else minutes.public_text).blocks
    return tuple(map_text_args(block.text, resolve) for block in blocks if isinstance(block, Paragraph))
