"""Startup time and idle memory of whole processes."""

import asyncio
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from statistics import median

from aiohttp import ClientError, ClientSession

from benchmarks.errors import check_log
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import (
    ROUNDS,
    Measurement,
    Timings,
    compare_to_limit,
)
from benchmarks.slack_load import SlackLoad
from tests.support.processes.instance import START_TIMEOUT_SECONDS
from tests.support.processes.program import PROGRAM_COMMAND, get_free_port, make_environment

MAX_IDLE_MIB = 215


def run_benchmark() -> Iterator[Measurement]:
    ready = Timings()
    memory = [asyncio.run(_measure_start(ready)) for _ in range(ROUNDS)]
    yield Measurement("startup.ready_s", median(ready.wall), "s")
    yield compare_to_limit("memory.idle_mib", median(memory), "MiB", MAX_IDLE_MIB)


async def _measure_start(timings: Timings) -> float:
    """Record the time until `convenor run`, with a new database, answers its first Slack command.

    Returns:
        The memory in use after it has also served a page and the API's description, in MiB.
    """
    port = get_free_port()
    url = f"http://127.0.0.1:{port}"
    async with SlackLoad() as slack, ClientSession(url, raise_for_status=True) as http:
        with temporary_folder() as folder, (folder / "log").open("wb") as log:
            env = make_environment(folder, **slack.settings, CONVENOR_WEB_PORT=str(port), CONVENOR_WEB_URL=url)
            start = time.perf_counter()
            process = await asyncio.create_subprocess_exec(
                *PROGRAM_COMMAND, "run", cwd=folder, env=env, stdout=log, stderr=log
            )
            try:
                async with asyncio.timeout(START_TIMEOUT_SECONDS):
                    while True:
                        with suppress(ClientError):
                            await slack.run_command(url, "group create Bench", "U1", "C1", expect="is ready")
                            break
                        await asyncio.sleep(0.02)
                timings.wall.append(time.perf_counter() - start)
                for path in ("/", "/openapi.json", "/api/v1/groups"):
                    async with http.get(path) as response:
                        await response.read()
                check_log(folder)
                return _read_resident_mib(process.pid)
            finally:
                process.terminate()
                await process.wait()


def _read_resident_mib(pid: int) -> float:
    status = Path(f"/proc/{pid}/status").read_text(encoding="ascii")
    return int(status.partition("VmRSS:")[2].split()[0]) / 1024
