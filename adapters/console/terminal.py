"""What the console needs: a place to write to, and to read from."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from enum import Enum
from typing import Protocol

from bot.frozen import frozen


class LineStyle(Enum):
    """The kind of a line. Colour never says anything alone."""

    PLAIN = "plain"
    HEAD = "head"
    """Tells where something was said."""
    NOTE = "note"
    """Said by the terminal itself."""
    TROUBLE = "trouble"


@frozen
class Candidate:
    """A suggestion. `text` replaces the last `length` characters."""

    text: str
    length: int
    about: str = ""


Complete = Callable[[str], Awaitable[Sequence[Candidate]]]
"""Gives suggestions for a line."""


class Terminal(Protocol):
    @property
    def width(self) -> int:
        """Columns."""
        ...

    def write(self, text: str, style: LineStyle = LineStyle.PLAIN) -> None: ...

    async def read(self, prompt: str) -> str:
        """A line for the bot. Raises EOFError at the end, KeyboardInterrupt on Ctrl-C."""
        ...

    async def ask(self, prompt: str, value: str, choices: Sequence[str], *, long: bool) -> str:
        """Asks for one field of a form. Enter keeps `value`. Raises KeyboardInterrupt to leave the form."""
        ...
