"""The stored form of approved minutes: JSON from which they can be shown in any language.

Erasing a person has to work there too. Names and personal texts are therefore stored as placeholders, and are looked
up again when they are read.
"""

import json
import re
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from bot.blocks import Paragraph
from bot.i18n import Bold, LazyText, TextArg, map_text_args
from bot.rendering.phrases import split_lines
from bot.rendering.reply_json import deserialize_reply, pack_text, unpack_text
from commands.optional.meetings.domain.minutes_document import (
    PART_HEADINGS,
    MinutesDocument,
    Section,
    SectionKind,
    iter_quoted_ids,
)

PLACEHOLDER_PREFIX: Final = "\x02"
"""A control character, which users cannot type."""
PARTICIPANT_FIELD: Final = "participant"
"""It precedes a participant number."""
QUESTION_FIELD: Final = "poll_question"
"""It precedes the number of a poll whose question names people. Any other field precedes that of an audit entry."""
_STORED_PLACEHOLDER: Final = re.compile(r'"(\\u0002\w+ \d+)"')


def make_placeholder(field: str, number: int) -> str:
    """Make the placeholder for a participant's name, or for a personal value of an audit entry."""
    return f"{PLACEHOLDER_PREFIX}{field} {number}"


def find_placeholders(stored: str) -> set[str]:
    """Return the placeholders in stored minutes, without parsing them."""
    return {json.loads(f'"{escaped}"') for escaped in set(_STORED_PLACEHOLDER.findall(stored))}


def serialize_minutes(document: MinutesDocument) -> str:
    """Serialise minutes as a JSON object."""
    sections = [
        {
            "kind": section.kind,
            "heading": section.heading and pack_text(section.heading),
            "lines": [*map(pack_text, section.lines)],
        }
        for section in document.sections
    ]
    packed = {"title": pack_text(document.title), "sections": sections, "closing": pack_text(document.closing)}
    return json.dumps(packed, separators=(",", ":"))


def deserialize_minutes(stored: str) -> MinutesDocument:
    """Rebuild minutes that any release has stored."""
    if stored.startswith("["):
        return _read_paragraphs(stored)
    packed = json.loads(stored)
    sections = (
        Section(
            SectionKind(section["kind"]),
            section["heading"] and unpack_text(section["heading"]),
            tuple(map(unpack_text, section["lines"])),
        )
        for section in packed["sections"]
    )
    return MinutesDocument(unpack_text(packed["title"]), tuple(sections), unpack_text(packed["closing"]))


def insert_placeholders(stored: str, placeholders: Mapping[str, str]) -> str:
    """Replace names and texts in stored minutes by their placeholders. Without any, the minutes stay as they are."""
    document = deserialize_minutes(stored)
    replaced = document.map_args(lambda arg: placeholders.get(arg, arg) if isinstance(arg, str) else arg)
    return stored if replaced == document else serialize_minutes(replaced)


# OLDER DATA: Up to 0.8.0, an erasure left the name in the minutes' copy of a recall's question. That copy then differs
# from the poll's question, so it is known only by its pattern. These two can go with `COPY_OLDER_MINUTES_JOB`.
class NamingQuestion(NamedTuple):
    """A poll's question that names people."""

    poll_number: int
    short_ids: set[str]
    """Those under which minutes quote it."""
    pattern: re.Pattern[str]
    """It matches the question with any names."""


def insert_question_placeholders(stored: str, questions: Sequence[NamingQuestion]) -> str:
    """Replace questions in stored minutes by their placeholders, except in a line that quotes another entity."""

    def replace_in_line(line: LazyText) -> LazyText:
        quoted = set(iter_quoted_ids(line))
        candidates = [question for question in questions if not quoted or quoted & question.short_ids]

        def replace_arg(arg: TextArg) -> TextArg:
            found = (each for each in candidates if isinstance(arg, str) and each.pattern.fullmatch(arg))
            return next((make_placeholder(QUESTION_FIELD, each.poll_number) for each in found), arg)

        return map_text_args(line, replace_arg)

    document = deserialize_minutes(stored)
    replaced = document.map_texts(replace_in_line)
    return stored if replaced == document else serialize_minutes(replaced)


# OLDER DATA: Up to 0.8.0, minutes were stored as a reply with one paragraph for each section, whose heading is known
# only by being bold. These two functions can go once a migration has rewritten such rows of `approved_minutes`.
def _read_paragraphs(stored: str) -> MinutesDocument:
    title, *parts, closing = (block.text for block in deserialize_reply(stored).blocks if isinstance(block, Paragraph))
    return MinutesDocument(title, tuple(map(_read_section, parts)), closing)


def _read_section(paragraph: LazyText) -> Section:
    first, *lines = split_lines(paragraph)
    if not any(isinstance(arg, Bold) for arg in first.args.values()):
        return Section(SectionKind.TOPIC, None, (first, *lines))
    kind = next((kind for kind, heading in PART_HEADINGS.items() if heading == first), SectionKind.TOPIC)
    return Section(kind, first, tuple(lines))
