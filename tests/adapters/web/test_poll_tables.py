"""The CSV file of a poll whose answers are not totals of votes."""

from __future__ import annotations

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.site import fetch_response_as

SCHEDULING = '/poll "When?" method:availability options:"2027-05-03 10:00 | 2027-05-04 23:00"'


@pytest.mark.parametrize(
    ("opening", "answer", "row_endings"),
    [
        (SCHEDULING, '/vote P-1 "1=yes, 2=maybe"', [",1,0,0", ",0,1,1"]),
        pytest.param(
            '/call "Letter" asks:signatures',
            '/signature add P-1 "Harbour Co-op"',
            ["Harbour Co-op,organisation,no"],
        ),
    ],
)
async def test_file_has_the_visible_answers(world: World, opening: str, answer: str, row_endings: list[str]) -> None:
    ana, ben, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send(opening)
    await ben.send(answer)
    _, *rows = (await fetch_response_as(ana, "/tea/P-1.csv")).text.splitlines()
    for row, ending in zip(rows, row_endings, strict=True):
        assert row.endswith(ending)
