"""Truncation of messages to a single line of limited length, as select menus and suggestions require."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from bot.i18n import LazyText, Text, TextArg, changed, with_each
from bot.i18n.translated import in_language
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text

_LEGIBLE: Final = 20
"""The fewest characters at which a truncated title is still informative."""


def format_one_line(words: LazyText, reader: UserLocale, most: int) -> str:
    """Format a message as one line of at most `max_length` characters.

    The longest piece of user text is truncated first, because the words after it usually give the status.
    """
    line = _line(words, reader)
    if len(line) <= most:
        return line
    languages = reader.reads, reader.language
    words = with_each(words, lambda arg: in_language(arg, *languages) if isinstance(arg, str) else arg)
    longest = max(_typed(words), key=len, default="")
    available = most - len(line) + len(longest)
    if available >= _LEGIBLE:
        line = _line(_with(words, longest, truncate(longest, available)), reader)
    return truncate(line, most)


def _line(words: LazyText, reader: UserLocale) -> str:
    return " ".join(format_text(words, reader, PlainMarkup()).split())


def truncate(text: str, most: int) -> str:
    """Shorten text to at most `max_length` characters, ending with an ellipsis if it was cut."""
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
        if value == typed:
            args[name] = shorter
        elif isinstance(value, Text):
            args[name] = _with(value, typed, shorter)
        else:
            args[name] = value
    return changed(words, args)
