"""How well dates are understood: `python -m tests.tools.score_dates FILE [--json]`.

FILE has tab-separated columns with a header: id, language, phrase, said_at, zone, purpose, expected, why. Expected is
an instant, `ask: A | B` where a careful person would ask, the first occurrences of a rhythm, or `refuse`. *Wrong* is a
phrase that was taken for something else without asking.
"""

from __future__ import annotations

import argparse
import csv
import json
import sys
from collections import Counter
from collections.abc import Iterable, Mapping
from contextvars import copy_context
from datetime import datetime
from enum import Enum
from pathlib import Path

from bot.dates import AmbiguousDateError, DateParseError, DayBoundary, parse_datetime
from bot.dates.recurrence import NoRhythm, find_first_occurrence, find_next_occurrence, parse_recurrence
from bot.errors import ParseError
from bot.i18n.input_words import read_in

PURPOSES = {
    "deadline": DayBoundary.END,
    "due": DayBoundary.END,
    "start": DayBoundary.START,
    "reminder": DayBoundary.START,
}
Row = Mapping[str, str]


class Verdict(Enum):
    RIGHT = "right"
    ASKED = "asked or refused"
    """In vain: it had one meaning."""
    WRONG = "wrong"


def rows(path: Path) -> list[Row]:
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))


def understood(row: Row) -> str | tuple[datetime, ...]:
    """What a phrase is taken for: the instants, "refuse", or "ask: " with what is offered."""
    now, zone = datetime.fromisoformat(row["said_at"]), row["zone"]
    read_in(row["language"])
    try:
        if row["purpose"] == "rhythm":
            return _occurrences(row, now, zone)
        at = parse_datetime(
            row["phrase"], now=now, zone=zone, language=row["language"], purpose=PURPOSES[row["purpose"]]
        ).at
    except AmbiguousDateError as ambiguous:
        return "ask: " + " | ".join(sorted(reading.at.isoformat() for _, reading in ambiguous.readings))
    except (DateParseError, NoRhythm):
        return "refuse"
    except ParseError:
        return "ask: "
    # Every command refuses a moment that has passed, and says so.
    return (at,) if at > now else "refuse"


def _occurrences(row: Row, now: datetime, zone: str) -> str | tuple[datetime, ...]:
    rhythm = parse_recurrence(row["phrase"])
    at = anchor = find_first_occurrence(rhythm, zone, now)
    if rhythm.parts.lacks_day or anchor is None:
        return "ask: "
    found: list[datetime] = []
    while at is not None and len(found) < row["expected"].count(";") + 1:
        found.append(at)
        at = find_next_occurrence(rhythm, zone, at, anchor)
    return tuple(found)


def judged(row: Row, answer: str | tuple[datetime, ...]) -> Verdict:
    expected = row["expected"]
    if isinstance(answer, tuple):
        is_right = not expected.startswith(("ask", "refuse")) and answer == _instants(expected, ";")
        return Verdict.RIGHT if is_right else Verdict.WRONG
    if expected == "refuse":
        # What is no rhythm may be refused with a question.
        return Verdict.RIGHT if answer == "refuse" or row["purpose"] == "rhythm" else Verdict.ASKED
    if not expected.startswith("ask: ") or not answer.startswith("ask: "):
        return Verdict.ASKED
    if row["purpose"] == "rhythm":
        return Verdict.RIGHT
    offered = set(_instants(answer.removeprefix("ask: "), "|"))
    return Verdict.RIGHT if offered >= set(_instants(expected.removeprefix("ask: "), "|")) else Verdict.ASKED


def _instants(text: str, separator: str) -> tuple[datetime, ...]:
    return tuple(datetime.fromisoformat(each.strip()) for each in text.split(separator))


def measure(given: Iterable[Row]) -> tuple[dict[str, dict[str, int]], list[str]]:
    """By language, and by language and kind ("en date"): rows, right and wrong; and a line for each failure."""
    counts: dict[str, Counter[str]] = {}
    failures: list[str] = []
    for row in given:
        answer = copy_context().run(understood, row)  # Each has its own language.
        verdict = judged(row, answer)
        kind = row["id"].split("-", 1)[1].rsplit("-", 1)[0]
        for name in (row["language"], f"{row['language']} {kind}"):
            counts.setdefault(name, Counter()).update(
                rows=1, right=int(verdict is Verdict.RIGHT), wrong=int(verdict is Verdict.WRONG)
            )
        if verdict is not Verdict.RIGHT:
            shown = answer if isinstance(answer, str) else " ; ".join(_shown(at, row) for at in answer)
            failures.append(
                f"{verdict.value}\t{row['id']}\t{row['phrase']}\t{row['purpose']}\t{row['expected']}\t{shown}"
            )
    return {name: dict(count) for name, count in counts.items()}, failures


def _shown(at: datetime, row: Row) -> str:
    offset = datetime.fromisoformat(row["said_at"]).tzinfo
    return at.astimezone(offset).isoformat(timespec="minutes")


def main(arguments: list[str]) -> None:
    parser = argparse.ArgumentParser(
        prog="python -m tests.tools.score_dates", description=(__doc__ or "").split("\n")[0]
    )
    parser.add_argument("file", type=Path)
    parser.add_argument("--json", action="store_true", help="the figures of each language only")
    given = parser.parse_args(arguments)
    counts, failures = measure(rows(given.file))
    if given.json:
        print(json.dumps({name: count for name, count in counts.items() if " " not in name}))
        return
    for name, count in sorted(counts.items()):
        print(f"{name:<20} {count['rows']:>4} {count['right']:>4} {count['wrong']:>4}")
    print(*failures, sep="\n")


if __name__ == "__main__":
    main(sys.argv[1:])
