"""What is done often stays easy to follow: it passes through few files. One page lists them."""

from __future__ import annotations

import asyncio

import pytest

from tests.journey import MOST, PAGE, Journey, journeys, page, size


@pytest.fixture(scope="module")
def found() -> dict[str, Journey]:
    return asyncio.run(journeys())


def test_what_is_done_often_passes_through_few_files(found: dict[str, Journey]) -> None:
    for name, most in MOST.items():
        counted, files = size(found[name]), "\n".join(map(str, found[name]))
        assert counted.shared <= most.shared, f"{name}: {counted}\n{files}"
        assert counted.of_one_feature <= most.of_one_feature, f"{name}: {counted}\n{files}"


def test_the_page_has_the_way_of_a_vote_as_it_is(found: dict[str, Journey]) -> None:
    """The longer ways depend on what this process has cached. tests/test_docs.py sees that their files exist."""
    kept, made = (
        each.partition("## A meeting")[0] for each in (PAGE.read_text(encoding="utf-8"), page(found))
    )
    assert kept == made, "run: make docs"
