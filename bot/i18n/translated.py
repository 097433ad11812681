"""User-written text with translations, which the formatter selects for each recipient.

A view can therefore use a poll's question like any other string, without knowing who will read it.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Self


class Translated(str):
    """User-written text with its translations. The string value is the original, which is authoritative."""

    __slots__ = ("translations",)

    others: Mapping[str, str]
    """The translations by language code."""

    def __new__(cls, first: str, others: Mapping[str, str]) -> Self:
        """Create a string from the original text and its translations."""
        text = super().__new__(cls, first)
        text.others = others
        return text

    def __getnewargs__(self) -> Any:
        return str(self), self.others


def in_language(text: str, *languages: str) -> str:
    """Return a text in the first of `languages` that it has a translation for, or else the original."""
    if not isinstance(text, Translated):
        return text
    codes = map(code_of, languages)
    return next((text.others[code] for code in codes if code in text.others), str(text))


def code_of(locale: str) -> str:
    """Return the language part of a browser's or platform's locale: "de" for "de-AT"."""
    return locale.replace("_", "-").partition("-")[0].lower()


def in_all_languages(text: str) -> tuple[str, ...]:
    """List the original of a text, followed by its translations."""
    return (str(text), *text.others.values()) if isinstance(text, Translated) else (text,)


def combine_translations(make: Callable[[Sequence[str]], str], texts: Sequence[str]) -> str:
    """Combine several texts into one, separately for each language that any of them is translated into."""
    languages = {language for text in texts if isinstance(text, Translated) for language in text.others}
    original = make([str(text) for text in texts])
    if not languages:
        return original
    return Translated(
        original,
        {language: make([in_language(text, language) for text in texts]) for language in sorted(languages)},
    )
