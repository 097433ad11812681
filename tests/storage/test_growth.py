"""The cost of everyday commands does not depend on the number or the age of groups."""

from pathlib import Path

import pytest

from benchmarks.outbox import count_steps
from tests.support.database.growth import measure_by_age, measure_by_size

MAX_COST_RATIO = 1.2


@pytest.fixture(autouse=True)
def without_wake_up_check(monkeypatch: pytest.MonkeyPatch) -> None:
    """Its steps would be counted, and the copied groups were never planned."""
    monkeypatch.delenv("CONVENOR_CHECK_WAKE_UPS", raising=False)


@pytest.mark.slow
async def test_cost_does_not_grow_with_other_groups_and_old_cards(tmp_path: Path) -> None:
    few, many = await measure_by_size(tmp_path)
    ratios = {name: many[name] / few[name] for name in few}
    assert all(ratio <= MAX_COST_RATIO for ratio in ratios.values()), ratios


@pytest.mark.slow
async def test_cost_does_not_grow_with_five_years_of_history(tmp_path: Path) -> None:
    young, old = await measure_by_age(tmp_path)
    ratios = {name: old[name] / young[name] for name in young}
    assert ratios.pop("card of a meeting") <= 3, "it looks through old topics for those that were not reached"
    assert all(ratio <= MAX_COST_RATIO for ratio in ratios.values()), {
        n: (young[n], old[n]) for n in ratios if ratios[n] > MAX_COST_RATIO
    }


async def test_a_long_outbox_costs_no_more_steps_than_a_short_one(tmp_path: Path) -> None:
    steps = []
    for pending in (100, 3000):
        (folder := tmp_path / str(pending)).mkdir()
        steps.append(await count_steps(folder, pending))
    few, many = steps
    assert all(many[name] <= 1.2 * few[name] for name in few), steps
