"""Limits, checks and line-numbered errors shared by the ballot file parsers."""

from __future__ import annotations

from typing import Final

from bot.errors import CommandError, invalid_argument
from bot.i18n import Code, LazyText, Text

MOST_OPTIONS: Final = 100
MOST_WEIGHT: Final = 10**9
_SHOWN: Final = 40
"""The most characters of a file that an error message quotes."""


def in_line(line: int, fault: LazyText) -> CommandError:
    """Build an error that points to a one-based line number of the ballot file."""
    return invalid_argument("file", Text("In line {line}: {fault}", line=Code(str(line)), fault=fault))


def quoted(typed: str) -> str:
    """Shorten text from a ballot file so that an error message can quote it."""
    return typed if len(typed) <= _SHOWN else f"{typed[:_SHOWN]}…"


def whole(typed: str, line: int, *, least: int, most: int) -> int:
    """Parse a decimal integer within an inclusive range.

    Raises:
        CommandError: The text is not such an integer. The message gives the line number.
    """
    if not (typed.isascii() and typed.isdigit()) or len(typed) > 12 or not least <= int(typed) <= most:
        raise in_line(
            line,
            Text(
                "{typed} should be a whole number from {least} to {most}.",
                typed=quoted(typed),
                least=least,
                most=most,
            ),
        )
    return int(typed)


def check_number(options: int, line: int) -> None:
    """Raise `CommandError` if a ballot file has more than `MAX_FILE_OPTIONS` options."""
    if options > MOST_OPTIONS:
        raise in_line(line, Text("more than {most} options cannot be counted.", most=MOST_OPTIONS))


def check_names(names: list[tuple[str, int]]) -> None:
    """Raise `CommandError` if an option name is blank or repeated. `names` holds (name, line number) pairs."""
    seen: set[str] = set()
    for name, line in names:
        if not name.strip():
            raise in_line(line, Text("an option needs a name."))
        if name in seen:
            raise in_line(line, Text("{name} is an option already.", name=quoted(name)))
        seen.add(name)
