"""Discord interaction throughput and latency over loopback, against a bare discord.py client.

The running bot is measured with an unknown user and with a group member.
"""

from __future__ import annotations

import asyncio
import sys
import time
from collections import defaultdict
from collections.abc import Coroutine, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median, quantiles
from typing import Any

from benchmarks.group_builder import temporary_folder
from benchmarks.measure import Measurement, Throughput, compare_throughput
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import FakeDiscord
from tests.support.processes.child import ChildProcess
from tests.support.processes.program import get_free_port, make_environment, start_program

ROUNDS, CALLS, WARM = 5, 500, 100
START_TIMEOUT_SECONDS = 120
"""The time within which the bot must connect."""
CONCURRENCY_LEVELS = (1, 50)
STRANGER, MEMBER = (
    payloads.make_user("700000000000000001", "ana"),
    payloads.make_user("700000000000000002", "ben"),
)


@dataclass(slots=True)
class RoundStats:
    """The throughput of each round, with its median and 99th percentile latency in milliseconds."""

    throughput: Throughput = field(default_factory=Throughput)
    p50: list[float] = field(default_factory=list)
    p99: list[float] = field(default_factory=list)


Results = dict[int | str, RoundStats]
"""Statistics by concurrency level, plus the key "member"."""


def run_benchmark() -> Iterator[Measurement]:
    actual, baseline = asyncio.run(_measure_both())
    for concurrency in CONCURRENCY_LEVELS:
        actual_stats, baseline_stats = actual[concurrency], baseline[concurrency]
        yield from compare_throughput(
            f"discord.me_{concurrency}", "/s", actual_stats.throughput, baseline_stats.throughput
        )
        # Latency is wall-clock time, so it has no CPU ratio.
        yield Measurement(
            f"discord.me_{concurrency}_p50_ms", median(actual_stats.p50), "ms", median(baseline_stats.p50)
        )
        yield Measurement(
            f"discord.me_{concurrency}_p99_ms", median(actual_stats.p99), "ms", median(baseline_stats.p99)
        )
    yield from compare_throughput(
        "discord.me_member", "/s", actual["member"].throughput, baseline[CONCURRENCY_LEVELS[-1]].throughput
    )


async def _measure_both() -> tuple[Results, Results]:
    actual: Results = defaultdict(RoundStats)
    baseline: Results = defaultdict(RoundStats)
    with temporary_folder() as directory:
        for _ in range(ROUNDS):
            await _await_with_progress(_measure_bot(baseline, directory, bare=True))
            await _await_with_progress(_measure_bot(actual, directory, bare=False))
    return actual, baseline


async def _await_with_progress(coroutine: Coroutine[Any, Any, None]) -> None:
    """Await a measurement, printing a notice every minute while it runs."""
    task = asyncio.create_task(coroutine)
    while not (await asyncio.wait({task}, timeout=60))[0]:
        print("discord: still measuring", file=sys.stderr, flush=True)
    await task


async def _measure_bot(results: Results, directory: Path, *, bare: bool) -> None:
    discord = FakeDiscord(validates=False)
    discord.response_timeout = None
    await discord.start()
    env = make_environment(
        directory,
        DISCORD_TOKEN=discord.token,
        CONVENOR_DISCORD_API_URL=discord.base_url,
        CONVENOR_DISCORD_GATEWAY_URL=f"ws://127.0.0.1:{discord.port}/gateway",
        CONVENOR_WEB_PORT=str(get_free_port()),
    )
    process: asyncio.subprocess.Process | ChildProcess
    with (directory / "log").open("wb") as log:
        if bare:
            args = "-m", "benchmarks.bare_discord", discord.base_url, discord.token
            process = await asyncio.create_subprocess_exec(sys.executable, *args, env=env, stderr=log)
        else:
            process = start_program(["run"], directory, env, out=log, err=log)
    try:
        await discord.wait_until(lambda: discord.identify_count > 0, START_TIMEOUT_SECONDS)
        await asyncio.gather(*(_time_command(discord, STRANGER, "inbox") for _ in range(WARM)))
        for concurrency in CONCURRENCY_LEVELS:
            await _run_round(results[concurrency], discord, concurrency, STRANGER, process.pid)
        if not bare:
            if "member" not in results:
                await _time_command(discord, MEMBER, "group create", name="Small")
                await _time_command(discord, MEMBER, "join", stakeholder="government")
            await asyncio.gather(*(_time_command(discord, MEMBER, "inbox") for _ in range(WARM)))
            await _run_round(results["member"], discord, CONCURRENCY_LEVELS[-1], MEMBER, process.pid)
    finally:
        with suppress(ProcessLookupError):
            process.terminate()
        await process.wait()
        await discord.stop()


async def _run_round(stats: RoundStats, discord: FakeDiscord, concurrency: int, user: dict[str, Any], pid: int) -> None:
    remaining = CALLS
    latencies: list[float] = []

    async def run_client() -> None:
        nonlocal remaining
        while remaining > 0:
            remaining -= 1
            latencies.append(await _time_command(discord, user, "inbox"))

    throughput = Throughput(pid)
    with throughput.measure(CALLS):
        await asyncio.gather(*(run_client() for _ in range(concurrency)))
    percentiles = quantiles(latencies, n=100)
    stats.throughput.wall += throughput.wall
    stats.throughput.cpu += throughput.cpu
    stats.p50.append(1000 * percentiles[49])
    stats.p99.append(1000 * percentiles[98])


async def _time_command(discord: FakeDiscord, user: dict[str, Any], command: str, **arguments: str) -> float:
    """Send a command, and return the seconds until it is answered."""
    options: list[dict[str, Any]] = [{"type": 3, "name": key, "value": value} for key, value in arguments.items()]
    noun, _, verb = command.partition(" ")
    if verb:
        options = [{"type": 1, "name": verb, "options": options}]
    data = {"id": payloads.make_snowflake(), "name": noun, "type": 1, "options": options}
    payload = payloads.make_interaction(2, data, user)
    start = time.perf_counter()
    response = await discord.send_interaction(payload, "")
    if response["type"] == 5:  # On a busy machine the bot defers its response.
        await discord.wait_until(lambda: bool(discord.followups.get(payload["token"])), None)
    else:
        assert response["type"] == 4
    return time.perf_counter() - start
