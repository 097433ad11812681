"""Whoever votes, in whatever order, a body of organisations gets the count of a simple model of its seats.

One organisation never decides a vote alone unless it is the only one, and a vote of all seats meets any share.
"""

from collections import Counter
from random import Random  # noqa: TID251 - with a seed

import pytest

from storage.polls import polls
from tests.support.harness import World

QUORUMS = ("quorum=10%", "quorum=100%", "decision_quorum=100%", "roll_quorum=2/3", "quorum=1/2")


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(10))
async def test_everything_counts_seats(world: World, seed: int) -> None:
    random = Random(seed)
    cap = 2 if seed % 3 == 2 else 1
    delegations = {
        f"Org{index}": [f"m{index}{letter}" for letter in "abc"[: random.randint(1, 3)]]
        for index in range(seed % 4 + 1)
    }
    organization_of = {name: organization for organization, names in delegations.items() for name in names}
    seats = {organization: min(cap, len(names)) for organization, names in delegations.items()}
    chair = world.get_actor("m0a")
    await chair.send("/group create Forum stakeholders:none")
    await chair.send(f'/charter propose w3c-vote overrides:"affiliation_cap={cap} | {QUORUMS[seed % len(QUORUMS)]}"')
    for organization, names in delegations.items():
        await chair.send(f"/member add {' '.join(f'@{name}' for name in names)} affiliation:{organization}")
    loner = random.choice(list(delegations))
    every_seat = [
        name for organization, names in delegations.items() for name in random.sample(names, seats[organization])
    ]
    histories = (
        [(name, "yes") for name in delegations[loner]],
        [(name, random.choice(("yes", "no"))) for name in random.sample(every_seat, len(every_seat))],
        [(name, random.choice(("yes", "no", "abstain"))) for name in random.choices(list(organization_of), k=6)],
    )
    is_secret = seed % 2 == 1 and cap == 1

    expected = []
    for number, history in enumerate(histories, 1):
        await chair.send(f'/poll "Motion {number}?" "in 1 hour"' + (" votes:secret" if is_secret else ""))
        held: dict[str, dict[str, str]] = {organization: {} for organization in delegations}
        for name, choice in history:
            await world.get_actor(name).send(f"/vote P-{number} {choice} confirmed:yes")
            ballots = held[organization_of[name]]
            if ballots.get(name) != choice:
                ballots.pop(name, None)
            ballots[name] = choice
            if len(ballots) > cap:
                del ballots[next(iter(ballots))]
            if cap > 1:
                await world.advance(seconds=1)
        expected.append(Counter(choice for ballots in held.values() for choice in ballots.values()))
    await world.advance(hours=2)

    results = await world.read_db(lambda tx: [polls.find_by_number(tx, 1, number).result for number in (1, 2, 3)])
    for result, totals in zip(results, expected, strict=True):
        overall = result.overall_row
        assert (overall.eligible_count, overall.voted_count) == (sum(seats.values()), totals.total())
        assert overall.is_withheld or +Counter(dict(overall.totals_by_choice)) == totals
        reach = overall.reach
        silent = overall.eligible_count - (0 if is_secret else overall.voted_count)
        assert reach.notified_count >= 0
        assert reach.notified_count + reach.unreached_count == silent
    alone, full, _ = results
    assert alone.has_passed == (len(delegations) == 1)
    assert not full.verdict.has_no_result
    assert not full.is_below_decision_quorum
