"""Share one fork server between the workers, so that the program is loaded once for each session."""

from __future__ import annotations

import pytest

from tests.support.processes.program import start_shared_fork_server


def pytest_configure(config: pytest.Config) -> None:
    """Start the fork server in the controller process."""
    if not hasattr(config, "workerinput"):
        start_shared_fork_server()
