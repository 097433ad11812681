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

from tests.bench.group_builder import temporary_folder
from tests.bench.measure import ROUNDS, Measurement, Timings, compare_timings, get_cpu_seconds

ROOT = Path(__file__).parents[2]


def run() -> Iterator[Measurement]:
    empty = _time_python("-c", "pass")
    yield compare_timings("startup.help_s", _time_python("-m", "bot", "--help"), empty)
    ready = Timings()
    memory = [_measure_first_command(ready) for _ in range(ROUNDS)]
    yield compare_timings("startup.ready_s", ready, empty)
    yield Measurement("memory.idle_mib", median(memory), "MiB")


def _time_python(*arguments: str) -> Timings:
    timings = Timings()
    for _ in range(ROUNDS):
        start, before = time.perf_counter(), getrusage(RUSAGE_CHILDREN)
        subprocess.run([sys.executable, *arguments], cwd=ROOT, check=True, capture_output=True)
        after = getrusage(RUSAGE_CHILDREN)
        timings.wall.append(time.perf_counter() - start)
        timings.cpu.append(after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)
    return timings


def _measure_first_command(timings: Timings) -> float:
    """Record the time until the first command is answered, and return the memory then in use, in MiB."""
    with temporary_folder() as directory:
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
        timings.wall.append(time.perf_counter() - start)
        timings.cpu.append(get_cpu_seconds(process.pid))
        status = Path(f"/proc/{process.pid}/status").read_text(encoding="ascii")
        memory = re.search(r"VmRSS:\s+(\d+)", status)
        assert memory is not None
        process.stdin.close()
        process.wait(timeout=20)
        process.stdout.close()
        return int(memory[1]) / 1024
