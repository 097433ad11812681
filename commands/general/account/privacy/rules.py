"""Pagination of a personal data export, within the limits of every platform."""

from __future__ import annotations

from collections.abc import Sequence

from bot.i18n import Text

ROWS = 12
LETTERS = 2400
"""Characters per page, unless a single row is longer."""
PIECE = 1800
"""Characters per paragraph. A longer row continues in the next chunk."""

Row = tuple[Text, str]
"""A title that says what a row is, and the row as JSON."""


def paged(rows: Sequence[Row]) -> list[list[Row]]:
    """Divide rows into pages in their order, splitting rows that are too long for one paragraph."""
    pages: list[list[Row]] = [[]]
    room = LETTERS
    for title, row in rows:
        for chunk in pieces(row):
            if pages[-1] and (len(pages[-1]) == ROWS or len(chunk) > room):
                pages.append([])
                room = LETTERS
            pages[-1].append((title, chunk))
            room -= len(chunk)
    return pages


def pieces(row: str) -> list[str]:
    """Split a row into chunks that each fit into one paragraph."""
    return [row[start : start + PIECE] for start in range(0, len(row), PIECE)] or [row]
