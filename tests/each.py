"""One test for hundreds of small cases: as cases of pytest, they would cost more than their checks."""

from __future__ import annotations

import traceback
from collections.abc import Callable, Mapping
from typing import TypeVar

import pytest

Case = TypeVar("Case")


def for_each(cases: Mapping[str, Case]) -> Callable[[Callable[[Case], None]], Callable[[], None]]:
    """Makes a test of a check that takes one case and no fixture. It names all cases that fail, and says why."""
    assert cases

    def as_test(check: Callable[[Case], None]) -> Callable[[], None]:
        def test() -> None:
            failed = []
            for name, case in cases.items():
                try:
                    check(case)
                except Exception as fault:  # noqa: BLE001 - the test fails below
                    _, _, *where_and_why = traceback.format_exception(fault, chain=False)
                    failed.append(f"{name}:\n{''.join(where_and_why)}")
            if failed:
                pytest.fail(f"{len(failed)} of {len(cases)} fail.\n\n" + "\n".join(failed), pytrace=False)

        return test

    return as_test
