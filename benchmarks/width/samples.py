"""The values that stand for a parameter, such as one poll of each sort."""

import sqlite3
from collections.abc import Mapping, Sequence
from contextlib import closing
from datetime import datetime
from pathlib import Path
from typing import Final

from benchmarks.width.group_life import SLUG

Samples = Mapping[str, Sequence[str]]
"""Values by the name of a parameter."""

_LATEST_OF_EACH_SORT: Final = {
    "poll": "SELECT 'P-' || max(number) FROM poll GROUP BY state, method, category, purpose, visibility = 'secret'",
    "decision": "SELECT 'D-' || max(number) FROM decision GROUP BY outcome",
    "objection": "SELECT 'O-' || max(number) FROM objection GROUP BY kind, state",
    "action": "SELECT 'A-' || max(number) FROM action_item GROUP BY state",
    "reminder": "SELECT 'N-' || max(number) FROM reminder GROUP BY audience",
    "meeting": "SELECT 'M-' || max(number) FROM meeting GROUP BY state, approved_at IS NULL",
    "turn": "SELECT 'T-' || max(number) FROM turn GROUP BY state",
}


def read_samples(path: Path, now: datetime) -> Samples:
    """Read the samples of a seeded group."""
    with closing(sqlite3.connect(path)) as database:
        latest = {name: [row[0] for row in database.execute(query)] for name, query in _LATEST_OF_EACH_SORT.items()}
    return {
        **latest,
        "group": [SLUG],
        "member": ["1", "3"],
        "rotation": ["R-1"],
        "request": ["Q-1"],
        "period": [str(now.year - 1), str(now.year), f"{now:%Y-%m}"],
    }


def list_short_ids(samples: Samples, letter: str) -> list[str]:
    """List the samples whose short id begins with a letter, such as "P"."""
    return [value for values in samples.values() for value in values if value.startswith(f"{letter}-")]
