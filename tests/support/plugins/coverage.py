"""Save each worker's coverage data before pytest-xdist shuts the worker down.

By default the data is saved at exit. After the whole suite that can take longer than the ten seconds after which
pytest-xdist kills a worker, and `make coverage` would then report only the lines that run on import.
"""

from coverage import Coverage


def pytest_sessionfinish() -> None:
    """Save the data, if coverage is being measured."""
    if measurement := Coverage.current():
        measurement.save()
