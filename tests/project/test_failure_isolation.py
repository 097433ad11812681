"""One failure stays one failure, and is always reported."""

import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from storage.db.database import Database
from tests.support.database.sqlite_pool import SqlitePool
from tests.support.source_tree import ROOT


def test_half_read_result_does_not_reach_the_next_test(sqlite_template: Path) -> None:
    """A timeout can strike between a query and its rows, and its traceback keeps the cursor alive."""
    with closing(SqlitePool(sqlite_template)) as pool:
        with pool.activate() as url, closing(Database(url).connect(writes=False)) as reader:
            abandoned = reader.cursor()
            abandoned.execute("SELECT name FROM sqlite_master")

        with pool.activate() as url:
            with closing(Database(url).connect(writes=True)) as writer:
                writer.execute("DELETE FROM alembic_version")
            with closing(Database(url).connect(writes=False)) as reader:
                assert reader.execute("SELECT * FROM alembic_version").fetchall() == []


def test_half_restored_snapshot_does_not_reach_the_next_test(sqlite_template: Path) -> None:
    with closing(SqlitePool(sqlite_template)) as pool:
        with pool.activate(), pytest.raises(IndexError):
            pool.replace_rows({"poll": []})

        with pool.activate() as url, closing(Database(url).connect(writes=True)) as writer:
            writer.execute("BEGIN IMMEDIATE")


def run_pytest(folder: Path, source: str, *arguments: str) -> str:
    """Run a test module with the project's settings, and return the output."""
    (folder / "test_sample.py").write_text(source, encoding="utf-8")
    settings = ("-c", str(ROOT / "pyproject.toml"), f"--confcutdir={folder}", f"--rootdir={folder}")
    plugins = "--disable-plugin-autoload -p xdist -p asyncio -p timeout -p syrupy".split()
    command = [sys.executable, "-m", "pytest", *settings, *plugins, *arguments, "test_sample.py"]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False).stdout


INTERRUPTING_PLUGIN = """
def pytest_runtest_logfinish():
    import os

    if "PYTEST_XDIST_WORKER" not in os.environ:
        raise KeyboardInterrupt
"""


@pytest.mark.slow
def test_interrupted_parallel_run_prints_its_failures(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("PYTEST_XDIST_WORKER", raising=False)
    (tmp_path / "conftest.py").write_text(INTERRUPTING_PLUGIN, encoding="utf-8")
    output = run_pytest(tmp_path, "def test_sum(): assert 1 + 1 == 3", "--numprocesses", "1")
    assert "KeyboardInterrupt" in output
    assert "FAILED test_sample.py::test_sum" in output


LEAKING_TESTS = """
import gc
import socket

def test_fails_before_it_can_close():
    cycle = [socket.socket()]
    cycle.append(cycle)
    raise TimeoutError

def test_innocent():
    gc.collect()

def test_forgets_to_close():
    socket.socket()
"""


def test_what_a_failure_leaves_open_is_not_blamed_on_another_test(tmp_path: Path) -> None:
    output = run_pytest(tmp_path, LEAKING_TESTS, "-v", "-p", "tests.support.plugins.failure_cleanup")
    assert "test_innocent PASSED" in output
    assert "test_forgets_to_close FAILED" in output
