"""The corpus of typed lines in lines.tsv: each line has its intended effect."""

import pytest

from scripts.score_lines import CORPUS_PATH, Verdict, read_corpus, score_lines
from tests.support.database.sqlite_pool import SqlitePool

TABLE = read_corpus()


@pytest.mark.parametrize("state", TABLE.group_by_state())
async def test_typed_lines_have_their_intended_effect(state: str, sqlite_pool: SqlitePool) -> None:
    """Run `python -m scripts.score_lines` to see the result of each line."""
    lines = TABLE.group_by_state()[state]
    results = await score_lines(TABLE, state, lines, sqlite_pool)
    wrong = [result for result in results if result.verdict is not Verdict.RIGHT]
    assert not wrong, "\n".join(map(str, wrong))


@pytest.mark.parametrize("state", ["empty", "busy"])
async def test_lines_from_other_bots_have_their_intended_effect(state: str, sqlite_pool: SqlitePool) -> None:
    table = read_corpus(CORPUS_PATH.with_name("other_bots.tsv"))
    results = await score_lines(table, state, table.group_by_state()[state], sqlite_pool)
    wrong = [result for result in results if result.verdict is not Verdict.RIGHT]
    assert not wrong, "\n".join(map(str, wrong))
