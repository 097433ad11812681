"""Mark the tests that use syrupy's `snapshot` fixture, so that `make approve` can select them."""

import pytest


def pytest_itemcollected(item: pytest.Function) -> None:
    """Add the marker."""
    if "snapshot" in item.fixturenames:
        item.add_marker("snapshot")
