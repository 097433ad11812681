"""What people type for a draw that anybody can repeat (bot.models.random_draw): its sources, and later their numbers."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.errors import CommandError, invalid_argument
from bot.i18n import Code, Text
from bot.models.random_draw import read_source

MOST_SOURCES: Final = 10


def read_sources(typed: str) -> tuple[str, ...]:
    """Sources, or their numbers, one after the other between bars. Raises CommandError."""
    given = tuple(" ".join(each.split()) for each in typed.split("|") if each.strip())
    if len(given) > MOST_SOURCES:
        raise invalid_argument("sources", Text("At most {most} sources fit.", most=MOST_SOURCES))
    return given


def announcing(command: str) -> Code:
    """An example of how sources are announced with this command."""
    return Code(Text('{command} "EuroMillions of next friday"', command=command))


def are_numbers(given: Sequence[str], announced: Sequence[str], begin: Code) -> bool:
    """Whether these are numbers of the sources that were announced, and no new sources. `begin` shows how to announce
    them. Raises CommandError where the numbers fit no announcement."""
    if not any(_is_number(each) for each in given):
        return False
    if not announced:
        raise invalid_argument(
            "sources",
            Text(
                "No sources were announced yet, so nobody could check these numbers. First say where they will"
                " come from: {example}",
                example=begin,
            ),
        )
    if len(given) != len(announced):
        raise invalid_argument(
            "sources",
            Text(
                "{n} sources were announced, and these are numbers of {given}. Give those of each source in the"
                " order of the announcement, separated by {bar}.",
                n=len(announced),
                given=len(given),
                bar=Code("|"),
            ),
        )
    return True


def _is_number(typed: str) -> bool:
    try:
        read_source(typed)
    except CommandError:
        return False
    return True
