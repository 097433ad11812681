"""The corpus of typed lines in lines.tsv: each line has its intended effect."""

from __future__ import annotations

import pytest

from scripts.score_lines import Verdict, read_corpus, score_lines
from tests.support.database.sqlite_pool import SqlitePool

TABLE = read_corpus()


@pytest.mark.parametrize("state", TABLE.group_by_state())
async def test_typed_lines_have_their_intended_effect(state: str, sqlite_pool: SqlitePool) -> None:
    """Run `python -m scripts.score_lines` to see the result of each line."""
    lines = TABLE.group_by_state()[state]
    results = await score_lines(TABLE, state, lines, sqlite_pool)
    wrong = [result for result in results if result.verdict is not Verdict.RIGHT]
    assert not wrong, "\n".join(map(str, wrong))
