"""Bringing the minutes that 0.8.0 or an earlier release has approved into today's stored form."""

# OLDER DATA: Only a migration schedules this job. It can go when the data of 0.8.0 need no longer be opened.

import re
from collections import defaultdict
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import cache
from typing import Final

from bot.contracts.interactions import UserLocale
from bot.i18n import LazyText, Text, TextArg, map_text_args
from bot.ids import ParticipantNumber
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.optional.meetings.domain import stored_minutes
from commands.optional.meetings.domain.minutes_document import iter_quoted_ids
from commands.optional.meetings.domain.stored_minutes import PARTICIPANT_FIELD, PLACEHOLDER_PREFIX, QUESTION_FIELD
from commands.optional.meetings.selectors.approved_minutes import make_placeholder_reader, read_document
from commands.optional.meetings.selectors.minutes import compile_minutes
from commands.optional.meetings.services import approval
from storage.engine.scheduled_jobs import JobType
from storage.optional.meetings import minutes as approved_minutes
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.minutes import MinutesCopy
from storage.polls import personnel
from storage.services import contributions
from storage.session import UnitOfWork

COPY_OLDER_MINUTES_JOB = JobType[Meeting]("minutes copy", "meeting")

_ERASED: Final = stored_minutes.make_placeholder("text", 0)
"""No audit entry has this number, so it reads as an erased text."""
_TEXT_PLACEHOLDER: Final = re.compile(f"{PLACEHOLDER_PREFIX}(?!{PARTICIPANT_FIELD} |{QUESTION_FIELD} )")
_NAME_PLACEHOLDER: Final = re.compile(f"{PLACEHOLDER_PREFIX}{PARTICIPANT_FIELD} ")


def copy_older_minutes(ctx: Context, meeting: Meeting) -> None:
    """Correct the placeholders of older minutes, and keep each text that still matches its logged hash."""
    tx = ctx.tx
    stored = approved_minutes.find_minutes(tx, meeting.id)
    copies = [tx.get(MinutesCopy, (meeting.id, is_public)) for is_public in (False, True)]
    if stored is None or any(copies):
        return
    by_line = approval.make_text_placeholders(tx, compile_minutes(ctx.registry, tx, meeting, ctx.now))
    by_poll = approval.make_poll_placeholders(tx, meeting.group_id)
    questions = [
        stored_minutes.NamingQuestion(
            poll.number, personnel.get_question_short_ids(tx, poll), personnel.compile_question_pattern(poll)
        )
        for poll in personnel.list_polls_about_people(tx, meeting.group_id)
        if poll.get_motion().audit_question
    ]
    separate_equal_words = _make_separator(tx, meeting, stored.text, by_line)

    def correct(text: str) -> str:
        text = stored_minutes.insert_placeholders(separate_equal_words(text), by_poll)
        return stored_minutes.insert_question_placeholders(text, questions)

    stored.text, stored.public_text = correct(stored.text), correct(stored.public_text)
    texts = {
        is_public: approval.format_exact_text(tx, meeting, read_document(tx, meeting, text))
        for is_public, text in ((False, stored.text), (True, stored.public_text))
    }
    hashes = approved_minutes.get_logged_hashes(tx.connection(), meeting.group_id, meeting.number)
    approval.add_copies(tx, stored, texts, hashes)


def _make_separator(
    tx: UnitOfWork, meeting: Meeting, members_text: str, by_line: Mapping[LazyText, Mapping[str, str]]
) -> Callable[[str], str]:
    """Make a function that lets each line of a stored version refer to its own audit entry.

    Up to 0.8.0, equal words all referred to the last entry that had them. A line's own entry is that of a line in
    today's draft which reads the same apart from the personal text. The texts must be equal too, unless an erasure has
    taken one of them. Words that somebody else's erasure took come back only if no others could have stood there.
    The draft lacks a hidden comment and a replaced wording. These are sought among the texts of whoever the line names.

    Args:
        members_text: The members' version. Only it has all lines, and so shows which words are missing.
        by_line: The draft's lines, as from `make_text_placeholders`.
    """
    read = make_placeholder_reader(tx, meeting)
    erased = read(_ERASED)

    def outline(line: LazyText) -> tuple[str, ...]:
        """Reduce a line to its words, because erased and present texts are not quoted alike."""
        if isinstance(removal := line.args.get("removal"), Text):  # A draft omits a struck note's erased reason.
            line = removal
        blank = map_text_args(line, lambda arg: erased if _is_text_placeholder(arg) else read(arg))
        return tuple(re.findall(r"\w+", format_plain_text(blank, UserLocale())))

    by_outline: defaultdict[tuple[str, ...], list[str]] = defaultdict(list)
    for line, placeholders in by_line.items():
        own = _replace_args(line, placeholders)
        by_outline[outline(own)] += _list_placeholders(own) or [_ERASED]
    shown = {read(each) for each in stored_minutes.find_placeholders(members_text)}
    lost: defaultdict[tuple[str, ...], set[str]] = defaultdict(set)
    for section in stored_minutes.deserialize_minutes(members_text).sections:
        for line in filter(None, (section.heading, *section.lines)):
            lost[outline(line)].update(each for each in _list_placeholders(line) if read(each) == erased)

    @cache
    def list_written(author: str) -> list[tuple[str, str]]:
        number = ParticipantNumber(int(author.rsplit(maxsplit=1)[-1]))
        values = contributions.iter_participant_values(tx, meeting.group_id, number)
        return [(each.value, stored_minutes.make_placeholder(each.field, each.seq)) for each in values]

    def find_by_author(line: LazyText, shared: str) -> str:
        authors = _list_placeholders(line, _NAME_PLACEHOLDER)
        own = [each for author in authors for text, each in list_written(author) if text == read(shared)]
        return own[-1] if own and shared not in own else shared

    def find_own(line: LazyText, shared: str) -> str:
        candidates = by_outline[outline(line)]
        if shared in candidates:
            return shared
        if read(shared) != erased:
            found = next((each for each in candidates if read(each) in (read(shared), erased)), None)
            return found or find_by_author(line, shared)
        missing = [*{read(each): each for each in candidates if read(each) not in shown}.values()]
        return missing[0] if len(missing) == len(lost[outline(line)]) == 1 else shared

    def write_out(line: LazyText) -> LazyText:
        return _replace_args(line, {each: read(each) for each in _list_placeholders(line) if read(each) != erased})

    def correct(line: LazyText) -> LazyText:
        if any(iter_quoted_ids(line)):  # Such a line gives the title of a poll or a task, which is the group's.
            return write_out(line)
        return _replace_args(line, {each: find_own(line, each) for each in _list_placeholders(line)})

    def separate(stored: str) -> str:
        document = stored_minutes.deserialize_minutes(stored)
        corrected = replace(document.map_texts(correct), title=write_out(document.title))
        return stored if corrected == document else stored_minutes.serialize_minutes(corrected)

    return separate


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
