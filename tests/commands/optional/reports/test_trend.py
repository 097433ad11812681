"""The months of turnout that a group's overview draws."""

from datetime import date

import pytest

from commands.optional.reports.schemas import TurnoutHistory


@pytest.mark.parametrize(
    ("percents", "trend"),
    [
        pytest.param([None, 0, None, 60, 70], [0, None, 60, 70], id="only leading gaps are dropped"),
        pytest.param([10, 20, 30, 40, 50, 60, 70], [20, 30, 40, 50, 60, 70], id="at most six months"),
        pytest.param([50, None, 60], [], id="two values are no trend"),
    ],
)
def test_recent_trend(percents: list[int | None], trend: list[int | None]) -> None:
    totals = {"poll_count": 1, "voted": 1, "eligible": 2, "percent": 50, "by_stakeholder_group": []}
    months = [
        {**totals, "month": date(2026, number, 1), "label": str(number), "percent": percent}
        for number, percent in enumerate(percents, start=1)
    ]
    history = TurnoutHistory.model_validate({**totals, "months": months})
    assert [percent for _, percent in history.recent_trend] == trend
