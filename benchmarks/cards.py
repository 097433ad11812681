"""How long a small group on Slack waits for a new poll's card, and for the card to show a vote.

Each call to Slack takes 100 ms, of which half is the way there. A wait begins when the command or the click is sent,
and ends when Slack has the card. Times are by the wall clock.
"""

import asyncio
import time
from collections.abc import Iterator, Sequence
from itertools import cycle
from pathlib import Path
from statistics import median

from benchmarks.errors import run_checked_instance
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import ROUNDS, Measurement, compare_to_limit
from benchmarks.slack_load import VOTE_RECEIPT, PostedMessage, SlackLoad, Voter, create_members

MEMBERS = 20
LATER_POLLS = 5
CALL_SECONDS = 0.1
QUIET_SECONDS = 3.0
"""Longer than any pause between the edits of a card."""
PAUSES = (2.0, 0.3, 4.0, 1.0, 0.5, 3.0)
"""The seconds from the card's edit to the next vote, in turn."""
MAX_CARD_SECONDS, MAX_LAG_SECONDS = 0.3, 0.1
CHANNEL = "C1"


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as folder:
        firsts = [asyncio.run(_measure_first_card(folder / str(number))) for number in range(ROUNDS)]
        later, lags = asyncio.run(_measure_later_polls(folder / "later"))
    yield compare_to_limit("cards.first_poll", median(firsts), "s", MAX_CARD_SECONDS)
    yield compare_to_limit("cards.later_poll", median(later), "s", MAX_CARD_SECONDS)
    yield compare_to_limit("cards.lag.p50", median(lags), "s", MAX_LAG_SECONDS)
    yield compare_to_limit("cards.lag.max", max(lags), "s", MAX_LAG_SECONDS)


async def _measure_first_card(folder: Path) -> float:
    """Return the wait for the card of the first poll on a new server, which has not compiled its statements yet."""
    async with SlackLoad() as slack, run_checked_instance(folder, slack.settings) as bot:
        members = await create_members(slack, bot.url, CHANNEL, MEMBERS)
        seconds, _ = await _open_poll(members[0], bot.url, "Adopt the draft?")
        return seconds


async def _measure_later_polls(folder: Path) -> tuple[list[float], list[float]]:
    """Return the waits for the cards of further polls, and for each vote in the last of them."""
    async with SlackLoad() as slack, run_checked_instance(folder, slack.settings) as bot:
        proposer, *voters = await create_members(slack, bot.url, CHANNEL, MEMBERS)
        polls = [await _open_poll(proposer, bot.url, f"Adopt chapter {number}?") for number in range(1 + LATER_POLLS)]
        await slack.wait_for_last_call(QUIET_SECONDS)
        lags = await _vote_calmly(voters, bot.url, polls[-1][1])  # The proposer does not vote, so the poll stays open.
    return [seconds for seconds, _ in polls[1:]], lags


async def _open_poll(proposer: Voter, bot_url: str, question: str) -> tuple[float, PostedMessage]:
    """Open a poll in a quiet channel, and return the wait for its card, and the card."""
    slack = proposer.slack
    await slack.wait_for_last_call(QUIET_SECONDS)
    slack.call_seconds = CALL_SECONDS
    arrival = slack.expect_message(lambda message: "Yes" in message.buttons and question in message.text)
    start = time.perf_counter()
    await proposer.run_command(bot_url, f'poll open "{question}"', expect="(?i)posted in")
    card = await arrival
    return card.arrived_at - start, card


async def _vote_calmly(voters: Sequence[Voter], bot_url: str, card: PostedMessage) -> list[float]:
    lags = []
    for voter, pause in zip(voters, cycle(PAUSES)):
        arrival = voter.slack.expect_message(card.is_changed_by)
        start = time.perf_counter()
        await voter.slack.click_button(bot_url, card.buttons["Yes"], voter.user, CHANNEL, expect=VOTE_RECEIPT)
        card = await arrival
        lags.append(card.arrived_at - start)
        await asyncio.sleep(pause)
    return lags
