"""An interaction in to its answer out, over a wire to a Discord on this machine: the whole running bot
beside a bare discord.py client with an empty command. Asked by somebody whom the bot does not know, and by a member
of a group."""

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
"""A call takes a fraction of a millisecond: with fewer of them the machine's moods would be measured."""
LONGEST_START = 120
"""Seconds. A program that has not connected by then has failed."""
FLIGHTS = (1, 50)
STRANGER, MEMBER = payloads.user("700000000000000001", "ana"), payloads.user("700000000000000002", "ben")


@dataclass(slots=True)
class Rounds:
    """Answers a second, and the median and the 99th percentile of what one takes in each round, in ms."""

    pace: Pace = field(default_factory=Pace)
    p50: list[float] = field(default_factory=list)
    p99: list[float] = field(default_factory=list)


Results = dict[int | str, Rounds]
"""By how many are in flight, and "member"."""


def run() -> Iterator[Measure]:
    ours, floor = asyncio.run(_both())
    for flight in FLIGHTS:
        mine, bare = ours[flight], floor[flight]
        yield from rates(f"discord.me_{flight}", "/s", mine.pace, bare.pace)
        # People wait by the clock, so these have no ratio.
        yield Measure(f"discord.me_{flight}_p50_ms", median(mine.p50), "ms", median(bare.p50))
        yield Measure(f"discord.me_{flight}_p99_ms", median(mine.p99), "ms", median(bare.p99))
    yield from rates("discord.me_member", "/s", ours["member"].pace, floor[FLIGHTS[-1]].pace)


async def _both() -> tuple[Results, Results]:
    ours: Results = defaultdict(Rounds)
    floor: Results = defaultdict(Rounds)
    with folder() as place:
        for _ in range(ROUNDS):
            await _patiently(_measured(floor, place, bare=True))
            await _patiently(_measured(ours, place, bare=False))
    return ours, floor


async def _patiently(measuring: Coroutine[Any, Any, None]) -> None:
    """On a busy machine it takes longer, and says so."""
    task = asyncio.create_task(measuring)
    while not (await asyncio.wait({task}, timeout=60))[0]:
        print("discord: still measuring, since this machine is busy", file=sys.stderr, flush=True)
    await task


async def _measured(results: Results, place: Path, *, bare: bool) -> None:
    discord = Discord(checks=False)
    discord.patience = None
    await discord.start()
    given = environment(
        place,
        DISCORD_TOKEN=discord.token,
        CONVENOR_DISCORD_API_URL=discord.base,
        CONVENOR_DISCORD_GATEWAY_URL=f"ws://127.0.0.1:{discord.port}/gateway",
        CONVENOR_WEB_PORT=str(free_port()),
    )
    process: asyncio.subprocess.Process | Started
    with (place / "log").open("wb") as log:
        if bare:
            words = "-m", "tests.bench.bare_discord", discord.base, discord.token
            process = await asyncio.create_subprocess_exec(sys.executable, *words, env=given, stderr=log)
        else:
            process = started(["run"], place, given, out=log, err=log)
    try:
        await discord.until(lambda: discord.identified > 0, LONGEST_START)
        await asyncio.gather(*(_use(discord, STRANGER, "inbox") for _ in range(WARM)))
        for flight in FLIGHTS:
            await _round(results[flight], discord, flight, STRANGER, process.pid)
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
    left = CALLS
    taken: list[float] = []

    async def one_after_the_other() -> None:
        nonlocal left
        while left > 0:
            left -= 1
            taken.append(await _use(discord, who, "inbox"))

    pace = Pace(process)
    with pace.of(CALLS):
        await asyncio.gather(*(one_after_the_other() for _ in range(flight)))
    cuts = quantiles(taken, n=100)
    rounds.pace.clock += pace.clock
    rounds.pace.processor += pace.processor
    rounds.p50.append(1000 * cuts[49])
    rounds.p99.append(1000 * cuts[98])


async def _use(discord: Discord, who: dict[str, Any], command: str, **given: str) -> float:
    """Seconds until a command is answered."""
    options: list[dict[str, Any]] = [{"type": 3, "name": key, "value": value} for key, value in given.items()]
    data = {"id": payloads.snowflake(), "name": command, "type": 1, "options": options}
    payload = payloads.interaction(2, data, who)
    start = time.perf_counter()
    answer = await discord.interact(payload, "")
    if answer["type"] == 5:  # On a busy machine the bot says that the answer comes later.
        await discord.until(lambda: bool(discord.followed.get(payload["token"])), None)
    else:
        assert answer["type"] == 4
    return time.perf_counter() - start
