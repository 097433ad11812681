"""Give the tests the settings of the garbage collector that a server has.

pyproject.toml loads this plugin, so that the settings apply before conftest.py imports the application.
"""

from bot.app.process import tune_garbage_collector

tune_garbage_collector()


def pytest_collection_finish() -> None:
    """Exempt the imported modules and the collected tests from garbage collection."""
    tune_garbage_collector()
