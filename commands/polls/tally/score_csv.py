"""Points as a table: CSV with the options in its head, and one vote a row. The first column only names the vote.

Vote,Nairobi,Geneva,Lima
Ana,5,0,3
Ben,,5,1          a point that is not given is 0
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
"""A spreadsheet takes what begins so for a formula."""


def is_table(text: str) -> bool:
    return text.lstrip().startswith(f"{_HEAD},")


def read_points(text: str) -> BallotSet:
    """Raises `CommandError` that names the line."""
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
        points = [whole(cell.strip() or "0", rows.line_num, least=lowest, most=highest) for cell in cells]
        ballots[Scored(tuple((option, number) for option, number in enumerate(points) if number))] += 1
    return BallotSet(options, ballots)


def write_points(options: Sequence[str], votes: Iterable[tuple[str, Mapping[int, int]]]) -> str:
    """What `read_points` reads. `votes` are (name, points by the place of the option)."""
    out = io.StringIO()
    table = csv.writer(out, lineterminator="\n")
    table.writerow((_HEAD, *options))
    for number, (name, points) in enumerate(votes, 1):
        shown = f"'{name}" if name.startswith(_FORMULA) else name
        table.writerow((shown or number, *(points.get(option, 0) for option in range(len(options)))))
    return out.getvalue()
