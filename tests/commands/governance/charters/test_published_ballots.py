"""Ballots of two bodies of organisations get their outcome, whichever delegates vote and in whatever order.

The counts are those that the MPI Forum (`_data/meetings` in github.com/mpi-forum/mpi-forum.github.io) and the
CA/Browser Forum (cabforum.org and its public list) have published. The organisations and delegates are invented.
"""

from collections.abc import Sequence
from random import Random  # noqa: TID251 - with a seed

import pytest
import sqlalchemy as sa
from sqlmodel import col

from storage.db.base import get_table
from storage.engine.scheduled_jobs import JobEntry
from storage.polls import polls
from tests.support.harness import Actor, World

pytestmark = pytest.mark.sqlite

CHOICES = ("yes", "no", "abstain")
USUAL, LATE = "", 'kind:"Late change"'
MPI_BALLOTS = [
    # The year, month and row; the kind; Yes, No and the rest of those eligible; the outcome.
    ("2020-06-14", LATE, (30, 1, 0), "failed"),
    ("2020-08-9", USUAL, (21, 1, 8), "no quorum"),
    ("2023-02-10", LATE, (23, 2, 6), "failed"),
    ("2023-02-11", LATE, (24, 0, 7), "passed"),
    ("2023-02-17", USUAL, (18, 6, 7), "failed"),  # Published as passed, but the procedures need more than 3/4.
    ("2023-02-19", USUAL, (24, 0, 7), "passed"),
    ("2023-03-30", LATE, (30, 1, 0), "failed"),
    ("2023-05-11", USUAL, (22, 0, 10), "no quorum"),
    ("2023-09-1", USUAL, (29, 0, 1), "passed"),
    ("2023-10-33", USUAL, (1, 29, 3), "failed"),
    ("2023-10-34", USUAL, (31, 1, 1), "passed"),
    ("2023-12-1", USUAL, (27, 0, 3), "passed"),
    ("2023-12-4", LATE, (26, 0, 4), "passed"),
    ("2023-12-6", USUAL, (24, 0, 6), "passed"),
    ("2023-12-9", USUAL, (17, 4, 9), "no quorum"),
    ("2025-09-1", LATE, (31, 0, 1), "passed"),
]
CA_BROWSER_BALLOTS = [
    # The ballot; its quorum; Yes, No and Abstain of issuers, and of consumers; the outcome.
    ("202", 11, (12, 7, 0), (3, 0, 0), "failed"),
    ("208", 10, (13, 1, 2), (2, 2, 0), "failed"),
    ("218", 10, (14, 4, 4), (5, 0, 0), "passed"),
    ("221", 10, (6, 0, 0), (0, 1, 0), "no quorum"),  # Published as failed, for that reason.
    ("SC2", 12, (20, 0, 5), (2, 2, 4), "failed"),
    ("SC22", 10, (11, 20, 2), (7, 0, 0), "failed"),
    ("Forum-19", 14, (20, 0, 2), (3, 0, 0), "passed"),
    ("Forum-20", 13, (11, 1, 0), (1, 0, 0), "passed"),
]
Delegation = Sequence[Actor]


async def run(actor: Actor, line: str) -> None:
    """Run a command without waiting for its cards and messages, which would take most of the time."""
    await actor.world.dispatch(actor.make_request(line), expect="success")


async def close_polls(world: World) -> None:
    other_jobs = sa.delete(get_table(JobEntry)).where(col(JobEntry.kind) != "poll deadline")
    await world.app.store.write(lambda tx: tx.exec(other_jobs).rowcount)
    await world.advance(hours=1, seconds=1)


async def add_organisation(chair: Actor, name: str, random: Random, arguments: str = "") -> Delegation:
    delegates = chair.world.get_actors(*(f"{name}{letter}" for letter in "abc"[: random.choice((1, 1, 2, 3))]))
    mentions = " ".join(f"@{delegate.name}" for delegate in delegates)
    await run(chair, f"/member add {mentions} affiliation:{name} {arguments}")
    return delegates


def assign_choices(delegations: Sequence[Delegation], counts: Sequence[int], random: Random) -> list[tuple]:
    choices = [choice for choice, count in zip(CHOICES, counts, strict=True) for _ in range(count)]
    return list(zip(random.sample(delegations, len(choices)), choices, strict=True))


async def cast_votes(number: int, final_votes: Sequence[tuple[Delegation, str]], random: Random) -> None:
    """Let a random delegate cast each vote, in random order. Some replace an earlier vote of their organisation."""
    earlier = [(delegation, random.choice(CHOICES)) for delegation, _ in final_votes if random.random() < 0.1]
    for delegation, choice in (*earlier, *random.sample(final_votes, len(final_votes))):
        await run(random.choice(delegation), f"/vote P-{number} {choice} confirmed:yes")


async def read_outcomes(world: World, count: int) -> list[str]:
    await close_polls(world)
    results = await world.read_db(lambda tx: [polls.find_by_number(tx, 1, n + 1).result for n in range(count)])
    return ["no quorum" if r.verdict.has_no_result else "passed" if r.has_passed else "failed" for r in results]


async def test_ballots_of_the_mpi_forum(world: World) -> None:
    random = Random(1)
    chair = world.get_actor("chair")
    await chair.send("/group create Forum stakeholders:none rules:mpi-forum")
    delegations: list[Delegation] = [[chair]]
    ballots = sorted(MPI_BALLOTS, key=lambda ballot: sum(ballot[2]))
    for number, (name, kind, (yes, no, others), _) in enumerate(ballots, 1):
        while len(delegations) < yes + no + others:
            if number > 1:  # A new member of a group that is still setting up would join the open polls.
                await close_polls(world)
            delegations.append(await add_organisation(chair, f"org{len(delegations)}", random))
        await run(chair, f'/poll "Adopt {name}?" {kind} closes:"in 1 hour"')
        # The Forum's pages do not tell abstaining from not voting.
        await cast_votes(number, assign_choices(delegations, (yes, no, random.randint(0, others)), random), random)
    outcomes = await read_outcomes(world, len(ballots))
    assert outcomes == [outcome for *_, outcome in ballots]


async def test_ballots_of_the_ca_browser_forum(world: World) -> None:
    random = Random(2)
    chair = world.get_actor("chair")
    await chair.send('/group create Forum stakeholders:"Issuers | Consumers" rules:ca-browser-forum')
    issuers = [await add_organisation(chair, f"ca{index}", random, "stakeholder:issuers") for index in range(34)]
    consumers = [await add_organisation(chair, f"app{index}", random, "stakeholder:consumers") for index in range(8)]
    for number, (name, quorum, of_issuers, of_consumers, _) in enumerate(CA_BROWSER_BALLOTS, 1):
        await run(chair, f'/poll "Adopt {name}?" quorum:{quorum} closes:"in 1 hour"')
        votes = assign_choices(issuers, of_issuers, random) + assign_choices(consumers, of_consumers, random)
        await cast_votes(number, votes, random)
    assert await read_outcomes(world, len(CA_BROWSER_BALLOTS)) == [outcome for *_, outcome in CA_BROWSER_BALLOTS]
