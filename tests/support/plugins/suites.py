"""Choose the files to run if the command line names none: the quick suite, unless `--suite` says otherwise."""

from __future__ import annotations

from pathlib import Path
from zlib import crc32

import pytest

QUICK_SUITE = tuple((Path(__file__).parents[2] / "suites" / "quick.txt").read_text().splitlines())


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add `--suite` and `--shard`."""
    parser.addoption("--suite", choices=("quick", "slow", "all"), default="quick", help="what to run without a path")
    parser.addoption("--shard", default="1/1", help="run a part of the files, such as 2/3 for the second third")


def is_suite_run(config: pytest.Config) -> bool:
    """Return whether pytest was started in the project's root, without a path."""
    return config.args_source is pytest.Config.ArgsSource.TESTPATHS


def pytest_configure(config: pytest.Config) -> None:
    """Collect only the chosen suite, because importing all tests is slow."""
    if not is_suite_run(config):
        return
    if config.option.suite == "quick":
        config.args = list(QUICK_SUITE)
    elif config.option.suite == "slow":
        config.option.ignore = [*(config.option.ignore or ()), *QUICK_SUITE]


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Leave out the files of other shards. A file is never divided, because its tests share prepared data."""
    number, count = map(int, config.option.shard.split("/"))
    if collection_path.match("test_*.py") and crc32(collection_path.name.encode()) % count != number - 1:
        return True
    return None
