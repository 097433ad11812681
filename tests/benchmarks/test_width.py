"""Tests of the benchmark that times every operation."""

import re
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from benchmarks.width import aims, run, seeding
from benchmarks.width.costs import Cost, Read, RefusedError, measure_read
from storage.db.database import Database
from storage.services import verification

TINY = seeding.GroupSize("tiny", members=8, fortnights=3)
OPERATIONS = {
    "GET /{group}/polls",
    "GET /{group}/polls (visitor)",
    "GET /api/v1/groups/{group}/meetings/{meeting}",
    "/inbox",
    "suggestions for /poll vote",
    "convenor backup",
}


async def answer() -> None:
    pass


async def refuse() -> None:
    raise RefusedError("status 404")


async def test_refused_case_is_not_timed() -> None:
    cost = await measure_read(Read("page", {"refused": refuse, "answered": answer}))
    assert cost is not None
    assert cost.case == "answered"
    assert await measure_read(Read("private page", {"refused": refuse}, is_required=False)) is None
    with pytest.raises(RefusedError, match="refused: status 404"):
        await measure_read(Read("page", {"refused": refuse}))


def test_table_begins_with_the_slowest_and_marks_missed_aims() -> None:
    costs = [Cost("/inbox", seconds=0.4), Cost("/privacy erase", seconds=0.5, longest_write=0.45)]
    _, erasure, inbox = (line.split() for line in aims.format_table(costs, vote_seconds=0.01))
    assert erasure == ["500", "50.0", "60", "0", "0", "45.0!", "/privacy", "erase"]
    assert inbox == ["400", "40.0!", "30", "0", "0", "0.0", "/inbox"]


@pytest.mark.slow
@pytest.mark.threads
def test_operations_of_each_sort_run_in_a_copied_history_that_verifies(tmp_path: Path) -> None:
    path = seeding.seed_group(TINY, tmp_path)
    built_at = path.stat().st_mtime_ns
    with closing(sqlite3.connect(path)) as database:
        assert database.execute("SELECT count(*) FROM approved_minutes").fetchone() == (2 * TINY.fortnights,)

    costs, refusals = run.measure_group(TINY, "|".join(f"^{re.escape(name)}$" for name in OPERATIONS), tmp_path)

    assert refusals == []
    assert path.stat().st_mtime_ns == built_at
    assert {cost.operation for cost in costs if cost.statements} == OPERATIONS
    with Database(f"sqlite:///{path}").engine.connect() as connection:
        assert verification.verify_group(connection, 1).is_verified
