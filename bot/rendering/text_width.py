"""Text in the columns of a terminal: how wide it is, where it breaks, how tables share the room."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

WIDTH = 78
"""Columns of a page."""
ROOM = WIDTH - 4
"""Columns for tables and buttons: messages are often indented."""
GAP = "  "
"""Between two columns of a table."""

FIRST_WIDE = "\u2e80"
"""Letters and signs of Chinese and Japanese come after this one."""

# Control characters never come out of `write`, so this one can mean a blank.
FIRM_BLANK = "\x00"
"""A blank at which no line breaks."""

_NARROWEST = 8
"""Columns that a column of a table keeps when others need the room, unless its words need fewer."""
_LONGEST_WORD = 24
"""Columns of a word that a column of a table makes room for; a longer one sticks out."""


def display_width(text: str) -> int:
    """Return the width of a line in terminal columns. East Asian characters and emoji take two."""
    if text.isascii():
        return len(text)
    from wcwidth import width

    return width(text.replace(FIRM_BLANK, " "))


def padded(text: str, width: int) -> str:
    return text + " " * (width - display_width(text))


def _longest_word(text: str) -> int:
    return max(map(display_width, text.split(" ")))


def wrap_lines(text: str, width: int) -> list[str]:
    """The lines of a text, at least one. Breaks at blanks, and within a word only where its script
    has none: before a wide character."""
    pieces: list[str] = []
    for word in text.split(" "):
        pieces += _broken(word, width)
    return filled(pieces, width, " ") or [""]


def filled(pieces: Iterable[str], width: int, gap: str) -> list[str]:
    """As many pieces on each line as fit."""
    lines: list[str] = []
    room = 0
    for piece in pieces:
        needed = len(gap) + display_width(piece)
        if lines and needed <= room:
            lines[-1] += gap + piece
            room -= needed
        else:
            lines.append(piece)
            room = width - display_width(piece)
    return lines


def _broken(word: str, width: int) -> list[str]:
    if display_width(word) <= width:
        return [word]
    from wcwidth import iter_graphemes

    pieces, room = [""], width
    for character in iter_graphemes(word):
        taken = display_width(character)
        if taken == 2 and taken > room:
            pieces.append("")
            room = width
        pieces[-1] += character
        room -= taken
    return [piece for piece in pieces if piece]


def shared(rows: Sequence[Sequence[str]]) -> list[int]:
    """How wide each column of a table is. Where they need too much together, the widest give way first, down to their
    longest word."""
    cells = list(zip(*rows, strict=True))
    widths = [min(max(map(display_width, column)), ROOM) for column in cells]
    least = [
        min(width, max(_NARROWEST, min(_LONGEST_WORD, max(map(_longest_word, column)))))
        for width, column in zip(widths, cells, strict=True)
    ]
    over = sum(widths) + len(GAP) * (len(widths) - 1) - ROOM
    while over > 0 and widths != least:
        widest = max(range(len(widths)), key=lambda place: (widths[place] > least[place], widths[place]))
        widths[widest] -= 1
        over -= 1
    return widths
