"""Words in one line of at most so many characters, as lists to choose from take them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from bot.i18n import LazyText, Text, TextArg, changed, with_each
from bot.i18n.translated import in_language
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text

_LEGIBLE: Final = 20
"""Characters of a title that say something."""


def format_one_line(words: LazyText, reader: UserLocale, most: int) -> str:
    """If it is too long, the longest part that somebody typed is cut. The words behind it say how things are."""
    line = _line(words, reader)
    if len(line) <= most:
        return line
    languages = reader.reads, reader.language
    words = with_each(words, lambda arg: in_language(arg, *languages) if isinstance(arg, str) else arg)
    longest = max(_typed(words), key=len, default="")
    room = most - len(line) + len(longest)
    if room >= _LEGIBLE:
        line = _line(_with(words, longest, truncate(longest, room)), reader)
    return truncate(line, most)


def _line(words: LazyText, reader: UserLocale) -> str:
    return " ".join(format_text(words, reader, PlainMarkup()).split())


def truncate(text: str, most: int) -> str:
    """The text, or its beginning with a sign that there is more."""
    return text if len(text) <= most else text[: most - 1].rstrip() + "…"


def _typed(words: object) -> Iterator[str]:
    if isinstance(words, str):
        yield words
    elif isinstance(words, Text):
        for value in words.args.values():
            yield from _typed(value)


def _with(words: LazyText, typed: str, shorter: str) -> LazyText:
    if not isinstance(words, Text):
        return words
    args: dict[str, TextArg] = {}
    for name, value in words.args.items():
        args[name] = (
            shorter if value == typed else _with(value, typed, shorter) if isinstance(value, Text) else value
        )
    return changed(words, args)
