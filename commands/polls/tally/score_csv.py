"""Score ballots as CSV, with the options in the header and one ballot per row.

The first column only identifies the ballot, and an empty cell is a score of 0.

    Vote,Nairobi,Geneva,Lima
    Ana,5,0,3
    Ben,,5,1
"""

from __future__ import annotations

import csv
import io
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from bot.i18n import Text
from commands.polls.tally.elections import Ballot, BallotSet, CountOptions, Scored
from commands.polls.tally.errors import check_names, check_number, in_line, whole

_HEAD: Final = "Vote"
_FORMULA: Final = ("=", "+", "-", "@")
"""Spreadsheets evaluate a cell that begins with one of these as a formula."""


def is_table(text: str) -> bool:
    """Return whether the text begins with the header of a score ballot CSV file."""
    return text.lstrip().startswith(f"{_HEAD},")


def read_points(text: str) -> BallotSet:
    """Parse a CSV file of score ballots.

    Raises:
        CommandError: The file is malformed. The message gives the line number.
    """
    rows = csv.reader(io.StringIO(text.lstrip()))
    options = tuple(name.strip() for name in next(rows)[1:])
    check_number(len(options), 1)
    check_names([(name, 1) for name in options])
    lowest, highest = CountOptions().scale
    ballots = Counter[Ballot]()
    for row in rows:
        if not row:
            continue
        cells = row[1:]
        if len(cells) != len(options):
            raise in_line(
                rows.line_num, Text("this row should have {options} numbers.", options=len(options))
            )
        scores = [whole(cell.strip() or "0", rows.line_num, least=lowest, most=highest) for cell in cells]
        ballots[Scored(tuple((option, number) for option, number in enumerate(scores) if number))] += 1
    return BallotSet(options, ballots)


def write_points(options: Sequence[str], votes: Iterable[tuple[str, Mapping[int, int]]]) -> str:
    """Format score ballots as CSV.

    Each of `votes` is a voter's name and their scores by option index. A ballot without a name is numbered.
    """
    buffer = io.StringIO()
    writer = csv.writer(buffer, lineterminator="\n")
    writer.writerow((_HEAD, *options))
    for number, (name, scores) in enumerate(votes, 1):
        label = f"'{name}" if name.startswith(_FORMULA) else name
        writer.writerow((label or number, *(scores.get(option, 0) for option in range(len(options)))))
    return buffer.getvalue()
