"""Truncation of messages to a single line of limited length, as buttons, select menus and suggestions require."""

from collections.abc import Iterator
from typing import Final

from bot.contracts.interactions import UserLocale
from bot.i18n import LazyText, Plural, Text, map_text_args
from bot.rendering.formatter import PLAIN_MARKUP, PlainMarkup, format_text

_MIN_TITLE_LENGTH: Final = 20
"""The fewest characters at which a truncated title is still informative."""


def format_one_line(message: LazyText, locale: UserLocale, max_length: int, markup: PlainMarkup = PLAIN_MARKUP) -> str:
    """Format a message as one line of at most `max_length` characters, shortening its titles first."""
    return truncate_text(format_with_short_titles(message, locale, max_length, markup), max_length)


def format_with_short_titles(
    message: LazyText, locale: UserLocale, target_length: int, markup: PlainMarkup = PLAIN_MARKUP
) -> str:
    """Format a message as one line, and truncate its pieces of user text, longest first, until it fits.

    The words around them usually give the status, and are kept even if the line then exceeds `target_length`.
    """
    line = _format_line(message, locale, markup)
    if len(line) <= target_length:
        return line
    for title in sorted(_iter_user_texts(message), key=len, reverse=True):
        if len(line) > target_length:
            available = max(target_length - len(line) + len(title), _MIN_TITLE_LENGTH)
            message = _replace_user_text(message, title, truncate_text(title, available))
            line = _format_line(message, locale, markup)
    return line


def _format_line(message: LazyText, locale: UserLocale, markup: PlainMarkup) -> str:
    return " ".join(format_text(message, locale, markup).split())


def truncate_text(text: str, max_length: int) -> str:
    """Shorten text to at most `max_length` characters, ending with an ellipsis if it was cut."""
    return text if len(text) <= max_length else text[: max_length - 1].rstrip() + "…"


def _iter_user_texts(message: object) -> Iterator[str]:
    if isinstance(message, str):
        yield message
    elif isinstance(message, Text | Plural):
        for value in message.args.values():
            yield from _iter_user_texts(value)


def _replace_user_text(message: LazyText, original: str, replacement: str) -> LazyText:
    return map_text_args(message, lambda value: replacement if value == original else value)
