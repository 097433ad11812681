"""The versions of a poll's wording, which are derived from its edits, and their differences word by word."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import lru_cache
from typing import Any, Literal, NamedTuple

from bot.frozen import frozen
from commands.polls.domain.differences import BoundedMatcher
from storage.polls.poll_changes import PollChange
from storage.polls.polls import Poll

MAX_SEGMENTS = 60
"""A text with more scattered changes is easier to read as a whole, before and after."""
CONTEXT_WORDS = 8
"""How many unchanged words are shown on each side of a change."""
_WORD = re.compile(r"[^\s。，、；！？]*[。，、；！？]|\S+|\n")
"""A word or a line break. Chinese and Japanese have no spaces, so they are compared by clause."""
_MARKDOWN = re.compile(r"^#{1,6} |(\*{1,3})(?P<text>[^*\s][^*\n]*)(?<!\s)\1", re.MULTILINE)
"""The mark of a heading, or emphasised text. Links stay as typed, so that a changed address is seen."""


@frozen
class Wording:
    """The texts of one version."""

    question: str
    text: str
    link: str
    options: tuple[str, ...]

    @classmethod
    def from_poll(cls, poll: Poll) -> Wording:
        """Return a poll's current wording."""
        return cls(poll.question, poll.text, poll.link, poll.options)

    def revert(self, change: PollChange) -> Wording:
        """Return the wording before an edit."""
        values: dict[str, Any] = dict(change.edit.previous_values) if change.edit else {}
        return replace(self, **values)

    def compare_with(self, old: Wording) -> tuple[Passage, ...]:
        """Return how the question, the background and the link differ from an earlier wording."""
        old_text, new_text = (_MARKDOWN.sub(r"\g<text>", text) for text in (old.text, self.text))
        pairs = ((old.question, self.question), (old_text, new_text), (old.link, self.link))
        return tuple(passage for before, after in pairs for passage in compare_texts(before, after))


@frozen
class Version:
    """A numbered wording. The first has neither a change nor passages."""

    number: int
    wording: Wording
    change: PollChange | None = None
    passages: tuple[Passage, ...] = ()


@frozen
class TextChange:
    """All that has changed since somebody cast a vote that no longer counts, or resolved their objection."""

    passages: tuple[Passage, ...]
    edits: tuple[PollChange, ...]
    can_keep_vote: bool


def list_rewordings(changes: Iterable[PollChange]) -> list[PollChange]:
    """List the changes that made a new version of a poll."""
    return [change for change in changes if change.edit and change.edit.previous_values]


def compare_since(poll: Poll, changes: Iterable[PollChange]) -> tuple[Passage, ...]:
    """Return the combined difference that a poll's latest changes have made."""
    old = current = Wording.from_poll(poll)
    for change in reversed(list_rewordings(changes)):
        old = old.revert(change)
    return current.compare_with(old)


def supports_keeping_votes(poll: Poll) -> bool:
    """Return whether a vote can be confirmed after an edit. An edit destroys secret ballots."""
    return not (poll.rules.is_secret or poll.is_open_call)


class Segment(NamedTuple):
    """Consecutive words of one line."""

    kind: Literal["kept", "deleted", "inserted"]
    text: str


Passage = tuple[Segment, ...]
"""A line with at least one change."""


@lru_cache(maxsize=64)  # Most voters are shown the same difference.
def compare_texts(old: str, new: str) -> tuple[Passage, ...]:
    """Return the lines whose words differ. Long runs of unchanged words are shortened."""
    lines: list[list[Segment]] = [[]]
    for kind, text in _compare_words(old, new):
        for index, line in enumerate(text.split("\n")):
            if index:
                lines.append([])
            words = line.split()
            if kind == "kept" and len(words) > 2 * CONTEXT_WORDS:
                words[CONTEXT_WORDS:-CONTEXT_WORDS] = ["…"]
            if words:
                lines[-1].append(Segment(kind, " ".join(words)))
    passages = tuple(tuple(line) for line in lines if any(segment.kind != "kept" for segment in line))
    if sum(map(len, passages)) <= MAX_SEGMENTS:
        return passages
    whole = (Segment("deleted", " ".join(old.split())), Segment("inserted", " ".join(new.split())))
    return tuple((segment,) for segment in whole if segment.text)


def _compare_words(old: str, new: str) -> Iterator[Segment]:
    before, after = map(_WORD.findall, (old, new))
    for tag, old_start, old_end, new_start, new_end in BoundedMatcher(before, after).get_opcodes():
        yield Segment("kept" if tag == "equal" else "deleted", " ".join(before[old_start:old_end]))
        if tag != "equal":
            yield Segment("inserted", " ".join(after[new_start:new_end]))
