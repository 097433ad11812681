"""Marks for long tables of cases."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any

import pytest


def mark_cases(cases: Iterable[str], mark: pytest.MarkDecorator, *, except_for: Collection[str]) -> list[Any]:
    """Return the parameters of a large matrix, all but a few of them marked `fuzz`."""
    cases = list(cases)
    assert set(except_for) <= set(cases)
    return [case if case in except_for else pytest.param(case, marks=mark) for case in cases]
