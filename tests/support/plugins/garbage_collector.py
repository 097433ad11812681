"""Keep the garbage collector from rescanning modules and collected tests, which live until the session ends.

Measured on 120 scenarios with the whole suite collected, a run took 55 s of processor time with this plugin and
73 s without it. Time inside the collector fell from 10.2 s to 1.2 s, mostly during collection. To measure again,
compare with `pytest -p no:tests.support.plugins.garbage_collector`.
"""

from __future__ import annotations

import gc


def pytest_configure() -> None:
    """Disable the garbage collector during test collection."""
    gc.disable()


def pytest_collection_finish() -> None:
    """Freeze all existing objects, and enable the garbage collector with higher thresholds."""
    gc.freeze()
    gc.set_threshold(50_000, 20, 100)
    gc.enable()
