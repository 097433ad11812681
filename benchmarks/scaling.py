"""Votes per second on PostgreSQL: with a distant database, with a second instance, and with a larger pool.

Every instance is a process of its own. A proxy delays the database's responses. The rates are
by the wall clock, because waiting is what they measure.

The two voters of a group vote at the same moment. One instance puts both votes into one transaction, but two instances
get one each, and must take turns with the group's lock. The figures named `apart` have one voter in each group.
"""

import asyncio
import sys
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from itertools import cycle
from pathlib import Path
from statistics import median
from typing import Self

from sqlalchemy.engine import make_url

from benchmarks.errors import run_checked_instance
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import Measurement
from benchmarks.slack_load import SlackLoad, Voter, create_voters
from tests.support.database import postgres

GROUPS, VOTERS_PER_GROUP = 40, 2
ROUNDS, SECONDS, WARM_SECONDS = 3, 6.0, 6.0
NEARBY_DELAY, DISTANT_DELAY = 0.002, 0.04
"""The seconds that are added to each round trip."""
MIN_NEARBY_SHARE, MIN_SECOND_INSTANCE_GAIN = 0.6, 1.7
LARGE_POOL_SIZE = 12
MIN_LARGE_POOL_GAIN = 2.0


def run_benchmark() -> Iterator[Measurement]:
    try:
        with temporary_folder() as folder, postgres.run_server() as databases:
            rates = asyncio.run(_measure_rounds(folder, databases.create_database(empty=True)))
    except postgres.NoServerError as error:
        print(f"scaling: skipped, because there is no PostgreSQL: {error}", file=sys.stderr)
        return
    for name, values in rates.items():
        yield Measurement(f"scaling.votes_{name}", median(values), "1/s")
    for name, measured, baseline, minimum in (
        ("latency", "2ms", "0ms", MIN_NEARBY_SHARE),
        ("instances", "40ms_two", "40ms_one", MIN_SECOND_INSTANCE_GAIN),
        ("instances_apart", "40ms_two_apart", "40ms_one_apart", MIN_SECOND_INSTANCE_GAIN),
        ("pool", "40ms_large_pool", "40ms_one", MIN_LARGE_POOL_GAIN),
    ):
        ratio = median(value / base for value, base in zip(rates[measured], rates[baseline], strict=True))
        yield Measurement(f"scaling.{name}", ratio, "times", minimum, ratio / minimum)


async def _measure_rounds(folder: Path, database_url: str) -> dict[str, list[float]]:
    """Return the votes per second of each round, by set-up. The second instance runs only while it is measured."""
    async with SlackLoad() as slack, _DelayingProxy(database_url) as proxy:
        settings = {**slack.settings, "CONVENOR_DATABASE_URL": proxy.url}
        rates: dict[str, list[float]] = defaultdict(list)
        async with run_checked_instance(folder / "first", settings) as first:
            voters = [
                voter
                for number in range(GROUPS)
                for voter in await create_voters(slack, first.url, f"C{number}", VOTERS_PER_GROUP)
            ]
            apart = voters[::VOTERS_PER_GROUP]
            await _measure_rate(voters, [first.url], WARM_SECONDS)
            for _ in range(ROUNDS):
                for name, proxy.delay in (("0ms", 0), ("2ms", NEARBY_DELAY), ("40ms_one", DISTANT_DELAY)):
                    rates[name].append(await _measure_rate(voters, [first.url], SECONDS))
                rates["40ms_one_apart"].append(await _measure_rate(apart, [first.url], SECONDS))
                proxy.delay = 0
                async with run_checked_instance(folder / "second", settings) as second:
                    await _measure_rate(voters, [second.url], WARM_SECONDS)
                    proxy.delay = DISTANT_DELAY
                    rates["40ms_two"].append(await _measure_rate(voters, [first.url, second.url], SECONDS))
                    rates["40ms_two_apart"].append(await _measure_rate(apart, [first.url, second.url], SECONDS))
        proxy.delay = 0
        settings["CONVENOR_DATABASE_URL"] += f"?pool_size={LARGE_POOL_SIZE}"
        async with run_checked_instance(folder / "first", settings) as large:
            await _measure_rate(voters, [large.url], WARM_SECONDS)
            proxy.delay = DISTANT_DELAY
            rates["40ms_large_pool"] = [await _measure_rate(voters, [large.url], SECONDS) for _ in range(ROUNDS)]
        return rates


async def _measure_rate(voters: Sequence[Voter], bot_urls: Sequence[str], seconds: float) -> float:
    """Let everyone vote continuously, and return the votes per second.

    Requests go to the instances in turn, as they do behind a load balancer.
    """
    next_url = cycle(bot_urls)
    start = time.perf_counter()
    deadline, votes = start + seconds, 0

    async def keep_voting(voter: Voter) -> None:
        nonlocal votes
        while time.perf_counter() < deadline:
            await voter.vote(next(next_url))
            votes += 1

    await asyncio.gather(*map(keep_voting, voters))
    return votes / (time.perf_counter() - start)


class _DelayingProxy:
    """A TCP proxy for a PostgreSQL server's socket, which holds every response for `delay` seconds."""

    def __init__(self, database_url: str) -> None:
        self.delay = 0.0
        self._server_url = make_url(database_url)

    async def __aenter__(self) -> Self:
        self._listener = await asyncio.start_server(self._serve, "127.0.0.1")
        port = self._listener.sockets[0].getsockname()[1]
        self.url = self._server_url.set(host="127.0.0.1", port=port, query={}).render_as_string(hide_password=False)
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        self._listener.close()

    async def _serve(self, from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        url = self._server_url
        from_server, to_server = await (
            asyncio.open_connection(url.host, url.port or 5432)
            if url.host
            else asyncio.open_unix_connection(f"{url.query['host']}/.s.PGSQL.{url.port or 5432}")
        )
        with closing(to_client), closing(to_server):
            await asyncio.gather(
                self._forward(from_client, to_server, is_delayed=False),
                self._forward(from_server, to_client, is_delayed=True),
            )

    async def _forward(self, source: asyncio.StreamReader, target: asyncio.StreamWriter, *, is_delayed: bool) -> None:
        loop, due = asyncio.get_running_loop(), 0.0
        with suppress(OSError):
            while data := await source.read(65536):
                # Data must not overtake earlier data when the delay is reduced.
                due = max(due + 1e-6, loop.time() + self.delay * is_delayed)
                loop.call_at(due, target.write, data)
        loop.call_at(due + 1e-6, target.close)
