"""Startup time and idle memory of whole processes."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from resource import RUSAGE_CHILDREN, getrusage
from statistics import median

from tests.bench.group_builder import folder
from tests.bench.measure import ROUNDS, Measure, Times, seconds, worked

ROOT = Path(__file__).parents[2]


def run() -> Iterator[Measure]:
    empty = _started("-c", "pass")
    yield seconds("startup.help_s", _started("-m", "bot", "--help"), empty)
    ready = Times()
    memory = [_served(ready) for _ in range(ROUNDS)]
    yield seconds("startup.ready_s", ready, empty)
    yield Measure("memory.idle_mib", median(memory), "MiB")


def _started(*arguments: str) -> Times:
    timings = Times()
    for _ in range(ROUNDS):
        start, before = time.perf_counter(), getrusage(RUSAGE_CHILDREN)
        subprocess.run([sys.executable, *arguments], cwd=ROOT, check=True, capture_output=True)
        after = getrusage(RUSAGE_CHILDREN)
        timings.clock.append(time.perf_counter() - start)
        timings.processor.append(after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)
    return timings


def _served(ready: Times) -> float:
    """Record the time until the first command is answered, and return the memory then in use, in MiB."""
    with folder() as directory:
        environment = {**os.environ, "CONVENOR_DATABASE_URL": f"sqlite:///{directory / 'convenor.db'}"}
        start = time.perf_counter()
        process = subprocess.Popen(
            [sys.executable, "-m", "bot", "console"],
            cwd=ROOT,
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        assert process.stdin is not None
        assert process.stdout is not None
        process.stdin.write("/settings zone:Europe/Paris\n")
        process.stdin.flush()
        assert any("Paris" in line for line in process.stdout), "it did not answer"
        ready.clock.append(time.perf_counter() - start)
        ready.processor.append(worked(process.pid))
        status = Path(f"/proc/{process.pid}/status").read_text(encoding="ascii")
        memory = re.search(r"VmRSS:\s+(\d+)", status)
        assert memory is not None
        process.stdin.close()
        process.wait(timeout=20)
        process.stdout.close()
        return int(memory[1]) / 1024
