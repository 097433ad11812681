"""Long tables of pure cases, each as one test: for pytest, a case costs more than most of ours."""

from __future__ import annotations

import inspect
import traceback
from collections.abc import Callable, Iterable
from contextvars import copy_context
from functools import wraps
from typing import Any

import pytest

Test = Callable[..., None]
_WRONG = Exception, pytest.fail.Exception, pytest.skip.Exception
"""A row cannot be skipped: that would hide all others."""


def each_row(names: str | tuple[str, ...], rows: Iterable[Any]) -> Callable[[Test], Test]:
    """Like `pytest.mark.parametrize`. All rows are tried, and the failure lists each wrong one."""
    columns = (names,) if isinstance(names, str) else names
    table = [dict(zip(columns, (row,) if isinstance(names, str) else row, strict=True)) for row in rows]

    def decorate(test: Test) -> Test:
        assert not inspect.iscoroutinefunction(test), "Nobody would await it: take `parametrize`."

        @wraps(test)
        def with_all_rows(**others: Any) -> None:
            assert table, "The table is empty."
            wrong: list[str] = []
            for row in table:
                try:
                    copy_context().run(test, **others, **row)  # A line can change the languages that we read.
                except _WRONG as fault:
                    wrong.append(
                        f"{str(row)[:300]}\n{''.join(traceback.format_exception(fault, limit=-1)[1:])}"
                    )
            if wrong:
                pytest.fail(
                    "\n".join((f"{len(wrong)} of {len(table)} rows are wrong.\n", *wrong)), pytrace=False
                )

        left = [each for each in inspect.signature(test).parameters.values() if each.name not in columns]
        vars(with_all_rows)["__signature__"] = inspect.Signature(left)
        return with_all_rows

    return decorate
