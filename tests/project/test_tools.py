"""The small programs that CONTRIBUTING.md names, each with little to do. The benches: tests/bench/test_benches.py."""

from __future__ import annotations

import runpy
from pathlib import Path

import pytest

TESTS = Path(__file__).parents[1]


@pytest.mark.parametrize(
    ("program", "words", "said"),
    [
        ("score_lines.py", ["--all", "--only", "/rota skip 28 december"], "/rota skip 28 december"),
        ("score_dates.py", [str(TESTS / "bot" / "dates" / "dates-ru.tsv")], "ru "),
    ],
)
def test_a_table_is_played(
    program: str,
    words: list[str],
    said: str,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setattr("sys.argv", [program, *words])
    runpy.run_path(str(TESTS / "tools" / program), run_name="__main__")
    assert said in capsys.readouterr().out
