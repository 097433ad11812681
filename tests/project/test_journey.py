"""The generated page docs/journey.md matches the code."""

from __future__ import annotations

import asyncio

from tests.journey import PAGE, journeys, page


def test_the_page_has_the_way_of_a_vote_as_it_is() -> None:
    """The longer ways depend on what this process has cached. tests/project/test_docs.py sees that their files exist."""
    kept, made = PAGE.read_text(encoding="utf-8"), page(asyncio.run(journeys()))
    assert kept.partition("## A meeting")[0] == made.partition("## A meeting")[0], "run: make docs"
