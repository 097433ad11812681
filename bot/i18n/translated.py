"""What people wrote in several languages. It is written for each reader in their own.

So a view names the question of a poll as it names any text, and does not ask who will read it.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Self


class Translated(str):
    """What somebody wrote, and what others wrote for readers of other languages. As a string it is the first text:
    that one counts."""

    __slots__ = ("others",)

    others: Mapping[str, str]
    """By the code of the language."""

    def __new__(cls, first: str, others: Mapping[str, str]) -> Self:
        text = super().__new__(cls, first)
        text.others = others
        return text

    def __getnewargs__(self) -> Any:
        return str(self), self.others


def in_language(text: str, *languages: str) -> str:
    """The text for somebody who reads these languages, the first one best. The first text, if nobody translated it."""
    if not isinstance(text, Translated):
        return text
    codes = map(code_of, languages)
    return next((text.others[code] for code in codes if code in text.others), str(text))


def code_of(locale: str) -> str:
    """The language of a browser or a platform: "de" for "de-AT"."""
    return locale.replace("_", "-").partition("-")[0].lower()


def in_all_languages(text: str) -> tuple[str, ...]:
    """The text in each of its languages, the first one first."""
    return (str(text), *text.others.values()) if isinstance(text, Translated) else (text,)


def combine_translations(make: Callable[[Sequence[str]], str], texts: Sequence[str]) -> str:
    """One text made of several, in each language that one of them has."""
    languages = {language for text in texts if isinstance(text, Translated) for language in text.others}
    first = make([str(text) for text in texts])
    if not languages:
        return first
    return Translated(
        first,
        {language: make([in_language(text, language) for text in texts]) for language in sorted(languages)},
    )
