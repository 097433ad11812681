"""Accuracy scoring for the date parser: `python -m scripts.score_dates FILE [--json]`.

FILE is tab-separated, with the header id, language, phrase, said_at, zone, purpose, expected, why. The
expected value is an instant, `ask: A | B` for an ambiguous phrase, the first occurrences of a recurrence,
or `refuse`. A result is *wrong* if the parser returned a different value without asking.
"""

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
from bot.dates.recurrence import (
    UnknownRecurrenceError,
    find_first_occurrence,
    find_next_occurrence,
    parse_recurrence,
)
from bot.errors import ParseError
from bot.i18n.input_words import set_input_languages

BOUNDARIES = {
    "deadline": DayBoundary.END,
    "due": DayBoundary.END,
    "start": DayBoundary.START,
    "reminder": DayBoundary.START,
}
CorpusRow = Mapping[str, str]


class Verdict(Enum):
    """The assessment of the parser's result for one row."""

    RIGHT = "right"
    ASKED = "asked or refused"
    """The parser asked or refused although the row expects something else."""
    WRONG = "wrong"


def read_corpus(path: Path) -> list[CorpusRow]:
    """Read the rows of a corpus file."""
    with path.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))


def parse_row(row: CorpusRow) -> str | tuple[datetime, ...]:
    """Parse a row's phrase into its instants, "refuse", or "ask: " followed by the candidates."""
    now, timezone = datetime.fromisoformat(row["said_at"]), row["zone"]
    set_input_languages(row["language"])
    try:
        if row["purpose"] == "rhythm":
            return _list_occurrences(row, now, timezone)
        instant = parse_datetime(
            row["phrase"],
            now=now,
            timezone=timezone,
            language=row["language"],
            boundary=BOUNDARIES[row["purpose"]],
        ).instant
    except AmbiguousDateError as error:
        return "ask: " + " | ".join(sorted(candidate.instant.isoformat() for _, candidate in error.candidates))
    except DateParseError, UnknownRecurrenceError:
        return "refuse"
    except ParseError:
        return "ask: "
    # Every command rejects a date in the past with an error.
    return (instant,) if instant > now else "refuse"


def _list_occurrences(row: CorpusRow, now: datetime, timezone: str) -> str | tuple[datetime, ...]:
    recurrence = parse_recurrence(row["phrase"])
    instant = anchor = find_first_occurrence(recurrence, timezone, now)
    if recurrence.parsed_rule.takes_day_from_first_occurrence or anchor is None:
        return "ask: "
    occurrences: list[datetime] = []
    while instant is not None and len(occurrences) < row["expected"].count(";") + 1:
        occurrences.append(instant)
        instant = find_next_occurrence(recurrence, timezone, instant, anchor)
    return tuple(occurrences)


def judge_result(row: CorpusRow, result: str | tuple[datetime, ...]) -> Verdict:
    """Compare the result of `parse_row` with the row's expected value."""
    expected = row["expected"]
    if isinstance(result, tuple):
        is_right = not expected.startswith(("ask", "refuse")) and result == _parse_instants(expected, ";")
        return Verdict.RIGHT if is_right else Verdict.WRONG
    if expected == "refuse":
        # An invalid recurrence may also be rejected with a question.
        return Verdict.RIGHT if result == "refuse" or row["purpose"] == "rhythm" else Verdict.ASKED
    if not expected.startswith("ask: ") or not result.startswith("ask: "):
        return Verdict.ASKED
    if row["purpose"] == "rhythm":
        return Verdict.RIGHT
    offered = set(_parse_instants(result.removeprefix("ask: "), "|"))
    return Verdict.RIGHT if offered >= set(_parse_instants(expected.removeprefix("ask: "), "|")) else Verdict.ASKED


def _parse_instants(text: str, separator: str) -> tuple[datetime, ...]:
    return tuple(datetime.fromisoformat(part.strip()) for part in text.split(separator))


def score_corpus(corpus: Iterable[CorpusRow]) -> tuple[dict[str, dict[str, int]], list[str]]:
    """Score the rows of a corpus.

    Returns:
        The counts "rows", "right" and "wrong" by language and by language and kind ("en date"), and a line
            for each failure.
    """
    counts: dict[str, Counter[str]] = {}
    failures: list[str] = []
    for row in corpus:
        result = copy_context().run(parse_row, row)  # Each row sets its own input language.
        verdict = judge_result(row, result)
        kind = row["id"].split("-", 1)[1].rsplit("-", 1)[0]
        for name in (row["language"], f"{row['language']} {kind}"):
            counts.setdefault(name, Counter()).update(
                rows=1, right=int(verdict is Verdict.RIGHT), wrong=int(verdict is Verdict.WRONG)
            )
        if verdict is not Verdict.RIGHT:
            shown = (
                result if isinstance(result, str) else " ; ".join(_format_instant(instant, row) for instant in result)
            )
            failures.append(
                f"{verdict.value}\t{row['id']}\t{row['phrase']}\t{row['purpose']}\t{row['expected']}\t{shown}"
            )
    return {name: dict(count) for name, count in counts.items()}, failures


def _format_instant(instant: datetime, row: CorpusRow) -> str:
    offset = datetime.fromisoformat(row["said_at"]).tzinfo
    return instant.astimezone(offset).isoformat(timespec="minutes")


def main(arguments: list[str]) -> None:
    """Print the scores and failures for the file named on the command line."""
    parser = argparse.ArgumentParser(prog="python -m scripts.score_dates", description=(__doc__ or "").split("\n")[0])
    parser.add_argument("file", type=Path)
    parser.add_argument("--json", action="store_true", help="the figures of each language only")
    options = parser.parse_args(arguments)
    counts, failures = score_corpus(read_corpus(options.file))
    if options.json:
        print(json.dumps({name: count for name, count in counts.items() if " " not in name}))
        return
    for name, count in sorted(counts.items()):
        print(f"{name:<20} {count['rows']:>4} {count['right']:>4} {count['wrong']:>4}")
    print(*failures, sep="\n")


if __name__ == "__main__":
    main(sys.argv[1:])
