"""Latency and throughput of Slack commands over HTTP, against a Bolt app that only acknowledges.

Both run as subprocesses. The commands are a vote and the inbox. The inbox is requested by an unknown user, by
a member, and while a large group's digest is being built continuously.
"""

from __future__ import annotations

import asyncio
import sys
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from statistics import median, quantiles
from typing import TypeVar

import sqlalchemy as sa
from aiohttp import ClientError

from benchmarks.digests import make_busy_group
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import Measurement, Throughput, compare_throughput, compare_to_limit
from benchmarks.slack_load import SlackLoad, create_voters
from bot.addresses import AccountRef, ChannelRef
from bot.ids import PersonId
from storage.db.base import get_table
from storage.engine.outbox import JobEntry
from storage.groups import groups
from storage.groups.tables import Account
from storage.session import UnitOfWork
from tests.support.processes.instance import START_TIMEOUT_SECONDS, run_instance
from tests.support.processes.program import get_free_port, make_environment

R = TypeVar("R")

ROUNDS = 5
CALLS = 500
CONCURRENCY = 50
MAX_VOTE_COST = 12
"""The limit on the median processor time of a stored vote, in empty Bolt commands."""

STRANGER, COORDINATOR = "U1", "U3"
LARGE_CHANNEL, SMALL_CHANNEL = "C1", "C2"


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as folder:
        yield from asyncio.run(_measure_requests(folder))


async def _measure_requests(folder: Path) -> list[Measurement]:
    await _prepare_database(folder)
    async with (
        SlackLoad() as slack,
        run_instance(folder, slack.settings) as bot,
        _run_baseline(slack, folder) as (baseline_url, baseline_pid),
    ):
        voters = await create_voters(slack, bot.url, SMALL_CHANNEL, CONCURRENCY)

        async def request_inbox(user: str) -> float:
            _, latency = await slack.run_command(bot.url, "inbox", user, SMALL_CHANNEL)
            return latency

        async def request_digests() -> None:
            while True:
                await slack.run_command(bot.url, "digest show", COORDINATOR, LARGE_CHANNEL)

        clients: dict[str, Callable[[int], Awaitable[object]]] = {
            "baseline": lambda _: slack.send_command(baseline_url, "inbox", STRANGER, SMALL_CHANNEL),
            "stranger": lambda number: request_inbox(f"{STRANGER}X{number}"),
            "member": lambda number: request_inbox(voters[number].user),
            "vote": lambda number: voters[number].vote(bot.url),
        }
        rates = {name: Throughput(baseline_pid if name == "baseline" else bot.process.pid) for name in clients}
        for client in clients.values():
            await _repeat_calls(client, 4 * CONCURRENCY, CONCURRENCY)  # Warm up caches and connections.
        for _ in range(ROUNDS):
            for name, client in clients.items():
                with rates[name].measure(CALLS):
                    await _repeat_calls(client, CALLS, CONCURRENCY)

        async def time_inboxes(concurrency: int) -> list[float]:
            return await _repeat_calls(lambda number: request_inbox(voters[number].user), CALLS, concurrency)

        latencies = {"one": await time_inboxes(1), "fifty": await time_inboxes(CONCURRENCY)}
        building = asyncio.create_task(request_digests())
        latencies["fifty_digest"] = await time_inboxes(CONCURRENCY)
        building.cancel()

    costs = [empty / vote for empty, vote in zip(rates["baseline"].cpu, rates["vote"].cpu, strict=True)]
    results = [
        compare_to_limit("slack.vote_cost", median(costs), "times", MAX_VOTE_COST),
        *compare_throughput("slack.votes", "1/s", rates["vote"], rates["baseline"]),
        *compare_throughput("slack.commands", "1/s", rates["stranger"], rates["baseline"]),
        *compare_throughput("slack.commands_member", "1/s", rates["member"], rates["baseline"]),
    ]
    for name, seconds in latencies.items():
        results.append(Measurement(f"slack.ack.{name}.p50", median(seconds) * 1000, "ms"))
        results.append(Measurement(f"slack.ack.{name}.p99", quantiles(seconds, n=100)[98] * 1000, "ms"))
    return results


async def _repeat_calls(client: Callable[[int], Awaitable[R]], calls: int, concurrency: int) -> list[R]:
    """Call `client(number)` from `concurrency` numbered tasks until there are `calls` results."""
    remaining = iter(range(calls))

    async def run_client(number: int) -> list[R]:
        return [await client(number) for _ in remaining]

    return [result for results in await asyncio.gather(*map(run_client, range(concurrency))) for result in results]


async def _prepare_database(folder: Path) -> None:
    """Create the large group, with a Slack channel and a Slack account for its coordinator."""
    group = await make_busy_group(folder)

    def move_to_slack(tx: UnitOfWork) -> None:
        tx.add(Account(ref=AccountRef("slack", "T1", COORDINATOR), person_id=PersonId(1)))
        groups.add_channel(tx, 1, ChannelRef("slack", "T1", LARGE_CHANNEL), group.clock.now())
        tx.exec(sa.delete(get_table(JobEntry)))

    await group.app.store.write(move_to_slack)
    await group.app.close()


@asynccontextmanager
async def _run_baseline(slack: SlackLoad, folder: Path) -> AsyncIterator[tuple[str, int]]:
    """Run the empty Bolt app, and yield its URL and process id once it answers."""
    port = get_free_port()
    url = f"http://127.0.0.1:{port}"
    arguments = "-m", "benchmarks.slack_floor", str(port), f"{slack.url}/api/"
    process = await asyncio.create_subprocess_exec(sys.executable, *arguments, env=make_environment(folder))
    try:
        async with asyncio.timeout(START_TIMEOUT_SECONDS):
            while True:
                with suppress(ClientError):
                    await slack.send_command(url, "inbox", STRANGER, SMALL_CHANNEL)
                    break
                await asyncio.sleep(0.1)
        yield url, process.pid
    finally:
        process.terminate()
        await process.wait()
