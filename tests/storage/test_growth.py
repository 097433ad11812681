"""What people do each day costs the same, however many groups there are, and however old theirs is."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.bench.outbox import count_steps
from tests.support.growth import measure, measure_age

MOST = 1.2


@pytest.mark.slow
async def test_other_groups_and_old_cards_cost_nothing(tmp_path: Path) -> None:
    few, many = await measure(tmp_path)
    grown = {name: many[name] / few[name] for name in few}
    assert all(ratio <= MOST for ratio in grown.values()), grown


@pytest.mark.slow
async def test_five_years_cost_an_inbox_a_vote_the_pinned_card_and_pages_nothing(tmp_path: Path) -> None:
    young, old = await measure_age(tmp_path)
    grown = {name: old[name] / young[name] for name in young}
    assert grown.pop("card of a meeting") <= 3, "it looks through old topics for those that were not reached"
    assert all(ratio <= MOST for ratio in grown.values()), {
        n: (young[n], old[n]) for n in grown if grown[n] > MOST
    }


async def test_a_long_outbox_costs_no_more_steps_than_a_short_one(tmp_path: Path) -> None:
    steps = []
    for waiting in (100, 3000):
        (folder := tmp_path / str(waiting)).mkdir()
        steps.append(await count_steps(folder, waiting))
    few, many = steps
    assert all(many[name] <= 1.2 * few[name] for name in few), steps
