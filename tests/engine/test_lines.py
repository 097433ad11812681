"""Typed lines do what was meant, or ask: each row of lines.tsv."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.lines import Verdict, play, read

TABLE = read()


@pytest.mark.parametrize("state", TABLE.by_state())
async def test_typed_lines_do_what_was_meant(state: str, tmp_path: Path, sqlite_template: Path) -> None:
    """`python -m tests.lines` shows what became of each."""
    lines = TABLE.by_state()[state]
    played = await play(TABLE, state, lines, tmp_path, sqlite_template)
    wrong = [each for each in played if each.verdict is not Verdict.RIGHT]
    assert not wrong, "\n".join(map(str, wrong))
