"""The difference between two texts, word by word."""

from __future__ import annotations

import re
from collections.abc import Iterator
from difflib import SequenceMatcher
from functools import lru_cache
from typing import Literal, NamedTuple

MAX_SEGMENTS = 60
"""A text with more scattered changes is easier to read as a whole, before and after."""
CONTEXT_WORDS = 8
"""How many unchanged words are shown on each side of a change."""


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
    before, after = (re.findall(r"\S+|\n", text) for text in (old, new))
    for tag, old_start, old_end, new_start, new_end in SequenceMatcher(None, before, after).get_opcodes():
        yield Segment("kept" if tag == "equal" else "deleted", " ".join(before[old_start:old_end]))
        if tag != "equal":
            yield Segment("inserted", " ".join(after[new_start:new_end]))
