"""Words with a slip of the finger, and what they may have been: "firday", "tomorow", "nextweek"."""

from functools import cache
from typing import Final

from bot.moments.words import WEEKDAYS, table
from bot.text.vocabulary import kept, reading

_SHORTEST: Final = 4
"""Letters. In a word of three, two neighbours may be swapped, or one letter is missing."""
_WRONG: Final = 1.5
"""A wrong letter is more than a missing one: "match" is no "march"."""
_MOST: Final = {3: 1.0, 4: 1.0, 5: _WRONG}
"""How many slips a word of so many letters may have; a longer one two."""
_AFTER_ANOTHER: Final = frozenset(
    (
        *WEEKDAYS,
        "week",
        "weekend",
        "month",
        "year",
        "morning",
        "afternoon",
        "evening",
        "tomorrow",
        "noon",
        "next",
    )
)
"""Terms of the words before which people forget the blank."""


@cache
def known_words(language: str) -> frozenset[str]:
    """Every single word of the vocabulary."""
    return frozenset(word for spelt in table(language).answers for word in spelt.split())


@cache
def _cures(language: str) -> tuple[str, ...]:
    """The words that are worth finding: those about time."""
    spelt = (spelt for spelt, term in table(language).spellings.items() if term not in ("", "vague"))
    return tuple(sorted({word for each in spelt for word in each.split() if word.isalpha()}))


@cache
def _joined(language: str) -> frozenset[str]:
    """The two usual words for each of these terms."""
    usual: dict[str, list[str]] = {}
    for spelt, term in table(language).spellings.items():
        if term in _AFTER_ANOTHER and spelt.isalpha():
            usual.setdefault(term, []).append(spelt)
    return frozenset(word for words in usual.values() for word in words[:2] if len(word) >= _SHORTEST)


@kept(4096)
def cured(word: str, language: str) -> tuple[str, ...]:
    """The known words that a misspelt one looks like: those with the fewest slips. A forgotten blank is one, too."""
    if any(word in table(each).no_slips for each in (language, *reading())):
        return ()
    known = known_words(language)
    for end in range(2, len(word) - 2):
        if word[:end] in known and word[end:] in _joined(language):
            return (f"{word[:end]} {word[end:]}",)
    slips = {
        each: distance(word, each, wrong=1)
        for each in _cures(language)
        if _is_near(word, each)
        and distance(word, each, wrong=_WRONG) <= _MOST.get(min(len(word), len(each)), 2)
    }
    return tuple(each for each, far in slips.items() if far == min(slips.values()))


def _is_near(word: str, known: str) -> bool:
    """Whether they begin alike: nobody mistakes the first letter."""
    if not (word[0] == known[0] or word[:2] == known[1::-1]):
        return False
    if len(word) < _SHORTEST:
        return len(word) == _SHORTEST - 1 and (sorted(word) == sorted(known) or len(known) == _SHORTEST)
    return len(known) >= _SHORTEST and abs(len(word) - len(known)) < 3


def distance(one: str, other: str, *, wrong: float) -> float:
    """How many letters are missing, too many, or swapped with their neighbour. A `wrong` one counts so much."""
    rows = [[float(j) for j in range(len(other) + 1)]]
    for i, letter in enumerate(one):
        row = [i + 1.0]
        for j, wanted in enumerate(other):
            least = min(rows[i][j + 1] + 1, row[j] + 1, rows[i][j] + wrong * (letter != wanted))
            if i and j and letter == other[j - 1] and wanted == one[i - 1]:
                least = min(least, rows[i - 1][j - 1] + 1)
            row.append(least)
        rows.append(row)
    return rows[-1][-1]
