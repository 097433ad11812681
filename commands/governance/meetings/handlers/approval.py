"""Approved minutes stay as they are, whatever becomes of the things that they tell of.

Erasing a person has to work there, too. So names and what people wrote are taken out before the text is kept, and put
in again when it is read. What was erased meanwhile is missing."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.blocks import Paragraph
from bot.i18n import Arg, At, Date, Day, Due, Text, When, Words, with_each
from bot.models.interactions import Reply
from bot.rendering.reply_json import pack_reply, unpack_reply
from storage import audit
from storage.meetings import agenda_items
from storage.meetings import minutes as approved_minutes
from storage.meetings.meetings import Meeting
from storage.session import Session

_MARK: Final = "\x02"
"""Nobody can type it."""
_NAME: Final = "name"


def dated(parts: Sequence[Words]) -> tuple[Words, ...]:
    """With whole dates: "Thu 7 Jan" would be another day next year."""

    def whole(arg: Arg) -> Arg:
        return Date(arg.at) if isinstance(arg, When | At | Day | Due) else arg

    return tuple(with_each(part, whole) for part in parts)


def keep(tx: Session, meeting: Meeting, parts: Sequence[Words], for_others: Sequence[Words]) -> None:
    """`parts` as members read them."""
    texts: set[str] = set()

    def collect(arg: Arg) -> Arg:
        texts.update([arg] if isinstance(arg, str) else [])
        return arg

    for part in parts:
        with_each(part, collect)
    marks = {
        name: f"{_MARK}{_NAME} {number}" for number, name in audit.names(tx, meeting.group_id).items() if name
    }
    for topic in agenda_items.of_meeting(tx, meeting.id):
        if topic.text_seq:
            marks[topic.text] = f"{_MARK}text {topic.text_seq}"
    for each in audit.openings(tx, meeting.group_id, meeting.began_seq):
        if each.value in texts:
            marks[each.value] = f"{_MARK}{each.field} {each.seq}"

    def hide(arg: Arg) -> Arg:
        return marks.get(arg, arg) if isinstance(arg, str) else arg

    def packed(some: Sequence[Words]) -> str:
        return pack_reply(Reply(tuple(Paragraph(with_each(part, hide)) for part in some)))

    approved_minutes.add(tx, meeting.id, packed(parts), packed(for_others))


def read(tx: Session, meeting: Meeting, *, is_member: bool) -> tuple[Words, ...]:
    """Its parts. Empty where nothing was approved."""
    minutes = approved_minutes.of_meeting(tx, meeting.id) if meeting.approved_at is not None else None
    if minutes is None:
        return ()

    def show(arg: Arg) -> Arg:
        if not isinstance(arg, str) or not arg.startswith(_MARK):
            return arg
        field, _, number = arg.removeprefix(_MARK).partition(" ")
        if field == _NAME:
            return audit.name_of(tx, meeting.group_id, int(number)) or Text("Somebody")
        return audit.opening(tx, meeting.group_id, int(number), field) or Text("(the text was erased)")

    blocks = unpack_reply(minutes.text if is_member else minutes.for_others).blocks
    return tuple(with_each(block.text, show) for block in blocks if isinstance(block, Paragraph))
