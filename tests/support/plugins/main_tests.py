"""Mark the tests that `make test` runs, so that `make ci` does not run them again."""

import pytest

from tests.support.plugins.postgres import find_backend


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Function]) -> None:
    """Mark what `testpaths` selects, except the runs on PostgreSQL, which `make test` leaves out."""
    paths = {path for pattern in config.getini("testpaths") for path in config.rootpath.glob(pattern)}
    for item in items:
        if any(node.path in paths for node in item.iter_parents()) and find_backend(item) != "postgresql":
            item.add_marker("main")
