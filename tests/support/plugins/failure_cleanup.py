"""Collect what a failed test leaves behind, before the next test begins.

A timeout can strike anywhere, and abandon sockets, tasks and coroutines. Each complains when it is collected, which
would fail whichever test is running by then.
"""

import gc
import sys
import warnings
from collections.abc import Generator

import pytest

_HAS_FAILED = pytest.StashKey[bool]()
_COLLECTION_PASSES = 3
"""Collecting an object can release others, such as the values of a weak dictionary."""


def pytest_exception_interact(node: pytest.Item | pytest.Collector) -> None:
    """Remember that a test, or one of its fixtures, has failed."""
    node.stash[_HAS_FAILED] = True


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """Collect the garbage of a failed test, without warnings."""
    result = yield
    if _HAS_FAILED in item.stash:
        with warnings.catch_warnings(action="ignore"):
            # pytest keeps the traceback for debuggers, and with it the test's variables.
            for name in ("last_type", "last_value", "last_traceback", "last_exc"):
                vars(sys).pop(name, None)
            for _ in range(_COLLECTION_PASSES):
                gc.collect()
    return result
