"""Letting each line of older approved minutes refer to its own audit entry.

Up to 0.8.0, equal words all referred to the last entry that had them, so an erasure took too many or too few.
"""

# OLDER DATA: Only older_minutes.py needs this.

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from bot.contracts.interactions import UserLocale
from bot.i18n import LazyText, Text, TextArg, map_text_args
from bot.ids import ParticipantNumber
from bot.rendering.formatter import format_plain_text
from commands.governance.objections.views.history import format_minutes_line
from commands.optional.meetings.domain import stored_minutes
from commands.optional.meetings.domain.minutes_document import iter_quoted_ids
from commands.optional.meetings.domain.stored_minutes import PARTICIPANT_FIELD, PLACEHOLDER_PREFIX, QUESTION_FIELD
from commands.optional.meetings.selectors.approved_minutes import make_placeholder_reader
from storage.objections.history import ObjectionEventKind, list_erased_wordings
from storage.optional.meetings.meetings import Meeting
from storage.services import contributions
from storage.session import UnitOfWork

type _Outline = tuple[str, ...]
"""A line's words in today's English, without its personal texts."""

_ERASED: Final = stored_minutes.make_placeholder("text", 0)
"""No audit entry has this number, so it reads as an erased text."""
_TEXT_PLACEHOLDER: Final = re.compile(f"{PLACEHOLDER_PREFIX}(?!{PARTICIPANT_FIELD} |{QUESTION_FIELD} )")
_NAME_PLACEHOLDER: Final = re.compile(f"{PLACEHOLDER_PREFIX}{PARTICIPANT_FIELD} ")


class EqualWords:
    """Finds out whose words each line of a meeting's stored minutes has.

    Args:
        members_text: The stored version for members. Only it has all lines, and so shows which words are missing.
        by_line: The lines of today's draft, as from `make_text_placeholders`.
    """

    def __init__(
        self, tx: UnitOfWork, meeting: Meeting, members_text: str, by_line: Mapping[LazyText, Mapping[str, str]]
    ) -> None:
        self._tx, self._group_id = tx, meeting.group_id
        self._read = make_placeholder_reader(tx, meeting)
        self._erased = self._read(_ERASED)
        self._shown = {self._read(each) for each in stored_minutes.find_placeholders(members_text)}
        self._written: dict[str, list[tuple[str, str]]] = {}

        self._in_draft: defaultdict[_Outline, list[str]] = defaultdict(list)
        for line, placeholders in by_line.items():
            own = _replace_args(line, placeholders)
            self._in_draft[self._outline(own)] += _list_placeholders(own) or [_ERASED]
        for line in _iter_erased_wordings(tx, meeting):
            self._in_draft[self._outline(line)].append(_ERASED)

        self._lost: defaultdict[_Outline, set[str]] = defaultdict(set)
        for section in stored_minutes.deserialize_minutes(members_text).sections:
            for line in filter(None, (section.heading, *section.lines)):
                self._lost[self._outline(line)].update(filter(self._is_erased, _list_placeholders(line)))

    def separate(self, stored: str) -> str:
        """Return a stored version of the minutes in which each line refers to its own audit entry."""
        document = stored_minutes.deserialize_minutes(stored)
        corrected = replace(document.map_texts(self._correct), title=self._write_out(document.title))
        return stored if corrected == document else stored_minutes.serialize_minutes(corrected)

    def _correct(self, line: LazyText) -> LazyText:
        if any(iter_quoted_ids(line)):  # Such a line gives the title of a poll or a task, which is the group's.
            return self._write_out(line)
        return _replace_args(line, {each: self._find_own(line, each) for each in _list_placeholders(line)})

    def _write_out(self, line: LazyText) -> LazyText:
        texts = {each: self._read(each) for each in _list_placeholders(line) if not self._is_erased(each)}
        return _replace_args(line, texts)

    def _find_own(self, line: LazyText, shared: str) -> str:
        """Return the placeholder of a line in the draft that has the same outline, or else `shared`.

        The texts must be equal too, unless an erasure has taken one of them. Words that somebody else's erasure took
        come back only if no others could have stood there.
        """
        outline = self._outline(line)
        candidates = self._in_draft[outline]
        if shared in candidates:
            return shared
        if not self._is_erased(shared):
            found = next((each for each in candidates if self._read(each) in (self._read(shared), self._erased)), None)
            return found or self._find_by_author(line, shared)
        missing = [*{self._read(each): each for each in candidates if self._read(each) not in self._shown}.values()]
        return missing[0] if len(missing) == len(self._lost[outline]) == 1 else shared

    def _find_by_author(self, line: LazyText, shared: str) -> str:
        """Search the texts of whoever a line names, because the draft lacks a hidden comment and a replaced wording."""
        authors, words = _list_placeholders(line, _NAME_PLACEHOLDER), self._read(shared)
        own = [each for author in authors for text, each in self._list_written(author) if text == words]
        return own[-1] if own and shared not in own else shared

    def _list_written(self, author: str) -> list[tuple[str, str]]:
        """List each text of the person to whom a placeholder refers, with its own placeholder."""
        if author not in self._written:
            number = ParticipantNumber(int(author.rsplit(maxsplit=1)[-1]))
            self._written[author] = [
                (each.value, stored_minutes.make_placeholder(each.field, each.seq))
                for each in contributions.iter_participant_values(self._tx, self._group_id, number)
            ]
        return self._written[author]

    def _outline(self, line: LazyText) -> _Outline:
        """Reduce a line to its words, because erased and present texts are not quoted alike."""
        if isinstance(removal := line.args.get("removal"), Text):  # A draft omits a struck note's erased reason.
            line = removal
        blank = map_text_args(line, lambda arg: self._erased if _is_text_placeholder(arg) else self._read(arg))
        return tuple(re.findall(r"\w+", format_plain_text(blank, UserLocale())))

    def _is_erased(self, placeholder: str) -> bool:
        return self._read(placeholder) == self._erased


def _iter_erased_wordings(tx: UnitOfWork, meeting: Meeting) -> Iterator[LazyText]:
    """Yield the lines that a meeting's erased objections and comments can have had, even if hidden or reworded."""
    assert meeting.began_seq is not None, "only a meeting that has begun has minutes"
    assert meeting.ended_seq is not None, "only the minutes of an ended meeting are approved"
    for objection, event in list_erased_wordings(tx, meeting.group_id, meeting.began_seq, meeting.ended_seq):
        for kind in (ObjectionEventKind.RAISED, ObjectionEventKind.REWORDED):
            yield format_minutes_line(objection, replace(event, kind=kind))


def _is_text_placeholder(arg: TextArg) -> bool:
    return isinstance(arg, str) and _TEXT_PLACEHOLDER.match(arg) is not None


def _list_placeholders(line: LazyText, kind: re.Pattern[str] = _TEXT_PLACEHOLDER) -> list[str]:
    found: list[str] = []

    def collect(arg: TextArg) -> TextArg:
        if isinstance(arg, str) and kind.match(arg):
            found.append(arg)
        return arg

    map_text_args(line, collect)
    return found


def _replace_args(line: LazyText, replacements: Mapping[str, TextArg]) -> LazyText:
    return map_text_args(line, lambda arg: replacements.get(arg, arg) if isinstance(arg, str) else arg)
