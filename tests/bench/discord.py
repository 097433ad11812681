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

from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Discord
from tests.bench.group_builder import folder
from tests.bench.measure import Measure, Pace, rates
from tests.support.fork_server import Started
from tests.support.program import environment, free_port, started

ROUNDS, CALLS, WARM = 5, 2000, 500
"""A call takes under a millisecond, so fewer calls would mostly measure noise."""
LONGEST_START = 120
"""The time within which the bot must connect."""
FLIGHTS = (1, 50)
STRANGER, MEMBER = payloads.user("700000000000000001", "ana"), payloads.user("700000000000000002", "ben")


@dataclass(slots=True)
class Rounds:
    """The throughput of each round, with its median and 99th percentile latency in milliseconds."""

    pace: Pace = field(default_factory=Pace)
    p50: list[float] = field(default_factory=list)
    p99: list[float] = field(default_factory=list)


Results = dict[int | str, Rounds]
"""Statistics by concurrency level, plus the key "member"."""


def run() -> Iterator[Measure]:
    actual, baseline = asyncio.run(_both())
    for concurrency in FLIGHTS:
        actual_stats, baseline_stats = actual[concurrency], baseline[concurrency]
        yield from rates(f"discord.me_{concurrency}", "/s", actual_stats.pace, baseline_stats.pace)
        # Latency is wall-clock time, so it has no CPU ratio.
        yield Measure(
            f"discord.me_{concurrency}_p50_ms", median(actual_stats.p50), "ms", median(baseline_stats.p50)
        )
        yield Measure(
            f"discord.me_{concurrency}_p99_ms", median(actual_stats.p99), "ms", median(baseline_stats.p99)
        )
    yield from rates("discord.me_member", "/s", actual["member"].pace, baseline[FLIGHTS[-1]].pace)


async def _both() -> tuple[Results, Results]:
    actual: Results = defaultdict(Rounds)
    baseline: Results = defaultdict(Rounds)
    with folder() as directory:
        for _ in range(ROUNDS):
            await _patiently(_measured(baseline, directory, bare=True))
            await _patiently(_measured(actual, directory, bare=False))
    return actual, baseline


async def _patiently(measuring: Coroutine[Any, Any, None]) -> None:
    """Await a measurement, printing a notice every minute while it runs."""
    task = asyncio.create_task(measuring)
    while not (await asyncio.wait({task}, timeout=60))[0]:
        print("discord: still measuring, since this machine is busy", file=sys.stderr, flush=True)
    await task


async def _measured(results: Results, place: Path, *, bare: bool) -> None:
    discord = Discord(checks=False)
    discord.patience = None
    await discord.start()
    env = environment(
        place,
        DISCORD_TOKEN=discord.token,
        CONVENOR_DISCORD_API_URL=discord.base,
        CONVENOR_DISCORD_GATEWAY_URL=f"ws://127.0.0.1:{discord.port}/gateway",
        CONVENOR_WEB_PORT=str(free_port()),
    )
    process: asyncio.subprocess.Process | Started
    with (place / "log").open("wb") as log:
        if bare:
            args = "-m", "tests.bench.bare_discord", discord.base, discord.token
            process = await asyncio.create_subprocess_exec(sys.executable, *args, env=env, stderr=log)
        else:
            process = started(["run"], place, env, out=log, err=log)
    try:
        await discord.until(lambda: discord.identified > 0, LONGEST_START)
        await asyncio.gather(*(_use(discord, STRANGER, "inbox") for _ in range(WARM)))
        for concurrency in FLIGHTS:
            await _round(results[concurrency], discord, concurrency, STRANGER, process.pid)
        if not bare:
            if "member" not in results:
                await _use(discord, MEMBER, "wg", line="group create Small")
                await _use(discord, MEMBER, "wg", line="member join government")
            await asyncio.gather(*(_use(discord, MEMBER, "inbox") for _ in range(WARM)))
            await _round(results["member"], discord, FLIGHTS[-1], MEMBER, process.pid)
    finally:
        with suppress(ProcessLookupError):
            process.terminate()
        await process.wait()
        await discord.stop()


async def _round(rounds: Rounds, discord: Discord, flight: int, who: dict[str, Any], process: int) -> None:
    remaining = CALLS
    latencies: list[float] = []

    async def run_client() -> None:
        nonlocal remaining
        while remaining > 0:
            remaining -= 1
            latencies.append(await _use(discord, who, "inbox"))

    throughput = Pace(process)
    with throughput.of(CALLS):
        await asyncio.gather(*(run_client() for _ in range(flight)))
    percentiles = quantiles(latencies, n=100)
    rounds.pace.clock += throughput.clock
    rounds.pace.processor += throughput.processor
    rounds.p50.append(1000 * percentiles[49])
    rounds.p99.append(1000 * percentiles[98])


async def _use(discord: Discord, who: dict[str, Any], command: str, **given: str) -> float:
    """Send a command, and return the seconds until it is answered."""
    options: list[dict[str, Any]] = [{"type": 3, "name": key, "value": value} for key, value in given.items()]
    data = {"id": payloads.snowflake(), "name": command, "type": 1, "options": options}
    payload = payloads.interaction(2, data, who)
    start = time.perf_counter()
    response = await discord.interact(payload, "")
    if response["type"] == 5:  # On a busy machine the bot defers its response.
        await discord.until(lambda: bool(discord.followed.get(payload["token"])), None)
    else:
        assert response["type"] == 4
    return time.perf_counter() - start
