"""Restoring a backup taken at a random point, to check that it keeps its votes and changes no result silently."""

import re
from collections.abc import Callable, Sequence
from hashlib import sha256
from itertools import count
from pathlib import Path
from typing import NamedTuple

from benchmarks.measure import ZERO_COUNTS, FaultCounts
from bot.contracts.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from commands.polls.selectors.outcome.counted import make_outcome_from_vote_count
from storage.db.database import Database
from storage.polls import ballots, polls
from storage.polls.states import PollStatus
from storage.session import UnitOfWork
from tests.support.harness import Actor, InteractionResult, World
from tests.support.scenarios.backups import create_backup, restore_from_backup
from tests.support.scenarios.groups import CIVIL, create_group

NAMES = ("ana", "ben", "cleo", "dan", "eve")
STEPS = 30
"""The number of actions in a round. The backup is taken between two of them."""
_SUFFIX = r" \(after a (?:repeat vote|server failure)\)"
_OUTCOMES = "Passed|Rejected|In favour|Against|Tie|No result"
_QUESTION = r"Number \d+\?"
_RESULT = re.compile(rf"^({_QUESTION})\n(?:[✓✗!–] )?({_OUTCOMES})({_SUFFIX})?[.,:]", re.MULTILINE)
RandomRange = Callable[[float, float], float]
"""A function that returns a random number between two bounds."""


class _Announcement(NamedTuple):
    channel_name: str
    question: str
    outcome: str
    suffix: str


def make_seeded_rng(seed: str) -> RandomRange:
    """Return a deterministic random number function for a seed."""
    numbers = (int.from_bytes(sha256(f"{seed} {index}".encode()).digest()[:8]) / 2**64 for index in count())
    return lambda low, high: low + (high - low) * next(numbers)


async def simulate_restores(folder: Path, times: int, rng: RandomRange) -> FaultCounts:
    """Restore a backup in each of several rounds, and count what happens to the announced results and named votes.

    A result is lost if it changed without a notice, and repeated if the same channel or member was told again
    without saying why. Only the proposer may be told twice.
    A named vote is lost if the backup counts it and the restored database does not.
    """
    counts = ZERO_COUNTS
    for index in range(times):
        url = f"sqlite:///{folder / f'{index}.db'}"
        Database(url).create_or_check_schema()
        world = World(url)
        world.simulation.checks_limits = False
        await world.simulation.open()
        try:
            counts += await _run_round(world, rng)
        finally:
            await world.simulation.close()
    return counts


async def _run_round(world: World, rng: RandomRange) -> FaultCounts:
    people = await create_group(world, members=dict.fromkeys(NAMES, CIVIL))
    numbers = count(1)
    steps = int(rng(0, STEPS))
    replies = [await _perform_random_action(people, numbers, rng) for _ in range(steps)]
    backup = create_backup(world)
    votes = await world.read_db(_load_named_votes)
    replies += [await _perform_random_action(people, numbers, rng) for _ in range(STEPS - steps)]
    announced = [result for reply in replies for result in _list_announced_results(reply)]
    before = {result.question: result.outcome for result in announced}
    reply = await restore_from_backup(world, backup)
    was_announced = any("have been lost." in post for post in reply.posts)
    after = await world.read_db(_load_stored_results)
    lost_votes = votes - await world.read_db(_load_named_votes)
    # A poll that is open again or missing has lost its result, which must be announced.
    silent = [
        question
        for question in before
        if after.get(question, before[question] if was_announced else "") != before[question]
    ]
    steps_taken = (reply.step for reply in replies)
    own = {(f"dm:{step.actor_name}", text) for step in steps_taken for text in re.findall(_QUESTION, step.input_line)}
    told = {(result.channel_name, result.question) for result in announced} - own
    repeated = [
        result
        for result in _list_announced_results(await world.advance(days=20))
        if (result.channel_name, result.question) in told and not result.suffix
    ]
    return FaultCounts(len(before) + len(votes), len(silent) + len(lost_votes), len(repeated))


async def _perform_random_action(people: Sequence[Actor], numbers: count[int], rng: RandomRange) -> InteractionResult:
    """Open a poll, cast a vote or advance the clock."""
    actor, kind = people[int(rng(0, len(people)))], rng(0, 1)
    if kind < 0.2:
        secret = " votes:secret" if rng(0, 1) < 0.3 else ""
        return await actor.send(f'/poll "Number {next(numbers)}?" "in {int(rng(2, 5))} days"{secret}', expect="any")
    if kind < 0.75:
        vote = "yes" if rng(0, 1) < 0.5 else "no"
        return await actor.send(f"/vote P-{int(rng(1, 8))} {vote}", expect="any")
    return await actor.world.advance(hours=rng(3, 40))


def _list_announced_results(reply: InteractionResult) -> list[_Announcement]:
    """List the results that were posted in the channel, or sent to a member. A digest only sums them up."""
    posts = [post for post in reply.step.posts if not post.text.startswith(("Digest for", "Your week in"))]
    return [_Announcement(post.channel_name, *match) for post in posts for match in _RESULT.findall(post.text)]


def _load_stored_results(tx: UnitOfWork) -> dict[str, str]:
    """Return the outcome stored in the database for each question."""
    return {
        poll.question: format_text(
            make_outcome_from_vote_count(poll, poll.get_result()).label,
            UserLocale(),
            PlainMarkup(),
        )
        for poll in polls.list_polls(tx, 1, PollStatus.CLOSED, 100)
    }


def _load_named_votes(tx: UnitOfWork) -> set[tuple[int, ballots.NamedVote]]:
    """Return the votes that count in the open polls, each with its poll's id."""
    open_polls = polls.list_polls(tx, 1, PollStatus.OPEN, STEPS)
    return {(poll.id, vote) for poll in open_polls for vote in ballots.list_named_votes(tx, poll.id, 0, len(NAMES))}
