"""Approved minutes stay as they are, whatever becomes of the things that they tell of.

Erasing a person has to work there, too. So names and what people wrote are taken out before the text is kept, and put
in again when it is read. What was erased meanwhile is missing."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.blocks import Paragraph
from bot.i18n import (
    DueDate,
    LazyText,
    LongDate,
    RelativeTime,
    ShortDateTime,
    ShortDay,
    Text,
    TextArg,
    with_each,
)
from bot.models.interactions import Reply
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from storage import audit
from storage.meetings import agenda_items
from storage.meetings import minutes as approved_minutes
from storage.meetings.meetings import Meeting
from storage.session import UnitOfWork

_MARK: Final = "\x02"
"""Nobody can type it."""
_NAME: Final = "name"


def dated(parts: Sequence[LazyText]) -> tuple[LazyText, ...]:
    """With whole dates: "Thu 7 Jan" would be another day next year."""

    def whole(arg: TextArg) -> TextArg:
        return LongDate(arg.at) if isinstance(arg, RelativeTime | ShortDateTime | ShortDay | DueDate) else arg

    return tuple(with_each(part, whole) for part in parts)


def keep(tx: UnitOfWork, meeting: Meeting, parts: Sequence[LazyText], for_others: Sequence[LazyText]) -> None:
    """`parts` as members read them."""
    texts: set[str] = set()

    def collect(arg: TextArg) -> TextArg:
        texts.update([arg] if isinstance(arg, str) else [])
        return arg

    for part in parts:
        with_each(part, collect)
    marks = {
        name: f"{_MARK}{_NAME} {number}" for number, name in audit.names(tx, meeting.group_id).items() if name
    }
    for topic in agenda_items.list_for_meeting(tx, meeting.id):
        if topic.text_seq:
            marks[topic.text] = f"{_MARK}text {topic.text_seq}"
    for each in audit.openings(tx, meeting.group_id, meeting.began_seq):
        if each.value in texts:
            marks[each.value] = f"{_MARK}{each.field} {each.seq}"

    def hide(arg: TextArg) -> TextArg:
        return marks.get(arg, arg) if isinstance(arg, str) else arg

    def packed(some: Sequence[LazyText]) -> str:
        return serialize_reply(Reply(tuple(Paragraph(with_each(part, hide)) for part in some)))

    approved_minutes.add(tx, meeting.id, packed(parts), packed(for_others))


def read(tx: UnitOfWork, meeting: Meeting, *, is_member: bool) -> tuple[LazyText, ...]:
    """Its parts. Empty where nothing was approved."""
    minutes = approved_minutes.of_meeting(tx, meeting.id) if meeting.approved_at is not None else None
    if minutes is None:
        return ()

    def show(arg: TextArg) -> TextArg:
        if not isinstance(arg, str) or not arg.startswith(_MARK):
            return arg
        field, _, number = arg.removeprefix(_MARK).partition(" ")
        if field == _NAME:
            return audit.name_of(tx, meeting.group_id, int(number)) or Text("Somebody")
        return audit.find_personal_value(tx, meeting.group_id, int(number), field) or Text(
            "(the text was erased)"
        )

    blocks = deserialize_reply(minutes.text if is_member else minutes.for_others).blocks
    return tuple(with_each(block.text, show) for block in blocks if isinstance(block, Paragraph))
