"""Keep the garbage collector from rescanning modules and collected tests, which live until the session ends.

Without this plugin, pytest spends 11% of its processor time inside the collector in `make test`. To measure again,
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
