"""Detection of edits that only correct spelling.

Such an edit keeps the votes already cast, so the editor's assurance is not enough. The check cannot judge
meaning, and accepts "hire" for "fire". Voters are therefore notified of every correction and given time to
change their vote.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final
from unicodedata import combining, east_asian_width, normalize

from commands.polls.domain.differences import BoundedMatcher

_WORD: Final = re.compile(r"-?\d+(?:[.,:]\d+)*|[^\W\d]+|[^\w\s.,;:!?'\"‘’“”«»()\-–—¿¡，。？！、،؟]")
"""A number, a word, or a symbol such as % or €. Punctuation does not match."""
_NEGATIONS: Final = frozenset("not nor none never non pas sans sin sem nao nunca нет без cant wont".split())
"""Negations, which can be one letter away from another word: now, not."""
_AMOUNT: Final = re.compile(r"eighty?|ninety?|(m|b|tr)il[lh]?i?(on|ard|ao|oe)(e?s)?|(м|б|тр)илли(он|ард)\w*")
"""Number words that are a letter or two away from each other: million, billion."""
_MIN_WORD_LENGTH: Final = 3
"""In shorter words one letter carries the meaning: "option A", or "in" and "on"."""
_TWO_TYPOS_LENGTH: Final = 7
"""The word length from which two typos are allowed."""
_MAX_WORD_LENGTH: Final = 60
"""Longer strings are not words, and are slow to compare."""
_MAX_TYPOS: Final = 60
"""A text with more changed words counts as rewritten, without comparing each of them."""


def find_spelling_corrections(before: str, after: str) -> list[tuple[str, str]] | None:
    """Return the (old, new) pairs of corrected words, or None if more than the spelling changed.

    Case, whitespace and punctuation may change freely. No word may be added, removed or moved, and no
    number may change.
    """
    old = _split_words(before)
    new = _split_words(after)
    if len(old) != len(new):  # A space was added or removed.
        same_symbols = [word for word in old if not word.isalpha()] == [word for word in new if not word.isalpha()]
        if not same_symbols or _strip_case_and_accents("".join(old)) != _strip_case_and_accents("".join(new)):
            return None
        changes = BoundedMatcher(old, new).get_opcodes()
        return [(" ".join(old[a:b]), " ".join(new[c:d])) for operation, a, b, c, d in changes if operation != "equal"]
    pairs = [
        (old_word, new_word)
        for old_word, new_word in zip(old, new, strict=True)
        if old_word.casefold() != new_word.casefold()
    ]
    if len(pairs) > _MAX_TYPOS:
        return None
    return (
        pairs
        if all(
            _is_typo(_strip_case_and_accents(old_word), _strip_case_and_accents(new_word))
            for old_word, new_word in pairs
        )
        else None
    )


def _split_words(text: str) -> list[str]:
    """Split a text into words, collapsing an accidentally doubled word."""
    words = _WORD.findall(normalize("NFC", text))
    return [word for word, previous in zip(words, ["", *words], strict=False) if word != previous or not word.isalpha()]


def _strip_case_and_accents(word: str) -> str:
    return "".join(char for char in normalize("NFD", word.casefold()) if not combining(char))


def _is_typo(old_word: str, new_word: str) -> bool:
    shorter, longer = sorted((old_word, new_word), key=len)
    if old_word == new_word or _NEGATIONS.intersection((old_word, new_word)):
        return old_word == new_word
    if _AMOUNT.fullmatch(old_word) and _AMOUNT.fullmatch(new_word):
        return False
    if not (old_word.isalpha() and new_word.isalpha()) or not _MIN_WORD_LENGTH <= len(longer) <= _MAX_WORD_LENGTH:
        return False
    if east_asian_width(old_word[0]) == "W":  # Each character is a word, so an extra one can negate.
        return len(old_word) == len(new_word) and _count_edits(old_word, new_word) <= 1
    if longer.endswith(shorter):  # legal, illegal
        return False
    # A different prefix often reverses the meaning: increase, decrease.
    max_edits = 2 if len(shorter) >= _TWO_TYPOS_LENGTH and old_word[:2] == new_word[:2] else 1
    return _count_edits(old_word, new_word) <= max_edits


def find_option_corrections(before: Sequence[str], after: Sequence[str]) -> list[tuple[str, str]] | None:
    """Return the spelling corrections in a poll's options, or None if more than the spelling changed.

    Ballots refer to options by position, so no option may be corrected into another one.
    """
    if len(before) != len(after):
        return None
    all_pairs = []
    for index, (old_label, new_label) in enumerate(zip(before, after, strict=True)):
        pairs = find_spelling_corrections(old_label, new_label)
        others = (other for other_index, other in enumerate(before) if other_index != index)
        if pairs is None or (
            old_label != new_label and any(find_spelling_corrections(other, new_label) is not None for other in others)
        ):
            return None
        all_pairs += pairs
    return all_pairs


def _count_edits(source: str, target: str) -> int:
    """Count the letters that are missing, added, wrong, or swapped with a neighbour (Damerau-Levenshtein)."""
    rows: list[list[int]] = [[*range(len(target) + 1)]]
    for i, letter in enumerate(source):
        row = [i + 1]
        for j, target_letter in enumerate(target):
            distance = min(rows[i][j + 1] + 1, row[j] + 1, rows[i][j] + (letter != target_letter))
            if i and j and letter == target[j - 1] and target_letter == source[i - 1]:
                distance = min(distance, rows[i - 1][j - 1] + 1)
            row.append(distance)
        rows.append(row)
    return rows[-1][-1]
