"""The records and cells of a table's text: its separator, quoted line breaks, and the order of day and month."""

import csv
import re
from collections.abc import Iterator, Sequence
from enum import Enum
from typing import Final

from bot.dates.predicates import is_unambiguous_date

LOOKAHEAD_LINES: Final = 100
"""How far to look for the separator, the heading, or the end of a quoted cell."""
SEPARATORS: Final = "\t|;；؛,，、،"
"""Strongest first. Semicolons and commas may be those of other scripts."""
CONTINUED: Final = "…"
"""What stands for the further lines of a record. It has no words, but unlike an empty line, it sets nothing apart."""
_CSV_SEPARATORS: Final = "\t;,"
_NUMERIC_DATE: Final = re.compile(r"(\d\d?)([/.-])(\d\d?)(?:\2(\d{4}|\d\d))?\.?(,? \d\d?:\d\d.*)?")
_MONTHS: Final = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split()


def has_words(text: str) -> bool:
    """Return whether a text has a letter or a digit."""
    return any(map(str.isalnum, text))


def read_cells(line: str, separator: str) -> list[str]:
    """Split a record. A semicolon that ends a row with another separator is left out."""
    if separator == "|":
        cells = re.split(r"(?<!\\)\|", line.strip().removeprefix("|").removesuffix("|"))
        return [re.sub("<br ?/?>", " ", cell).replace("\\|", "|") for cell in cells]
    line = line if separator == ";" else line.rstrip("; ")
    return next(csv.reader([line], delimiter=separator, skipinitialspace=True)) or [""]


def detect_separator(lines: Sequence[str]) -> str:
    """Return the strongest separator that divides most of the lines which any separator divides."""
    lines = lines[:LOOKAHEAD_LINES]
    counts = {
        separator: sum(sum(map(has_words, read_cells(line, separator))) > 1 for line in lines if separator in line)
        for separator in SEPARATORS
        if any(separator in line for line in lines)
    }
    most = max(counts.values(), default=0)
    return next((separator for separator, count in counts.items() if 2 * count > most or not most), ",")


def join_records(lines: Sequence[str]) -> Iterator[str]:
    """Put each CSV record on its first line. Its others become `CONTINUED`, so that line numbers stay true."""
    end = 0
    while (start := end) < len(lines):
        end += _count_record_lines(lines[start : start + LOOKAHEAD_LINES]) if lines[start].count('"') % 2 else 1
        yield " ".join(lines[start:end])
        yield from [CONTINUED] * (end - start - 1)


def _count_record_lines(lines: Sequence[str]) -> int:
    """Count the lines of the first record. A quotation mark that is not closed ends with its line."""
    for separator in _CSV_SEPARATORS:
        reader = csv.reader((f"{line}\n" for line in lines), delimiter=separator, skipinitialspace=True, strict=True)
        try:
            if len(next(reader)) > 1 and reader.line_num > 1:
                return reader.line_num
        except csv.Error:
            continue
    return 1


class DateOrder(Enum):
    """How a column writes its dates. The value is a person's answer to that question."""

    DAY_FIRST = "day_first"
    MONTH_FIRST = "month_first"


def _match_dates(cells: Sequence[str]) -> dict[re.Match[str], tuple[int, int]]:
    return {match: (int(match[1]), int(match[3])) for cell in cells if (match := _NUMERIC_DATE.fullmatch(cell))}


def find_date_order(cells: Sequence[str]) -> DateOrder | None:
    """Return the order that a column's dates show, if it is only one: 15/01/2027 has the day first."""
    pairs = (pair for pair in _match_dates(cells).values() if 0 < min(pair) <= 12 < max(pair) <= 31)
    orders = {DateOrder.DAY_FIRST if first > second else DateOrder.MONTH_FIRST for first, second in pairs}
    return orders.pop() if len(orders) == 1 else None


def needs_date_order(cells: Sequence[str]) -> bool:
    """Return whether a column has a date such as 04/03/2027 that its others do not settle."""
    dates = settle_dates(cells[:LOOKAHEAD_LINES], DateOrder.DAY_FIRST)
    return find_date_order(cells) is None and not all(map(is_unambiguous_date, dates))


def settle_dates(cells: Sequence[str], order: DateOrder) -> dict[str, str]:
    """Spell out a column's dates whose day could be a month. Return the new text of each such cell, by its old one."""
    position = 0 if order is DateOrder.DAY_FIRST else 1
    settled = {}
    for match, pair in _match_dates(cells).items():
        if min(pair) > 0 and max(pair) <= 12:
            day, month = pair[position], pair[1 - position]
            year = f"20{match[4]}"[-4:]
            date = f"{year}-{month:02}-{day:02}" if match[4] else f"{day} {_MONTHS[month - 1]}"
            settled[match[0]] = date + (match[5] or "").removeprefix(",")
    return settled
