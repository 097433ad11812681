"""Latency and throughput of Slack commands over HTTP, against a Bolt app that only acknowledges.

Both run as subprocesses. The commands are a vote and an inbox with five consensus polls, which is also requested
while a large group's digest is being built continuously.
"""

import asyncio
import sys
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from statistics import median

import sqlalchemy as sa
from aiohttp import ClientError

from benchmarks.digests import make_busy_group
from benchmarks.errors import run_checked_instance
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import ROUNDS, Measurement, Timings, compare_to_limit, repeat_calls, summarize_latencies
from benchmarks.slack_load import SlackLoad, create_voters
from bot.addresses import AccountRef, ChannelRef
from bot.ids import PersonId
from storage.db.base import get_table
from storage.engine.scheduled_jobs import JobEntry
from storage.groups import groups
from storage.groups.tables import Account
from storage.session import UnitOfWork
from tests.support.processes.instance import START_TIMEOUT_SECONDS
from tests.support.processes.program import get_free_port, make_environment

CALLS = 500
CONCURRENCY = 50
CONSENSUS_POLLS = 5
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
        run_checked_instance(folder, slack.settings) as bot,
        _run_baseline(slack, folder) as (baseline_url, baseline_pid),
    ):
        proposer, *voters = await create_voters(slack, bot.url, SMALL_CHANNEL, 1 + CONCURRENCY)

        async def request_inbox(number: int) -> float:
            return await voters[number].run_command(bot.url, "inbox", expect="Adopt chapter")

        async def request_digests() -> None:
            while True:
                await slack.run_command(bot.url, "digest show", COORDINATOR, LARGE_CHANNEL, expect="Digest for")

        async def time_calls(client: Callable[[int], Awaitable[object]], timings: Timings) -> None:
            with timings.measure():
                await repeat_calls(client, CALLS, CONCURRENCY)

        empty, votes = Timings(baseline_pid), Timings(bot.process.pid)
        for _ in range(1 + ROUNDS):  # The first round warms up caches and connections.
            await time_calls(lambda _: slack.send_command(baseline_url, "inbox", STRANGER, SMALL_CHANNEL), empty)
            await time_calls(lambda number: voters[number].vote(bot.url), votes)

        for number in range(CONSENSUS_POLLS):
            line = f'poll open "Adopt chapter {number}?" method:consensus'
            await proposer.run_command(bot.url, line, expect="(?i)posted in")
        latencies = {
            "one": await repeat_calls(request_inbox, CALLS, 1),
            "fifty": await repeat_calls(request_inbox, CALLS, CONCURRENCY),
        }
        async with asyncio.TaskGroup() as tasks:
            building = tasks.create_task(request_digests())
            latencies["fifty_digest"] = await repeat_calls(request_inbox, CALLS, CONCURRENCY)
            building.cancel()

    costs = [vote / baseline for vote, baseline in zip(votes.cpu[1:], empty.cpu[1:], strict=True)]
    results = [
        compare_to_limit("slack.vote_cost", median(costs), "times", MAX_VOTE_COST),
        Measurement("slack.votes", CALLS / median(votes.wall[1:]), "1/s"),
    ]
    for name, seconds in latencies.items():
        results += summarize_latencies(f"slack.ack.{name}", seconds)
    return results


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
