"""Names as they are compared: without case, accents, surplus blanks, and marks that nobody sees."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Iterable
from functools import lru_cache
from typing import Final, TypeVar

V = TypeVar("V")

_OWN: Final = str.maketrans(
    {
        "ł": "l",
        "ø": "o",
        "đ": "d",
        "ð": "d",
        "ħ": "h",
        "ŧ": "t",
        "ı": "i",
        "ŋ": "n",
        "ɓ": "b",
        "ɗ": "d",
        "ƙ": "k",
        "ƴ": "y",
        "ə": "e",
        "ɛ": "e",
        "ɔ": "o",
        "æ": "ae",
        "œ": "oe",
        "þ": "th",
    }
)
"""Small letters that Unicode does not take apart, as people write them whose keyboard lacks them. What is
stored is folded, too. A change here needs a migration."""


def normalize_name(name: str) -> str:
    if name.isascii():  # As nearly always.
        return " ".join(name.casefold().split())
    plain = unicodedata.normalize("NFKD", name.casefold())
    seen = (c for c in plain if not unicodedata.combining(c) and unicodedata.category(c) != "Cf")
    return " ".join("".join(seen).translate(_OWN).split())


def has_words(text: str, words: str) -> bool:
    """Whether each of these words stands in the text, in any order. `words` are folded."""
    sought = normalize_name(text)
    return all(word in sought for word in words.split())


_DIGITS_AS_LETTERS: Final = str.maketrans("01|", "oll")
_BRACKETS: Final = re.compile(r"[(\[{<].*?[)\]}>]|[(\[{<].*")


def in_brackets(name: str) -> list[str]:
    """What stands in brackets in a name."""
    return re.findall(_BRACKETS, unicodedata.normalize("NFKC", name))


def confusable_skeleton(name: str) -> str:
    """Return a key that is equal for names that a reader could confuse.

    The key ignores case, accents, punctuation, spaces and anything in brackets, so "Ana (coordinator)" matches "ana".
    It is stored in `seat.likeness`: a change here needs a migration.
    """
    letters = unicodedata.normalize("NFD", name)
    seen = "".join(letter if letter.isascii() else _replace_confusable(letter) for letter in letters)
    seen = re.sub(
        r"(?<=[a-z])I|(?<=[A-Z])I(?=[a-z])", "l", _BRACKETS.sub("", seen)
    )  # `AIi` looks like `Ali`.
    return "".join(filter(str.isalnum, normalize_name(seen).translate(_DIGITS_AS_LETTERS))) or normalize_name(
        name
    )


@lru_cache(maxsize=4096)
def _replace_confusable(character: str) -> str:
    """Return the Latin text that a character resembles (Unicode Technical Standard 39), if there is any."""
    from disarm import normalize_confusables

    if unicodedata.category(character) in ("Cf", "Mn"):
        return ""
    if character == "\N{CHEROKEE LETTER V}":
        return "i"  # It resembles a dotted i, but disarm keeps its upper case, and an I inside a word counts as l.
    plain = unicodedata.normalize("NFKD", character)
    # The character's own shape comes first: Greek Η resembles H, but η resembles n. The other case is the fallback,
    # so that Cyrillic Л and л get the same key although only one of them resembles a Latin letter.
    for variant in (character, plain, plain.swapcase()):
        latin = normalize_confusables(variant, digit_policy="tr39")
        if re.fullmatch("[A-Za-z]", latin):
            return latin
    return normalize_confusables(plain.lower(), digit_policy="tr39")


def filter_matches(
    things: Iterable[V], typed: str, suits: Callable[[V], bool], text: Callable[[V], str]
) -> list[V]:
    """The things that suit, with `typed` somewhere in their `text`."""
    wanted = normalize_name(typed)
    return [each for each in things if wanted in normalize_name(text(each)) and suits(each)]
