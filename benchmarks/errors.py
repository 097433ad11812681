"""Checks that fail a benchmark during which Convenor logs an error.

Convenor logs a failed command or job and carries on. Failing is quick, so it would otherwise look like a gain.
"""

import logging
from collections.abc import AsyncIterator, Iterator, Mapping
from contextlib import asynccontextmanager, contextmanager
from io import StringIO
from pathlib import Path

from tests.support.processes.instance import Instance, run_instance


@contextmanager
def forbid_logged_errors() -> Iterator[None]:
    """Fail at the end of a block if this process has logged an error in it."""
    errors = StringIO()
    handler = logging.StreamHandler(errors)
    handler.setLevel(logging.ERROR)
    logging.root.addHandler(handler)
    try:
        yield
    finally:
        logging.root.removeHandler(handler)
        assert not errors.getvalue(), errors.getvalue()


def check_log(folder: Path) -> None:
    """Fail if the server that runs in a folder has logged an error."""
    log = (folder / "log").read_text("utf-8")
    assert "[error" not in log, log


@asynccontextmanager
async def run_checked_instance(folder: Path, settings: Mapping[str, str]) -> AsyncIterator[Instance]:
    """Run a server within a block, and then check its log."""
    async with run_instance(folder, settings) as instance:
        yield instance
    check_log(folder)
