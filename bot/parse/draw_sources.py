"""Parsing of the sources of a verifiable draw, and later of their numbers (see `bot.domain.random_draw`)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.domain.random_draw import normalize_source_numbers
from bot.errors import CommandError, invalid_argument_error
from bot.i18n import Code, Text

MAX_DRAW_SOURCES: Final = 10


def parse_sources(text: str) -> tuple[str, ...]:
    """Split a bar-separated list of sources, or of their numbers.

    Raises:
        CommandError: There are more than `MAX_DRAW_SOURCES`.
    """
    sources = tuple(" ".join(source.split()) for source in text.split("|") if source.strip())
    if len(sources) > MAX_DRAW_SOURCES:
        raise invalid_argument_error(
            "sources",
            Text(
                "A random draw can use at most {maximum} sources of random numbers, such as lottery results.",
                maximum=MAX_DRAW_SOURCES,
            ),
        )
    return sources


def are_numbers_of_announced_sources(values: Sequence[str], announced: Sequence[str], command: str) -> bool:
    """Return whether the values are the numbers of the announced sources, rather than new sources.

    Args:
        values: The items that the user entered.
        announced: The sources that were announced earlier.
        command: The start of a line that announces sources, for the error message.

    Raises:
        CommandError: They are numbers, but no sources or a different number of sources were announced.
    """
    if not any(_is_numeric_source(value) for value in values):
        return False
    if not announced:
        raise invalid_argument_error(
            "sources",
            Text(
                "These numbers cannot be verified, because their sources, such as lotteries, were not"
                " announced in advance. Announce the sources first: {example}",
                example=Code(Text('{command} "Next Friday’s EuroMillions draw"', command=command)),
            ),
        )
    if len(values) != len(announced):
        raise invalid_argument_error(
            "sources",
            Text(
                "Sources of random numbers announced for the draw: {n}. Results entered: {actual}. Enter"
                " the numbers for each source in the order announced, separated by {bar}.",
                n=len(announced),
                actual=len(values),
                bar=Code("|"),
            ),
        )
    return True


def _is_numeric_source(text: str) -> bool:
    try:
        normalize_source_numbers(text)
    except CommandError:
        return False
    return True
