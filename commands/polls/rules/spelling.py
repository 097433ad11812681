"""Whether an edit changes only the spelling. Such an edit keeps the votes, so its author's word is not enough.

No program knows what words mean: "hire" and "fire" pass here. So voters are told of each correction, and have time to
change their vote.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from difflib import SequenceMatcher
from typing import Final
from unicodedata import combining, east_asian_width, normalize

_WORD: Final = re.compile(r"-?\d+(?:[.,:]\d+)*|[^\W\d]+|[^\w\s.,;:!?'\"‘’“”«»()\-–—¿¡，。？！、،؟]")
"""A number, a word, or a sign such as % or €. Punctuation is none."""
_NEGATIONS: Final = frozenset("not nor none never non pas sans sin sem nao nunca нет без cant wont".split())
"""One letter can make them of another word: now, not."""
_AMOUNT: Final = re.compile(r"eighty?|ninety?|(m|b|tr)il[lh]?i?(on|ard|ao|oe)(e?s)?|(м|б|тр)илли(он|ард)\w*")
"""Numbers in words that a letter or two make of each other: million, billion."""
_SHORTEST: Final = 3
"""Letters. In shorter words one letter is the meaning: "option A", "in" and "on"."""
_LONG: Final = 7
"""From so many letters on, two may be wrong."""
_LONGEST: Final = 60
"""Beyond that it is no word, and comparing it takes long."""


def corrections(before: str, after: str) -> list[tuple[str, str]] | None:
    """The words that were corrected, each as it was and as it is. None: more has changed than the spelling. Capitals,
    blanks and punctuation are free. No word may come, go or move, and no number may change."""
    old, new = _words(before), _words(after)
    if len(old) != len(new):  # A blank too many, or one too few
        same = [word for word in old if not word.isalpha()] == [word for word in new if not word.isalpha()]
        if not same or _plain("".join(old)) != _plain("".join(new)):
            return None
        changes = SequenceMatcher(a=old, b=new, autojunk=False).get_opcodes()
        return [(" ".join(old[a:b]), " ".join(new[c:d])) for how, a, b, c, d in changes if how != "equal"]
    pairs = [(was, now) for was, now in zip(old, new, strict=True) if was.casefold() != now.casefold()]
    return pairs if all(_is_slip(_plain(was), _plain(now)) for was, now in pairs) else None


def _words(text: str) -> list[str]:
    """A word that stands twice is there once."""
    found = _WORD.findall(normalize("NFC", text))
    return [
        word
        for word, before in zip(found, ["", *found], strict=False)
        if word != before or not word.isalpha()
    ]


def _plain(word: str) -> str:
    """Without capitals and accents."""
    return "".join(sign for sign in normalize("NFD", word.casefold()) if not combining(sign))


def _is_slip(was: str, now: str) -> bool:
    shorter, longer = sorted((was, now), key=len)
    if was == now or _NEGATIONS.intersection((was, now)):
        return was == now
    if _AMOUNT.fullmatch(was) and _AMOUNT.fullmatch(now):
        return False
    if not (was.isalpha() and now.isalpha()) or not _SHORTEST <= len(longer) <= _LONGEST:
        return False
    if east_asian_width(was[0]) == "W":  # Each character is a word: one more can mean "not".
        return len(was) == len(now) and _count_edits(was, now) <= 1
    if longer.endswith(shorter):  # legal, illegal
        return False
    # Two letters at the beginning turn many words round: increase, decrease.
    most = 2 if len(shorter) >= _LONG and was[:2] == now[:2] else 1
    return _count_edits(was, now) <= most


def corrected_answers(before: Sequence[str], after: Sequence[str]) -> list[tuple[str, str]] | None:
    """The same for the answers of a poll. Votes name them by their place, so none may become another one."""
    if len(before) != len(after):
        return None
    found = []
    for place, (was, now) in enumerate(zip(before, after, strict=True)):
        pairs = corrections(was, now)
        others = (other for at, other in enumerate(before) if at != place)
        if pairs is None or (was != now and any(corrections(other, now) is not None for other in others)):
            return None
        found += pairs
    return found


def _count_edits(one: str, other: str) -> int:
    """Count the letters that are missing, added, wrong, or swapped with a neighbour (Damerau-Levenshtein)."""
    rows: list[list[int]] = [[*range(len(other) + 1)]]
    for i, letter in enumerate(one):
        row = [i + 1]
        for j, wanted in enumerate(other):
            least = min(rows[i][j + 1] + 1, row[j] + 1, rows[i][j] + (letter != wanted))
            if i and j and letter == other[j - 1] and wanted == one[i - 1]:
                least = min(least, rows[i - 1][j - 1] + 1)
            row.append(least)
        rows.append(row)
    return rows[-1][-1]
