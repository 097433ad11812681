"""Rosters without a heading, whose rows do not begin with a whole name. Their columns are asked about."""

import re
from collections.abc import Callable, Sequence

from bot.i18n.languages import fold_case_and_accents
from bot.parse.pasted_lists import Row

IsValue = Callable[[str], bool]
"""A test of whether a cell is a role or a stakeholder group."""
_ADDRESS = re.compile(r"<?([^\s<>@]+)@[^\s@]+")
_MAX_CHECKED_ROWS = 100
_MAX_CHECKED_CELLS = 20


def count_doubtful_columns(rows: Sequence[Row], is_value: IsValue) -> int:
    """Count the columns if most rows with several cells may have the name elsewhere, or in two parts. Otherwise 0."""
    divided = [row for row in rows[:_MAX_CHECKED_ROWS] if sum(map(bool, row.cells)) > 1 and row.text.count("@") < 2]
    doubtful_count = sum(_is_name_doubtful(row, is_value) for row in divided)
    return max(len(row.cells) for row in rows) if doubtful_count and 2 * doubtful_count >= len(divided) else 0


def guess_name_columns(rows: Sequence[Row], is_value: IsValue) -> dict[int, str]:
    """Return "name", or "first" and "last", by the index of their columns in the first row that has several."""
    cells = next(row.cells for row in rows if sum(map(bool, row.cells)) > 1)[:_MAX_CHECKED_CELLS]
    texts = [index for index, cell in enumerate(cells) if _may_be_name(cell, is_value)]
    words = [index for index in texts if " " not in cells[index]]
    own = next((index for index in texts if _is_in_address(cells[index], cells)), texts[0] if texts else None)
    for first in () if own not in words else (own, own - 1):
        if first in words and first + 1 in words:
            return {first: "first", first + 1: "last"}
    return {} if own is None else {own: "name"}


def _is_name_doubtful(row: Row, is_value: IsValue) -> bool:
    cells = [cell for cell in row.cells[:_MAX_CHECKED_CELLS] if cell]
    others = [cell for cell in cells if not _ADDRESS.fullmatch(cell)]
    if len(others) < 2 or "@" in others[0]:
        return False
    first, second, *_ = others
    if not _may_be_name(first, is_value):
        return any(_may_be_name(cell, is_value) or "@" in cell for cell in others[1:])
    if not _is_in_address(first, cells) and any(_is_in_address(cell, cells) for cell in others[1:]):
        return True
    # People type "Fay, Reef" for a name and an organisation, and "Fay, fay@reef.example, Reef" too.
    is_from_table = "\t" in row.text or (len(others) < len(cells) and cells[1] in others) or cells[0] != first
    return is_from_table and " " not in first + second and _may_be_name(second, is_value)


def _may_be_name(cell: str, is_value: IsValue) -> bool:
    return any(map(str.isalpha, cell)) and "@" not in cell and not is_value(cell)


def _is_in_address(cell: str, cells: Sequence[str]) -> bool:
    """Return whether a cell has a word of the row's address, before the @."""
    local_parts = " ".join(match[1] for other in cells if (match := _ADDRESS.fullmatch(other)))
    return "@" not in cell and not _split_words(cell).isdisjoint(_split_words(local_parts))


def _split_words(text: str) -> set[str]:
    return {*re.findall(r"[^\W\d_]{3,}", fold_case_and_accents(text))}
