"""Smoke tests that run each benchmark at its smallest size, ignoring the measured values."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

from benchmarks import __main__ as bench
from benchmarks import abuse, faults, venue, vote
from benchmarks.measure import Measurement
from tests.support.processes.program import ROOT

pytestmark = pytest.mark.threads

SMALL_SIZES: dict[str, dict[str, object]] = {
    "benchmarks.dispatch": {"ROUNDS": 1, "CALLS": 5},
    "benchmarks.languages": {"ROUNDS": 1, "CALLS": 5},
    "benchmarks.ballots": {"ROUNDS": 1, "VOTERS": 5, "BALLOTS": 10},
    "benchmarks.vote": {"VOTERS": 5, "WARM": 3},
    "tests.support.database.growth": {"FEW_GROUPS": 2, "MANY_GROUPS": 3, "ONE_YEAR_WEEKS": 1, "FIVE_YEARS_WEEKS": 2},
    "benchmarks.growth": {"MEMBERS": 5, "READERS": 5},
    "benchmarks.closing": {"SIZES": (20,), "SHOWS": 1, "PEOPLE": 6, "PARTS": 4},
    "benchmarks.digests": {"ROUNDS": 1, "MEMBERS": 5, "CLOSED": 3, "OPEN": 2, "VOTED": 1, "ACTIONS": 4},
    "benchmarks.timers": {
        "WAITING": 10,
        "DUE": 3,
        "LOOKS": 2,
    },  # A large group schedules different jobs from a small one.
    "benchmarks.outbox": {"FEW": 30, "MANY": 60},
    "benchmarks.starting": {"ROUNDS": 1},
    "benchmarks.clicks": {"VOTERS": 3},
    "benchmarks.slack": {"ROUNDS": 1, "CALLS": 8, "CONCURRENCY": 2},
    "benchmarks.discord": {"ROUNDS": 1, "CALLS": 4, "WARM": 2},
    "benchmarks.writer": {"MEMBERS": 5, "IMPORTED": 12, "REMOVED": 2},
    "benchmarks.scaling": {"GROUPS": 2, "ROUNDS": 1, "SECONDS": 0.1, "WARM_SECONDS": 0.1},
    "benchmarks.web": {"ROUNDS": 1, "READS": 2, "READERS": 2},
    "benchmarks.abuse": {"MEMBERS": 3, "POLLS": 2, "ACTIONS": 2, "MAILS": 2, "SECONDS": 0.1},
    "benchmarks.venue": {"MEMBERS": 2, "CARD_INTERVAL_SECONDS": 0.1},
    "benchmarks.faults": {"LEAPS": 2},
}
linux_only = pytest.mark.skipif(
    not Path("/proc/self/schedstat").exists(), reason="Only Linux tells how long another process has worked."
)


@pytest.fixture(autouse=True)
def small_sizes(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.chdir(tmp_path)
    for module, sizes in SMALL_SIZES.items():
        for name, size in sizes.items():
            monkeypatch.setattr(import_module(module), name, size)


def read_result_names() -> list[str]:
    """Return the names of the measurements in bench.json."""
    return [result["name"] for result in json.loads(Path("bench.json").read_text(encoding="utf-8"))]


def mask_sizes(name: str) -> str:
    return re.sub(r"(?<=\.)\d+", "N", name)


@linux_only
@pytest.mark.bench
@pytest.mark.parametrize("name", bench.BENCHES)
def test_bench_reports_every_measurement_in_speed_doc(name: str, request: pytest.FixtureRequest) -> None:
    if name == "scaling":
        request.getfixturevalue("databases")  # This skips the test if there is no PostgreSQL.
    assert bench.main([name]) == 0
    names = {mask_sizes(key) for key in read_result_names()}
    subjects = {key.partition(".")[0] for key in names}
    rows = re.findall(r"^\| (`.*?) \|", (ROOT / "docs" / "speed.md").read_text(encoding="utf-8"), re.MULTILINE)
    documented = {mask_sizes(key) for key in re.findall(r"`([\w.]+)`", " ".join(rows))}
    assert {key for key in documented if key.partition(".")[0] in subjects} <= names


def test_failing_bench_keeps_earlier_results(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def failing_bench() -> Iterator[Measurement]:
        yield Measurement("first", 1.0, "s")
        assert read_result_names() == ["first"], "it is written at once"
        raise OSError

    monkeypatch.setitem(bench.BENCHES, "breaks", failing_bench)
    assert bench.main(["breaks", "dispatch"]) == 1
    assert read_result_names() == ["first", "dispatch.prepare", "dispatch.prepare.processor"]
    assert "OSError\nFailed: breaks." in capsys.readouterr().err
    assert bench.main(["dispach"]) == 2


@pytest.mark.bench
def test_vote_bench_prints_a_row_per_step(capsys: pytest.CaptureFixture[str]) -> None:
    vote.main()
    assert capsys.readouterr().out.count("\n") == len(vote.STEPS) + 4


@pytest.mark.bench
@linux_only
@pytest.mark.skipif(shutil.which("caddy") is None, reason="there is no caddy (run .ci/install)")
def test_abuse_bench_reports_votes_during_an_attack(capsys: pytest.CaptureFixture[str]) -> None:
    abuse.main(["silent"])
    assert re.search(r"^silent +\d+", capsys.readouterr().out, re.MULTILINE)


@pytest.mark.bench
def test_venue_bench_lets_every_member_vote(capsys: pytest.CaptureFixture[str]) -> None:
    venue.main([])
    assert capsys.readouterr().out.count("'voted': 2") == 2


@pytest.mark.logs_errors("clock_jumped")
@pytest.mark.bench
def test_faults_bench_prints_its_table(capsys: pytest.CaptureFixture[str]) -> None:
    """Each fault has its own test in tests/benchmarks/test_faults.py."""
    assert faults.main(["clock"]) == 0
    assert "| the clock leaps, ahead or back |" in capsys.readouterr().out
