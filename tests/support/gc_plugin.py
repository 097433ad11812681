"""Keep the garbage collector from rescanning modules and collected tests, which live until the session ends.

FIGURE
"""

from __future__ import annotations

import gc


def pytest_configure() -> None:
    gc.disable()


def pytest_collection_finish() -> None:
    gc.freeze()
    gc.set_threshold(50_000, 20, 100)
    gc.enable()
