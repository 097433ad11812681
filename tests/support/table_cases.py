"""Marks for long tables of cases."""

from collections.abc import Collection, Iterable
from typing import Any

import pytest


def mark_slow(cases: Iterable[str], *, except_for: Collection[str]) -> list[Any]:
    """Return the parameters of a large matrix, all but a few of them marked `slow`."""
    cases = list(cases)
    assert set(except_for) <= set(cases)
    return [case if case in except_for else pytest.param(case, marks=pytest.mark.slow) for case in cases]
