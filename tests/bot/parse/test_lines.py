"""The corpus of typed lines in lines.tsv: each line has its intended effect."""

from __future__ import annotations

import pytest

from tests.support.sqlite_pool import KeptFile
from tests.tools.score_lines import Verdict, play, read

TABLE = read()


@pytest.mark.parametrize("state", TABLE.by_state())
async def test_typed_lines_do_what_was_meant(state: str, kept_file: KeptFile) -> None:
    """Run `python -m tests.tools.score_lines` to see the result of each line."""
    lines = TABLE.by_state()[state]
    results = await play(TABLE, state, lines, kept_file)
    wrong = [result for result in results if result.verdict is not Verdict.RIGHT]
    assert not wrong, "\n".join(map(str, wrong))
