"""No typed line does what nobody meant: each row of lines.tsv."""

from __future__ import annotations

import pytest

from tests.support.sqlite_pool import KeptFile
from tests.tools.score_lines import Verdict, play, read

TABLE = read()


@pytest.mark.parametrize("state", TABLE.by_state())
async def test_typed_lines_do_what_was_meant(state: str, kept_file: KeptFile) -> None:
    """`python -m tests.tools.score_lines` shows what became of each."""
    lines = TABLE.by_state()[state]
    played = await play(TABLE, state, lines, kept_file)
    wrong = [each for each in played if each.verdict is not Verdict.RIGHT]
    assert not wrong, "\n".join(map(str, wrong))
