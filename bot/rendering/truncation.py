"""Truncation of messages to a single line of limited length, as select menus and suggestions require."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from bot.contracts.interactions import UserLocale
from bot.i18n import LazyText, Text, TextArg, replace_text_args
from bot.rendering.formatter import format_plain_text

_MIN_TITLE_LENGTH: Final = 20
"""The fewest characters at which a truncated title is still informative."""


def format_one_line(message: LazyText, locale: UserLocale, max_length: int) -> str:
    """Format a message as one line of at most `max_length` characters.

    The longest piece of user text is truncated first, because the words after it usually give the status.
    """
    line = _format_line(message, locale)
    if len(line) <= max_length:
        return line
    longest = max(_iter_user_texts(message), key=len, default="")
    available = max_length - len(line) + len(longest)
    if available >= _MIN_TITLE_LENGTH:
        line = _format_line(_replace_user_text(message, longest, truncate_text(longest, available)), locale)
    return truncate_text(line, max_length)


def _format_line(message: LazyText, locale: UserLocale) -> str:
    return " ".join(format_plain_text(message, locale).split())


def truncate_text(text: str, max_length: int) -> str:
    """Shorten text to at most `max_length` characters, ending with an ellipsis if it was cut."""
    return text if len(text) <= max_length else text[: max_length - 1].rstrip() + "…"


def _iter_user_texts(message: object) -> Iterator[str]:
    if isinstance(message, str):
        yield message
    elif isinstance(message, Text):
        for value in message.args.values():
            yield from _iter_user_texts(value)


def _replace_user_text(message: LazyText, original: str, replacement: str) -> LazyText:
    if not isinstance(message, Text):
        return message
    args: dict[str, TextArg] = {}
    for name, value in message.args.items():
        if value == original:
            args[name] = replacement
        elif isinstance(value, Text):
            args[name] = _replace_user_text(value, original, replacement)
        else:
            args[name] = value
    return replace_text_args(message, args)
