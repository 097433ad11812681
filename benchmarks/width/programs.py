"""Every subcommand of `convenor` that reads a group. They run in this process, so starting Python is not included."""

import re
import shlex
from collections.abc import Callable, Iterator
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Final
from unittest.mock import patch

from benchmarks.width.costs import Cost, RefusedError, measure
from bot.app import cli
from bot.system import SystemClock
from tests.support.processes.program import SECRET, run_convenor

AUDIT_FILE_NAME: Final = "record.json"
_RUNS: Final = {
    "check": "check",
    "migrate": "migrate",
    "deliveries": "deliveries",
    "export (calendar)": "export Bench --out group.ics",
    "export": "export Bench --out group.db",
    "import": "import group.db --key {key} --database sqlite:///imported.db",
    "verify": f"verify {AUDIT_FILE_NAME}",
    "copy-database": "copy-database {url} sqlite:///copied.db",
    "backup": "backup backup.db",
    "restore": "restore backup.db --yes",
    "forget-secrets": "forget-secrets --yes",
}
_WITHOUT_GROUP: Final = {"init", "run", "play", "demo", "manifest", "completion"}
"""The subcommands that read no group. The benchmark `starting` times those that people wait for."""


def measure_programs(path: Path, now: datetime, is_chosen: Callable[[str], bool]) -> Iterator[Cost]:
    """Yield the cost of each run on a database, whose folder must have the group's audit log file.

    Raises:
        RefusedError: A run failed, or a subcommand has none.
    """
    if missing := cli._COMMANDS.keys() - _WITHOUT_GROUP - {line.split()[0] for line in _RUNS.values()}:
        raise RefusedError(f"no run is listed for: {', '.join(sorted(missing))}")
    url, key = f"sqlite:///{path}", ""
    run = partial(run_convenor, folder=path.parent, CONVENOR_DATABASE_URL=url, CONVENOR_SECRET_KEY=SECRET)
    for name, line in _RUNS.items():
        if not is_chosen(operation := f"convenor {name}"):
            continue
        with patch.object(SystemClock, "now", lambda _: now), measure(operation) as cost:
            result = run(*shlex.split(line.format(url=url, key=key)))
        if result.returncode:
            raise RefusedError(f"{operation}: {result.stdout}{result.stderr}")
        if match := re.search(r"Transfer key: (\S+)", result.stdout):
            key = match[1]
        yield cost
