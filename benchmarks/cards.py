"""How long a small group on Slack waits for a new poll's card, and for the card to show a vote.

Each call to Slack takes 100 ms, of which half is the way there. A wait begins when the command or the click is sent,
and ends when Slack has the card. Times are by the wall clock.

Several busy cards in one workspace share Slack's rate limit, so each waits for its turn.
"""

import asyncio
import time
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, cycle, repeat
from pathlib import Path
from statistics import median

from benchmarks.errors import run_checked_instance
from benchmarks.group_builder import temporary_folder
from benchmarks.measure import ROUNDS, Measurement, compare_to_limit
from benchmarks.slack_load import VOTE_RECEIPT, PostedMessage, SlackLoad, Voter, create_members
from bot.framework.messages import MAX_CARD_EDIT_INTERVAL

MEMBERS = 20
LATER_POLLS = 5
CALL_SECONDS = 0.1
QUIET_SECONDS = 3.0
"""Longer than any pause between the edits of a card."""
PAUSES = (2.0, 0.3, 4.0, 1.0, 0.5, 3.0)
"""The seconds from the card's edit to the next vote, in turn."""
MAX_CARD_SECONDS, MAX_LAG_SECONDS = 0.3, 0.1
CHANNEL = "C1"
BUSY_CARDS, BUSY_VOTES, BUSY_PAUSE_SECONDS = 5, 14, 0.2
"""Each card gets its next vote shortly after it has shown the last. That lasts for more than the limit's minute."""


def run_benchmark() -> Iterator[Measurement]:
    with temporary_folder() as folder:
        firsts = [asyncio.run(_measure_first_card(folder / str(number))) for number in range(ROUNDS)]
        later, lags = asyncio.run(_measure_later_polls(folder / "later"))
        busy_lags, refusal_count = asyncio.run(_measure_busy_cards(folder / "busy"))
    yield compare_to_limit("cards.first_poll", median(firsts), "s", MAX_CARD_SECONDS)
    yield compare_to_limit("cards.later_poll", median(later), "s", MAX_CARD_SECONDS)
    yield compare_to_limit("cards.lag.p50", median(lags), "s", MAX_LAG_SECONDS)
    yield compare_to_limit("cards.lag.max", max(lags), "s", MAX_LAG_SECONDS)
    yield Measurement("cards.busy.lag.p50", median(busy_lags), "s")
    yield compare_to_limit("cards.busy.lag.max", max(busy_lags), "s", MAX_CARD_EDIT_INTERVAL.total_seconds())
    yield Measurement("cards.busy.refusals", refusal_count, "edits", 0, 1 / (1 + refusal_count))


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
        # The proposer does not vote, so the poll stays open.
        lags = await _vote_in_turn(voters, bot.url, polls[-1][1], cycle(PAUSES))
    return [seconds for seconds, _ in polls[1:]], lags


async def _measure_busy_cards(folder: Path) -> tuple[list[float], int]:
    """Return the waits for each vote while several groups of a workspace vote, and how many edits Slack refused."""
    async with SlackLoad() as slack, run_checked_instance(folder, slack.settings) as bot:
        groups = [await create_members(slack, bot.url, f"C{number}", 1 + BUSY_VOTES) for number in range(BUSY_CARDS)]
        cards = [(await _open_poll(group[0], bot.url, "Adopt the draft?"))[1] for group in groups]
        await slack.wait_for_last_call(QUIET_SECONDS)
        slack.limits_edits = True
        lags = await asyncio.gather(
            *(
                _vote_in_turn(group[1:], bot.url, card, repeat(BUSY_PAUSE_SECONDS))
                for group, card in zip(groups, cards, strict=True)
            )
        )
    return list(chain.from_iterable(lags)), slack.refusal_count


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


async def _vote_in_turn(
    voters: Sequence[Voter], bot_url: str, card: PostedMessage, pauses: Iterable[float]
) -> list[float]:
    lags = []
    for voter, pause in zip(voters, pauses, strict=False):
        arrival = voter.slack.expect_message(card.is_changed_by)
        start = time.perf_counter()
        await voter.slack.click_button(bot_url, card.buttons["Yes"], voter.user, voter.channel, expect=VOTE_RECEIPT)
        card = await arrival
        lags.append(card.arrived_at - start)
        await asyncio.sleep(pause)
    return lags
