"""Two hundred members vote on Slack within ten seconds, after a restart. Each call to Slack takes 100 ms."""

import asyncio
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from benchmarks.baseline import compare_to_votes
from benchmarks.errors import run_checked_instance
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import Measurement, compare_to_limit
from benchmarks.slack_load import VOTE_RECEIPT, SlackLoad, create_voters

VOTERS = 200
SECONDS_BETWEEN_VOTES = 0.05
CALL_SECONDS = 0.1
QUIET_SECONDS = 3.0
"""Longer than any pause between the edits of a card."""
MAX_CALLS_PER_VOTE = 1.1
MAX_WAIT_IN_VOTES = 6
CHANNEL = "C1"


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as folder:
        calls, seconds = asyncio.run(_measure_clicks(folder))
    yield compare_to_limit("clicks.calls_per_vote", calls / VOTERS, "calls", MAX_CALLS_PER_VOTE)
    yield from compare_to_votes("clicks.ack.p50", seconds, MAX_WAIT_IN_VOTES)


async def _measure_clicks(folder: Path) -> tuple[int, float]:
    """Return the number of calls to Slack, and the median seconds until a click is acknowledged."""

    async def vote(number: int) -> float:
        await asyncio.sleep(number * SECONDS_BETWEEN_VOTES)
        button = slack.button_values["Yes"]
        return await slack.click_button(bot.url, button, voters[number].user, CHANNEL, expect=VOTE_RECEIPT)

    async with SlackLoad() as slack:
        async with run_checked_instance(folder, slack.settings) as bot:
            # One member does not vote, so that the poll stays open.
            voters = await create_voters(slack, bot.url, CHANNEL, VOTERS + 1)
            await slack.wait_for_last_call(QUIET_SECONDS)
        async with run_checked_instance(folder, slack.settings) as bot:
            await slack.wait_for_last_call(QUIET_SECONDS)
            slack.call_seconds = CALL_SECONDS
            slack.call_count = 0
            latencies = await asyncio.gather(*map(vote, range(VOTERS)))
            await slack.wait_for_last_call(QUIET_SECONDS)
    return slack.call_count, median(latencies)
